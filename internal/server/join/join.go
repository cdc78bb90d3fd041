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
	Flags     net.Flags
	Addresses []net.IP
}

// Interfaces returns those of this machine, in the system's order. It leaves out any that it cannot read.
func Interfaces() (all []Interface) {
	found, _ := net.Interfaces()
	for _, f := range found {
		i := Interface{Flags: f.Flags}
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
// likely first. That is IPv4 before IPv6, and a local network before a tunnel, such as that of a VPN.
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
