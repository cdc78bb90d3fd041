package proxy

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/fault"
	"conclave/internal/server/frame"
)

// startProxy returns a proxy with the given faults, and its address.
func startProxy(t testing.TB, url string, faults ...string) (*Server, string) {
	upstream, err := ParseUpstream(url)
	if err != nil {
		t.Fatal(err)
	}
	return serveUpstream(t, upstream, faults...)
}

func serveUpstream(t testing.TB, upstream *Upstream, faults ...string) (*Server, string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := New(upstream, newInjector(t, faults...))
	go s.Serve(listener)
	t.Cleanup(func() {
		listener.Close()
		s.Close()
	})
	return s, listener.Addr().String()
}

func newInjector(t testing.TB, faults ...string) *fault.Injector {
	config := fault.Config{Seed: 1, HasNoCluster: true, History: 100}
	for _, text := range faults {
		f, err := fault.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		config.Faults = append(config.Faults, f)
	}
	return fault.NewInjector(config)
}

// encode returns the messages of a script, which | separates. A part is a simple query, unless it
// has one of these forms:
//
//	E sql       Parse, Bind, Describe and Execute
//	B sql       Parse, Bind and Execute, with a binary result
//	P name sql  Parse
//	C name      Close
//	D name      Describe
//	X name      Bind and Execute; A also sends the binary parameter 7
//	T sql       Parse of the statement t, whose parameter is an int4
//	K           Close of the unnamed portal
//	F           FunctionCall of pg_backend_pid
//	L sql       Parse, Bind and Execute with a limit of one row; M continues it
//	R bytes     a message of any type and body
//	S, H        Sync, Flush
//	d row, c, f CopyData, CopyDone, CopyFail
func encode(script string) (b []byte) {
	add := func(messages ...pgproto3.Message) {
		for _, m := range messages {
			b = append(b, frame.Encode(m)...)
		}
	}
	for part := range strings.SplitSeq(script, " | ") {
		switch form, rest, _ := strings.Cut(part, " "); form {
		case "E":
			add(&pgproto3.Parse{Query: rest}, &pgproto3.Bind{}, &pgproto3.Describe{ObjectType: 'P'},
				&pgproto3.Execute{})
		case "B":
			add(&pgproto3.Parse{Query: rest}, &pgproto3.Bind{ResultFormatCodes: []int16{1}},
				&pgproto3.Execute{})
		case "P":
			name, sql, _ := strings.Cut(rest, " ")
			add(&pgproto3.Parse{Name: name, Query: sql})
		case "C":
			add(&pgproto3.Close{ObjectType: 'S', Name: rest})
		case "X":
			add(&pgproto3.Bind{PreparedStatement: rest}, &pgproto3.Execute{})
		case "A":
			add(&pgproto3.Bind{PreparedStatement: rest, ParameterFormatCodes: []int16{1},
				Parameters: [][]byte{{0, 0, 0, 7}}}, &pgproto3.Execute{})
		case "T":
			add(&pgproto3.Parse{Name: "t", Query: rest, ParameterOIDs: []uint32{23}})
		case "D":
			add(&pgproto3.Describe{ObjectType: 'S', Name: rest})
		case "K":
			add(&pgproto3.Close{ObjectType: 'P'})
		case "F":
			add(&pgproto3.FunctionCall{Function: 2026})
		case "L":
			add(&pgproto3.Parse{Query: rest}, &pgproto3.Bind{}, &pgproto3.Execute{MaxRows: 1})
		case "M":
			add(&pgproto3.Execute{})
		case "R":
			rest = cmp.Or(rest, "?") // a fuzzed script may lack the type
			b = append(binary.BigEndian.AppendUint32(append(b, rest[0]), uint32(len(rest)+3)), rest[1:]...)
		case "S":
			add(&pgproto3.Sync{})
		case "H":
			add(&pgproto3.Flush{})
		case "d":
			add(&pgproto3.CopyData{Data: []byte(rest + "\n")})
		case "c":
			add(&pgproto3.CopyDone{})
		case "f":
			add(&pgproto3.CopyFail{Message: "no"})
		default:
			add(&pgproto3.Query{String: part})
		}
	}
	return b
}

var startup = frame.Encode(&pgproto3.StartupMessage{
	ProtocolVersion: pgproto3.ProtocolVersion30,
	Parameters:      map[string]string{"user": "test", "database": "postgres"},
})

// client speaks the protocol message by message.
type client struct {
	t      testing.TB
	socket net.Conn
	reader *frame.Reader
}

func connect(t testing.TB, address string) *client { return connectWith(t, address, startup) }

func connectWith(t testing.TB, address string, startup []byte) *client {
	socket, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	_ = socket.SetDeadline(time.Now().Add(time.Minute)) // ends a test that hangs
	c := &client{t, socket, frame.NewReader(socket)}
	t.Cleanup(c.close)
	_, _ = socket.Write(startup)
	if got := c.read("Z", 1); !strings.HasSuffix(got, "I") {
		t.Fatalf("cannot log in: %s", got)
	}
	return c
}

func (c *client) close() {
	c.reader.Close()
	c.socket.Close()
}

// read returns the answers up to the nth of the given types, separated by commas.
func (c *client) read(types string, n int) string {
	var answers []string
	for n > 0 {
		m, err := c.reader.Next()
		if err != nil {
			return strings.Join(append(answers, "closed"), ", ")
		}
		answers = append(answers, summarize(m))
		n -= strings.Count(types, string(m.Type()))
	}
	return strings.Join(answers, ", ")
}

func summarize(m frame.Message) string {
	switch m.Type() {
	case 'Z':
		return string(m.Body())
	case 'C':
		return strings.TrimSuffix(string(m.Body()), "\x00")
	case 'E', 'N':
		var e pgproto3.ErrorResponse
		_ = e.Decode(m.Body())
		if e.Position > 0 {
			return fmt.Sprintf("%s at %d", e.Code, e.Position)
		}
		return e.Code
	case 'S':
		return strings.ReplaceAll(strings.TrimSuffix(string(m.Body()), "\x00"), "\x00", "=")
	case 'D':
		var row pgproto3.DataRow
		_ = row.Decode(m.Body())
		return fmt.Sprintf("%s", row.Values)
	}
	return "<" + string(m.Type()) + ">"
}

// run sends a script in one piece, and returns the answers. The script must end in a query or a
// Sync, and none of its queries may be skipped.
func (c *client) run(script string) string {
	b, n := encode(script), 0
	for rest := b; len(rest) > 0; rest = rest[1+binary.BigEndian.Uint32(rest[1:]):] {
		n += strings.Count("QSF", string(rest[0]))
	}
	_, _ = c.socket.Write(b) // reading fails too
	return c.read("Z", n)
}

// expect runs a script, whose answers must end in want.
func (c *client) expect(script, want string) {
	c.t.Helper()
	if got := c.run(script); !strings.HasSuffix(got, want) {
		c.t.Errorf("%s\n got %s\nwant %s", script, got, want)
	}
}
