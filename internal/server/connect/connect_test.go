package connect

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/pgwire"
	"conclave/repl/session/remote"
)

func TestTarget(t *testing.T) {
	t.Setenv("PGHOST", "/nowhere")
	t.Setenv("PGPORT", "1")
	t.Setenv("PGOPTIONS", "-c lock_timeout=1")
	for target, want := range map[string]string{
		"":                             "conclave@127.0.0.1:5433",
		"6000":                         "conclave@127.0.0.1:6000",
		"localhost":                    "conclave@localhost:5433",
		"postgres:///db":               "conclave@127.0.0.1:5433",
		"postgresql://ann@[::1]:7/db?": "ann@::1:7",
	} {
		config, err := configOf(target, "", noEnv)
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprintf("%s@%s:%d", config.User, config.Host, config.Port); got != want || len(config.RuntimeParams) != 3 {
			t.Errorf("%q: %s with %v, want %s", target, got, config.RuntimeParams, want)
		}
	}
	for _, target := range []string{"http://ann:secret@host", "postgres://ann:secret@host:port", "ann:secret@host?sslmode=x"} {
		_, err := configOf(target, "", noEnv)
		checkMatch(t, target, fmt.Sprint(err), "^(connect takes a URL|the URL or a PG. variable is not valid: sslmode is invalid$)")
	}
}

// fakeServer answers one startup message. The channel gets what the client sends next, which may be nil.
func fakeServer(t *testing.T, answer ...pgproto3.BackendMessage) (target string, next <-chan pgproto3.FrontendMessage) {
	listener, received := listen(t), make(chan pgproto3.FrontendMessage, 1)
	go func() {
		defer close(received)
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		backend := pgproto3.NewBackend(conn, conn)
		_, _ = backend.ReceiveStartupMessage() // the client's error shows a failure
		for _, m := range answer {
			backend.Send(m)
		}
		_ = backend.Flush()
		m, _ := backend.Receive()
		received <- m
	}()
	return "ann:secret@" + listener.Addr().String() + "?sslmode=disable", received
}

func TestOtherServers(t *testing.T) {
	unknown := func(file string) pgproto3.BackendMessage {
		return &pgproto3.ErrorResponse{Severity: "FATAL", Code: "42704", File: file}
	}
	for _, c := range []struct {
		answer []pgproto3.BackendMessage
		want   string
	}{
		{[]pgproto3.BackendMessage{unknown("")}, "has refused the connection"},
		{[]pgproto3.BackendMessage{unknown("guc.c")}, "is PostgreSQL"},
		{[]pgproto3.BackendMessage{&pgproto3.AuthenticationCleartextPassword{}}, "without SCRAM"},
		{[]pgproto3.BackendMessage{&pgproto3.AuthenticationMD5Password{}}, "without SCRAM"},
		{[]pgproto3.BackendMessage{&pgproto3.AuthenticationOk{}, &pgproto3.ReadyForQuery{TxStatus: 'I'}}, "is not conclave serve"},
	} {
		target, next := fakeServer(t, c.answer...)
		_, err := Dial(target, "", noEnv)
		checkMatch(t, "Dial", fmt.Sprint(err), c.want)
		if m := <-next; m != nil {
			t.Errorf("%s: the client has sent %#v", c.want, m)
		}
	}
}

// selfSigned returns the TLS configuration of a server.
func selfSigned(t *testing.T) *tls.Config {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate, err := x509.CreateCertificate(nil, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: private}}}
}

func TestLogin(t *testing.T) {
	t.Setenv("PGPASSWORD", "")
	s := startServer(t, serverOptions{wire: pgwire.Config{Password: "class", AdminPassword: "teacher", TLS: selfSigned(t)}})
	_, err := Dial(s.address, "", noEnv)
	checkMatch(t, "no password", fmt.Sprint(err), "needs a password")
	_, err = Dial("admin:class@"+s.address, "", noEnv)
	checkMatch(t, "a wrong password", fmt.Sprint(err), "refused the password of the user admin, which came from the URL$")

	target := "admin:teacher@" + s.address + "?sslmode=require"
	ann, bob := s.terminalAt(target, "ann"), s.terminalAt(target, "bob")
	ann.expect("BEGIN; LOCK k", "ok$")
	printed := bob.block("PUT k 1")
	bob.Interrupt()
	checkMatch(t, "Ctrl-C over TLS", <-printed, "rolled back")

	s.stop()
	_, err = Dial(s.address, "", noEnv)
	checkMatch(t, "no server", fmt.Sprint(err), "^no server is listening")
}

