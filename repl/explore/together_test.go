package explore

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/util/text/phrase"
)

// cellsOf returns each row of a report's table, by the labels of the columns.
func cellsOf(r *Report) (rows []map[string]string) {
	for _, row := range r.together.rows {
		cells := map[string]string{}
		for k, c := range r.together.columns {
			cells[c.label()] = row.cells[k]
		}
		rows = append(rows, cells)
	}
	return rows
}

// project returns the distinct values of some columns.
func project(r *Report, labels ...string) string {
	distinct := map[string]bool{}
	for _, cells := range cellsOf(r) {
		var values []string
		for _, label := range labels {
			values = append(values, cells[label])
		}
		distinct[strings.Join(values, " ")] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(distinct)), ", ")
}

func TestExamHasFourTriples(t *testing.T) {
	t.Parallel()
	r := mustExplore(t, exam, withDelays(Options{Together: true}, 0))
	if got := project(r, "T3 GET x", "T3 GET y", "T3 GET z"); got != "0 0 0, 0 2 0, 99 2 99, 99 99 99" {
		t.Errorf("the triples are %s", got)
	}
	if table := strings.Join(r.together.lines(), "\n"); strings.Count(table, "COMMIT") != 2 || project(r, "T3 COMMIT") != "committed" {
		t.Errorf("only the text should omit the COMMIT of T3:\n%s", table)
	}
}

func TestReportPointsToTogetherIfSeveralReadsVary(t *testing.T) {
	for script, want := range map[string]bool{
		"a: PUT bob 1\nb: GET bob; GET bob": true, "a: PUT bob 1\nb: GET bob; GET ann": false,
	} {
		if text := mustExplore(t, script, Options{}).Text(); strings.Contains(text, "--together") != want {
			t.Errorf("%s\n%s", script, text)
		}
	}
}

func TestColumnsOfTogether(t *testing.T) {
	t.Parallel()
	const percolator = "CLUSTER SITES A=1 | B=1\nSET protocol percolator\nKILL n1 AT %s\na: MSET A 2 B 2"
	for _, c := range []struct {
		script string
		o      Options
		labels []string
		want   string
	}{
		// A reduced search without the option would merge these runs.
		{"a: PUT bob 1\nb: GET bob; GET bob", Options{}, []string{"b GET bob (line 2)", "b GET bob (line 2) #2"},
			"1 1, NIL 1, NIL NIL"},
		{"a: PUT bob NIL\nb: DELETE bob", Options{}, []string{"final bob"}, `"NIL", NIL`},
		{"PUT zoe 0\na: PUT zoe 1", Options{Drops: 1}, []string{"a PUT zoe 1", "final zoe"},
			"OUTCOME_UNKNOWN 0, OUTCOME_UNKNOWN 1, ok 1"},
		{"PUT zoe 0\na: GET bob\nop: KILL n3\nb: RECOVER n3", Options{}, []string{"final zoe"}, "0, UNAVAILABLE"},
		// The node is down at the end of every run.
		{"PUT zoe 0\na: GET bob\nop: KILL n3", Options{}, []string{"final zoe"}, "UNAVAILABLE"},
		{"CLUSTER SITES A=1 | B=1\nKILL n3\na: PUT A 2", Options{}, []string{"final A", "final B"}, "2 UNAVAILABLE"},
		{"KILL n3 AT vote.sent\na: MSET bob 1 zoe 1", Options{}, []string{"final zoe"}, "UNAVAILABLE"},
		{"CLUSTER REPLICAS 3\na: PUT zoe 1; KILL n2 n3", Options{}, []string{"final zoe"}, "UNAVAILABLE"},
		{"PUT zoe 0\na: BEGIN; PUT zoe 1; PREPARE p", Options{}, []string{"final zoe"}, "in doubt"},
		{fmt.Sprintf(percolator, "decision.logged"), Options{}, []string{"final A", "final B"}, "2 2"},
		{fmt.Sprintf(percolator, "votes.in"), Options{}, []string{"final A", "final B"}, "1 1"},
	} {
		c.o.Together = true
		if r := mustExplore(t, c.script, c.o); project(r, c.labels...) != c.want {
			t.Errorf("%s\ngot %s, want %s\n%s", c.script, project(r, c.labels...), c.want, r.Text())
		}
	}
}

func TestTextNamesTheKeysThatEveryRunLeavesUnavailable(t *testing.T) {
	text := mustExplore(t, "CLUSTER SITES A=1 | B=1\na: MSET A 2 B 2\nop: KILL n3", Options{Together: true}).Text()
	if !strings.Contains(text, "UNAVAILABLE at the end of each of these runs: B.") {
		t.Error(text)
	}
}

