package session

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine/errcode"
	"conclave/engine/protocol"
	"conclave/repl/lang"
	"conclave/util/testutil/testsize"
)

// readFrom returns a Config.ReadFile for the given files, which counts its calls in reads.
func readFrom(disk files, reads *int) func(string) ([]byte, error) {
	return func(path string) ([]byte, error) {
		if *reads++; *reads > 1000 {
			panic("too many files were read")
		}
		return []byte(disk[path]), nil
	}
}

func TestRecursiveSourceEndsWithKeepGoing(t *testing.T) {
	const all = "SOURCE a.kv\nSOURCE b.kv\nSOURCE c.kv\n"
	for _, disk := range []files{
		{"a.kv": strings.Repeat("SOURCE a.kv\n", 3)},
		{"a.kv": strings.Repeat("SOURCE b.kv\n", 3), "b.kv": strings.Repeat("SOURCE ./a.kv\n", 3)},
		{"a.kv": all, "b.kv": all, "c.kv": all},
	} {
		disk["main.kv"], disk["other.kv"] = "SOURCE a.kv\nSOURCE other.kv", "INCR n"
		s := newOnEngine(t, Config{Policy: KeepGoing, ReadFile: readFrom(disk, new(int))})
		results := exec(t, s, "SOURCE main.kv; SOURCE main.kv; GET n")
		if got := results[len(results)-1].Value.S; got != "2" {
			t.Errorf("other.kv ran %s times", got)
		}
		if f := s.Failures(); len(f) == 0 || f[0].Code != errcode.Limit {
			t.Errorf("the failures are %v", f)
		}
	}
}

func TestSourceCountIsLimited(t *testing.T) {
	var g sourceGuard
	admitted := 0
	for g.enter("outer.kv", 0); admitted <= maxSourced && g.enter("inner.kv", 1) == nil; g.leave() {
		admitted++
	}
	if g.leave(); admitted != maxSourced-1 || g.enter("next.kv", 0) != nil {
		t.Errorf("%d nested files were admitted", admitted)
	}
}

func TestServiceCycleStopsAtByteLimit(t *testing.T) {
	s := newOnEngine(t, Config{})
	exec(t, s, "WHEN a PREFIX a/ DO PUT b/{key} {value}; WHEN b PREFIX b/ DO PUT c/{key} {value}\n"+
		"WHEN c PREFIX c/ DO PUT a/{key} {value}")
	results := exec(t, s, "PUT a/1 "+strings.Repeat("x", 200_000))
	last := results[len(results)-1]
	if len(results) > 60 || last.Error == nil || !strings.Contains(last.Error.Message, "8 MiB") {
		t.Errorf("%d results, the last with the error %v", len(results), last.Error)
	}
}

// CHANGES with a LIMIT reads an index of its own, and must agree with the whole list.
func TestChangesLimitIsPrefixOfAll(t *testing.T) {
	for _, setup := range []string{"SET gc off", "SET gc on", "CLUSTER REPLICAS 3"} {
		s, p := newOnEngine(t, Config{}), newGenerator(1, false)
		exec(t, s, setup)
		for i := range 150 {
			exec(t, s, p.pick("DELETE "+p.key(), "MSET "+p.key()+" 1 "+p.key()+" 2", "INCR "+p.key(),
				"MSET zoe 3 bob 4 ann 5", p.pick("SPLIT k", "KILL n1; RECOVER n1", "CHECKPOINT")))
			query := "CHANGES " + p.pick("", fmt.Sprint("FROM ", p.IntN(2*i+1))) +
				p.pick("", "", " PREFIX a", " PREFIX z", fmt.Sprint(" PREFIX ", p.IntN(20)))
			n := 1 + p.IntN(4)
			all, first := exec(t, s, query)[0], exec(t, s, fmt.Sprint(query, " LIMIT ", n))[0]
			if all.Error != nil && first.Error != nil {
				continue
			}
			want := all.Rows.Rows[:min(n, len(all.Rows.Rows))]
			if fmt.Sprint(first.Rows.Rows) != fmt.Sprint(want) {
				t.Fatalf("%s: %s LIMIT %d gives\n%v\nwant\n%v", setup, query, n, first.Rows.Rows, want)
			}
		}
	}
}

func TestChangesLimitDoesNotListEverything(t *testing.T) {
	s := newOnEngine(t, Config{})
	exec(t, s, strings.Repeat("INCR a\n", 500)+"CHANGES LIMIT 1")
	st := parse(t, "CHANGES LIMIT 1")[0].Node
	if n := testing.AllocsPerRun(5, func() { s.Look(st) }); n > 100 {
		t.Errorf("%v allocations", n)
	}
}

func TestSaveAttachesLargeImport(t *testing.T) {
	testsize.NeedFull(t)
	const numRows = 64
	disk := files{"a.csv": "ann,1\n"}
	for i := range numRows {
		disk["a.csv"] += fmt.Sprintf("k%d,%s\n", i, strings.Repeat("x", lang.MaxLine/numRows))
	}
	written := files{}
	s := newOnEngine(t, Config{ReadFile: readFrom(disk, new(int)), WriteFile: written.write})
	exec(t, s, "AUTO OFF; IMPORT a.csv; RUN; AUTO ON; SAVE it.kv")
	again := newOnEngine(t, Config{Policy: Stop, ReadFile: readFrom(written, new(int))})
	results := exec(t, again, "SOURCE it.kv; GET ann")
	if len(written) != 2 || results[len(results)-1].Value.S != "1" {
		t.Errorf("%d files, and the script is\n%.300s", len(written), written["it.kv"])
	}
}

// alternatingSites returns a CLUSTER SITES with n ranges of one key each, and an MSET of all keys.
func alternatingSites(n int) (cluster, mset string) {
	var sites [2]string
	mset = "MSET"
	for i := range n {
		key := fmt.Sprintf(" k%04d", i)
		sites[i%2] += key
		mset += key + " 1"
	}
	return "CLUSTER SITES" + sites[0] + " |" + sites[1], mset
}

func TestParticipantsAreLimited(t *testing.T) {
	cluster, mset := alternatingSites(protocol.MaxParticipants)
	tooManySites, _ := alternatingSites(protocol.MaxParticipants + 1)
	oneMore := mset + " z 1"
	const threePhase = "SET protocol three-phase; "
	for name, test := range map[string]struct {
		script    string
		wantLimit bool
	}{
		"too many sites":           {script: tooManySites, wantLimit: true},
		"two-phase":                {script: "SPLIT z; " + oneMore},
		"three-phase at the limit": {script: threePhase + mset},
		"three-phase":              {script: threePhase + "SPLIT z; " + oneMore, wantLimit: true},
		"three-phase with reads": {
			script: threePhase + "SPLIT z; BEGIN SERIALIZABLE; SCAN; PUT z 1; COMMIT", wantLimit: true,
		},
	} {
		s := newOnEngine(t, Config{Policy: KeepGoing})
		var failures []string
		for _, r := range exec(t, s, cluster+"; "+test.script) {
			if r.Error != nil {
				failures = append(failures, r.Error.Code)
			}
		}
		var want []string
		if test.wantLimit {
			want = []string{errcode.Limit}
		}
		if !slices.Equal(failures, want) {
			t.Errorf("%s: the errors are %v, want %v", name, failures, want)
		}
		// A refused commit leaves no intent behind.
		if results := exec(t, s, "AUTO ON; c: PUT k0000 2"); results[len(results)-1].Auto.CommitTS == 0 {
			t.Errorf("%s: a later write does not commit", name)
		}
	}
}
