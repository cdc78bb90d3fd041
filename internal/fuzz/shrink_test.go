package fuzz

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/engine/enginetest"
	"conclave/repl/session"
)

// A shrunk script still shows the same kind of violation, and no line can be removed from it.
func TestShrunkMutantScriptIsMinimal(t *testing.T) {
	enginetest.NeedMutants(t)
	defer enginetest.Activate(5)()
	for seed := uint64(1); seed < 200; seed++ {
		p := simulate(seed)
		f := p.bestViolation()
		if f == nil || !strings.HasPrefix(f.kind, "CHECK ") {
			continue
		}
		lines, _ := shrink(p, f.symptom)
		s := &shrinker{scenario: general, symptom: f.symptom}
		if !s.fails(lines) {
			t.Fatalf("the shrunk script no longer shows %s:\n%s", f.kind, strings.Join(lines, "\n"))
		}
		exhausted := &shrinker{scenario: general, symptom: f.symptom, work: maxShrinkWork - 1}
		if exhausted.removeLines(p.lines); exhausted.runs != 1 {
			t.Errorf("%d runs with a budget for one", exhausted.runs)
		}
		for i := range lines {
			if less := slices.Delete(slices.Clone(lines), i, i+1); s.fails(less) {
				t.Errorf("%q can be removed from\n%s", lines[i], strings.Join(lines, "\n"))
			}
		}
		return
	}
	t.Error("no seed has failed")
}

// Repeated simplification of a line terminates.
func TestSimplerTerminates(t *testing.T) {
	for _, line := range []string{
		"CLUSTER NODES 7 SEED 99 SPLIT b c d e f g", "alice: BEGIN SERIALIZABLE PESSIMISTIC ON n3",
		"STEP 7", "KILL n2 AT votes.in 3", "DROP n1 n2 40", "LATENCY 1ms 20ms", "ADVANCE 734ms",
		"alice: SCAN PREFIX a", "RUN 10ms", "alice:", "DUP m12",
	} {
		for n := 0; ; n++ {
			if n > 40 {
				t.Fatalf("%s: simplification does not terminate", line)
			}
			next := simpler(line)
			if len(next) == 0 {
				break
			}
			line = next[len(next)-1]
		}
	}
}

// Only healing statements with no fault to heal may be removed.
func TestIsIdleHealing(t *testing.T) {
	lines := []string{"DISK n1 FULL", "KILL n2 AT votes.in", "DISK n1 OK", "DISK n2 OK", "KILL CLEAR",
		"HEAL", "AUTO ON", "RECOVER ALL", "ADVANCE 1m"}
	var idles []string
	for i, line := range lines {
		if isIdleHealing(lines, i) {
			idles = append(idles, line)
		}
	}
	if want := []string{"DISK n2 OK", "HEAL", "AUTO ON"}; !slices.Equal(idles, want) {
		t.Errorf("idle lines are %q, want %q", idles, want)
	}
}

func (sim *simulation) hasViolation(kind string) bool {
	return slices.ContainsFunc(sim.violations, func(f violation) bool { return f.kind == kind })
}

// Removing a line may expose another check of the same kind, which needs fewer lines to fail.
func TestShrinkerKeepsItsViolation(t *testing.T) {
	for _, c := range []struct{ kind, format string }{{"rule", ""}, {"rule", "%s"}, {"panic", "panics: %v"}} {
		fail := func(sim *simulation, message string) {
			if c.format == "" {
				sim.fail(c.kind, message+" at line %d", len(sim.lines))
			} else {
				sim.fail(c.kind, c.format, message+" at line "+strconv.Itoa(len(sim.lines)))
			}
		}
		s := &scenario{checkers: checkers{func() checker {
			return checker{onResult: func(sim *simulation, r *session.Result) {
				if r.Statement == "GET a" && r.Value.Null {
					fail(sim, "a is missing")
				} else if r.Statement == "GET a" {
					fail(sim, "a exists")
				}
			}}
		}}}
		sim := (&shrinker{scenario: s}).run([]string{"PUT b 1", "PUT a 1", "GET b", "GET a"})
		lines, _ := shrink(sim, sim.bestViolation().symptom)
		if want := []string{"PUT a 1", "GET a"}; !slices.Equal(lines, want) {
			t.Errorf("%+v: got %q, want %q", c, lines, want)
		}
	}
}
