package proxy

import (
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/frame"
)

// listen serves each connection to a new port on loopback, and then closes it.
func listen(t *testing.T, serve func(net.Conn)) (address string) {
	return listenAt(t, "tcp", "127.0.0.1:0", serve)
}

func listenAt(t *testing.T, network, address string, serve func(net.Conn)) string {
	listener, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for socket, err := listener.Accept(); err == nil; socket, err = listener.Accept() {
			go func() {
				defer socket.Close()
				serve(socket)
			}()
		}
	}()
	return listener.Addr().String()
}

// The messages of a login, by name.
var loginMessages = map[string]pgproto3.Message{
	"ok": &pgproto3.AuthenticationOk{}, "password": &pgproto3.AuthenticationCleartextPassword{},
	"md5": &pgproto3.AuthenticationMD5Password{}, "gss": &pgproto3.AuthenticationGSS{},
	"scram":    &pgproto3.AuthenticationSASL{AuthMechanisms: []string{"SCRAM-SHA-256"}},
	"plus":     &pgproto3.AuthenticationSASL{AuthMechanisms: []string{"SCRAM-SHA-256-PLUS", "SCRAM-SHA-256"}},
	"oauth":    &pgproto3.AuthenticationSASL{AuthMechanisms: []string{"OAUTHBEARER"}},
	"both":     &pgproto3.AuthenticationSASL{AuthMechanisms: []string{"OAUTHBEARER", "SCRAM-SHA-256"}},
	"continue": &pgproto3.AuthenticationSASLContinue{}, "final": &pgproto3.AuthenticationSASLFinal{},
	"ready":    &pgproto3.ReadyForQuery{TxStatus: 'I'},
	"open":     &pgproto3.ReadyForQuery{TxStatus: 'T'},
	"starting": &pgproto3.ErrorResponse{Code: stateCannotConnect, Message: "starting up"},
	"rejected": &pgproto3.ErrorResponse{Code: "28000", Message: "no entry"},
	"escapes":  &pgproto3.ParameterStatus{Name: "standard_conforming_strings", Value: "off"},
}

// encodeLogin returns the messages that some words name. A letter or a digit is an empty message of
// that type, and any other word is sent as it is.
func encodeLogin(words string) (b []byte) {
	for word := range strings.FieldsSeq(words) {
		if m := loginMessages[word]; m != nil {
			b = append(b, frame.Encode(m)...)
		} else if len(word) == 1 && word != "?" {
			b = append(b, word[0], 0, 0, 0, 4)
		} else {
			b = append(b, word...)
		}
	}
	return b
}

func describeLogin(t *testing.T, messages []byte) string {
	var words []string
	forEachMessage(t, messages, func(m frame.Message) {
		word := summarize(m)
		for name, known := range loginMessages {
			if slices.Equal(m, frame.Encode(known)) {
				word = name
			}
		}
		words = append(words, word)
	})
	return strings.Join(words, " ")
}

// A challenge that require_auth forbids never reaches the client. The client has two answers to give.
func TestLoginRelaysWhatThePolicyAllows(t *testing.T) {
	for _, test := range []struct {
		policy         authPolicy
		upstream, want string
		answers        int
	}{
		{"", "escapes ok ready", "escapes ok ready", 0},
		{"", "md5 rejected ready", "md5 rejected", 1},
		{"", "plus continue final ok ready", "scram continue final ok ready", 2},
		{"", "scram continue continue ok ready", "scram continue continue", 2},
		{"", "ok", "ok 08006", 0},
		{"", "R\x00\x00\x00\x04 ready", "<R> ready", 0},
		{"md5", "md5 ok ready", "md5 ok ready", 1},
		{"md5,gss", "gss ok ready", "gss ok ready", 1},
		{"md5", "password ok ready", "28000", 0},
		{"md5", "scram", "28000", 0},
		{"md5", "ok ready", "28000", 0},
		{"md5", "R\x00\x00\x00\x08\x00\x00\x00\x63", "28000", 0},
		{"!password", "password", "28000", 0},
		{"!password", "ok ready", "ok ready", 0},
		{"scram-sha-256", "both continue final ok ready", "scram continue final ok ready", 2},
		{"scram-sha-256", "scram continue ok ready", "scram continue 28000", 2}, // the server has proved nothing
		{"oauth", "both ok ready", "oauth ok ready", 1},
		{"oauth,scram-sha-256", "both ok ready", "both 28000", 1},
	} {
		var toClient []byte
		answers := 0
		client := newMemorySocket(func(p []byte) { toClient = append(toClient, p...) })
		upstream := newMemorySocket(func(p []byte) { forEachMessage(t, p, func(frame.Message) { answers++ }) })
		client.push(slices.Repeat(frame.Encode(&pgproto3.PasswordMessage{}), 2), true)
		upstream.push(encodeLogin(test.upstream), true)
		c := newConn(nil, client)
		c.attach(upstream)
		first, _ := c.fromUpstream.Next()
		isIn := c.logIn(first, test.policy)
		if got := describeLogin(t, toClient); got != test.want || isIn != strings.HasSuffix(got, "ready") ||
			answers != test.answers || c.hasEscapes != strings.Contains(got, "escapes") {
			t.Errorf("%+v: got %q, %t, and %d answers", test, got, isIn, answers)
		}
	}
}

