//go:build unix

package proxy

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/util/testutil/pgtest"
)

func TestUpstreamErrorsOmitPassword(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for socket, err := listener.Accept(); err == nil; socket, err = listener.Accept() {
			_, _ = socket.Read(make([]byte, 100))
			_, _ = socket.Write([]byte("HTTP/1.1 400 Bad Request\r\n"))
			socket.Close()
		}
	}()
	other := listener.Addr().String()
	for url, want := range map[string]string{
		"postgres://u:sesame@" + other + "/db":                         "does not answer as PostgreSQL",
		"postgres://u:sesame@" + other + "/db?sslmode=disable":         "does not answer as PostgreSQL",
		"postgres://u:sesame@" + other + "/db?sslmode=maybe":           "invalid sslmode",
		"postgres://u:sesame/@" + other:                                "takes a URL",
		"postgres://u:sesame@" + other + "/db?channel_binding=require": "channel binding",
		"password=sesame host='" + t.TempDir() + "'":                   "cannot connect",
	} {
		u, err := ParseUpstream(url)
		if err == nil {
			err = u.Check(t.Context())
		}
		if text := fmt.Sprint(err); !strings.Contains(text, want) || strings.Contains(text, "sesame") {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// tlsFiles returns the files of a server with a self-signed certificate.
func tlsFiles(t *testing.T) map[string]string {
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, _ := x509.MarshalPKCS8PrivateKey(key)
	encode := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	return map[string]string{
		"server.crt": encode("CERTIFICATE", certificate), "server.key": encode("PRIVATE KEY", private),
		"postgresql.auto.conf": "ssl = on\nssl_max_protocol_version = 'TLSv1.2'",
	}
}

// It opens no connection.
func TestTLSOfClients(t *testing.T) {
	dir := t.TempDir()
	for name, text := range tlsFiles(t) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	u, err := ParseUpstream("host=h hostaddr=::1 sslmode=verify-full requiressl=1 " +
		"ssl_min_protocol_version=tlsv1.1 ssl_max_protocol_version=TLSv1.2 " +
		fmt.Sprintf("sslrootcert='%[1]s/server.crt' sslcert='%[1]s/server.crt' sslkey='%[1]s/server.key'", dir))
	if err != nil {
		t.Fatal(err)
	}
	own, clients := u.Config(), u.hosts[0].routes[0]
	if clients.Certificates != nil || clients.GetClientCertificate != nil {
		t.Error("the certificate would authenticate every client")
	}
	if clients.VerifyConnection == nil || clients.MinVersion != tls.VersionTLS11 ||
		clients.MaxVersion != tls.VersionTLS12 {
		t.Errorf("got %+v", clients)
	}
	if addresses, _ := own.LookupFunc(t.Context(), "::2"); fmt.Sprint(addresses) != "[[::1]:5432]" ||
		own.ConnectTimeout != 10*time.Second {
		t.Errorf("conclave's own connections go to %v, and wait for %v", addresses, own.ConnectTimeout)
	}
}

func TestPostgresLogin(t *testing.T) {
	files := tlsFiles(t)
	files["pg_hba.conf"] = "local all test trust\nhost all test all trust\n" +
		"hostssl all scram all scram-sha-256\nhostnossl all md5 all md5\nhost all plain all password\n"
	server := pgtest.Start(t, files)
	admin, _ := ParseUpstream(server.URL())
	if err := RunScript(t.Context(), admin.Config(), "users.sql", "CREATE USER scram PASSWORD 'sesame';\n"+
		"SET password_encryption = md5; CREATE USER md5 PASSWORD 'sesame';\n"+
		"CREATE TABLE t (s text); COPY t FROM stdin;\nit's;\n\\.\n"+
		"CREATE USER plain PASSWORD 'sesame'"); err != nil {
		t.Fatal(err)
	}
	logIn := func(upstream, user string) (*pgconn.PgConn, string) {
		_, address := startProxy(t, upstream)
		conn, err := pgconn.Connect(t.Context(), "postgres://"+user+"@"+address+"/template1")
		if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
			return nil, failure.Code
		} else if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Conn().Close() })
		return conn, ""
	}
	tcp := fmt.Sprintf("postgres://scram:sesame@127.0.0.1:%d/postgres?sslmode=", server.Port)
	for _, test := range []struct{ upstream, user, want string }{
		{tcp + "require", "scram:sesame", ""}, {tcp + "allow", "scram:sesame", ""},
		{tcp + "prefer", "md5:sesame", ""}, {tcp + "disable", "plain:sesame", ""},
		{tcp + "require", "scram:wrong", "28P01"}, {tcp + "require", "scram", "28P01"},
		{tcp + "disable", "scram:sesame", "28000"},
		{tcp + "verify-full&sslrootcert=" + server.Dir + "/data/server.crt", "test", "08006"},
		{tcp + "require&require_auth=scram-sha-256", "scram:sesame", ""},
		{tcp + "require&require_auth=!password,!none", "scram:sesame", ""},
		{tcp + "require&require_auth=md5,none", "test", ""},
		{tcp + "require&require_auth=md5", "scram:sesame", "28000"},
		{tcp + "prefer&require_auth=!md5", "md5:sesame", "28000"},
		{tcp + "prefer&require_auth=scram-sha-256", "plain:wrong", "28000"}, // not 28P01: never sent
		{tcp + "prefer&require_auth=scram-sha-256", "test", "28000"},
		{tcp + "prefer&require_auth=!none", "test", "28000"},
		{tcp + "require&ssl_min_protocol_version=TLSv1.3", "test", "08006"},
		{tcp + "disable&requiressl=1", "scram:sesame", ""},
	} {
		if _, got := logIn(test.upstream, test.user); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}

	_, got := logIn(fmt.Sprintf("host=%s port=%d", server.Dir, server.Port), "test")
	if (got == "") != (runtime.GOOS == "linux") {
		t.Errorf("over a Unix socket: got %q", got)
	}

	conn, _ := logIn(tcp+"require", "test")
	result := conn.Exec(t.Context(),
		"DO $$ BEGIN RAISE NOTICE 'started'; PERFORM pg_sleep(60); END $$")
	_, _ = conn.Frontend().Receive() // the notice
	if err := conn.CancelRequest(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := result.Close(); !strings.Contains(fmt.Sprint(err), "57014") {
		t.Errorf("after a cancel request: %v", err)
	}
}

