//go:build unix

package proxy

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"

	"conclave/internal/server/frame"
	"conclave/util/testutil/golden"
)

// tap relays one connection to a server. sent yields what the client has sent, once it has closed.
func tap(t *testing.T, server string) (address string, sent <-chan []byte) {
	recorded := make(chan []byte, 1)
	return listen(t, func(client net.Conn) {
		upstream, err := net.Dial("tcp", server)
		if err != nil {
			t.Error(err)
			return
		}
		defer upstream.Close()
		var b bytes.Buffer
		go func() {
			_, _ = io.Copy(io.MultiWriter(&b, upstream), client)
			_ = upstream.(*net.TCPConn).CloseWrite()
			recorded <- b.Bytes()[len(startup):]
		}()
		_, _ = io.Copy(client, upstream)
	}), recorded
}

// describeRequests returns the queries among some messages, the texts of Parse in brackets, and each Sync.
func describeRequests(t *testing.T, messages []byte) string {
	var parts []string
	short := strings.NewReplacer(hasIDQuery, "has an ID?", hasWrittenQuery, "has written?")
	forEachMessage(t, messages, func(m frame.Message) {
		first, rest := cutString(m.Body())
		switch text, _ := cutString(rest); m.Type() {
		case 'Q':
			parts = append(parts, string(first))
		case 'P':
			parts = append(parts, "["+short.Replace(string(text))+"]")
		case 'S':
			parts = append(parts, "S")
		}
	})
	return strings.Join(parts, " | ")
}

// The golden file shows, for each script, what the client gets, what PostgreSQL gets, and what is logged.
func testTranscripts(t *testing.T, _, direct string) {
	scripts, err := os.ReadFile("testdata/transcripts.txt")
	if err != nil {
		t.Fatal(err)
	}
	long, short := strings.NewReplacer("$W", insert, "$2", "INSERT INTO t VALUES (2)"),
		strings.NewReplacer(insert, "$W", "INSERT INTO t VALUES (2)", "$2")
	var b strings.Builder
	admin := connect(t, direct)
	for line := range strings.Lines(string(scripts)) {
		armed, script, isScript := strings.Cut(strings.TrimSpace(long.Replace(line)), ": ")
		if !isScript || line[0] == '#' {
			continue
		}
		admin.run("DELETE FROM t")
		address, sent := tap(t, direct)
		s, address := startProxy(t, "postgres://test@"+address+"/postgres?sslmode=disable",
			strings.FieldsFunc(armed, func(r rune) bool { return r == ',' })...)
		c := connect(t, address)
		var answers []string
		for part := range strings.SplitSeq(script, " || ") {
			if part, last, waits := strings.Cut(part, " ?"); waits {
				_, _ = c.socket.Write(encode(part))
				answers = append(answers, c.read(last, len(strings.Trim(last, "-"))))
			} else {
				answers = append(answers, c.run(part))
			}
		}
		c.close()
		fmt.Fprintf(&b, "%s  client: %s\n  server: %s\n", line, strings.Join(answers, " || "),
			describeRequests(t, <-sent))
		s.Close()
		for _, txn := range s.faults.History() {
			fmt.Fprintf(&b, "%s\n", strings.ReplaceAll(strings.TrimSuffix(txn.Listing(), "\n"), "\n    ", " | "))
		}
		fmt.Fprintf(&b, "  %d duplicates, %s\n", strings.Count(s.faults.LostAnswers(), "possible"),
			s.faults.Report().Totals)
	}
	golden.Hold(t, "testdata/transcripts.golden", short.Replace(b.String()))
}

// When the proxy stops, an idle transaction is aborted. The outcome of a running statement is unknown.
func testOpenTransactions(t *testing.T, url, direct string) {
	s, address := startProxy(t, url)
	connect(t, direct).run("SELECT pg_advisory_lock(2)")
	connect(t, address).run("BEGIN; " + insert)
	running := connect(t, address)
	_, _ = running.socket.Write(encode(insert + "; DO $$ BEGIN RAISE NOTICE 'waits'; " +
		"PERFORM pg_advisory_xact_lock(2); END $$"))
	running.read("N", 1)
	s.Close()
	if got := s.faults.Report().Totals; got != "0 commits, 1 abort, 0 faults\n" || len(s.faults.History()) != 2 {
		t.Errorf("got %s", got)
	}
}

// A client that has closed its side of the socket still gets the answers to what it has sent.
func testHalfClose(t *testing.T, url, _ string) {
	_, address := startProxy(t, url)
	c := connect(t, address)
	_, _ = c.socket.Write(encode("SELECT count(*) FROM generate_series(1, 100000)"))
	_ = c.socket.(*net.TCPConn).CloseWrite()
	if got := c.read("Z", 2); got != "<T>, [100000], SELECT 1, I, closed" {
		t.Errorf("got %s", got)
	}
}
