package pgwire

import (
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"conclave/internal/server/peer"
)

func TestOwnerOnly(t *testing.T) {
	if !peer.IsSupported() {
		t.Skip("this system does not tell the user of a socket")
	}
	s := startServer(t, Config{IsOwnerOnly: true})
	s.connect().script("SELECT 1 => 1")

	// The client of a Unix socket is in no table of TCP sockets, so it does not count as the owner.
	dir := t.TempDir()
	l, err := net.Listen("unix", dir+"/.s.PGSQL.5432")
	if err != nil {
		t.Fatal(err)
	}
	server := New(s.db, Config{IsOwnerOnly: true})
	defer server.Close()
	defer l.Close()
	go server.Serve(l)
	_, err = pgx.Connect(t.Context(), "user=bob port=5432 host='"+dir+"'")
	if err == nil || !strings.Contains(err.Error(), "admits only the local user") {
		t.Errorf("got %v", err)
	}
}
