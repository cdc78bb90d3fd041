package grade

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
)

// The model is the definition of grading.md: a task passes if some values of its variables satisfy
// all its lines. It tries every assignment, and shares no code with the search of patterns.go.

// modelPair is a pair of a pattern as a rubric spells it: the name may end in "!".
type modelPair struct{ name, value string }

type modelLine struct {
	isNegated    bool
	alternatives [][]modelPair
}

func (l modelLine) String() string {
	var alternatives []string
	for _, pairs := range l.alternatives {
		var words []string
		for _, p := range pairs {
			words = append(words, p.name+"="+lang.Quote(p.value))
		}
		alternatives = append(alternatives, strings.Join(words, " "))
	}
	keyword := "EVENT "
	if l.isNegated {
		keyword = "NO EVENT "
	}
	return keyword + strings.Join(alternatives, " | ")
}

var (
	modelTxns   = []string{"T1", "T2", "T3"}
	modelKeys   = []string{"a", "ab", "b"}
	modelValues = []string{"1", "n=1", "m=2 n=1", "n=12"}
)

const modelEvents = 5

// domainOf returns the values of a variable, whose first letter gives its kind.
func domainOf(variable string) []string {
	switch variable[1] {
	case 't':
		return modelTxns
	case 'k':
		return modelKeys
	}
	return []string{"1", "2", "3", "4", "5"}
}

// anyAssignment reports whether holds is true for some values of the variables, in addition to
// those of fixed. Different variables are different transactions.
func anyAssignment(variables []string, fixed map[string]string, holds func(map[string]string) bool) bool {
	if len(variables) == 0 {
		return holds(fixed)
	}
	return slices.ContainsFunc(domainOf(variables[0]), func(value string) bool {
		if value[0] == 'T' && slices.Contains(slices.Collect(maps.Values(fixed)), value) {
			return false
		}
		values := maps.Clone(fixed)
		values[variables[0]] = value
		return anyAssignment(variables[1:], values, holds)
	})
}

func (p modelPair) holds(e event, values map[string]string) bool {
	want := p.value
	if want[0] == '$' {
		want = values[want]
	}
	switch p.name { // a position has one digit
	case "after":
		return e.cells[colAt] > want
	case "before":
		return e.cells[colAt] < want
	}
	name, isUnequal := strings.CutSuffix(p.name, "!")
	cell := e.cells[slices.Index(columnNames[:], name)]
	isEqual := cell == want
	if want == "a*" {
		isEqual = strings.HasPrefix(cell, "a")
	} else if want == "n=1" {
		isEqual = strings.Contains(" "+cell+" ", " n=1 ")
	}
	return isEqual != isUnequal
}

// freeVariables returns the variables of pairs that have no value.
func freeVariables(pairs []modelPair, values map[string]string) (free []string) {
	for _, p := range pairs {
		if p.value[0] == '$' && values[p.value] == "" && !slices.Contains(free, p.value) {
			free = append(free, p.value)
		}
	}
	return free
}

// modelPasses reports whether the lines hold, given the values that earlier lines have set.
func modelPasses(lines []modelLine, events []event, fixed map[string]string) bool {
	if len(lines) == 0 {
		return true
	}
	line := lines[0]
	isFound := slices.ContainsFunc(line.alternatives, func(pairs []modelPair) bool {
		return anyAssignment(freeVariables(pairs, fixed), fixed, func(values map[string]string) bool {
			hasEvent := slices.ContainsFunc(events, func(e event) bool {
				return !slices.ContainsFunc(pairs, func(p modelPair) bool { return !p.holds(e, values) })
			})
			return hasEvent && (line.isNegated || modelPasses(lines[1:], events, values))
		})
	})
	if line.isNegated {
		return !isFound && modelPasses(lines[1:], events, fixed)
	}
	return isFound
}

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// randomLine returns a line. set has the variables of earlier lines, and gains those of this one.
func randomLine(r *rand.Rand, set map[string]bool) modelLine {
	line := modelLine{isNegated: r.IntN(3) == 0}
	txn, at := pick(r, "$t1", "$t2", "$t3"), pick(r, "$p1", "$p2")
	var naming []modelPair // in every alternative, so that each variable has a value afterwards
	for _, p := range []modelPair{{"txn", txn}, {"at", at}, {pick(r, "by", "txn"), "$t2"}, {"key", "$k"}} {
		if r.IntN(3) == 0 {
			naming = append(naming, p)
		}
	}
	conditions := []modelPair{
		{"op", "read"}, {"op", "write"}, {"key", "a*"}, {"key!", "a*"}, {"key", "a"}, {"key!", "b"},
		{"value", "n=1"}, {"value!", "n=1"}, {"value", "1"},
	}
	for _, p := range []modelPair{{"after", at}, {"before", at}, {"after", "$p2"}, {"txn!", txn}, {"key!", "$k"}} {
		if set[p.value] {
			conditions = append(conditions, p, p)
		}
	}
	// No real event has by together with these, so a rubric could not ask for one.
	if slices.Contains(naming, modelPair{"by", "$t2"}) {
		conditions = slices.DeleteFunc(conditions, func(p modelPair) bool { return p.name == "op" || strings.HasPrefix(p.name, "value") })
	}
	for range 1 + r.IntN(2) {
		line.alternatives = append(line.alternatives, append(slices.Clone(naming), pick(r, conditions...)))
	}
	for _, p := range naming {
		set[p.value] = set[p.value] || !line.isNegated
	}
	return line
}

func TestMatchingAgainstModel(t *testing.T) {
	t.Parallel()
	seeds := testsize.Pick(1000, 4000)
	passed := 0
	for seed := range uint64(seeds) {
		r := rand.New(rand.NewPCG(seed, 0))
		events := make([]event, modelEvents)
		for i := range events {
			events[i].cells = cells{colAt: strconv.Itoa(i + 1), colOp: pick(r, "read", "write"),
				colTxn: pick(r, "", "T1", "T1", "T2", "T3"), colBy: pick(r, "", "T1", "T2"),
				colKey: pick(r, modelKeys...), colValue: pick(r, modelValues...)}
		}
		src, set := "# submission\n# task (1 point): t\n", map[string]bool{}
		lines := make([]modelLine, 1+r.IntN(5))
		for i := range lines {
			lines[i] = randomLine(r, set)
			src += fmt.Sprintln(lines[i])
		}
		rubric := parse(t, src)
		a := attempt{rubric: rubric, log: &eventLog{}}
		for i := range events {
			a.log.events = append(a.log.events, &events[i])
		}
		got, want := a.runTask(rubric.Tasks[0]), modelPasses(lines, events, map[string]string{})
		if got.Passed != want {
			t.Fatalf("seed %d: got %+v, want %v\n%s%v", seed, got, want, src, events)
		}
		if want {
			passed++
		}
	}
	if passed < seeds/5 || passed > seeds*4/5 {
		t.Errorf("%d of %d tasks pass, so the test says little", passed, seeds)
	}
}
