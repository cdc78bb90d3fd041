package server

import (
	"net"
	"strings"
	"testing"

	"conclave/internal/server/child"
	"conclave/internal/server/join"
)

func TestInvitation(t *testing.T) {
	const connected = net.FlagUp | net.FlagRunning
	with := func(flags net.Flags, addresses ...string) join.Interface {
		i := join.Interface{Flags: flags}
		for _, address := range addresses {
			i.Addresses = append(i.Addresses, net.ParseIP(address))
		}
		return i
	}
	loopback := with(connected|net.FlagLoopback, "127.0.0.1")
	unplugged := with(net.FlagUp, "192.0.2.1")
	tunnel := with(connected|net.FlagPointToPoint, "192.0.2.2")
	wifi := with(connected, "fe80::1", "2001:db8::3", "192.0.2.3")
	const start = "conclave: To open a terminal, set CONCLAVE_PASSWORD, and run:|  conclave connect --as NAME "
	for _, c := range []struct {
		listen, sslmode string
		interfaces      []join.Interface
		want            string
	}{
		{"127.0.0.1", "disable", []join.Interface{wifi}, ""},
		{"192.0.2.9", "disable", []join.Interface{wifi}, start + "192.0.2.9:7|"},
		{"::", "disable", []join.Interface{loopback, unplugged, tunnel, wifi},
			start + "192.0.2.3:7|This machine is also 2001:db8::3, 192.0.2.2|"},
		{"0.0.0.0", "require", []join.Interface{tunnel}, start + `"192.0.2.2:7?sslmode=require"|`},
		{"::", "disable", []join.Interface{with(connected, "2001:db8::3")}, start + `"[2001:db8::3]:7"|`},
		{"::", "disable", []join.Interface{loopback},
			start + "127.0.0.1:7|This machine was on no network when the server started.|"},
	} {
		ip := net.ParseIP(c.listen)
		local := child.Endpoint{Host: c.listen, Port: "7", Password: "sesame", SSLMode: c.sslmode}
		if ip.IsUnspecified() {
			local.Host = "127.0.0.1"
		}
		var printed strings.Builder
		newInvitation(local, ip, func() []join.Interface { return c.interfaces }).print(&printed)
		if got := strings.ReplaceAll(printed.String(), "\n", "|"); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.listen, got, c.want)
		}
	}
}
