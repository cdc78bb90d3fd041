package builtin

import (
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

func (r registry) defineInet() {
	r.def("host", "inet > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return text(a[0].Inet().Addr().String())
	})
	r.def("masklen", "inet > int4", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfInt(int64(a[0].Inet().Bits())), nil
	})
	r.def("family", "inet > int4", func(_ *Context, a []value) (value, *sqlerr.Error) {
		if a[0].Inet().Addr().Is4() {
			return types.OfInt(4), nil
		}
		return types.OfInt(6), nil
	})
	r.def("&&", "inet inet > bool", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfBool(a[0].Inet().Overlaps(a[1].Inet())), nil
	})
	for _, op := range []string{"<<", "<<=", ">>", ">>="} {
		r.def(op, "inet inet > bool", func(_ *Context, a []value) (value, *sqlerr.Error) {
			part, whole := a[0].Inet(), a[1].Inet()
			if op[0] == '>' {
				part, whole = whole, part
			}
			isNarrower := part.Bits() > whole.Bits() || len(op) == 3 && part.Bits() == whole.Bits()
			return types.OfBool(isNarrower && whole.Contains(part.Addr())), nil
		})
	}
}
