package csvfile

import (
	"encoding/csv"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

func randomText(random *rand.Rand, parts ...string) string {
	var b strings.Builder
	for range random.IntN(12) {
		b.WriteString(parts[random.IntN(len(parts))])
	}
	return b.String()
}

// A quote in an unquoted cell must be read like any other character. So the reference is the strict
// reader of package csv, with a letter in place of each such quote.
func TestTabsAgreeWithStrictReader(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	tabs := Options{Separator: "tab", Quotes: "on", TrimsQuoted: true}
	numRefused := 0
	for range 20_000 {
		masked := randomText(random, "a", "aQ", `,Q`, "\t", "\t", "\n", "\t\"", "\n\"", "\"\t", `""`, `"`)
		strict := csv.NewReader(strings.NewReader(masked))
		strict.Comma, strict.FieldsPerRecord = '\t', -1
		records, err := strict.ReadAll()
		if err != nil {
			if err.(*csv.ParseError).Err == csv.ErrQuote {
				numRefused++
				if _, problem := Read([]byte(masked), tabs); problem == nil {
					t.Fatalf("%q is accepted", masked)
				}
			}
			continue
		}
		text, want := unmask(masked, records)
		f, problem := Read([]byte(text), tabs)
		if problem != nil {
			t.Fatalf("%q: %v", text, problem)
		}
		var got []string
		for _, row := range f.Rows {
			got = append(got, strings.Join(row.Cells, "|"))
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("%q is read as %q, want %q", text, got, want)
		}
	}
	if numRefused < 1000 {
		t.Errorf("only %d files have a wrong quote", numRefused)
	}
}

// unmask turns each Q into a quote, unless the text has quoted cells, and returns the rows to expect.
func unmask(masked string, records [][]string) (text string, rows []string) {
	replacer := strings.NewReplacer()
	if !strings.Contains(masked, `"`) {
		replacer = strings.NewReplacer("Q", `"`)
	}
	for _, cells := range records {
		for i := range cells {
			cells[i] = replacer.Replace(strings.TrimSpace(cells[i]))
		}
		if row := strings.TrimRight(strings.Join(cells, "|"), "|"); row != "" {
			rows = append(rows, row)
		}
	}
	return replacer.Replace(masked), rows
}

func TestEditKeepsQuotesThatAreData(t *testing.T) {
	f, problem := Read([]byte("5\" pipe\t\"a\tb\"\t1\r\nx\ty\t2\r\n"), Options{})
	if problem != nil {
		t.Fatal(problem)
	}
	got := string(f.Edit(Edits{1: {2: "7"}, 2: {2: "8"}}))
	if want := "5\" pipe\t\"a\tb\"\t7\r\nx\ty\t8\r\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
