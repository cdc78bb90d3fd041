package postgres

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave-stores/driver"
)

// No case opens a connection.
func TestUncheckedCertificatesAreRefused(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	check := func(query, want string) {
		t.Helper()
		a, _ := driver.ParseAddress("postgres://u@h/d?" + query)
		if _, err := configure(a, "d"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", query, err, want)
		}
	}
	check("sslmode=verify-ca", "needs root certificates")
	check("sslmode=verify-full", "<nil>")
	check("sslmode=verify-full&sslcrl=list", "revocation list")
	_ = os.Mkdir(filepath.Join(home, ".postgresql"), 0o700)
	if err := os.WriteFile(filepath.Join(home, ".postgresql", "root.crl"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	check("sslmode=verify-full", "revocation list")
	check("sslmode=require", "<nil>") // without roots, libpq checks nothing either
	check("sslmode=disable", "<nil>")
}
