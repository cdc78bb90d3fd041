package explore

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

var exampleScripts = flag.Int("examples", testsize.Pick(6, 60), "how many generated scripts to write examples for")

// writtenExamples explores a script, and returns its report and the files of --examples.
func writtenExamples(t *testing.T, script string, o Options) (*Report, map[string]string) {
	t.Helper()
	o.Examples = true
	r, dir := mustExplore(t, script, o), t.TempDir()
	var stderr strings.Builder
	if _, isComplete := r.writeExamples(dir, &stderr); !isComplete {
		t.Errorf("%+v\n%s\n%s", o, script, stderr.String())
	}
	files := map[string]string{}
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		text, _ := os.ReadFile(filepath.Join(dir, entry.Name()))
		files[entry.Name()] = string(text)
	}
	return r, files
}

var safeName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_-]{0,130}(\.\d+)?\.kv$`)

var onlyLastCaption = regexp.MustCompile(`\A(([^S].*|S[^A].*|SA[^Y].*)\n)+SAY .*\n\z`)

// withoutCaption returns an example without its last line.
func withoutCaption(example string) string {
	return example[:strings.LastIndex(example, "\nSAY ")+1]
}

// checkExamples checks that each example passes, and that its statement has the result that it is named after.
func checkExamples(t *testing.T, script string, o Options) {
	t.Helper()
	o.States = cmp.Or(o.States, 1000)
	r, files := writtenExamples(t, script, o)
	folded := map[string]bool{}
	for i, name := range r.exampleNames() {
		e, text := r.examples[i], files[name]
		if !safeName.MatchString(name) || folded[strings.ToLower(name)] || !onlyLastCaption.MatchString(text) {
			t.Errorf("%s is no safe and new name, or does not end with its only SAY:\n%s", name, text)
		}
		folded[strings.ToLower(name)] = true
		st := r.program.threads[e.thread].stmts[e.index]
		isShown := e.isTerminal || e.text == cancelled || waitsForInquiries(st.Node)
		failure := runScript(t, text, true, func(_ int, got *session.Result) {
			isOwn := got.Session == r.program.threads[e.thread].session && got.Statement == lang.Canonical(st.Node)
			isShown = isShown || (isOwn && summarize(got) == e.text)
		})
		if failure != "" || !isShown {
			t.Errorf("%+v\n%s\n%s: shown %t, %s\n%s", o, script, name, isShown, failure, text)
		}
	}
}

const blockedReader = "PUT bob 10; PUT joe 2\nalice: BEGIN ON n3; PUT bob 3; PUT joe 9; COMMIT\ncarol: GET bob\n"

func TestExamplesOfABlockedReader(t *testing.T) {
	t.Parallel()
	_, files := writtenExamples(t, blockedReader, Options{Crashes: 1, Jobs: 1})
	for name, ending := range map[string]string{
		"carol-GET-bob-10.kv":          "carol: EXPECT 10\nWHY carol\n",
		"carol-GET-bob-3.kv":           "carol: EXPECT 3\nWHY carol\n",
		"carol-GET-bob-UNAVAILABLE.kv": "carol: EXPECT ERROR UNAVAILABLE\nWHY carol\n",
		"carol-GET-bob-waits.kv":       "carol: EXPECT WAITING\nWHY carol\n",
		"alice-COMMIT-committed.kv":    "alice: EXPECT COMMITTED\nWHY alice\n",
	} {
		if !strings.HasSuffix(withoutCaption(files[name]), ending) {
			t.Errorf("%s does not end with\n%sbut is\n%s", name, ending, files[name])
		}
	}
	if files["blocked.kv"] == "" {
		t.Errorf("no blocked.kv in %v", slices.Sorted(maps.Keys(files)))
	}
	if _, parallel := writtenExamples(t, blockedReader, Options{Crashes: 1, Jobs: 3}); !maps.Equal(files, parallel) {
		t.Error("the files depend on the number of workers")
	}
}

func TestExamplesNameEventsOnlyIfTheirOrderMatters(t *testing.T) {
	t.Parallel()
	for _, protocol := range []string{"two-phase", "basic", "three-phase"} {
		_, files := writtenExamples(t, fmt.Sprintf(threeSites, protocol), withDelays(Options{Crashes: 1}, 0))
		for name, text := range files {
			if strings.Contains(text, "AUTO") || strings.Contains(text, "DELIVER") {
				t.Errorf("under %s, %s is\n%s", protocol, name, text)
			}
		}
	}
	// Only a statement that overtakes a message of COMMIT can cancel it.
	_, files := writtenExamples(t, "a: BEGIN; PUT bob 1; PUT zoe 1; COMMIT; ROLLBACK\n", Options{})
	if text := files["a-COMMIT-cancelled.kv"]; !strings.Contains(text, "AUTO OFF") {
		t.Errorf("the example of a cancelled COMMIT is\n%s", text)
	}
}

func TestExamplesOfFixedScripts(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 300)
	for name, c := range map[string]struct {
		script string
		o      Options
	}{
		"odd values": {"SET sync 0s\n" + `a: PUT k Ann; PUT k ann; PUT k "../a b"; PUT k ""; PUT k "NIL"; PUT k waits; PUT k cancelled; ` +
			`PUT k "x\ny; # => 1"; PUT k -5; PUT k 5; PUT k Жук; PUT k "\xff"; PUT k a=b; PUT k CONFLICT; PUT k OK; ` +
			"PUT k " + long + "1; PUT k " + long + "2\nb: GET k", Options{}},
		"two writers":    {"a: BEGIN; PUT k 1; COMMIT\nb: BEGIN; PUT k 2; COMMIT", Options{}},
		"abandoned lock": {"SET protocol percolator\na: PUT zoe 1", Options{Drops: 1}},
		"odd pairs":      {`a: MSET "a b" "x=y" k ""` + "\nb: SCAN", Options{}},
		"main and USE":   {"BEGIN; PUT zoe 1\nUSE b ON n2; GET zoe\nmain: COMMIT; GET zoe", Options{Crashes: 1}},
		"cancelled":      {"a: BEGIN; PUT bob 1; PUT zoe 1; COMMIT; ROLLBACK", Options{}},
		"never released": {"a: BEGIN; LOCK k\nb: PUT k 1; GET k", Options{}},
		"own faults":     {"op: KILL n3 AT vote.sent; RECOVER n3\na: MSET bob 1 zoe 1", Options{}},
		"in doubt":       {"a: BEGIN ON n2; PUT bob 1; PUT zoe 1; COMMIT", Options{Crashes: 2, States: 1500}},
		"partition":      {"op: PARTITION n1 | n2 n3; HEAL\na: BEGIN; MSET bob 1 zoe 1; COMMIT", Options{States: 500}},
		"replicas":       {"CLUSTER REPLICAS 3\na: INCR joe\nb: GET joe", Options{Crashes: 1, States: 500}},
		"sites":          {"CLUSTER SITES A=1 | B=2\nPLAY r1(A) w2(A) w1(A) c1 c2", Options{}},
		"AFTER":          {"PUT a free\nann: CPUT a free held; AFTER 30s CPUT a held free; CPUT a held ann", Options{}},
		"service":        {"WHEN c PREFIX in DO INCR total\nann: PUT in 1\nbob: GET total", Options{}},
		"deadline": {
			"CLUSTER NODES 1\nann: SAGA s TIMEOUT 30s; DO INCR a UNDO INCR a -1; SAGA END; GET a", Options{}},
		"AFTER CLEAR":   {"AFTER 1s PUT a 1; PUT b 1; AFTER CLEAR; GET a", Options{}},
		"killed client": {"CLUSTER NODES 1\nann: SAGA s; DO INCR a\nbob: KILL ann; SAGA s", Options{}},
		"killed txn":    {"a: BEGIN; PUT zoe 1; COMMIT\nb: KILL a", Options{}},
		"violation":     {"PUT k 1\na: PUT k 2\nb: GET k => 1", Options{Expect: true}},
		"SQL": {"CREATE TABLE t (id INT PRIMARY KEY, v TEXT); INSERT INTO t VALUES (1, 'a');\n" +
			"a: BEGIN; UPDATE t SET v = 'x; y'\n  WHERE id = 1; INSERT INTO t VALUES (2, NULL); COMMIT\n" +
			"b: SELECT * FROM t; SELECT id, id + 1, id + 2 FROM t; INSERT INTO t VALUES (2, 'b');", Options{}},
	} {
		c.o.Together = true
		t.Run(name, func(t *testing.T) { checkExamples(t, c.script+"\n", c.o) })
	}
}

func TestExamplesOfGeneratedScripts(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*exampleScripts) {
		random := rand.New(rand.NewPCG(*compareFrom+seed, 36))
		script, o := generateCase(random)
		script += []string{"", "", "", "op: KILL n2; RECOVER n2\n", "op: KILL n1 AT votes.in\n"}[random.IntN(5)]
		if random.IntN(6) == 0 {
			script = strings.Replace(script, "\n", "\nSET protocol percolator\n", 1)
		}
		o.States = 600
		o.Together = random.IntN(2) == 0
		o.HasDelays = random.IntN(2) == 0
		o.Delays = random.IntN(2)
		t.Run(fmt.Sprint(*compareFrom+seed), func(t *testing.T) { checkExamples(t, script, o) })
	}
}

func TestExampleDirMustBeNewOrEmpty(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a", "b")
	for range 2 {
		if err := createExampleDir(dir); err != nil {
			t.Fatal(err)
		}
	}
	file := filepath.Join(dir, "mine.kv")
	if err := os.WriteFile(file, nil, 0o666); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{dir, file} {
		if err := createExampleDir(path); err == nil || !strings.Contains(err.Error(), "new or empty") {
			t.Errorf("%s: %v", path, err)
		}
	}
}

func TestExampleExpectsEachRow(t *testing.T) {
	_, files := writtenExamples(t, "CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t VALUES (1, 5), (2, 6);\n"+
		"a: UPDATE t SET v = 7 WHERE id = 2;\nb: SELECT * FROM t;\n", Options{})
	const want = "b: EXPECT ROWS 2\nb: EXPECT id=1 v=5\nb: EXPECT id=2 v=7\nWHY b\n"
	if !strings.HasSuffix(withoutCaption(files["b-SELECT-FROM-t-1-5-2-7.kv"]), want) {
		t.Errorf("no file ends with\n%s%v", want, files)
	}
}
