// Testlog prints the output of `go test -json` as plain `go test` would, and every skipped test.
//
//	go test -json ./... | testlog print
//	cat ALL-THE-JSON | testlog never-ran PATTERNS
//
// The second form lists the tests that were skipped and passed in no other run. It exits with 1
// unless each of them is named in the file PATTERNS, which has a regular expression on each line.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"log"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// event is a line of `go test -json`; see `go doc test2json`.
type event struct{ Action, Package, Test, Output string }

func (e event) name() string { return e.Package + "." + e.Test }

func main() {
	switch args := os.Args[1:]; {
	case len(args) == 1 && args[0] == "print":
		printResults(os.Stdout, events(os.Stdin))
	case len(args) == 2 && args[0] == "never-ran":
		patterns, err := os.ReadFile(args[1])
		if err != nil {
			log.Fatal(err)
		}
		if !checkSkips(os.Stdout, events(os.Stdin), string(patterns)) {
			os.Exit(1)
		}
	default:
		log.Fatal("usage: testlog print | testlog never-ran PATTERNS")
	}
}

// events yields the lines of r. A line that is not JSON becomes output of no test.
func events(r io.Reader) iter.Seq[event] {
	return func(yield func(event) bool) {
		for in := bufio.NewReader(r); ; {
			line, err := in.ReadBytes('\n')
			var e event
			if json.Unmarshal(line, &e) != nil {
				e = event{Output: string(line)}
			}
			if !yield(e) || err != nil {
				return
			}
		}
	}
}

var crash = regexp.MustCompile(`^(panic|fatal error|SIG[A-Z]+): `)

// printResults prints the result of each package, and the output of each test that did not pass.
func printResults(w io.Writer, events iter.Seq[event]) {
	running := map[string][]string{} // the output of each test that has not ended
	flush := func(name string) {
		fmt.Fprint(w, strings.Join(running[name], ""))
		delete(running, name)
	}
	for e := range events {
		switch {
		case e.Test == "" && e.Action == "fail": // after a timeout or a crash, some tests never end
			for _, name := range slices.Sorted(maps.Keys(running)) {
				if strings.HasPrefix(name, e.name()) {
					flush(name)
				}
			}
		case e.Output == "PASS\n", strings.HasPrefix(e.Output, "=== "), strings.HasPrefix(e.Output, "?  "):
		case e.Test == "":
			fmt.Fprint(w, e.Output)
		case e.Action == "output":
			running[e.name()] = append(running[e.name()], e.Output)
		case e.Action == "fail", e.Action == "skip":
			flush(e.name())
		case e.Action == "pass":
			// The stacks of a timeout or a crash count as output of the test that ended last.
			if slices.ContainsFunc(running[e.name()], crash.MatchString) {
				flush(e.name())
			}
			delete(running, e.name())
		}
	}
}

// checkSkips prints the skipped tests that never passed, and reports whether all of them are
// expected: each matches a line of patterns, in which # starts a comment.
func checkSkips(w io.Writer, events iter.Seq[event], patterns string) bool {
	skipped, passed := map[string]bool{}, map[string]bool{}
	for e := range events {
		if e.Test != "" && e.Action == "skip" {
			skipped[e.name()] = true
		} else if e.Test != "" && e.Action == "pass" {
			passed[e.name()] = true
		}
	}
	var expected []*regexp.Regexp
	for line := range strings.Lines(patterns) {
		if pattern, _, _ := strings.Cut(line, "#"); strings.TrimSpace(pattern) != "" {
			expected = append(expected, regexp.MustCompile("^(?:"+strings.TrimSpace(pattern)+")$"))
		}
	}
	neverRan, unexpected := 0, 0
	for _, name := range slices.Sorted(maps.Keys(skipped)) {
		if passed[name] {
			continue
		}
		neverRan++
		if slices.ContainsFunc(expected, func(r *regexp.Regexp) bool { return r.MatchString(name) }) {
			fmt.Fprintln(w, "expected skip:", name)
		} else {
			fmt.Fprintln(w, "UNEXPECTED SKIP, no step ran it:", name)
			unexpected++
		}
	}
	fmt.Fprintf(w, "%d passed, %d failed, %d skipped\n", len(passed), unexpected, neverRan-unexpected)
	return unexpected == 0 && len(passed) > 0
}
