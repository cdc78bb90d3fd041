package repl

import (
	"path/filepath"

	"conclave/repl/lang"
	"conclave/util/text/junit"
)

// junitXML returns a report with one test case for each script.
func junitXML(tests []testOutcome) []byte {
	var cases []junit.Case
	for _, t := range tests {
		c := junit.Case{Class: "conclave", Name: lang.Escape(t.path), Time: junit.Seconds(t.elapsed)}
		for _, w := range t.warnings {
			c.Output += w.text() + "\n"
		}
		if dir := filepath.Dir(c.Name); dir != "." {
			c.Class = filepath.ToSlash(dir)
		}
		if f := t.failure; f != nil {
			c.Failure = &junit.Problem{Type: f.Code, Message: lang.Escape(f.Message), Text: lang.Escape(f.text)}
		}
		cases = append(cases, c)
	}
	return junit.XML("conclave", cases)
}