// fakeHost answers a startup packet with some words, and a request for TLS with N. closed gets a value
// whenever the client closes a connection.
func fakeHost(t *testing.T, words string, closed chan<- bool) (address string) {
	return listen(t, func(socket net.Conn) {
		packet := make([]byte, 1000)
		answer := encodeLogin(words)
		if n, _ := socket.Read(packet); n == 8 && !strings.HasPrefix(words, "?") {
			answer = []byte("N")
		}
		_, _ = socket.Write(answer)
		_ = socket.(*net.TCPConn).CloseWrite()
		_, _ = io.Copy(io.Discard, socket)
		closed <- true
	})
}

// hostChoice is a case of TestChoiceOfAHost.
type hostChoice struct {
	hosts       string // the fakeHost of each host, separated by commas
	sslmode     string
	wantOrder   string // the indexes of the hosts in the order in which clients will try them
	wantErr     string // the start of the error, if Check must fail
	connections int    // how many Check opens
}

func TestChoiceOfAHost(t *testing.T) {
	const (
		notPostgres = "host 0: it does not answer as PostgreSQL"
		noTLS       = "host 0: it does not accept TLS"
		cutOff      = "host 0: unexpected EOF"
	)
	for name, test := range map[string]hostChoice{
		"the first host is ready":         {hosts: "ok,ok", sslmode: "disable", wantOrder: "0 1", connections: 1},
		"prefer falls back to plain text": {hosts: "ok", sslmode: "prefer", wantOrder: "0", connections: 2},
		"allow tries plain text first":    {hosts: "ok", sslmode: "allow", wantOrder: "0", connections: 1},
		"require does not fall back":      {hosts: "ok", sslmode: "require", wantErr: noTLS, connections: 1},
		"protocol negotiation":            {hosts: "v\x00\x00\x00\x04", sslmode: "disable", wantOrder: "0", connections: 1},

		"a rejecting host stays first":      {hosts: "rejected,ok", sslmode: "disable", wantOrder: "0 1", connections: 1},
		"allow tries TLS after a rejection": {hosts: "rejected", sslmode: "allow", wantOrder: "0", connections: 2},
		"the ready host moves to the front": {hosts: "starting,?,ok", sslmode: "disable", wantOrder: "2 0 1", connections: 3},

		"starting up":               {hosts: "starting", sslmode: "disable", wantErr: "host 0: starting up", connections: 1},
		"starting up, then garbage": {hosts: "starting,?", sslmode: "disable", wantErr: "host 0: starting up", connections: 2},
		"garbage, then starting up": {hosts: "?,starting", sslmode: "disable", wantErr: "host 1: starting up", connections: 2},

		"garbage as the reply to TLS": {hosts: "?", sslmode: "require", wantErr: notPostgres, connections: 1},
		"no reply":                    {hosts: "", sslmode: "disable", wantErr: notPostgres, connections: 1},
		"no reply with prefer":        {hosts: "", sslmode: "prefer", wantErr: notPostgres, connections: 2},
		"no reply with allow":         {hosts: "", sslmode: "allow", wantErr: notPostgres, connections: 2},
		"ready before authentication": {hosts: "ready", sslmode: "disable", wantErr: notPostgres, connections: 1},

		"a length that is too small": {hosts: "R\x00\x00\x00\x03", sslmode: "disable", wantErr: notPostgres, connections: 1},
		"a length that is too large": {hosts: "R\x00\x01\x00\x04", sslmode: "disable", wantErr: notPostgres, connections: 1},
		"a truncated body":           {hosts: "R\x00\x00\x00\x08\x00", sslmode: "disable", wantErr: cutOff, connections: 1},
		"a truncated header":         {hosts: "R\x00", sslmode: "disable", wantErr: cutOff, connections: 1},
	} {
		t.Run(name, test.run)
	}
}

