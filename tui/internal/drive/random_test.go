package drive

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
	"conclave/util/testutil/testsize"
)

// readScenarios returns the lines of each paragraph of scenarios.txt, which describes their
// notation.
func readScenarios(t *testing.T) (scenarios [][]string) {
	src, err := os.ReadFile("testdata/scenarios.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, paragraph := range strings.Split(strings.TrimSpace(string(src)), "\n\n")[1:] {
		scenarios = append(scenarios, strings.Split(paragraph, "\n"))
	}
	return scenarios
}

// One of unrelatedLines may follow any line of a scenario, and one of randomFaults any step of a
// line that plays.
var (
	unrelatedLines = []string{
		"x: MSET hal $v max $v una $v",
		"x: DELETE {hal / max / una}",
		"x: CPUT max no no",
		"x: GET {hal / $k}",
		"x$v: BEGIN {LOCKING / SERIALIZABLE / READ COMMITTED} ON $a; GET ida; PUT vic $v",
		"T2: PUT una $v",
		"x$v: BEGIN ON $a; MSET f$v 1 w$v 2; PREPARE x$v",
		"x: {NODES / WAL / LOCKS / TXNS / STATUS T1}",
		"x: CHECKPOINT $a",
		"x: ADVANCE 1500us",
		"x: KILL n77",
		"SAY Look.",
	}
	randomFaults = []string{
		"KILL $a", "PARTITION $a", "DROP $a $b", "DUP $a $b", "VOTE $a NO", "RECOVER ALL", "HEAL",
	}
)

// The verb "any" draws from anyStatements, which run in one of the scenario's sessions, and from
// anyFaults.
var (
	anyStatements = []string{
		"COMMIT", "COMMIT", "COMMIT", "PREPARE p$v", "ROLLBACK; BEGIN ON $a",
		"MSET $k $v $l $v", "DELETE $k", "INCR $k",
		"MGET $k $l", "SCAN", "LOCK $k {SHARED / }",
	}
	anyFaults = []string{
		"KILL $a", "KILL $a; RECOVER $a", "RECOVER ALL", "PARTITION $a", "HEAL",
		"DROP $a $b 2", "DUP $a $b", "VOTE $a NO",
		"KILL $a AT {vote.sent / votes.in / decision.logged / decision.applied}",
		"CHECKPOINT $a", "ADVANCE 120ms",
	}
)

var (
	alternatives = regexp.MustCompile(`\{[^{}]*\}`)
	repetition   = regexp.MustCompile(`\[(\d+) (.*?)\]`)
	sessionTxn   = regexp.MustCompile(`txn\(\w+\)`)
)

func pick(r *rand.Rand, items ...string) string { return items[r.IntN(len(items))] }

// instantiate replaces the alternatives and the variables of lines. Consecutive seeds take
// consecutive alternatives.
func instantiate(r *rand.Rand, seed int, lines ...string) []string {
	keys := []string{pick(r, "bob", `"e e"`), pick(r, "j", "kim"), pick(r, "s", "zoe")}
	sessions := []string{"al", "Bea", "cy", "di", pick(r, "ed", "T3")}
	k, s := r.Perm(3), r.Perm(5)
	text := strings.NewReplacer(
		"$k", keys[k[0]], "$l", keys[k[1]], "$m", keys[k[2]],
		"$a", fmt.Sprint("n", k[0]+1), "$b", fmt.Sprint("n", k[1]+1), "$c", fmt.Sprint("n", k[2]+1),
		"$p", sessions[s[0]], "$q", sessions[s[1]], "$r", sessions[s[2]],
		"$s", sessions[s[3]], "$t", sessions[s[4]],
	).Replace(strings.Join(lines, "\n"))
	text = alternatives.ReplaceAllStringFunc(text, func(group string) string {
		choices := strings.Split(strings.Trim(group, "{}"), " / ")
		if seed >= len(choices) {
			return pick(r, choices...)
		}
		return choices[seed]
	})
	for _, m := range repetition.FindAllStringSubmatch(text, -1) {
		var stmts []string
		count, _ := strconv.Atoi(m[1])
		for i := range count {
			stmts = append(stmts, strings.ReplaceAll(m[2], "#", fmt.Sprint(i+1)))
		}
		text = strings.Replace(text, m[0], strings.Join(stmts, "; "), 1)
	}
	for strings.Contains(text, "$v") {
		text = strings.Replace(text, "$v", fmt.Sprint(r.IntN(1000)), 1)
	}
	return strings.Split(text, "\n")
}

