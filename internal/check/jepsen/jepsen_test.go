package jepsen

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestHistories checks the histories in testdata. A line that begins with ;= names a level and the
// anomalies expected at it, followed by the expected caveats, separated by semicolons.
func TestHistories(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.edn")
	names := map[string]bool{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		lines := 0
		for line := range strings.Lines(string(text)) {
			want, is := strings.CutPrefix(line, ";= ")
			if !is {
				continue
			}
			lines++
			h, err := Read(bytes.NewReader(text))
			if err != nil {
				t.Errorf("%s: %v", file, err)
				break
			}
			level, _, _ := strings.Cut(strings.TrimSpace(want), " ")
			v := h.Judge(Level(slices.Index(Levels, level)))
			got := level
			for _, a := range v.Found {
				got += " " + a.Name
				names[a.Name] = true
				if Summary(a.Name) == "" || len(a.Txns) == 0 || len(a.Words) != len(a.Cycle) {
					t.Errorf("%s: %+v", file, a)
				}
			}
			if v.Blind {
				got += " blind"
			}
			if unknown := strings.Join(v.Unknown, " ; "); unknown != "" {
				got += " ; " + unknown
			}
			if got != strings.TrimSpace(want) {
				t.Errorf("%s:\ngot  %s\nwant %s", file, got, want)
			}
		}
		if lines == 0 {
			t.Errorf("%s has no ;= line", file)
		}
	}
	for _, r := range rules {
		if !names[r.name] {
			t.Errorf("no history has %s", r.name)
		}
	}
}
