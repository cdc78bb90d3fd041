// Package testport chooses the port of a server that a test starts as another program.
package testport

import (
	"net/netip"
	"testing"

	"conclave/util/osfile/freeport"
)

// Address returns an unused loopback address, or fails the test.
func Address(t testing.TB) netip.AddrPort {
	t.Helper()
	address, err := freeport.Address()
	if err != nil {
		t.Fatal(err)
	}
	return address
}
