package warning

import (
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// This file has the rules for two items of a schedule that its author probably meant to be one. SCHEDULE
// and PLAY find no conflict between such items.

// Step is a step of a schedule.
type Step struct {
	Txn     int
	Item    string
	IsWrite bool
}

// ForItems returns the warnings on the items of a schedule.
func ForItems(steps []Step) (list []Warning) {
	for _, message := range []string{describeCase(steps), describeVersions(steps)} {
		if message != "" {
			list = append(list, Warning{Code: codeSpelling, Message: message})
		}
	}
	return list
}

// describeCase returns a sentence about the first two items that are equal except for case, or "".
func describeCase(steps []Step) string {
	first, second := findNamesakes(steps, strings.ToLower)
	if first == "" {
		return ""
	}
	return first + " and " + second + " differ only in case, and are treated as different items"
}

// describeVersions returns a sentence if the schedule looks like a multiversion history, or else "". In such
// a history, each written item ends in the number of its writer: r1(x0) w2(x2).
func describeVersions(steps []Step) string {
	hasWrite := false
	for _, step := range steps {
		if !step.IsWrite {
			continue
		}
		if !strings.HasSuffix(norm.NFKC.String(step.Item), strconv.Itoa(step.Txn)) { // NFKC turns ₂ into 2
			return ""
		}
		hasWrite = true
	}
	first, second := findNamesakes(steps, withoutVersion)
	if !hasWrite || first == "" {
		return ""
	}
	return fmt.Sprintf("%s and %s are treated as different items. If they are versions of %s, "+
		"this result does not apply: multiversion notation is not supported", first, second, withoutVersion(first))
}

// withoutVersion returns "x" for "x2", "x_2" and "x₂". An item that is only a number stays as it is.
func withoutVersion(item string) string {
	if name := strings.TrimRight(item, "_0123456789₀₁₂₃₄₅₆₇₈₉"); name != "" {
		return name
	}
	return item
}

// findNamesakes returns the first two different items that normalize to the same name, or "" twice.
func findNamesakes(steps []Step, normalize func(item string) string) (first, second string) {
	spelling := map[string]string{}
	for _, step := range steps {
		name := normalize(step.Item)
		if earlier, seen := spelling[name]; seen && earlier != step.Item {
			return earlier, step.Item
		}
		spelling[name] = step.Item
	}
	return "", ""
}
