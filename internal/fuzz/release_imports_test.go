package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// compareImports compares the rows that IMPORT reads from generated files, or the code with which it refuses them.
func compareImports(t *testing.T, listed corrections) {
	for _, form := range csvForms {
		listed.compare(t, "csv-"+form.name, 20, func(t *testing.T, seed uint64) string {
			r := rand.New(rand.NewPCG(seed, 0))
			file := randomCSV(r, form)
			found := diffScript(t, map[string]string{"data.csv": file.text()}, append(file.importLines(r), "SCAN"))
			if found == "" {
				return ""
			}
			return found + "\nThe file:\n" + file.text()
		})
	}
}

// csvFile is a file whose first column has unique names.
type csvFile struct {
	// above and below are the lines outside the table, such as titles and footnotes.
	above, below []string
	header       []string
	rows         [][]string
	// types has the SQL type of each column of rows.
	types     []string
	separator string
	lineEnd   string
}

// csvForm is one way in which a file that people save differs from a plain one.
type csvForm struct {
	name  string
	apply func(r *rand.Rand, f *csvFile)
}

var csvForms = []csvForm{
	{"plain", func(*rand.Rand, *csvFile) {}},
	{"no-header", func(_ *rand.Rand, f *csvFile) { f.header = nil }},
	{"year-header", func(r *rand.Rand, f *csvFile) { f.header[1] = pick(r, "2000", "2024", "2024-01-31") }},
	{"short-header", func(_ *rand.Rand, f *csvFile) { f.header = f.header[1:] }},
	{"hash-header", func(r *rand.Rand, f *csvFile) { f.header[0] = pick(r, "#", "# name", "#name") }},
	{"comment", func(r *rand.Rand, f *csvFile) {
		f.above = []string{pick(r, "# Stock", "# Counted in March"+f.separator+" by hand", "# a\n# b")}
	}},
	{"title", func(r *rand.Rand, f *csvFile) {
		f.above = []string{pick(r, "Report", "Report\n", "Report"+f.separator, "sep="+f.separator)}
	}},
	{"footnote", func(r *rand.Rand, f *csvFile) { f.below = []string{pick(r, "Source: shop", "\nSource: shop", "\n")} }},
	{"short-rows", func(r *rand.Rand, f *csvFile) {
		for i := range f.rows {
			f.rows[i] = f.rows[i][:1+r.IntN(len(f.types))]
		}
	}},
	{"long-row", func(r *rand.Rand, f *csvFile) { f.rows[1] = append(f.rows[1], pick(r, "", "50")) }},
	{"unnamed-columns", func(r *rand.Rand, f *csvFile) {
		f.header = append(f.header, "", "")
		f.rows[0] = append(f.rows[0], "", pick(r, "", "note"))
	}},
	{"quoted", func(r *rand.Rand, f *csvFile) {
		for _, row := range append([][]string{f.header}, f.rows...) {
			row[0] = `"` + row[0] + pick(r, "", " ", f.separator+" jr", `""`) + `"`
		}
		if r.IntN(2) == 0 {
			f.header = f.header[1:]
		}
	}},
	{"bars", func(_ *rand.Rand, f *csvFile) { f.separator = "|" }},
	{"missing", func(r *rand.Rand, f *csvFile) { f.rows[1][1] = pick(r, "", "NA", "N/A", "NULL", `\N`, "-", "absent") }},
	{"notations", func(r *rand.Rand, f *csvFile) {
		f.setColumn("NUMERIC", func() string {
			return pick(r, "0.9", "12", "-3", "8.3e-05", ".25", "557e90", "007", "1.200", `"1,5"`)
		})
	}},
	{"dates", func(r *rand.Rand, f *csvFile) {
		format := pick(r, "%02d/%02d/2024", "%02d/%02d/2024", "%d.%d.2024", "2024-%02d-%02d")
		f.setColumn("DATE", func() string { return fmt.Sprintf(format, pick(r, 1, 2, 3, 4, 5, 13), pick(r, 1, 2, 3, 4, 5, 25)) })
	}},
}

// randomCSV returns a plain file of two to four columns, changed by form.
func randomCSV(r *rand.Rand, form csvForm) *csvFile {
	numColumns := 2 + r.IntN(3)
	f := &csvFile{
		header:    []string{"name", "qty", "city", "price"}[:numColumns],
		types:     []string{"TEXT", "INT", "TEXT", "NUMERIC"}[:numColumns],
		separator: pick(r, ",", ",", ";", "\t"),
		lineEnd:   pick(r, "\n", "\r\n"),
	}
	for _, name := range []string{"bolt", "nut", "pin", "rod", "zip"}[:2+r.IntN(4)] {
		row := []string{name, fmt.Sprint(r.IntN(200)), pick(r, "Oslo", "São Paulo", "NA"), pick(r, "9.5", "12", "0.25")}
		f.rows = append(f.rows, row[:numColumns])
	}
	form.apply(r, f)
	return f
}

// setColumn replaces the second column.
func (f *csvFile) setColumn(sqlType string, cell func() string) {
	f.types[1] = sqlType
	for _, row := range f.rows {
		row[1] = cell()
	}
}

func (f *csvFile) text() string {
	lines := slices.Clone(f.above)
	if f.header != nil {
		lines = append(lines, strings.Join(f.header, f.separator))
	}
	for _, row := range f.rows {
		lines = append(lines, strings.Join(row, f.separator))
	}
	text := strings.Join(append(lines, f.below...), "\n") + "\n"
	return strings.ReplaceAll(text, "\n", f.lineEnd)
}

// importLines returns the statements that import data.csv as keys, into a new table, or into an existing one.
func (f *csvFile) importLines(r *rand.Rand) []string {
	var columns []string
	for i, sqlType := range f.types {
		columns = append(columns, []string{"name", "qty", "city", "price"}[i]+" "+sqlType)
	}
	create := fmt.Sprintf("CREATE TABLE parts (%s, PRIMARY KEY (name));", strings.Join(columns, ", "))
	return pick(r,
		[]string{"IMPORT data.csv"},
		[]string{"IMPORT data.csv INTO parts"},
		[]string{"IMPORT data.csv INTO parts"},
		[]string{create, "IMPORT data.csv INTO parts"},
		[]string{create, "IMPORT data.csv INTO parts"})
}
