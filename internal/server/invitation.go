package server

import (
	"fmt"
	"io"
	"net"
	"strings"

	"conclave/internal/server/child"
	"conclave/internal/server/join"
)

// invitation says how other users join the server. It never shows the password.
type invitation struct {
	// endpoint has the address that they most likely can reach, and otherHosts has the alternatives.
	endpoint   child.Endpoint
	otherHosts []string

	isLoopback bool // the server listens only on loopback
	isOffline  bool // it listens on all interfaces, but none is on a network
}

// invitation returns the invitation for the networks that this machine is on now.
func (in *instance) invitation() invitation {
	return newInvitation(in.endpoint, in.listener.Addr().(*net.TCPAddr).IP, join.Interfaces)
}

// newInvitation returns the invitation of a server that listens on ip. local is its endpoint on this machine.
func newInvitation(local child.Endpoint, ip net.IP, interfaces func() []join.Interface) invitation {
	v := invitation{endpoint: local, isLoopback: ip.IsLoopback()}
	if !ip.IsUnspecified() {
		return v
	}
	hosts := join.Hosts(interfaces())
	if len(hosts) == 0 {
		v.isOffline = true
		return v
	}
	v.endpoint.Host = hosts[0]
	v.otherHosts = hosts[1:]
	return v
}

// lines returns the invitation to open a terminal. The line with the command is indented. offlineNote is the last
// line if the machine is on no network.
func (v invitation) lines(offlineNote string) []string {
	lines := []string{"To open a terminal, run:"}
	if v.endpoint.Password != "" {
		lines[0] = "To open a terminal, set " + passwordVariable + ", and run:"
	}
	lines = append(lines, "  "+join.Command(v.endpoint.Host, v.endpoint.Port, v.endpoint.SSLMode == "require"))
	const maxOtherHosts = 3
	if others := v.otherHosts; len(others) > 0 {
		lines = append(lines, "This machine is also "+strings.Join(others[:min(len(others), maxOtherHosts)], ", "))
	}
	if v.isOffline {
		lines = append(lines, offlineNote)
	}
	return lines
}

// print writes the invitation, unless only this machine can connect.
func (v invitation) print(w io.Writer) {
	if !v.isLoopback {
		lines := v.lines("This machine was on no network when the server started.")
		fmt.Fprintln(w, "conclave: "+strings.Join(lines, "\n"))
	}
}
