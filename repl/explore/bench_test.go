package explore

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// BenchmarkLesson explores the transfer lesson with one crash. Use -cpu to set the number of
// workers.
func BenchmarkLesson(b *testing.B) {
	src, err := os.ReadFile("../../scripts/transfer.kv")
	if err != nil {
		b.Fatal(err)
	}
	p, errs := Read("transfer.kv", src)
	if len(errs) > 0 {
		b.Fatal(errs)
	}
	b.ReportAllocs()
	for b.Loop() {
		r, err := p.Run(Options{Crashes: 1})
		if err != nil {
			b.Fatal(err)
		}
		b.ReportMetric(float64(r.States), "states")
		b.ReportMetric(float64(r.Choices), "transitions")
	}
}

// threeSites is one transfer over three sites, under the protocol that replaces %s.
const threeSites = "CLUSTER SITES A=1 | B=1 | C=1\nSET protocol %s\nT1: BEGIN; INCR A; INCR B; INCR C; COMMIT\n"

// textbookSearch is a search that must show results within two seconds.
type textbookSearch struct {
	name, script string
	crashes      int
}

func textbookSearches() []textbookSearch {
	list := []textbookSearch{
		{"exam", exam, 0}, {"exam-locking", strings.Replace(exam, "\n", "\nSET mode locking\n", 1), 0},
	}
	for _, protocol := range []string{"two-phase", "basic", "three-phase"} {
		for _, crashes := range []int{1, 2} {
			name := fmt.Sprintf("%s-%d", protocol, crashes)
			list = append(list, textbookSearch{name, fmt.Sprintf(threeSites, protocol), crashes})
		}
	}
	return list
}

// BenchmarkFirstResults runs each search until it has a preview or a report.
func BenchmarkFirstResults(b *testing.B) {
	for _, c := range textbookSearches() {
		b.Run(c.name, func(b *testing.B) {
			for b.Loop() {
				hasPreview := false
				benchmarkSearch(b, c.script, Options{
					Crashes: c.crashes, Preview: func(string) { hasPreview = true }, Stop: func() bool { return hasPreview },
				})
			}
		})
	}
}

// BenchmarkBasicWithOneCrash runs a search that must be exhaustive within two seconds.
func BenchmarkBasicWithOneCrash(b *testing.B) {
	for b.Loop() {
		if r := benchmarkSearch(b, fmt.Sprintf(threeSites, "basic"), Options{Crashes: 1}); !r.Whole {
			b.Fatal(r.Text())
		}
	}
}

// BenchmarkLongSetUp runs one search after set-ups of growing length. The time should grow no faster than
// the set-up.
func BenchmarkLongSetUp(b *testing.B) {
	for _, numKeys := range []int{250, 1000, 4000} {
		var script strings.Builder
		for key := range numKeys {
			fmt.Fprintf(&script, "PUT k%d 0\n", key)
		}
		script.WriteString("T1: BEGIN; PUT a 1; PUT z 1; COMMIT\n")
		b.Run(fmt.Sprint(numKeys), func(b *testing.B) {
			for b.Loop() {
				benchmarkSearch(b, script.String(), Options{Crashes: 1})
			}
		})
	}
}

func benchmarkSearch(b *testing.B, script string, o Options) *Report {
	p, errs := Read("x.kv", []byte(script))
	if len(errs) > 0 {
		b.Fatal(errs)
	}
	r, err := p.Run(o)
	if err != nil {
		b.Fatal(err)
	}
	states := r.States
	if r.previews != nil {
		states += r.previews.numStates
	}
	b.ReportMetric(float64(states), "states")
	return r
}