// The servers differ in their cluster_name, and the first is read-only.
func TestPostgresHosts(t *testing.T) {
	a := pgtest.Start(t, map[string]string{
		"postgresql.auto.conf": "cluster_name = a\ndefault_transaction_read_only = on",
	})
	b := pgtest.Start(t, map[string]string{"postgresql.auto.conf": "cluster_name = b"})
	both := fmt.Sprintf("postgres://test@127.0.0.1:%d,127.0.0.1:%d/postgres?", a.Port, b.Port)
	for url, want := range map[string]string{
		both + "load_balance_hosts=random":           "a",
		both + "target_session_attrs=read-write":     "b",
		both + "target_session_attrs=prefer-standby": "a",
		both + "target_session_attrs=standby":        "no host of --upstream has",
		fmt.Sprintf("user=test dbname=postgres hostaddr=127.0.0.1,127.0.0.1 port=%d,%d "+
			"target_session_attrs=read-write", a.Port, b.Port): "b",
		fmt.Sprintf("user=test dbname=postgres host='%s,127.0.0.1' port=%d", t.TempDir(), b.Port): "b",
		fmt.Sprintf("postgres://test@localhost:%d/postgres?hostaddr=127.0.0.1&keepalives=1&"+
			"keepalives_idle=5&gssencmode=disable&tcp_user_timeout=9&sslcompression=0&"+
			"fallback_application_name=x&client_encoding=auto&replication=0", b.Port): "b",
	} {
		u, err := ParseUpstream(url)
		if err == nil {
			err = u.Check(t.Context())
		}
		if err != nil {
			if len(want) == 1 || !strings.HasPrefix(err.Error(), want) {
				t.Errorf("%s: %v", url, err)
			}
			continue
		}
		script := "SELECT 1 / (current_setting('cluster_name') = '" + want + "')::int"
		if err := RunScript(t.Context(), u.Config(), "x.sql", script); err != nil {
			t.Errorf("%s: --init: %v", url, err)
		}
		_, address := serveUpstream(t, u)
		connect(t, address).expect("SHOW cluster_name", "["+want+"], SHOW, I")
	}
	// The database need not exist yet. Nor need the user, if there is only one host to choose.
	one := fmt.Sprintf("host=127.0.0.1 port=%d target_session_attrs=read-write dbname=postgres ", a.Port)
	for url, wantPort := range map[string]int{
		both + "target_session_attrs=read-write&dbname=missing": b.Port,
		both + "target_session_attrs=read-write&user=missing":   0,
		one + "user=missing": a.Port, one + "user=test": 0,
	} {
		u, _ := ParseUpstream(url)
		if err := u.Check(t.Context()); (err != nil) != (wantPort == 0) || err == nil && int(u.Config().Port) != wantPort {
			t.Errorf("%s: got %v, and the port %d", url, err, u.Config().Port)
		}
	}
}
