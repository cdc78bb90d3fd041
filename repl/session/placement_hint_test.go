package session

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"conclave/repl/lang"
)

func TestFirstOnePhaseCommitOfSeveralKeysHasAHint(t *testing.T) {
	s, err := New(Config{})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ puts, hint string }{
		{"PUT ann 1", ""},
		{"PUT bob 1; PUT joe 1", ""},
		{"PUT Bob 10; PUT Joe 2", "one phase: both keys are on n1, because capitals sort before " +
			"lower case; SPREAD puts them on different nodes, to show two phases"},
		{"PUT Bob 10; PUT Joe 2", ""},
	} {
		var last Result
		for _, st := range parse(t, "BEGIN; "+c.puts+"; COMMIT") {
			last = s.Execute(st, Place{File: "-"})[0]
		}
		if got := strings.Join(last.Notes, "; "); got != c.hint {
			t.Errorf("%s: the hint is %q, want %q", c.puts, got, c.hint)
		}
	}
}

// runForAdvice runs a script, whose lines are separated by slashes, as the file my.kv.
func runForAdvice(t *testing.T, config Config, script string) *Sessions {
	t.Helper()
	config.Policy = Stop
	config.Tooling.PassesErrors = true
	s, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	stmts, syntaxErrs := lang.ParseFile("my.kv", []byte(strings.ReplaceAll(script, " / ", "\n")))
	if len(syntaxErrs) > 0 {
		t.Fatal(syntaxErrs[0])
	}
	for i, st := range stmts {
		if s.Halted() {
			s.script.leaveOut(stmts[i:])
			break
		}
		s.Execute(st, Place{File: "my.kv"})
	}
	s.End()
	return s
}

func TestAdvisedClusterMakesAScriptCommitOnTwoNodes(t *testing.T) {
	const table = "CREATE TABLE t (k INT PRIMARY KEY, v INT UNIQUE); / INSERT INTO t VALUES (1, 1), (2, 2);"
	for _, c := range []struct{ cluster, script, want string }{
		{"", "BEGIN / PUT alice 1 / PUT bob 1 / COMMIT => PHASES 2", "CLUSTER SPLIT alice bob"},
		{"", "KILL n2 AT vote.sent / MSET x 1 y 1 / RECOVER n2", "CLUSTER SPLIT x y"},
		{"", "KILL n1 AT decision.logged / MSET a 1 b 1 c 1 / RECOVER n1", "CLUSTER SPLIT a b"},
		{"", "KILL n1 AT prepare.logged / BEGIN ON n2 / MSET x 1 y 1 / COMMIT / RECOVER n1", "CLUSTER SPLIT y z"},
		{"", "MSET a 1 b 1 / RESET / KILL n3 AT vote.sent / MSET x 1 y 1 / RECOVER n3", "CLUSTER SPLIT x y"},
		{"", "BEGIN / MSET a 1 z 1 / ROLLBACK / BEGIN / MSET a 1 b 1 / COMMIT => PHASES 2", "CLUSTER SPLIT a b"},
		{"", table + " / KILL n2 AT vote.sent / DELETE FROM t; / RECOVER n2", "CLUSTER SPLIT t/1 t/2"},
		{"CLUSTER NODES 5 SEED 7", "VOTE n5 NO / MSET a 1 d 1 => ERROR CONFLICT", "CLUSTER NODES 5 SEED 7 SPLIT a b c d"},
		{"CLUSTER REPLICAS 3", "KILL n3 AT vote.sent / MSET A 1 B 1 / RECOVER n3", "CLUSTER REPLICAS 3 SPLIT A B"},
	} {
		s := runForAdvice(t, Config{}, c.cluster+" / "+c.script)
		want := "begin the script with " + c.want
		if c.cluster != "" {
			want = "in line 1 of my.kv, write " + c.want
		}
		said := s.scriptReport().StopSentences() + s.placementHint()
		if len(s.Failures()) == 0 || strings.Count(said, want) != 1 || strings.Contains(said, "=> ERROR NODE_UP") {
			t.Errorf("%s: %d failures, and the advice %q; want a failure and %q", c.script, len(s.Failures()), said, want)
		}
		s = runForAdvice(t, Config{}, c.want+" / "+c.script)
		if len(s.Failures()) > 0 || s.placementHint() != "" {
			t.Errorf("%s after %s: %v %s", c.script, c.want, s.Failures(), s.placementHint())
		}
	}
}

func TestScriptsThatGetNoPlacementHint(t *testing.T) {
	const commit = "MSET alice 1 bob 1"
	ownLesson := Config{
		Lessons:  fstest.MapFS{"my.kv": {Data: []byte(commit)}},
		ReadFile: func(string) ([]byte, error) { return nil, fs.ErrNotExist },
	}
	for _, c := range []struct {
		config Config
		script string
	}{
		{Config{}, "PUT alice 1 / BEGIN / PUT bob 1 / PUT bob 2 / COMMIT"},
		{Config{}, "CREATE TABLE t (k INT PRIMARY KEY, v INT UNIQUE); / INSERT INTO t VALUES (1, 1);"},
		{Config{}, "MSET alice 1 zoe 1 / RESET / " + commit},
		{Config{}, commit + " / KILL n3 / MSET alice 1 zoe 1"},
		{Config{}, commit + " / KILL n3 / BEGIN PESSIMISTIC / PUT alice 1 / PUT zoe 1"},
		{Config{}, "BEGIN SERIALIZABLE / GET zoe / " + commit + " / COMMIT"},
		{Config{}, commit + " / GET bob => 2 / SPLIT bob"},
		{Config{}, "CLUSTER SPLIT j s / " + commit},
		{Config{}, "CLUSTER RANGES 1 / " + commit},
		{Config{}, "KILL n1 AT onephase.logged / " + commit},
		{Config{Nodes: 1}, commit},
		{Config{Splits: []string{"m", "t"}}, commit},
		{Config{Dir: t.TempDir()}, commit},
		{ownLesson, commit},
	} {
		if hint := runForAdvice(t, c.config, c.script).placementHint(); hint != "" {
			t.Errorf("%s: %s", c.script, hint)
		}
	}
	sameName := ownLesson
	sameName.ReadFile = func(string) ([]byte, error) { return []byte(commit + " # mine"), nil }
	if runForAdvice(t, sameName, commit).placementHint() == "" {
		t.Error("a script with the name of a lesson gets no hint")
	}
}
