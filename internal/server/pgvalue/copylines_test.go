package pgvalue

import (
	"slices"
	"strings"
	"testing"

	"conclave/sql/types"
)

// readInPieces returns the values of all rows with | between them, or the SQLSTATE of the error.
func readInPieces(r CopyReader, data string, size int) string {
	var values []string
	for _, piece := range append(slices.Collect(slices.Chunk([]byte(data), size)), nil) {
		rows, err := r.Feed(nil, piece, piece == nil)
		if err != nil {
			return err.State
		}
		for _, v := range slices.Concat(rows...) {
			values = append(values, v.S)
		}
	}
	return strings.Join(values, "|")
}

func TestCopyLineEndingsAndEncodings(t *testing.T) {
	text := CopyFormat{Delimiter: ',', Null: `\N`}
	csv := CopyFormat{CSV: true, Header: true, Delimiter: ',', Quote: '"', Escape: '"'}
	for _, test := range []struct {
		format     CopyFormat
		numColumns int
		data, want string
	}{
		{csv, 1, "name\rann\rbob\r", "ann|bob"},
		{csv, 1, "\"na\nme\"\r\"a\rb\"\r\"c\r\nd\"", "a\rb|c\r\nd"},
		{csv, 1, "name\r\"ann\r", "22P04"},
		{text, 1, "ann\rbob", "ann|bob"},
		{text, 1, "ann\r\r", "ann|"},
		{text, 1, "a\\\r\rb\r\\.\rc\r", "a\r|b"},
		{text, 1, "a\rx\nb\n", "22P04"},
		{text, 1, "a\rb\r\n", "22P04"},
		{csv, 2, "k,v\r1,a\n2,b\n", "22P04"},
		{text, 1, "a\r\nb\nc\r\n\r\nd\r", "a|b|c||d"},
		{text, 1, "a\r\r\nb\r\r\n", "a|b"},
		{text, 1, "a\\\r\nb\r\n", `a\|b`},
		{text, 1, `a\`, "22P04"},

		// A CR among lines that end with LF never joins two rows.
		{text, 2, "1,a\n2,b\rc\n", "1|a|2|b\rc"},
		{text, 2, "1,a\n2,b\r3,c\r", "22P04"},
		{csv, 1, "name\nann\rbob\r", "22P04"},

		// UTF-16, whole and as psql cuts it.
		{csv, 1, "n\x00\r\x00", "22021"},
		{text, 2, "\xfe\xff\x00a\x00\n", "22021"},
		{csv, 1, "\xff\xfen", "22021"},
		{csv, 1, "\xff\xfe\"", "22021"},
		{csv, 1, "\xfe\xffab", "22021"},
		// A header is not stored, so it may be in Latin-1.
		{csv, 1, "pr\xe9nom\nann\n", "ann"},
	} {
		columns := slices.Repeat([]types.Type{types.Of(types.Text)}, test.numColumns)
		for size := 1; size <= len(test.data); size++ {
			got := readInPieces(CopyReader{Format: test.format, Columns: columns}, test.data, size)
			if got != test.want {
				t.Errorf("%q in pieces of %d: got %q, want %q", test.data, size, got, test.want)
			}
		}
	}
}

func TestUnclosedQuoteIsReportedOnItsLine(t *testing.T) {
	r := CopyReader{
		Format:  CopyFormat{CSV: true, Delimiter: ',', Quote: '"', Escape: '"'},
		Columns: []types.Type{types.Of(types.Text)},
	}
	_, err := r.Feed(nil, []byte("bolt\n5\" nail\nscrew\n"), true)
	if err == nil || !strings.Contains(err.What, "quoted field") || r.Line != 2 {
		t.Errorf("line %d: %v", r.Line, err)
	}
}
