// Package join says how a client on another machine reaches the server.
package join

import (
	"cmp"
	"net"
	"slices"
	"strings"
)

// Interface is a network interface of this machine.
type Interface struct {
	Name      string
	Flags     net.Flags
	Addresses []net.IP
}

// bridgePrefixes begin the names of the usual interfaces that lead only to this machine's containers and virtual
// machines. br0 and Hyper-V's external switches are not among them, because those usually lead to the real network.
var bridgePrefixes = []string{
	// Docker, Podman and Kubernetes.
	"docker", "br-", "veth", "podman", "cni", "flannel", "cali", "cilium", "kube-",
	// libvirt, LXC, LXD, Incus and Multipass.
	"virbr", "vnet", "lxcbr", "lxdbr", "incusbr", "mpqemubr",
	// VirtualBox, VMware and Parallels. macOS numbers the bridges of its virtual machines from 100.
	"vboxnet", "VirtualBox", "vmnet", "VMware", "vnic", "bridge10",
	// Hyper-V.
	"vEthernet (WSL", "vEthernet (Default Switch", "vEthernet (nat", "vEthernet (Docker",
}

func (i Interface) isBridge() bool {
	return slices.ContainsFunc(bridgePrefixes, func(prefix string) bool { return strings.HasPrefix(i.Name, prefix) })
}

// Interfaces returns those of this machine, in the system's order. It leaves out any that it cannot read.
func Interfaces() (all []Interface) {
	found, _ := net.Interfaces()
	for _, f := range found {
		i := Interface{Name: f.Name, Flags: f.Flags}
		addresses, _ := f.Addrs()
		for _, address := range addresses {
			if network, isIP := address.(*net.IPNet); isIP {
				i.Addresses = append(i.Addresses, network.IP)
			}
		}
		all = append(all, i)
	}
	return all
}

// Hosts returns the addresses at which other machines can reach a server that listens on all interfaces, the most
// likely first. That is IPv4 before IPv6, and a local network before a tunnel, such as that of a VPN. The bridges of
// containers and virtual machines come last.
func Hosts(interfaces []Interface) (hosts []string) {
	type candidate struct {
		ip   net.IP
		rank int
	}
	var candidates []candidate
	for _, i := range interfaces {
		const connected = net.FlagUp | net.FlagRunning
		if i.Flags&connected != connected || i.Flags&net.FlagLoopback != 0 {
			continue
		}
		for _, ip := range i.Addresses {
			c := candidate{ip: ip}
			if ip.To4() == nil {
				c.rank++
			}
			if i.Flags&net.FlagPointToPoint != 0 {
				c.rank += 2
			}
			if i.isBridge() {
				c.rank += 4
			}
			if ip.IsGlobalUnicast() { // also a private address, but not a link-local one
				candidates = append(candidates, c)
			}
		}
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int { return cmp.Compare(a.rank, b.rank) })
	for _, c := range candidates {
		hosts = append(hosts, c.ip.String())
	}
	return hosts
}

// Command returns the command that opens a terminal on the server at a host and a port.
func Command(host, port string, hasTLS bool) string {
	target := net.JoinHostPort(host, port)
	if hasTLS {
		target += "?sslmode=require"
	}
	return "conclave connect --as NAME " + Quote(target)
}

// Quote returns a URL as an argument of a command. Its double quotes work in the shells of Unix and of Windows.
func Quote(url string) string {
	if strings.ContainsAny(url, "?[") {
		return `"` + url + `"`
	}
	return url
}
