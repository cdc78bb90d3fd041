package proxy

import (
	"bytes"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
	"conclave/internal/server/statement"
	"conclave/util/testutil/fuzzseed"
)

// memorySocket is one end of a connection. Its input is what has been pushed.
type memorySocket struct {
	net.Conn // nil: only the methods below are called
	onWrite  func([]byte)

	mu       sync.Mutex
	arrived  sync.Cond
	input    bytes.Buffer
	isClosed bool
}

func newMemorySocket(onWrite func([]byte)) *memorySocket {
	s := &memorySocket{onWrite: onWrite}
	s.arrived.L = &s.mu
	return s
}

func (s *memorySocket) push(data []byte, isLast bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isClosed {
		s.input.Write(data)
		s.isClosed = isLast
	}
	s.arrived.Signal()
}

func (s *memorySocket) Read(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.input.Len() == 0 && !s.isClosed {
		s.arrived.Wait()
	}
	if s.input.Len() == 0 {
		return 0, io.EOF
	}
	return s.input.Read(p)
}

func (s *memorySocket) Write(p []byte) (int, error) {
	s.onWrite(p)
	return len(p), nil
}

func (s *memorySocket) CloseWrite() error {
	s.push(nil, true)
	return nil
}

func (s *memorySocket) SetDeadline(time.Time) error { return s.CloseWrite() }

func (s *memorySocket) SetReadDeadline(time.Time) error { return nil } // all its input has come

// fakeUpstream answers each message with the types that PostgreSQL would. After limit answers it
// sends garbage instead, and closes.
type fakeUpstream struct {
	*memorySocket
	limit                 int
	garbage               []byte
	texts                 map[string]string // by 'S' and a statement's name, or 'P' and a portal's
	status                byte
	isSkipping, isCopying bool
	copyEndsQuery         bool
}

func (u *fakeUpstream) reply(messages ...pgproto3.Message) {
	for _, m := range messages {
		if u.limit == 0 {
			u.push(u.garbage, true)
		}
		u.limit--
		u.push(frame.Encode(m), false)
	}
}

func (u *fakeUpstream) fail() {
	u.reply(&pgproto3.ErrorResponse{Code: "42601", Position: 1})
	if u.status == 'T' {
		u.status = 'E'
	}
}

// require fails a message of the extended protocol unless ok is true, and returns ok.
func (u *fakeUpstream) require(ok bool) bool {
	if u.isSkipping = !ok; u.isSkipping {
		u.fail()
	}
	return ok
}

func (u *fakeUpstream) execute(text string) {
	all := statement.Split(text, false)
	for _, st := range all {
		tag := "INSERT 0 1"
		switch {
		case st.Kind == statement.CopyIn:
			u.isCopying = true
			u.reply(&pgproto3.CopyInResponse{})
			return
		case st.Kind == statement.Begin:
			u.status, tag = 'T', "BEGIN"
		case st.EndsTxn():
			u.status, tag = 'I', strings.ToUpper(st.Text)
		case st.Kind == statement.Call:
			tag = "SELECT 1"
			u.reply(&pgproto3.DataRow{Values: [][]byte{[]byte("t")}})
		}
		u.reply(&pgproto3.CommandComplete{CommandTag: []byte(tag)})
	}
	if len(all) == 0 {
		u.reply(&pgproto3.EmptyQueryResponse{})
	}
}

func (u *fakeUpstream) handle(m frame.Message) {
	first, rest := cutString(m.Body())
	isReady := false
	switch kind := m.Type(); {
	case kind == 'd', kind == 'H', u.isSkipping && kind != 'S', u.isCopying && kind == 'S':
	case u.isCopying && kind == 'c':
		u.isCopying, isReady = false, u.copyEndsQuery
		u.reply(&pgproto3.CommandComplete{CommandTag: []byte("COPY 1")})
	case u.isCopying && kind == 'f':
		u.isCopying, u.isSkipping, isReady = false, !u.copyEndsQuery, u.copyEndsQuery
		u.fail()
	case u.isCopying, !strings.ContainsRune("QPBDECSFcf", rune(kind)):
		u.push(nil, true)
	case kind == 'Q' && len(first)+1 != len(m.Body()): // "invalid message format"
		u.fail()
		isReady = true
	case kind == 'Q':
		u.execute(string(first))
		u.copyEndsQuery, isReady = true, !u.isCopying
	case kind == 'P':
		text, _ := cutString(rest)
		if u.require(!bytes.ContainsAny(text, `";`)) {
			u.texts["S"+string(first)] = string(text)
			u.reply(&pgproto3.ParseComplete{})
		}
	case kind == 'B':
		source, _ := cutString(rest)
		if text, exists := u.texts["S"+string(source)]; u.require(exists) {
			u.texts["P"+string(first)] = text
			u.reply(&pgproto3.BindComplete{})
		}
	case kind == 'D':
		u.reply(&pgproto3.NoData{})
	case kind == 'C':
		delete(u.texts, string(first))
		u.reply(&pgproto3.CloseComplete{})
	case kind == 'E':
		if text, exists := u.texts["P"+string(first)]; u.require(exists) {
			u.execute(text)
			u.copyEndsQuery = false
		}
	case kind == 'S', kind == 'F':
		u.isSkipping, isReady = false, true
	}
	if isReady && u.status == 'I' {
		maps.DeleteFunc(u.texts, func(name, _ string) bool { return name[0] == 'P' })
	}
	if isReady {
		u.reply(&pgproto3.ReadyForQuery{TxStatus: u.status})
	}
}

