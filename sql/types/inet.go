package types

import (
	"cmp"
	"net/netip"
	"strings"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// OfInet returns an inet value: an address with the length of its network's mask. Its text omits a
// mask that covers the whole address.
func OfInet(p netip.Prefix) Value {
	if p.IsSingleIP() {
		return Value{Type: Inet, S: p.Addr().String()}
	}
	return Value{Type: Inet, S: p.String()}
}

// Inet returns the address and the mask of an inet value.
func (v Value) Inet() netip.Prefix {
	p, _ := parsePrefix(v.S) // the text is valid by construction
	return p
}

func parsePrefix(s string) (netip.Prefix, bool) {
	if strings.Contains(s, "/") {
		p, err := netip.ParsePrefix(s)
		return p, err == nil
	}
	address, err := netip.ParseAddr(s)
	return netip.PrefixFrom(address, address.BitLen()), err == nil && address.Zone() == ""
}

var looseInet = lazy.Regexp(`^(\d+(\.\d+){0,2}/\d+|(\d+\.)*0\d[\d./]*)$`)

func parseInet(s string) (Value, *sqlerr.Error) {
	p, ok := parsePrefix(s)
	if !ok && len(s) <= maxPatternInput && looseInet().MatchString(s) {
		return Value{}, sqlerr.Unsupported("IP addresses with leading zeros or omitted parts").WithCode(errcode.Type)
	} else if !ok {
		return Value{}, invalid(s, Of(Inet))
	}
	return OfInet(p), nil
}

// compareInet orders by the family, the common part of the networks, the mask, and the address.
// Addr.Compare puts IPv4 before IPv6.
func compareInet(a, b netip.Prefix) int {
	bits := min(a.Bits(), b.Bits())
	network := func(p netip.Prefix) netip.Addr {
		return netip.PrefixFrom(p.Addr(),
			bits).Masked().Addr()
	}
	return cmp.Or(network(a).Compare(network(b)), cmp.Compare(a.Bits(), b.Bits()),
		a.Addr().Compare(b.Addr()))
}