func TestUnreachableHostIsNoMissingServer(t *testing.T) {
	peer := &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 5433}
	err := &net.OpError{Op: "dial", Addr: peer, Err: os.NewSyscallError("connect", errors.New("no route to host"))}
	checkMatch(t, "no route", explain(err, peer.String(), nil).Error(), `^cannot reach 192.0.2.1:5433 \(no route to host\)`)
}

func TestFailedLoginNamesSourceOfPassword(t *testing.T) {
	s := startServer(t, serverOptions{wire: pgwire.Config{Password: "class", AdminPassword: "teacher"}})
	file := filepath.Join(t.TempDir(), "pgpass")
	if err := os.WriteFile(file, []byte("*:*:*:*:secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		login string
		env   map[string]string
		want  string
	}{
		{"ann:secret@", map[string]string{"PGPASSWORD": "class"}, "came from the URL$"},
		{"", map[string]string{"PGPASSWORD": "secret", "PGPASSFILE": file, passwordVariable: "class"},
			"came from PGPASSWORD: unset that, because it takes precedence over CONCLAVE_PASSWORD$"},
		{"", map[string]string{"PGPASSFILE": file, passwordVariable: "class"}, "came from libpq's password file"},
		{"", map[string]string{passwordVariable: "secret", adminPasswordVariable: "class"}, "came from CONCLAVE_PASSWORD$"},
		{"admin@", map[string]string{adminPasswordVariable: "secret"}, "came from CONCLAVE_ADMIN_PASSWORD$"},
		{"admin@", map[string]string{passwordVariable: "class"}, "from CONCLAVE_PASSWORD: set CONCLAVE_ADMIN_PASSWORD$"},
		{"admin@", nil, "needs a password: set CONCLAVE_ADMIN_PASSWORD"},
	} {
		t.Setenv("PGPASSFILE", file+".missing")
		for _, name := range []string{"PGPASSWORD", "PGSERVICE", "PGUSER", passwordVariable, adminPasswordVariable} {
			t.Setenv(name, "")
		}
		for name, value := range c.env {
			t.Setenv(name, value)
		}
		_, err := Dial(c.login+s.address, "", os.LookupEnv)
		checkMatch(t, fmt.Sprint(c.login, c.env), fmt.Sprint(err), c.want)
		if strings.Contains(err.Error(), "secret") {
			t.Errorf("the error has the password: %v", err)
		}
	}
}

func TestOnlyColoursPass(t *testing.T) {
	const text = "\x1b[38;5;28mok\x1b[0m \x1b[2J\x1b]0;title\a\r\x1b[8m\u009b\n\x1b[31mopen"
	for hasColour, want := range map[bool]string{
		true:  "\x1b[38;5;28mok\x1b[0m " + `\x1b[2J\x1b]0;title\x07\r\x1b[8m\u009b` + "\n\x1b[31mopen\x1b[0m\n",
		false: `\x1b[38;5;28mok\x1b[0m \x1b[2J\x1b]0;title\x07\r\x1b[8m\u009b` + "\n" + `\x1b[31mopen` + "\n",
	} {
		reply := remote.Reply{Text: text, Note: "\x1b[31m"}
		reply.Status.Session = "\x1b[31m"
		sanitize(&reply, hasColour)
		if reply.Text != want || reply.Note != `\x1b[31m` || reply.Status.Session != `\x1b[31m` {
			t.Errorf("colour %v: %q, %q, %q", hasColour, reply.Text, reply.Note, reply.Status.Session)
		}
	}
}
