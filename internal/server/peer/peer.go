// Package peer identifies the local user at the other end of a loopback connection.
package peer

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
)

// IsSupported reports whether IsSameUser can tell on this system.
func IsSupported() bool {
	_, err := os.Stat("/proc/net/tcp")
	return err == nil
}

// IsSameUser reports whether the other end of a loopback connection belongs to the user of this
// process. It can tell only on Linux.
func IsSameUser(client net.Conn) bool {
	peer, isTCP := client.RemoteAddr().(*net.TCPAddr)
	if !isTCP {
		return false
	}
	own := client.LocalAddr().(*net.TCPAddr)
	// A client can reach an IPv4 address through an IPv6 socket, as Java's do.
	return ownsSocket("/proc/net/tcp", procAddress(peer.IP.To4(), peer.Port),
		procAddress(own.IP.To4(), own.Port)) ||
		ownsSocket("/proc/net/tcp6", procAddress(peer.IP.To16(), peer.Port),
			procAddress(own.IP.To16(), own.Port))
}

// ownsSocket reports whether a table of /proc lists an established socket of this user with the
// given addresses.
func ownsSocket(file, local, remote string) bool {
	const established = "01"
	const localColumn, remoteColumn, stateColumn, uidColumn = 1, 2, 3, 7
	table, _ := os.ReadFile(file) // a missing table has no sockets
	for line := range strings.Lines(string(table)) {
		f := strings.Fields(line)
		if len(f) <= uidColumn || f[stateColumn] != established {
			continue
		}
		if f[localColumn] == local && f[remoteColumn] == remote {
			return f[uidColumn] == strconv.Itoa(os.Geteuid())
		}
	}
	return false
}

// procAddress formats an address as /proc does.
func procAddress(ip net.IP, port int) (text string) {
	for ; len(ip) >= 4; ip = ip[4:] {
		text += fmt.Sprintf("%08X", binary.NativeEndian.Uint32(ip))
	}
	return text + fmt.Sprintf(":%04X", port)
}