func randomLine(r *rand.Rand, lines []string) string {
	return instantiate(r, r.Int(), pick(r, lines...))[0]
}

// randomRun runs a scenario, and keeps its own record of what the scenes depend on.
type randomRun struct {
	t       *testing.T
	r       *rand.Rand
	d       *Driver
	room    Room
	script  []string
	trace   []engine.TraceView // all of it
	last    *scene.Scene
	chosen  uint64          // see Driver.Choose
	retries map[string]int  // by transaction, and by "session NAME" for its latest transaction
	phases  map[string]bool // see hasNewPhase
	isSet   fieldSet
	nodesAt map[*scene.Scene]map[string]wholeNode // see recordNodes
}

// TestScenesAgreeWithTheEngine compares every field of the scenes of random runs with the
// inspections and the trace of the engine, and with the results of the statements. The comparisons
// are in the files inspect*_test.go.
func TestScenesAgreeWithTheEngine(t *testing.T) {
	t.Parallel()
	isSet := fieldSet{}
	// A run is unfinished if it has failed, or if -run has left it out.
	unfinished := 0
	for i, scenario := range readScenarios(t) {
		variants := strings.Count(alternatives.FindString(strings.Join(scenario, " ")), " / ") + 1
		// The first seeds choose the variants, so the exhaustive run has them on every day.
		var seeds []int
		for seed := range testsize.Pick(1, variants) {
			seeds = append(seeds, seed)
		}
		for seed := range testsize.Seeds(t, testsize.PickExhaustive(0, 20)) {
			seeds = append(seeds, variants+seed)
		}
		for _, seed := range seeds {
			unfinished++
			t.Run(fmt.Sprint(scenario[0], "/", seed), func(t *testing.T) {
				r := rand.New(rand.NewPCG(uint64(seed), uint64(i)))
				run := &randomRun{
					t:       t,
					r:       r,
					d:       New(newSessions(t), nil),
					isSet:   isSet,
					retries: map[string]int{},
					phases:  map[string]bool{},
				}
				run.room.Rows = []int{20, 4, 8}[seed%3]
				for _, line := range instantiate(r, seed, scenario[1:]...) {
					run.runLine(line)
					if seed > 0 && r.IntN(6) == 0 {
						run.runLine(randomLine(r, unrelatedLines))
					}
				}
				run.inspect().checkOverlays()
				if seed > 0 {
					run.crashAndRestart()
				}
				unfinished--
			})
		}
	}
	// Some fields are set by only one variant.
	if unfinished > 0 || !testsize.IsFull() {
		return
	}
	for typ, fields := range isSet {
		for i, ok := range fields {
			field := typ.Name() + "." + typ.Field(i).Name
			if !ok && !slices.Contains(fieldsOfOtherTests, field) {
				t.Errorf("no scenario has set %s", field)
			}
		}
	}
}

// These fields need a script or a server or named nodes, or are set by package tui.
var fieldsOfOtherTests = strings.Fields(`
	Scene.Traffic Scene.Script Scene.Waits Scene.OffScript Scene.Offered Scene.Names
	Step.Number Step.Count Step.Next Step.IsRunning Step.Marks
	WaitGraph.IsPrecedence Facts.IsCaptionOfAccount Facts.HasPromptResults
	Facts.ErrorLine Facts.StopAdvice Facts.LacksCaptions Facts.Hint Facts.AdvisedCluster
	Scene.QuestionAlarms Facts.HasHiddenCaption`)

