package types_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/cockroachdb/apd/v3"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// longInput is a text of any size: head, repetitions of unit, and tail.
type longInput struct {
	name             string
	typ              types.Type
	head, unit, tail string
}

func (in longInput) text(size int) string {
	return in.head + strings.Repeat(in.unit, size/len(in.unit)) + in.tail
}

// longInputs returns the long forms of each type, valid and invalid ones.
func longInputs() []longInput {
	of, arrayOf := types.Of, types.ArrayOf
	enum := types.EnumOf("mood", "mood", []string{"sad", "ok"})
	price := types.Type{Kind: types.Numeric, Len: 10, Scale: 2}
	inputs := []longInput{
		{"octal escapes", of(types.Bytea), "", `\001`, ""},
		{"backslashes", of(types.Bytea), "", `\\`, ""},
		{"hex", of(types.Bytea), `\x`, "0a", ""},
		{"hex with spaces", of(types.Bytea), `\x`, "0a ", ""},
		{"fraction", of(types.Numeric), "1.", "7", ""},
		{"exponent", of(types.Numeric), "1e", "0", "1"},
		{"rounded fraction", price, "1.", "7", ""},
		{"overflow", price, "", "7", ".5"},
		{"fraction", of(types.Real), "1.", "7", ""},
		{"truncated", types.Type{Kind: types.Varchar, Len: 5}, "é", " ", ""},
		{"padded", types.Type{Kind: types.Char, Len: 1 << 20}, "", "é", ""},
		{"fraction", of(types.Timestamp), "2024-01-31 14:30:00.", "1", ""},
		{"zone", of(types.TimestampTZ), "2024-01-31 14:30:00 ", "a/", "b"},
		{"words", of(types.Date), "January 2 2006", " at", ""},
		{"fraction", of(types.Interval), "1.", "5", " days"},
		{"fields", of(types.Interval), "", "1 day ", ""},
		{"ISO 8601", of(types.Interval), "P", "1D", ""},
		{"groups", of(types.Inet), "", "1.", "01"},
		{"numbers", arrayOf(types.Int), "{", "1,", "1}"},
		{"quoted", arrayOf(types.Text), "{", `"a\"b", `, "NULL}"},
		{"escapes", arrayOf(types.Bytea), `{"`, `\\001`, `"}`},
		{"labels", types.ArrayType(enum), "{", "ok,", "sad}"},
		{"times", arrayOf(types.TimestampTZ), "{", "2024-01-31 14:30+01,", "NULL}"},
	}
	for _, kind := range []types.Kind{types.JSON, types.JSONB} {
		inputs = append(inputs,
			longInput{"elements", of(kind), "[", `{"a": 1.50}, `, "null]"},
			longInput{"members", of(kind), "{", `"a": [1], `, `"b": 2}`},
			longInput{"escapes", of(kind), `"`, `\u00e9\n`, `"`},
			longInput{"nesting", of(kind), "", "[", ""})
	}
	for kind := types.Int; kind <= types.Enum; kind++ {
		typ := of(kind)
		switch kind {
		case types.Void:
			continue
		case types.Array:
			typ = arrayOf(types.Text)
		case types.Enum:
			typ = enum
		}
		inputs = append(inputs,
			longInput{"digits", typ, "", "7", ""},
			longInput{"zeros", typ, "", "0", "1"},
			longInput{"letters", typ, "", "a", ""},
			longInput{"spaces", typ, "1", " ", "1"})
	}
	return inputs
}

// BenchmarkParse reads each input at sizes that differ by a factor of ten. The larger of two sizes may
// take 15 times as long.
func BenchmarkParse(b *testing.B) {
	for _, in := range longInputs() {
		for _, size := range []int{1_600, 16_000, 160_000} {
			text := in.text(size)
			b.Run(fmt.Sprintf("%s/%s/%d", in.typ, in.name, size), func(b *testing.B) {
				for b.Loop() {
					_, _ = types.Parse(text, in.typ, nil) // an error must be quick too
				}
			})
		}
	}
}

// A parser that copies the rest of its input at each step allocates a quadratic amount.
func TestParseAllocatesLinearly(t *testing.T) {
	const size, maxPerByte = 20_000, 1_000
	for _, in := range longInputs() {
		text := in.text(size)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, _ = types.Parse(text, in.typ, nil) // an error must be cheap too
		runtime.ReadMemStats(&after)
		if perByte := (after.TotalAlloc - before.TotalAlloc) / size; perByte > maxPerByte {
			t.Errorf("%s, %s: %d bytes are allocated for each byte of input", in.typ, in.name, perByte)
		}
	}
}

func TestByteaEscapes(t *testing.T) {
	for text, want := range map[string]string{`a\\b\000\377`: "a\\b\x00\xff", `\1011`: "A1", "": ""} {
		if v, err := types.Parse(text, types.Of(types.Bytea), nil); err != nil || v.S != want {
			t.Errorf("%s is %q, %v; want %q", text, v.S, err, want)
		}
	}
	for _, text := range []string{`\`, `a\1`, `\01`, `\400`, `\08a`, `\+12`} {
		if _, err := types.Parse(text, types.Of(types.Bytea), nil); err == nil || err.State != sqlerr.InvalidText {
			t.Errorf("%s gives %v", text, err)
		}
	}
}

// As in PostgreSQL, spaces do not count towards the limit on the length of a time.
func TestLongTimes(t *testing.T) {
	gap, digits := strings.Repeat(" ", 2000), strings.Repeat("1", 2000)
	for kind, short := range map[types.Kind]string{types.Timestamp: "2024-01-31 14:30:00.5", types.Interval: "1 day 2.5"} {
		typ := types.Of(kind)
		want, _ := types.Parse(short, typ, nil)
		if got, err := types.Parse(strings.ReplaceAll(short, " ", gap), typ, nil); err != nil || got != want {
			t.Errorf("%s with gaps is %v, %v", short, got, err)
		}
		if _, err := types.Parse(short+digits, typ, nil); err == nil || err.State != sqlerr.InvalidDatetime {
			t.Errorf("%s with more digits gives %v", short, err)
		}
	}
}

// The library that does the arithmetic must read each text as the same number.
func TestNumericInputAgreesWithDecimal(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	const alphabet = "0001459..eE-+"
	for range 20_000 {
		text := make([]byte, 1+random.IntN(6))
		for i := range text {
			text[i] = alphabet[random.IntN(len(alphabet))]
		}
		typ := types.Of(types.Numeric)
		got, err := types.Parse(string(text), typ, nil)
		d, _, syntaxErr := apd.NewFromString(string(text))
		if syntaxErr != nil {
			if err == nil {
				t.Fatalf("%s is read as %s", text, got.S)
			}
			continue
		}
		if want, _ := types.OfDecimal(d); got != want {
			t.Fatalf("%s is %q, %v; want %q", text, got.S, err, want.S)
		}
		typ.Len, typ.Scale = 20, 1
		got, err = types.Parse(string(text), typ, nil)
		if want, _ := types.Round(d, 1, apd.RoundHalfUp); err == nil && got != want {
			t.Fatalf("%s is rounded to %s; want %s", text, got.S, want.S)
		}
	}
}
