package certify

import (
	"net/netip"
	"testing"
)

// The port is unbound while the participant restarts. If it were ephemeral, the system could give it to
// another program, and a correct participant would fail.
func TestPortIsNotEphemeral(t *testing.T) {
	// This is the default of Linux. The range of macOS and Windows begins higher.
	const firstEphemeralPort = 32768
	p, err := newProcess(Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.client.Close()
	if port := netip.MustParseAddrPort(p.address).Port(); port >= firstEphemeralPort {
		t.Errorf("port %d is in the ephemeral range", port)
	}
}
