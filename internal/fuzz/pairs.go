package fuzz

import (
	"fmt"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// featurePairs counts the runs that had two features in effect. A pair that was drawn, but of which
// the cluster refused or overrode one, is present with the count 0. Both orders are keys.
type featurePairs map[[2]string]int

// pairsOf returns the pairs of a run whose setup has been executed.
func pairsOf(sim *simulation, drawn []*feature) featurePairs {
	wasRefused := func(line string) bool {
		results := sim.results[slices.Index(sim.lines, line)]
		return results[0].Error != nil
	}
	isInEffect := func(f *feature) bool {
		name, value, _ := strings.Cut(f.name, " ")
		isOverridden := len(lang.SettingValues(name)) > 0 && sim.sessions.Setting(name) != value
		return !isOverridden && !slices.ContainsFunc(f.lines, wasRefused)
	}
	pairs := featurePairs{}
	for _, a := range drawn {
		for _, b := range drawn {
			runs := 0
			if isInEffect(a) && isInEffect(b) {
				runs = 1
			}
			pairs[[2]string{a.name, b.name}] = runs
		}
	}
	return pairs
}

// summary says how many pairs the runs have covered. With details, it lists them: for each feature,
// those that it has not met.
func (pairs featurePairs) summary(details bool) string {
	groups := slices.Clone(settingFeatures) // the features of a group exclude each other
	for i := range features {
		groups = append(groups, features[i:i+1])
	}
	var list strings.Builder
	covered, all := 0, 0 // each pair is counted in both orders
	for i, group := range groups {
		others := slices.Concat(slices.Concat(groups[:i], groups[i+1:])...)
		for _, f := range group {
			var missing []string
			for _, other := range others {
				all++
				switch runs, wasDrawn := pairs[[2]string{f.name, other.name}]; {
				case runs > 0:
					covered++
				case wasDrawn:
					missing = append(missing, other.name+" (not accepted)")
				default:
					missing = append(missing, other.name)
				}
			}
			text := f.name + ": with all others"
			if missing != nil {
				text += " except " + strings.Join(missing, ", ")
			}
			fmt.Fprintf(&list, "%9d  %s\n", pairs[[2]string{f.name, f.name}],
				strings.Join(phrase.Wrap(text, 68), "\n           "))
		}
	}
	if !details {
		list.Reset()
	}
	return fmt.Sprintf("\n%d of %d pairs of features ran together in the scenario swarm\n%s",
		covered/2, all/2, &list)
}
