// Package freeport chooses the port of a server that a test starts as another program.
//
// Listening on port 0 and closing the listener is not enough. That port is in the ephemeral range, so any
// client on the machine can take it before the server starts, or while it restarts.
package freeport

import (
	"math/rand/v2"
	"net"
	"net/netip"
	"sync/atomic"
	"testing"
)

// The ports are below the ephemeral range of Linux, macOS and Windows.
const firstPort, numPorts = 10_000, 22_000

var (
	// offset differs between the test binaries that run at the same time.
	offset = rand.N[uint32](numPorts)
	// numTried keeps the tests of one binary from getting the same port.
	numTried atomic.Uint32
)

// Address returns an unused loopback address.
func Address(t testing.TB) netip.AddrPort {
	for range 1000 {
		port := firstPort + (offset+numTried.Add(1))%numPorts
		address := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), uint16(port))
		if listener, err := net.Listen("tcp", address.String()); err == nil {
			listener.Close()
			return address
		}
	}
	t.Fatal("no port is free")
	return netip.AddrPort{}
}