// forEachMessage fails the test unless data consists of whole messages.
func forEachMessage(t *testing.T, data []byte, do func(frame.Message)) {
	for len(data) > 0 {
		size := 1 + (int(data[1])<<24 | int(data[2])<<16 | int(data[3])<<8 | int(data[4]))
		if size < 5 || size > len(data) {
			t.Errorf("the proxy has sent a part of a message: %q", data)
			return
		}
		do(data[:size])
		data = data[size:]
	}
}

var fuzzedFaults = []string{
	"deadlock EVERY 5", "conflict EVERY 3", "unknown-committed EVERY 2 MATCHING 'insert'",
	"disconnect-aborted EVERY 7",
}

// relayInMemory runs a connection to its end. It must neither panic nor hang.
func relayInMemory(t *testing.T, requests []byte, limit int, garbage []byte) {
	client := newMemorySocket(func(p []byte) { forEachMessage(t, p, func(frame.Message) {}) })
	client.push(requests, true)
	u := &fakeUpstream{limit: limit, garbage: garbage, status: 'I', texts: map[string]string{}}
	u.memorySocket = newMemorySocket(func(p []byte) { forEachMessage(t, p, u.handle) })
	c := newConn(New(nil, newInjector(t, fuzzedFaults...)), client)
	c.attach(u)
	defer time.AfterFunc(time.Minute, func() {
		t.Error("the connection hangs")
		u.push(nil, true)
	}).Stop()
	u.reply(&pgproto3.AuthenticationSASLFinal{}, &pgproto3.AuthenticationOk{},
		&pgproto3.ParameterStatus{Name: "application_name"}, &pgproto3.ReadyForQuery{TxStatus: 'I'})
	if c.logIn(frame.Encode(&pgproto3.NegotiateProtocolVersion{}), "") {
		c.relay()
	}
	c.server.faults.Report()
}

var fuzzedScripts = []string{
	"INSERT a | BEGIN; SELECT f(); SAVEPOINT a; INSERT b; COMMIT AND CHAIN | END | CALL p() | FAULTS",
	"E BEGIN | E INSERT a | H | E COMMIT | S | P a INSERT b | X a | X a | S | E FAULT CLEAR | S",
	"COPY t FROM STDIN | d 1 | c | E COPY t FROM STDIN | S | d 1 | f | S | L SELECT f() | M | S",
	"PREPARE a AS INSERT; EXECUTE a; DEALLOCATE ALL | FAULT conflict MATCHING 'a'; INSERT a; FAULT x",
}

func FuzzClient(tf *testing.F) {
	f := fuzzseed.New(tf)
	bind := frame.Encode(&pgproto3.Bind{
		ParameterFormatCodes: []int16{1, 0, 1}, Parameters: [][]byte{{0, 0, 0, 1}, []byte("a"), nil},
	})
	parse := frame.Encode(&pgproto3.Parse{Query: "INSERT a", ParameterOIDs: []uint32{23, 25, 1184}})
	f.Add("INSERT a", slices.Concat[[]byte](parse, bind, encode("M | S")))
	for _, script := range fuzzedScripts {
		f.Add(script, encode(script))
	}
	// Mutations of the script leave the framing intact, and so get further.
	f.Fuzz(func(t *testing.T, script string, raw []byte) {
		relayInMemory(t, append(encode(script), raw...), -1, nil)
	})
}

func FuzzUpstream(tf *testing.F) {
	f := fuzzseed.New(tf)
	var answers []byte
	for _, m := range []pgproto3.Message{
		&pgproto3.ParameterDescription{ParameterOIDs: []uint32{23}}, &pgproto3.NoticeResponse{},
		&pgproto3.CommandComplete{CommandTag: []byte("COMMIT PREPARED")}, &pgproto3.CopyInResponse{},
		&pgproto3.ErrorResponse{Code: "1", Position: 2}, &pgproto3.ReadyForQuery{TxStatus: 'E'},
		&pgproto3.AuthenticationSASL{AuthMechanisms: []string{"a"}}, &pgproto3.PortalSuspended{},
	} {
		answers = append(frame.Encode(m), answers...)
		for i, script := range fuzzedScripts {
			f.Add(script, uint8(len(answers)*(i+1)%80), answers)
		}
	}
	f.Fuzz(func(t *testing.T, script string, limit uint8, garbage []byte) {
		relayInMemory(t, encode(script), int(limit), garbage)
	})
}
