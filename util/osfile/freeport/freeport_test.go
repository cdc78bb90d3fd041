package freeport

import (
	"net"
	"testing"
)

func TestAddressSkipsPortInUse(t *testing.T) {
	used, err := Address()
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", used.String())
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()

	// The next attempt is at the port of the listener.
	numTried.Store(numTried.Load() - 1)
	address, err := Address()
	if err != nil || address == used {
		t.Errorf("Address() = %v, %v, while %v is in use", address, err, used)
	}
}
