package explore

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const incrementAndDouble = "PLAY r1(x) w1(x=x+1) c1 r2(x) w2(x=x*2) c2"

// committedValues returns the distinct final values of the rows in which T1 and T2 have both committed.
func committedValues(r *Report, keys ...string) string {
	distinct := map[string]bool{}
	for _, cells := range cellsOf(r) {
		if cells["T1 COMMIT"] != committed || cells["T2 COMMIT"] != committed {
			continue
		}
		var values []string
		for _, key := range keys {
			values = append(values, cells["final "+key])
		}
		distinct[strings.Join(values, " ")] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(distinct)), ", ")
}

func TestFinalValuesOfASchedule(t *testing.T) {
	t.Parallel()
	const readCommitted, all, serial = "SET isolation read committed\n", "11, 20, 21, 22", "21, 22"
	for script, want := range map[string]string{
		readCommitted + incrementAndDouble:                                                                                  all,
		readCommitted + "SET mode pessimistic\n" + incrementAndDouble:                                                       all,
		"SET isolation snapshot\n" + incrementAndDouble:                                                                     serial,
		"SET isolation serializable\n" + incrementAndDouble:                                                                 serial,
		"SET isolation serializable; SET mode locking\n" + incrementAndDouble:                                               serial,
		readCommitted + "PLAY T1: read(x); x := x + 1; write(x); commit; T2: read(x); x := x * 2; write(x); commit":         all,
		readCommitted + "PLAY T1: READ(x,t); t := t + 1; WRITE(x,t); commit; T2: READ(x,t); u := t * 2; WRITE(x,u); commit": all,
		readCommitted + "USE T1; BEGIN; GET x\nPLAY T1: x := x + 1\nPLAY w1(x) c1 r2(x) w2(x=x*2) c2":                       all,
		"SET mode pessimistic; SET isolation read committed\nPLAY r1(x) w1(x=x+1) w1(x=x+1) c1 w2(x=0) c2":                  "0, 12, 2",
		"PLAY r1(x) w1(x) c1 r2(x) w2(x=5) c2":                                                                              "5, T1",
		"PLAY T1: y := 1; write(x); commit; T2: x := 1 / 4; write(x); commit":                                               "0.25, T1",
	} {
		r := mustExplore(t, "CLUSTER SITES x=10\n"+script, Options{Together: true})
		if got := committedValues(r, "x"); got != want || r.problems != nil {
			t.Errorf("%s\ngot %s, want %s\n%s", script, got, want, r.Text())
		}
	}
}

func TestReportNamesAValueThatCannotBeComputed(t *testing.T) {
	r := mustExplore(t, "CLUSTER SITES x=10\nPLAY r1(x) w1(x=20/x) c1 w2(x=0) c2", Options{Together: true})
	const note = "In at least one run, w1(x=20/x) writes the text T1: division by zero."
	if committedValues(r, "x") != "0, T1" || !strings.Contains(r.Text(), note) {
		t.Error(r.Text())
	}
}

func TestCounterexampleHasTheComputedValues(t *testing.T) {
	r := mustExplore(t, "CLUSTER SITES x=10 | y=10\nINVARIANT total SUM KEYS x y = 20\n"+
		"PLAY r1(x) r1(y) w1(x=x-3) w1(y=y+4) c1", Options{})
	if !strings.Contains(r.Script, "T1: PUT y 14\n") || runScript(t, r.Script, true, nil) == "" {
		t.Error(r.Text())
	}
}

// As in PLAY, a transaction does not go on after a read or a BEGIN that a crash has failed.
func TestNoWriteFollowsAFailedStep(t *testing.T) {
	t.Parallel()
	for _, setup := range []string{"CLUSTER SITES x=10", "CLUSTER NODES 1\nPUT x 10"} {
		script := setup + "\nPLAY r1(x) w1(x=x+1) c1\nPLAY r1(x) w1(x=x*2) c1"
		o := withDelays(Options{Together: true, Crashes: 1}, 0)
		r := mustExplore(t, script, o)
		if got := project(r, "final x"); !strings.HasPrefix(got, "10, 11, 20, 22, UNAVAILABLE") || r.problems != nil {
			t.Errorf("the final values are %s\n%s", got, r.Text())
		}
		checkExamplesOfValues(t, script, o)
	}
}

// checkExamplesOfValues checks that each example passes, and that it reads the final values of its row.
func checkExamplesOfValues(t *testing.T, script string, o Options) {
	t.Helper()
	r, files := writtenExamples(t, script, o)
	for name, text := range files {
		if failure := runScript(t, text, true, nil); failure != "" {
			t.Errorf("%s\n%s: %s\n%s", script, name, failure, text)
		}
	}
	for i, cells := range cellsOf(r) {
		text := files[fmt.Sprintf("together-%d.kv", i+1)]
		if o.Crashes == 0 && !strings.Contains(text, "op: GET x\nop: EXPECT "+cells["final x"]+"\n") {
			t.Errorf("%s\nthe example of %v is\n%s", script, cells, text)
		}
	}
}

// valueStep is a step of a generated schedule: a read, the write key = operand * factor + 1, or a commit.
type valueStep struct {
	kind         byte
	key, operand string
	factor       int
}

