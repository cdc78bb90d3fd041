package fuzz

import (
	"fmt"
	"slices"
	"strings"

	"conclave/util/text/phrase"
)

// A line that names a message or transaction by number depends on all earlier lines: deleting one
// of them changes what the number refers to. During shrinking, numbers are therefore replaced by
// symbolic names:
//
//	DELIVER m123             DELIVER ?VICTIM/n1/n2/0    the first such message in flight
//	RESOLVE T7 ABORT ON n2   RESOLVE ?n2/0 ABORT ON n2  the first transaction in doubt on n2

// alias pairs a message or transaction number with its symbolic name.
type alias struct{ number, symbol string }

// aliases returns an alias for everything that a statement with this keyword could refer to now.
func (sim *simulation) aliases(keyword string) (list []alias) {
	count := map[string]int{}
	add := func(number, what string) {
		list = append(list, alias{number, fmt.Sprintf("?%s/%d", what, count[what])})
		count[what]++
	}
	switch {
	// The run has ended abnormally, and its cluster cannot be inspected.
	case sim.engineFailed:
	case keyword == "DELIVER" || keyword == "DROP" || keyword == "DUP":
		for _, m := range sim.Cluster().Messages() {
			add(m.Message, m.Kind+"/"+m.From+"/"+m.To)
		}
	case keyword == "RESOLVE":
		for _, d := range sim.Cluster().InDoubt() {
			add(phrase.Txn(d.Txn), d.Node)
		}
	}
	return list
}

// symbolize returns the script with numbers replaced by symbolic names.
func (s *shrinker) symbolize(lines []string) []string {
	sim, symbolic := s.newSimulation(), slices.Clone(lines)
	defer sim.removeFolder()
	for i, line := range lines {
		if words := strings.Fields(line); len(words) > 1 {
			for _, a := range sim.aliases(words[0]) {
				if a.number == words[1] {
					symbolic[i] = strings.Replace(line, " "+a.number, " "+a.symbol, 1)
				}
			}
		}
		sim.exec(line)
	}
	return symbolic
}

// execSymbolic resolves the symbolic name in a line and executes it. It skips the line if the name
// matches nothing.
func (sim *simulation) execSymbolic(line string) {
	keyword, rest, _ := strings.Cut(line, " ")
	if !strings.HasPrefix(rest, "?") {
		sim.exec(line)
		return
	}
	name, _, _ := strings.Cut(rest, " ")
	for _, a := range sim.aliases(keyword) {
		if a.symbol == name {
			sim.exec(strings.Replace(line, name, a.number, 1))
		}
	}
}