// fieldSet says for each field of the dashboard's types whether it has had another value than zero.
type fieldSet map[reflect.Type][]bool

func (isSet fieldSet) add(v reflect.Value) {
	v = reflect.Indirect(v)
	switch {
	case v.Kind() == reflect.Slice:
		for i := max(v.Len()-4, 0); i < v.Len(); i++ {
			isSet.add(v.Index(i))
		}
	case v.Kind() == reflect.Map:
		for _, item := range v.Seq2() {
			isSet.add(item)
		}
	case v.Kind() == reflect.Struct &&
		strings.HasPrefix(v.Type().PkgPath(), "conclave/tui/") && !v.IsZero():
		if isSet[v.Type()] == nil {
			isSet[v.Type()] = make([]bool, v.NumField())
		}
		fields := isSet[v.Type()]
		for i := range fields {
			fields[i] = fields[i] || !v.Field(i).IsZero()
			isSet.add(v.Field(i))
		}
	}
}

func (run *randomRun) runLine(line string) {
	line = sessionTxn.ReplaceAllStringFunc(line, func(call string) string {
		return fmt.Sprint("T", max(run.d.client(call[len("txn("):len(call)-1]).LastTxn, 1))
	})
	run.script = append(run.script, line)
	verb, rest, _ := strings.Cut(line, " ")
	switch verb {
	case "play", "disturb":
		run.play(rest, verb == "disturb")
	case "any":
		count, _ := strconv.Atoi(rest)
		for range count {
			run.runAnyLine()
		}
	case "choose":
		run.chosen = idOf(rest)
		run.d.Choose(run.chosen)
		run.inspect().checkScene()
		run.chosen = 0
		run.d.Choose(0)
	default:
		before, from := run.last, uint64(len(run.trace)+1)
		wereActive := slices.Clone(run.d.recentSessions)
		results := enter(run.t, run.d, line)
		isNewTrace := isOneOf(verb, "CLUSTER", "BACK")
		if isNewTrace {
			run.trace = nil
		}
		run.countRetries(results)
		in := run.inspect()
		in.checkScene()
		if !isNewTrace && verb != "SAY" {
			in.checkLine(results, before, from, wereActive)
		}
	}
}

// runAnyLine runs a fault, or a statement of a session that does not wait, and then a few events.
func (run *randomRun) runAnyLine() {
	line := "x: " + randomLine(run.r, anyFaults)
	idle := where(run.d.sess.Clients(), func(c session.ClientView) bool {
		return len(c.Waits) == 0 && !isOneOf(c.Name, "main", "x")
	})
	if idle != nil && run.r.IntN(3) > 0 {
		line = idle[run.r.IntN(len(idle))].Name + ": " + randomLine(run.r, anyStatements)
	}
	run.runLine(fmt.Sprint(line, "; x: STEP ", 1+run.r.IntN(6*run.d.sess.Cluster().Replicas())))
}

// crashAndRestart crashes two nodes in whatever state the scenario has left them, and restarts one.
// Meanwhile, any of the run's transactions is in focus.
func (run *randomRun) crashAndRestart() {
	lines := instantiate(run.r, 0, "y: AUTO OFF; KILL $a; KILL $b", "y: RECOVER $a; ADVANCE 3ms")
	txns := run.d.Txns()
	for _, line := range lines {
		run.runLine(line)
		if len(txns) > 0 {
			run.runLine(fmt.Sprint("choose T", txns[run.r.IntN(len(txns))]))
		}
	}
}