// generateSchedule returns two transactions, and the PLAY that has them.
func generateSchedule(random *rand.Rand) (txns [2][]valueStep, text string) {
	text = "PLAY"
	for i := range txns {
		key := func() string { return []string{"x", "y"}[random.IntN(2)] }
		steps := []valueStep{{kind: 'r', key: key()}}
		if random.IntN(2) == 0 {
			steps = append(steps, valueStep{kind: 'r', key: key()})
		}
		write := valueStep{'w', key(), steps[random.IntN(len(steps))].key, 2 + i}
		for _, read := range steps {
			text += fmt.Sprintf(" r%d(%s)", i+1, read.key)
		}
		format := []string{" w%d(%s=%s*%d+1)", " T%d: %s := %s * %d + 1; w%[1]d(%[2]s)"}[random.IntN(2)]
		text += fmt.Sprintf(format+" c%[1]d", i+1, write.key, write.operand, write.factor)
		txns[i] = append(steps, write, valueStep{kind: 'c'})
	}
	return txns, text
}

// enumerateValues adds the final values of every interleaving under READ COMMITTED, or of the serial ones.
// data has the committed keys, and each transaction's variables under names such as "x0".
func enumerateValues(txns [2][]valueStep, next [2]int, isSerial bool, data map[string]int, found map[string]bool) {
	isDone := true
	for i, steps := range txns {
		isOtherOpen := next[1-i] > 0 && next[1-i] < len(txns[1-i])
		if next[i] == len(steps) || (isSerial && isOtherOpen) {
			continue
		}
		isDone = false
		after, afterNext := maps.Clone(data), next
		afterNext[i]++
		step := steps[next[i]]
		switch step.kind {
		case 'r':
			after[step.key+strconv.Itoa(i)] = data[step.key]
		case 'c':
			write := steps[len(steps)-2]
			after[write.key] = data[write.operand+strconv.Itoa(i)]*write.factor + 1
		}
		enumerateValues(txns, afterNext, isSerial, after, found)
	}
	if isDone {
		found[fmt.Sprint(data["x"], data["y"])] = true
	}
}

func TestValuesAgreeWithEnumeration(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*compareScripts) {
		random := rand.New(rand.NewPCG(*compareFrom+seed, 41))
		txns, schedule := generateSchedule(random)
		mode := []string{"optimistic", "pessimistic"}[random.IntN(2)]
		for _, level := range []string{"read committed", "serializable"} {
			script := fmt.Sprintf("CLUSTER NODES 2 SPLIT y\nMSET x 1 y 10; SET mode %s; SET isolation %s\n%s", mode, level, schedule)
			found := map[string]bool{}
			enumerateValues(txns, [2]int{}, level == "serializable", map[string]int{"x": 1, "y": 10}, found)
			want := strings.Join(slices.Sorted(maps.Keys(found)), ", ")
			if got := committedValues(mustExplore(t, script, Options{Together: true}), "x", "y"); got != want {
				t.Errorf("%s\ngot %s, want %s", script, got, want)
			}
		}
	}
}

// Without Options.Together a reduced search forgets past reads, so only the variables tell its states apart.
func TestValuesAreTheSameWithoutReduction(t *testing.T) {
	t.Parallel()
	numCompared := 0
	check := func(script string, o Options) {
		o.States = max(*compareStates, 6000)
		c := compareSearches(t, script, o, nil)
		if c.differences != nil {
			t.Errorf("%+v\n%s\n%s", o, script, strings.Join(c.differences, "\n"))
		}
		if c.isReduced {
			numCompared++
		}
	}
	check("CLUSTER SITES x=10\nSET isolation read committed\n"+incrementAndDouble, Options{})
	check("CLUSTER NODES 1\nMSET x 1 z 1; SET isolation read committed\n"+
		"PLAY r1(x) r1(z) r1(q) w1(y=x*10+z) c1\nb: PUT x 2; PUT z 2", Options{})
	check("CLUSTER SITES x=10 | y=1\nPLAY r1(x) r1(y) w1(y=x+y) c1", Options{Crashes: 1})
	check("CLUSTER SITES x=10 | y=1\nPLAY r1(x) r1(y) w1(y=x+y) c1", Options{Drops: 1})
	if numCompared < 4 {
		t.Errorf("only %d of the fixed scripts were small enough", numCompared)
	}
	for seed := range uint64(*compareScripts) {
		random := rand.New(rand.NewPCG(*compareFrom+seed, 42))
		_, schedule := generateSchedule(random)
		settings := []string{"SET isolation read committed", "SET isolation snapshot", "SET isolation serializable"}[random.IntN(3)]
		settings += "; SET mode " + []string{"optimistic", "pessimistic", "locking"}[random.IntN(3)]
		numCrashes := random.IntN(2)
		script := fmt.Sprintf("CLUSTER NODES %d\nMSET x 1 y 10; %s\n%s", 2-numCrashes, settings, schedule)
		check(script, Options{Crashes: numCrashes})
		checkExamplesOfValues(t, script, withDelays(Options{Together: true, Crashes: numCrashes}, 0))
	}
}
