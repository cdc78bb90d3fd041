// Package fuzzseed runs a Go fuzz target on reproducible inputs. `go test -fuzz` cannot: which
// inputs it tries depends on timing, even with a fixed random seed.
//
//	func FuzzParse(tf *testing.F) {
//		f := fuzzseed.New(tf)
//		f.Add("PUT bob 1")
//		f.Fuzz(func(t *testing.T, line string) { ... })
//	}
//
// With FUZZ_INPUTS=n in the environment, `go test` also runs the target on n random mutations of
// its seed corpus. They depend only on that corpus and on FUZZ_SEED, which is 0 by default. Without
// FUZZ_INPUTS, an F behaves like a testing.F.
package fuzzseed

import (
	"cmp"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strconv"
	"testing"
)

// F is a testing.F that remembers its seed corpus.
type F struct {
	*testing.F
	corpus [][]any
}

// New wraps f.
func New(f *testing.F) *F { return &F{F: f} }

// Add adds an input to the seed corpus.
func (f *F) Add(args ...any) {
	f.corpus = append(f.corpus, args)
	f.F.Add(args...)
}

// Fuzz adds the mutated inputs and runs the target. A failing input is logged.
func (f *F) Fuzz(target any) {
	for _, args := range generate(f.corpus, f.setting("FUZZ_INPUTS"), f.setting("FUZZ_SEED")) {
		f.F.Add(args...)
	}
	fn := reflect.ValueOf(target)
	f.F.Fuzz(reflect.MakeFunc(fn.Type(), func(args []reflect.Value) []reflect.Value {
		t := args[0].Interface().(*testing.T)
		t.Cleanup(func() {
			for i := 1; i < len(args) && t.Failed(); i++ {
				t.Logf("argument %d: %#v", i, args[i].Interface())
			}
		})
		return fn.Call(args)
	}).Interface())
}

func (f *F) setting(name string) uint64 {
	n, err := strconv.ParseUint(cmp.Or(os.Getenv(name), "0"), 10, 64)
	if err != nil {
		f.Fatalf("%s must be a non-negative integer, not %q", name, os.Getenv(name))
	}
	return n
}

// generate returns n inputs. Each is an input of the corpus after 1 to 8 mutations.
func generate(corpus [][]any, n, seed uint64) (inputs [][]any) {
	r := rand.New(rand.NewPCG(seed, 0))
	for len(corpus) > 0 && uint64(len(inputs)) < n {
		args := slices.Clone(corpus[r.IntN(len(corpus))])
		for range 1 << r.IntN(4) {
			i := r.IntN(len(args))
			args[i] = mutate(r, args[i], corpus[r.IntN(len(corpus))][i])
		}
		inputs = append(inputs, args)
	}
	return inputs
}

// mutate returns a variant of arg, which may include a part of donor. Both have the same type.
func mutate(r *rand.Rand, arg, donor any) any {
	switch arg := arg.(type) {
	case []byte:
		return mutateBytes(r, arg, donor.([]byte))
	case string:
		return string(mutateBytes(r, []byte(arg), []byte(donor.(string))))
	case bool:
		return !arg
	}
	v, flipped := reflect.ValueOf(arg), reflect.New(reflect.TypeOf(arg)).Elem()
	switch bit := r.IntN(1 + r.IntN(v.Type().Bits())); { // low bits are more likely
	case v.CanInt():
		flipped.SetInt(v.Int() ^ 1<<bit)
	case v.CanUint():
		flipped.SetUint(v.Uint() ^ 1<<bit)
	default:
		flipped.SetFloat(r.NormFloat64())
	}
	return flipped.Interface()
}

// mutateBytes returns a copy of b in which a random part is replaced.
func mutateBytes(r *rand.Rand, b, donor []byte) []byte {
	from, to := randomPart(r, len(b))
	next := min(from+1, len(b))
	var with []byte
	switch r.IntN(8) {
	case 0: // delete the part
	case 1: // truncate
		to = len(b)
	case 2: // repeat the part
		with = slices.Repeat(b[from:to], 2+r.IntN(3))
	case 3: // insert a byte
		with, to = []byte{byte(r.Uint32())}, from
	case 4: // overwrite a byte with a boundary value
		with, to = []byte{[]byte{0, 1, 0x7f, 0x80, 0xff}[r.IntN(5)]}, next
	case 5: // flip a bit
		if with, to = slices.Clone(b[from:next]), next; from < next {
			with[0] ^= 1 << r.IntN(8)
		}
	default: // splice
		i, j := randomPart(r, len(donor))
		with = donor[i:j]
	}
	return slices.Concat(b[:from], with, b[to:])
}

// randomPart returns the bounds of a part of n bytes, usually a short one.
func randomPart(r *rand.Rand, n int) (from, to int) {
	from = r.IntN(n + 1)
	return from, min(n, from+1+r.IntN(1<<r.IntN(8)))
}
