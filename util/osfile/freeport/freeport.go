// Package freeport chooses the port of a server that runs as another program.
//
// Listening on port 0 and closing the listener is not enough. That port is in the ephemeral range, so any
// client on the machine can take it before the server starts, or while it restarts.
package freeport

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync/atomic"
)

// The ports are below the ephemeral range of Linux, macOS and Windows.
const firstPort, numPorts = 10_000, 22_000

const maxAttempts = 1000

var (
	// offset differs between the processes that run at the same time.
	offset = rand.N[uint32](numPorts)
	// numTried keeps the callers in one process from getting the same port.
	numTried atomic.Uint32
)

// Address returns an unused loopback address.
func Address() (netip.AddrPort, error) {
	var lastErr error
	for range maxAttempts {
		port := firstPort + (offset+numTried.Add(1))%numPorts
		address := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), uint16(port))
		listener, err := net.Listen("tcp", address.String())
		if err == nil {
			return address, listener.Close()
		}
		lastErr = err
	}
	return netip.AddrPort{}, fmt.Errorf("found no free port: %w", lastErr)
}
