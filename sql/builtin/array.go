package builtin

import (
	"slices"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file has the array functions.

func (r registry) defineArrays() {
	for _, k := range append(types.Scalars(), types.Enum) {
		if k != types.JSON { // json values cannot be compared
			r.defineArraysOf(k)
		}
	}
	r.def("cardinality", "array > int4", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfInt(int64(len(a[0].Elements()))), nil
	})
	r.def("array_length array_upper", "array int > int4",
		func(_ *Context, a []value) (value, *sqlerr.Error) {
			if n := len(a[0].Elements()); n > 0 && a[1].N == 1 {
				return types.OfInt(int64(n)), nil
			}
			return value{}, nil
		})
	r.def("array_lower", "array int > int4", func(_ *Context, a []value) (value, *sqlerr.Error) {
		if len(a[0].Elements()) > 0 && a[1].N == 1 {
			return types.OfInt(1), nil
		}
		return value{}, nil
	})
	r.def("array_to_string", "array text > text", func(c *Context, a []value) (value, *sqlerr.Error) {
		return join(c, a[0].Elements(), a[1].S)
	}, usesOutputFormat).lacks("array text text")
	// The parser turns the subscript a[i] into a call of "[]". Indexes start at 1.
	r.def("[]", "array int8 > any", func(_ *Context, a []value) (value, *sqlerr.Error) {
		if list := a[0].Elements(); a[1].N >= 1 && a[1].N <= int64(len(list)) {
			return list[a[1].N-1], nil
		}
		return value{}, nil
	})
}

// defineArraysOf defines the functions that combine or search arrays with elements of one kind.
func (r registry) defineArraysOf(k types.Kind) {
	elem, array := k.ShortName(), "_"+k.ShortName()
	// concat joins arrays and single elements. isArray says which of the two each argument is.
	concat := func(isArray ...bool) body {
		return func(_ *Context, a []value) (value, *sqlerr.Error) {
			var list []value
			for i, v := range a {
				if !isArray[i] {
					list = append(list, v)
				} else if !v.IsNull() {
					list = append(list, v.Elements()...)
				}
			}
			if len(list) == 0 && a[0].IsNull() && a[1].IsNull() {
				return value{}, nil
			}
			return checkLength(types.OfArray(k, list))
		}
	}
	r.def("|| array_cat", array+" "+array+" > "+array, concat(true, true)).CalledOnNull = true
	r.def("|| array_append", array+" "+elem+" > "+array, concat(true, false)).CalledOnNull = true
	r.def("|| array_prepend", elem+" "+array+" > "+array, concat(false, true)).CalledOnNull = true
	r.def("array_remove", array+" "+elem+" > "+array, func(_ *Context, a []value) (value,
		*sqlerr.Error) {
		if a[0].IsNull() {
			return a[0], nil
		}
		return types.OfArray(k, slices.DeleteFunc(a[0].Elements(), sameAs(a[1]))), nil
	}).CalledOnNull = true
	r.def("array_position", array+" "+elem+" > int4", func(_ *Context, a []value) (value,
		*sqlerr.Error) {
		if i := slices.IndexFunc(a[0].Elements(), sameAs(a[1])); i >= 0 {
			return types.OfInt(int64(i + 1)), nil
		}
		return value{}, nil
	}).lacks("array any int4").CalledOnNull = true
	for _, op := range []string{"@>", "<@", "&&"} {
		r.def(op, array+" "+array+" > bool", func(_ *Context, a []value) (value, *sqlerr.Error) {
			whole, part := a[0].Elements(), a[1].Elements()
			if op == "<@" {
				whole, part = part, whole
			}
			n := countContained(whole, part)
			return types.OfBool(op == "&&" && n > 0 || op != "&&" && n == len(part)), nil
		})
	}
}

// sameAs returns a test for the values that are not distinct from v.
func sameAs(v value) func(value) bool { return func(e value) bool { return e.Compare(v) == 0 } }

// countContained returns how many elements of part equal an element of whole. NULL equals none.
func countContained(whole, part []value) (n int) {
	set := map[value]bool{}
	for _, v := range whole {
		set[v.Canonical()] = !v.IsNull()
	}
	for _, v := range part {
		if set[v.Canonical()] {
			n++
		}
	}
	return n
}
