package types

import (
	"slices"
	"testing"
)

// A kind that Scalars lacks is missing from pg_type, and has no array functions.
func TestScalarsHasEachKind(t *testing.T) {
	pseudoTypes := []Kind{Null, Array, Void, Enum}
	for k := range Kind(len(kinds)) {
		want := !slices.Contains(pseudoTypes, k)
		if got := slices.Contains(Scalars(), k); got != want {
			t.Errorf("Scalars lists %v: %t, want %t", k, got, want)
		}
	}
}

// A kind that FromOID lacks is ignored when a driver declares it as the type of a parameter.
func TestFromOIDFindsEachKind(t *testing.T) {
	for k := Null + 1; int(k) < len(kinds); k++ {
		// The identifier of an array or an enum depends on its elements or its name.
		if k == Array || k == Enum {
			continue
		}
		all := []Type{Of(k)}
		if k != Void {
			all = append(all, ArrayOf(k))
		}
		for _, want := range all {
			if got, isKnown := FromOID(want.OID()); !isKnown || got != want {
				t.Errorf("FromOID(%d) = %v, %t, want %v", want.OID(), got, isKnown, want)
			}
		}
	}
}
