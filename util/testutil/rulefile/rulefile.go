// Package rulefile reads the files of rules in the testdata folders. A rule is a paragraph: a
// heading that states it, and a script that tests it.
//
//	# A decision ends the doubt.
//	BEGIN; PUT a 1; PREPARE p; {{decision}} PREPARED p; STATUS T1
//	+ {{status}}
//	| decision | status    |
//	| COMMIT   | committed |
//	| ROLLBACK | aborted   |
//
// A script with a table runs once for each row, whose cells replace the names in braces. A cell is
// written in backquotes if it contains a bar, or begins or ends with a space.
//
// A line that begins with a symbol, such as the plus above, begins with a marker. Each test lists
// its markers, and defines what its lines mean. A dollar sign is no marker: it begins an abbreviation.
//
// A further heading in a paragraph states a rule whose script continues the previous script. A file
// may begin with a comment, which is a paragraph of headings only.
//
// The expected results are written from the specification, so no flag regenerates them.
package rulefile

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Rule is a paragraph, with the cells of one row of its table filled in.
type Rule struct {
	Path  string
	Title string
	Row   int // the index of the row; 0 without a table
	Lines []Line
}

// Line is a line of a script.
type Line struct {
	Place   string // file:line, and the line of the table's row
	Heading string // the latest heading before the line
	Marker  string // empty if the line has none
	Text    string // the line after its marker
}

// String returns the line as it is written.
func (l Line) String() string { return strings.TrimSpace(l.Marker + " " + l.Text) }

// Each checks every rule of the files that match a pattern, in a subtest of its own.
func Each(t *testing.T, pattern string, markers []string, check func(*testing.T, Rule)) {
	t.Helper()
	rules, err := read(pattern, markers)
	if err != nil {
		t.Fatal(err)
	}
	for _, rule := range rules {
		t.Run(rule.Title, func(t *testing.T) {
			t.Log(rule.Lines[0].Place) // locates a failure that a helper of the test reports
			check(t, rule)
		})
	}
}

func read(pattern string, markers []string) (all []Rule, _ error) {
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		return nil, fmt.Errorf("no file matches %s", pattern)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		rules, err := Parse(path, string(text), markers)
		if err != nil {
			return nil, err
		}
		all = append(all, rules...)
	}
	return all, nil
}

// Parse returns the rules of a file's text, which must have at least one.
func Parse(path, text string, markers []string) (rules []Rule, _ error) {
	for i, p := range paragraphsOf(path, text) {
		switch {
		case p.title == "":
			return nil, fmt.Errorf(`%s: a rule must begin with a heading, such as "# the rule"`, p.place)
		case len(p.script) == 0 && len(p.table) == 0 && i == 0:
			continue // the file's comment
		case len(p.script) == 0:
			return nil, fmt.Errorf("%s: the rule has no script", p.place)
		}
		scripts, err := expand(p.script, p.table)
		if err != nil {
			return nil, err
		}
		for row, lines := range scripts {
			if err := cutMarkers(lines, markers); err != nil {
				return nil, err
			}
			rules = append(rules, Rule{Path: path, Title: p.title, Row: row, Lines: lines})
		}
	}
	if len(rules) == 0 {
		return nil, fmt.Errorf("%s:1: the file has no rules", path)
	}
	return rules, nil
}

type paragraph struct {
	place  string
	title  string // empty if the first line is no heading
	script []Line
	table  []Line // all lines from the first that begins with a bar
}

func paragraphsOf(path, text string) (paragraphs []*paragraph) {
	var p *paragraph
	var heading string
	for i, text := range strings.Split(text, "\n") {
		if strings.TrimSpace(text) == "" {
			p = nil
			continue
		}
		line := Line{Place: fmt.Sprintf("%s:%d", path, i+1), Heading: heading, Text: text}
		title, isHeading := strings.CutPrefix(text, "# ")
		if p == nil {
			p = &paragraph{place: line.Place}
			paragraphs = append(paragraphs, p)
			if isHeading {
				p.title = title
			}
		}
		switch {
		case len(p.table) > 0 || strings.HasPrefix(text, "|"):
			p.table = append(p.table, line)
		case isHeading:
			heading = title
		default:
			p.script = append(p.script, line)
		}
	}
	return paragraphs
}

var startsWithSymbol = regexp.MustCompile(`^[^\pL\d\s$]`)

// cutMarkers moves the marker of each line out of its text.
func cutMarkers(lines []Line, markers []string) error {
	for i, line := range lines {
		if !startsWithSymbol.MatchString(line.Text) {
			continue
		}
		marker, text, _ := strings.Cut(line.Text, " ")
		if !slices.Contains(markers, marker) {
			return fmt.Errorf("%s: unknown marker %q; this test has %q", line.Place, marker, markers)
		}
		lines[i].Marker = marker
		lines[i].Text = text
	}
	return nil
}