func (run *randomRun) countRetries(results []session.Result) {
	for _, r := range results {
		if begin, ok := r.Stmt.(lang.Begin); ok && r.Error == nil {
			run.retries[r.Txn] = onlyIf(begin.Retry, run.retries["session "+r.Session]+1)
			run.retries["session "+r.Session] = run.retries[r.Txn]
		}
	}
}

// play runs a line and then the clock step by step.
func (run *randomRun) play(line string, isDisturbed bool) {
	p := run.d.Player()
	watch := newStatusWatch()
	typeAtPrompt(run.t, run.d, line)
	for step := 1; p.InFlight(); step++ {
		watch.check(run)
		if run.hasNewPhase() || run.d.isAtScheduleStop() || run.r.IntN(step+4) == 0 {
			run.inspect().checkScene()
		}
		if isDisturbed && run.r.IntN(8) == 0 {
			fault := "x: " + randomLine(run.r, randomFaults)
			run.script = append(run.script, fmt.Sprint("  at step ", step, ", ", fault))
			typeAtPrompt(run.t, run.d, fault)
			isDisturbed = step < 8
		}
		p.Step()
	}
	watch.check(run)
	run.inspect().checkScene()
}

// hasNewPhase reports whether a transaction or a replica is in a phase that no earlier step has
// had.
func (run *randomRun) hasNewPhase() bool {
	c, known := run.d.sess.Cluster(), len(run.phases)
	for _, name := range c.NodeNames() {
		node, _ := c.NodeSummary(name, engine.SummaryLimits{})
		for _, p := range node.Parts {
			run.phases[fmt.Sprint(p.Phase, p.Stage, p.Yes == 1)] = true
		}
	}
	for _, g := range c.Groups() {
		for _, r := range g.Copies {
			run.phases[fmt.Sprint(g.MoveStage, r.Role, r.Term, r.Last > r.Committed)] = true
		}
	}
	return len(run.phases) > known
}

// describeScene returns the content of the scene, without the marks of what has changed.
func describeScene(t *testing.T, d *Driver) string {
	// With so few rows, the cards of crashed nodes are cached.
	s := d.Scene(Room{Rows: 2})
	data, err := json.Marshal([]any{
		s.Protocol, s.Isolation, s.Now, s.Nodes, s.Groups, s.Sessions, s.Alarms,
		s.Step.Results, s.Step.WaitGraph,
		s.Step.Focus, s.Earlier, len(s.Events), fmt.Sprint(s.Step.Cards), s.Timeline, s.Load != nil,
	})
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(string(data), `"Changed":true`, `"Changed":false`) + "\n"
}

// One driver builds a scene after each line, and makes detours that it undoes. The other only runs
// the lines.
func TestSceneDoesNotDependOnTheRoute(t *testing.T) {
	scenarios := readScenarios(t)
	for seed := range testsize.Seeds(t, testsize.Scale(4, 35, 350)) {
		scenario := scenarios[seed%len(scenarios)]
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		direct, winding := New(newSessions(t), nil), New(newSessions(t), nil)
		var script []string
		for _, line := range instantiate(r, seed, scenario[1:]...) {
			line = strings.NewReplacer(
				"play ", "", "disturb ", "", "choose ", "STATUS ", "any ", "STEP ",
			).Replace(line)
			line = sessionTxn.ReplaceAllString(line, "T1")
			script = append(script, line)
			enter(t, direct, line)
			enter(t, winding, line)
			before := describeScene(t, winding)
			if r.IntN(4) > 0 {
				continue
			}
			place := winding.Place()
			detour := randomLine(r, slices.Concat(unrelatedLines, randomFaults))
			enter(t, winding, detour)
			describeScene(t, winding)
			if err := winding.Undo(place); err != nil {
				t.Fatal(err)
			}
			what := fmt.Sprintf("after %q and undoing %q", script, detour)
			checkSame(t, what, describeScene(t, winding), before)
		}
		what := fmt.Sprintf("after %q", script)
		checkSame(t, what, describeScene(t, winding), describeScene(t, direct))
	}
}
