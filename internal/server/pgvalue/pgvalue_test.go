package pgvalue

import (
	"reflect"
	"testing"

	"github.com/jackc/pgx/v5/pgtype"

	"conclave/sql/types"
)

// TestBinaryFormat has pgx judge the binary format: it must decode to the same as the text does.
func TestBinaryFormat(t *testing.T) {
	samples := map[types.Type][]string{
		types.Of(types.Bool):   {"t", "f"},
		types.Of(types.Int2):   {"-32768", "7"},
		types.Of(types.Int4):   {"-1", "2147483647"},
		types.Of(types.Int):    {"-9223372036854775808"},
		types.Of(types.Float4): {"1.5"},
		types.Of(types.Real):   {"-1e-300", "Infinity"},
		types.Of(types.Numeric): {"0", "0.00", "1", "-12.50", "10000", "100000000.0001", "0.000012",
			"123456789012345678901234567890.123456789"},
		types.Of(types.Text):      {"", "é"},
		types.Of(types.Bytea):     {`\x00ff`},
		types.Of(types.Date):      {"1999-12-31", "infinity"},
		types.Of(types.Time):      {"23:59:59.5"},
		types.Of(types.Timestamp): {"2024-02-29 10:00:00.123456", "-infinity"},
		types.Of(types.Interval):  {"1 year 2 mons -3 days +04:05:06"},
		types.Of(types.UUID):      {"a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"},
		types.Of(types.JSONB):     {`{"a": [1, null]}`},
		types.ArrayOf(types.Int4): {"{}", "{1,NULL,3}"},
		types.ArrayOf(types.Text): {`{"a b",""}`},
	}
	m := pgtype.NewMap()
	for of, texts := range samples {
		for _, text := range texts {
			v, err := Decode([]byte(text), of, false, nil)
			if err != nil {
				t.Fatalf("%v %q: %v", of, text, err)
			}
			encoded := AppendBinaryField(nil, v, of)[4:]
			if back, err := Decode(encoded, of, true, nil); err != nil || back != v {
				t.Errorf("%v %q comes back as %v, %v", of, text, back, err)
			}
			judge, _ := m.TypeForOID(of.OID())
			want, textErr := judge.Codec.DecodeValue(m, of.OID(), pgtype.TextFormatCode, []byte(text))
			got, binaryErr := judge.Codec.DecodeValue(m, of.OID(), pgtype.BinaryFormatCode, encoded)
			if n, is := got.(pgtype.Numeric); is { // equal numbers can have different exponents
				got, _ = n.Float64Value()
				want, _ = want.(pgtype.Numeric).Float64Value()
			}
			if textErr != nil || binaryErr != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%v %q: pgx reads %v (%v), want %v (%v)", of, text, got, binaryErr, want, textErr)
			}
			for n := range encoded {
				_, _ = Decode(encoded[:n], of, true, nil) // a truncated value must not panic
			}
		}
	}
}

// TestCopyRoundTrip writes awkward rows in each format, and reads them back a byte at a time.
func TestCopyRoundTrip(t *testing.T) {
	columns := []types.Type{types.Of(types.Text), types.Of(types.Text)}
	var want [][]types.Value
	for _, s := range []string{"", `\N`, `\.`, "a,b", "tab\tline\nreturn\r", `"q" \`} {
		want = append(want, []types.Value{types.OfText(s), {}}, []types.Value{{}, types.OfText(s)})
	}
	for name, f := range map[string]CopyFormat{
		"text":       {Delimiter: '\t', Null: `\N`},
		"csv":        {CSV: true, Header: true, Delimiter: ',', Quote: '"', Escape: '"'},
		"csv escape": {CSV: true, Delimiter: ';', Quote: '"', Escape: '\\'},
		"binary":     {Binary: true},
	} {
		data := f.AppendHeader(nil, []string{"a", "b"})
		for _, row := range want {
			data = f.AppendRow(data, row, columns, nil)
		}
		data = f.AppendTrailer(data)
		r := CopyReader{Format: f, Columns: columns}
		var got [][]types.Value
		for i := 0; i <= len(data); i++ {
			rows, err := r.Feed(got, data[i:min(i+1, len(data))], i == len(data))
			if got = rows; err != nil {
				t.Fatalf("%s, byte %d: %v", name, i, err)
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