func TestWideTableFitsTheScreen(t *testing.T) {
	long := strings.Repeat("v", 30)
	r := mustExplore(t, "a: PUT ann "+long+"; PUT bob "+long+"\nb: GET ann; GET bob; GET ann", Options{Together: true})
	for _, line := range r.together.lines() {
		if phrase.Width(line) > reportWidth {
			t.Errorf("too wide: %s", line)
		}
	}
}

// modelTxn is a transaction of a generated script. Each step is "GET key" or "PUT key value".
type modelTxn struct {
	name  string
	steps []string
}

// serialRuns returns the reads and final values of each serial order of the transactions.
func serialRuns(txns []modelTxn, cells map[string]string) (runs []map[string]string) {
	if len(txns) == 0 {
		return []map[string]string{cells}
	}
	for i, txn := range txns {
		next := maps.Clone(cells)
		for _, step := range txn.steps {
			if words := strings.Fields(step); words[0] == "GET" {
				next[txn.name+" "+step] = next["final "+words[1]]
			} else {
				next["final "+words[1]] = words[2]
			}
		}
		runs = append(runs, serialRuns(slices.Delete(slices.Clone(txns), i, i+1), next)...)
	}
	return runs
}

func agrees(row, run map[string]string) bool {
	for label, value := range run {
		if row[label] != value {
			return false
		}
	}
	return true
}

// Under SERIALIZABLE, every serial order has a row, and the committed transactions of each row ran as in one.
func TestTogetherAgreesWithSerialOrders(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*compareScripts) {
		random := rand.New(rand.NewPCG(*compareFrom+seed, 39))
		mode := []string{"optimistic", "pessimistic", "locking"}[random.IntN(3)]
		script := "CLUSTER NODES 2\nSET isolation serializable; SET mode " + mode + "\nMSET bob 0 zoe 0\n"
		var txns []modelTxn
		for _, name := range []string{"a", "b", "c"}[:2+random.IntN(2)] {
			steps := []string{"GET bob", "GET zoe", "PUT bob " + name, "PUT zoe " + name}
			random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
			txns = append(txns, modelTxn{name, steps[:2]})
			script += name + ": BEGIN; " + strings.Join(steps[:2], "; ") + "; COMMIT\n"
		}
		o := Options{Together: true}
		if len(txns) > 2 {
			o = withDelays(o, 0)
		}
		rows := cellsOf(mustExplore(t, script, o))
		initial := map[string]string{"final bob": "0", "final zoe": "0"}
		for _, run := range serialRuns(txns, initial) {
			if !slices.ContainsFunc(rows, func(row map[string]string) bool { return agrees(row, run) }) {
				t.Errorf("%sno row has %v", script, run)
			}
		}
		for _, row := range rows {
			winners := slices.DeleteFunc(slices.Clone(txns), func(txn modelTxn) bool { return row[txn.name+" COMMIT"] != committed })
			if !slices.ContainsFunc(serialRuns(winners, initial), func(run map[string]string) bool { return agrees(row, run) }) {
				t.Errorf("%sno serial order has %v", script, row)
			}
		}
	}
}

func TestTogetherIsTheSameWithoutReduction(t *testing.T) {
	t.Parallel()
	check := func(script string, o Options) {
		o.Together = true
		o.NoReduction = true
		want := mustExplore(t, script, o)
		if !want.Whole {
			return
		}
		o.NoReduction = false
		o.States *= 4
		if got := mustExplore(t, script, o); !slices.EqualFunc(cellsOf(got), cellsOf(want), maps.Equal) {
			t.Errorf("%+v\n%s\nreduced:\n%s\nnot reduced:\n%s", o, script, got.Text(), want.Text())
		}
	}
	check(transfer+"carol: GET zoe; GET bob\n", Options{States: 5000})
	for seed := range uint64(*compareScripts) {
		check(generateCase(rand.New(rand.NewPCG(*compareFrom+seed, 40))))
	}
}

func TestEachCombinationHasItsExample(t *testing.T) {
	t.Parallel()
	r, files := writtenExamples(t, exam, withDelays(Options{Together: true}, 0))
	for i, cells := range cellsOf(r) {
		text := files[fmt.Sprintf("together-%d.kv", i+1)]
		for _, key := range []string{"x", "y", "z"} {
			read := fmt.Sprintf("T3: GET %s\nT3: EXPECT %s\n", key, cells["T3 GET "+key])
			final := fmt.Sprintf("op: GET %s\nop: EXPECT %s\n", key, cells["final "+key])
			if !strings.Contains(text, read) || !strings.Contains(text, final) || runScript(t, text, true, nil) != "" {
				t.Fatalf("the example of %v is\n%s", cells, text)
			}
		}
	}
}