func (test hostChoice) run(t *testing.T) {
	var addresses, addressToIndex []string
	closed := make(chan bool, 10)
	for i, words := range strings.Split(test.hosts, ",") {
		address := fakeHost(t, words, closed)
		addresses = append(addresses, address)
		addressToIndex = append(addressToIndex, address, fmt.Sprint(i))
	}
	toIndexes := strings.NewReplacer(addressToIndex...)
	u, err := ParseUpstream("postgres://u@" + strings.Join(addresses, ",") + "/d?sslmode=" + test.sslmode)
	if err != nil {
		t.Fatal(err)
	}
	if err := u.Check(t.Context()); err != nil {
		got := strings.Replace(toIndexes.Replace(err.Error()), "cannot connect to the upstream server at", "host", 1)
		if test.wantErr == "" || !strings.HasPrefix(got, test.wantErr) {
			t.Errorf("got the error %q, want %q", got, test.wantErr)
		}
	} else {
		var order []string
		for _, h := range u.hosts {
			order = append(order, toIndexes.Replace(h.address))
		}
		if got := strings.Join(order, " "); got != test.wantOrder {
			t.Errorf("got the order %q and no error, want %+v", got, test)
		}
	}
	for range test.connections {
		<-closed // a socket that is left open makes the test hang
	}
	if len(closed) > 0 {
		t.Errorf("there were more than %d connections", test.connections)
	}
}

// A client that cannot be served gets the reason, and leaves nothing behind.
func TestRefusedClients(t *testing.T) {
	long := frame.Encode(&pgproto3.PasswordMessage{Password: strings.Repeat("x", maxLoginSize)})
	for _, test := range []struct{ upstream, request, want string }{
		{"?", string(startup), "08006, closed"},
		{"rejected", string(startup), "28000, closed"},
		{"ok", "\x00\x00\x00\x01", "08P01, closed"},
		{"md5 ok ready", string(startup) + string(long[:5]), "<R>, closed"},
		{"ok ready", string(startup), "<R>, I, closed"},
		{"ok", string(frame.Encode(&pgproto3.CancelRequest{SecretKey: []byte("1234")})), "closed"},
	} {
		closed := make(chan bool, 1)
		s, address := startProxy(t, "postgres://u@"+fakeHost(t, test.upstream, closed)+"/d?sslmode=disable")
		socket, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		c := &client{t, socket, frame.NewReader(socket)}
		_, _ = socket.Write([]byte(test.request))
		if got := c.read("", 1); got != test.want {
			t.Errorf("%s: got %s, want %s", test.upstream, got, test.want)
		}
		if c.close(); test.want != "08P01, closed" {
			<-closed
		}
		s.mu.Lock() // as in Close, this orders Wait after the Add in track
		sockets := s.sockets
		s.mu.Unlock()
		if s.handlers.Wait(); len(sockets) > 0 {
			t.Errorf("%s: %d sockets are left", test.upstream, len(sockets))
		}
		s.Close()
		late, other := net.Pipe()
		if s.track(late) || other.SetDeadline(time.Time{}) == nil {
			t.Error("a closed server keeps a new socket open")
		}
	}
}

func TestStartupParameters(t *testing.T) {
	for parameters, want := range map[[2]string]string{
		{"database", "shop"}: "shop false", {"database", ""}: "ann false",
		{"replication", "OFF"}: "ann false", {"replication", "database"}: "ann true",
	} {
		client := newMemorySocket(nil)
		client.push(frame.Encode(&pgproto3.StartupMessage{
			ProtocolVersion: pgproto3.ProtocolVersion30,
			Parameters:      map[string]string{"user": "ann", parameters[0]: parameters[1]},
		}), true)
		c := newConn(nil, client)
		if c.readStartup(); fmt.Sprint(c.database, " ", c.isReplication) != want {
			t.Errorf("%q: got %s, %t", parameters, c.database, c.isReplication)
		}
	}
}

