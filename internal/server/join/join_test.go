package join

import (
	"net"
	"slices"
	"testing"
)

func TestBridgesComeLast(t *testing.T) {
	connected := func(name, address string, flags net.Flags) Interface {
		return Interface{Name: name, Flags: net.FlagUp | net.FlagRunning | flags, Addresses: []net.IP{net.ParseIP(address)}}
	}
	bridges := []string{
		"docker0", "docker_gwbridge", "br-3f2a9c1d7e44", "virbr0", "vboxnet0", "vmnet8", "lxdbr0", "cni-podman0",
		"bridge100", "vEthernet (WSL (Hyper-V firewall))", "vEthernet (Default Switch)",
		"VirtualBox Host-Only Network", "VMware Network Adapter VMnet8",
	}
	networks := []string{"eth0", "wlp3s0", "en0", "br0", "bridge0", "Wi-Fi", "vEthernet (External)"}
	for _, bridge := range bridges {
		for _, network := range networks {
			got := Hosts([]Interface{
				connected(bridge, "192.0.2.1", 0), connected("tun0", "192.0.2.2", net.FlagPointToPoint),
				connected(network, "2001:db8::3", 0), connected(network, "192.0.2.4", 0),
			})
			if want := []string{"192.0.2.4", "2001:db8::3", "192.0.2.2", "192.0.2.1"}; !slices.Equal(got, want) {
				t.Errorf("%s and %s: got %v, want %v", bridge, network, got, want)
			}
		}
	}
}
