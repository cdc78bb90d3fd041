// Package gradebook writes the grades of a class: as a new CSV file, or into a roster, which is the
// file that a learning platform exports and imports again.
//
// A roster's columns are recognised by their headers (columns.go). Each submission is matched with
// a row (match.go), and only that row's grade (cells.go) and feedback (feedback.go) change. The old
// file is kept as a backup (backup.go), and concurrent runs write one at a time (lock.go).
package gradebook

import (
	"encoding/csv"
	"errors"
	"flag"
	"slices"
	"strconv"
	"strings"

	"conclave/util/text/charset"
	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
)

// Options holds the flags of the commands that grade a class.
type Options struct {
	CSV, KeepsGrades         bool
	Roster, Column, Encoding string
}

// AddFlags defines the flags.
func (o *Options) AddFlags(f *flag.FlagSet) {
	f.BoolVar(&o.CSV, "csv", false, "print a gradebook for a spreadsheet")
	f.StringVar(&o.Roster, "roster", "", "write the grades into `FILE`, the class list as CSV")
	f.StringVar(&o.Column, "column", "", "`NAME` or number of the column to fill or replace")
	f.BoolVar(&o.KeepsGrades, "keep-grades", false, "fill only empty cells, and list grades that differ")
	f.Func("encoding", "`NAME` of a legacy encoding in the roster or a zip", func(name string) error {
		if _, err := charset.Get(name); err != nil {
			return errors.New("takes an encoding, such as windows-1250, shift_jis, gbk or cp866")
		}
		o.Encoding = name
		return nil
	})
}

// CSVHeader returns the first line of --csv.
func CSVHeader(tasks []string) string {
	return csvLine(slices.Concat([]string{"file", "score", "max_score"}, tasks, []string{"note"}))
}

// CSVRow returns a student's line of --csv. points has the points earned in each task.
func CSVRow(path string, score, maxScore float64, points []float64, note string) string {
	cells := []string{path, formatPoints(score), formatPoints(maxScore)}
	for _, p := range points {
		cells = append(cells, formatPoints(p))
	}
	return csvLine(append(cells, note))
}

// UngradedCSVRow returns the line of --csv for a student who is not graded. Its score and points are empty.
func UngradedCSVRow(path string, maxScore float64, numTasks int, note string) string {
	return csvLine(slices.Concat([]string{path, "", formatPoints(maxScore)}, make([]string, numTasks), []string{note}))
}

func formatPoints(points float64) string { return strconv.FormatFloat(points, 'f', -1, 64) }

// formulaStart matches where a spreadsheet would start a formula. That includes the text after a
// semicolon, which separates the cells in many locales.
var formulaStart = lazy.Regexp(`(^|;)([\s"]*[-=+@＝＋－＠])`)

// asText puts an apostrophe before anything that a spreadsheet would take for a formula.
func asText(cell string) string {
	return formulaStart().ReplaceAllString(kvtext.EscapeUnsafe(cell), "$1'$2")
}

func csvLine(cells []string) string {
	for i, cell := range cells {
		cells[i] = asText(cell)
	}
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{cells}) // a Builder does not fail
	return line.String()
}