// answerAs returns a host that lets anyone in, and answers each query with one value. Each connection
// is counted in open until it is closed.
func answerAs(t *testing.T, value string, open *sync.WaitGroup) (address string) {
	return listen(t, func(socket net.Conn) {
		open.Add(1)
		defer open.Done()
		b := pgproto3.NewBackend(socket, socket)
		_, _ = b.ReceiveStartupMessage()
		if loginMessages[value] != nil {
			_, _ = socket.Write(encodeLogin(value))
			return
		}
		_, _ = socket.Write(encodeLogin("ok ready"))
		for _, err := b.Receive(); err == nil; _, err = b.Receive() {
			b.Send(&pgproto3.RowDescription{Fields: make([]pgproto3.FieldDescription, 1)})
			b.Send(&pgproto3.DataRow{Values: [][]byte{[]byte(value)}})
			b.Send(&pgproto3.CommandComplete{})
			b.Send(&pgproto3.ReadyForQuery{TxStatus: 'I'})
			_ = b.Flush()
		}
	})
}

// Each host says whether it is a standby, or refuses the login.
func TestChoiceByAttributes(t *testing.T) {
	for _, test := range []struct {
		hosts, attrs string
		want         int // -1 if no host fits
	}{
		{"f t t", "prefer-standby", 1}, {"f f", "prefer-standby", 0}, {"t f f", "primary", 1},
		{"starting rejected t", "standby", 2}, {"f f", "standby", -1},
		{"rejected", "standby", 0}, {"starting", "standby", -1}, {"rejected rejected", "standby", -1},
	} {
		var addresses []string
		var open sync.WaitGroup
		for value := range strings.FieldsSeq(test.hosts) {
			addresses = append(addresses, answerAs(t, value, &open))
		}
		u, _ := ParseUpstream("postgres://u:p@" + strings.Join(addresses, ",") +
			"?sslmode=disable&target_session_attrs=" + test.attrs)
		switch err := u.Check(t.Context()); {
		case test.want < 0:
			if strings.Count(fmt.Sprint(err), "\n  127.0.0.1:") != len(addresses) {
				t.Errorf("%+v: got %v", test, err)
			}
		case err != nil || len(u.hosts) != 1 || u.hosts[0].address != addresses[test.want]:
			t.Errorf("%+v: got %v, and the host %s of %v", test, err, u.hosts[0].address, addresses)
		case len(addresses) > 1: // conclave's own connections now go there, whatever its role
			pinned, _ := u.Config().LookupFunc(t.Context(), "127.0.0.1")
			if err := RunScript(t.Context(), u.Config(), "x.sql", "SELECT"); err != nil || u.Config().ValidateConnect != nil ||
				pinned[0] != addresses[test.want] {
				t.Errorf("%+v: got %v, and the addresses %v", test, err, pinned)
			}
		}
		if e := u.Endpoint(); e.User != "u" || e.Password != "p" || !e.HasPasswordInURL {
			t.Errorf("got %+v", e)
		}
		open.Wait()
	}
}

// The upstream may trust the proxy's user on a Unix socket. Another user then needs a password.
func TestLoginOverAUnixSocket(t *testing.T) {
	for words, want := range map[string]string{"ok ready": "28000", "md5 ok ready": "md5 ok ready"} {
		var got []byte
		client, upstream := newMemorySocket(func(p []byte) { got = append(got, p...) }), newMemorySocket(func([]byte) {})
		client.Conn, _ = net.Pipe() // its address has no user
		client.push(frame.Encode(&pgproto3.PasswordMessage{}), true)
		upstream.push(encodeLogin(words), true)
		c := newConn(nil, client)
		c.attach(upstream)
		c.upstream = new(net.UnixConn)
		first, _ := c.fromUpstream.Next()
		if c.logIn(first, ""); describeLogin(t, got) != want {
			t.Errorf("%s: got %s", words, describeLogin(t, got))
		}
	}
}
