package pairtest

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"conclave/engine/errcode"
)

var (
	numPairs  = flag.Uint64("pairs", 150, "the number of pairs for each kind of client")
	firstSeed = flag.Uint64("first", 0, "the seed of the first pair")
)

func TestPairs(t *testing.T) { testPairs(t, *numPairs, newPair) }

// A data folder makes these pairs slower, so there are fewer.
func TestPairsAcrossRestart(t *testing.T) { testPairs(t, *numPairs/4, newPairWithRestart) }

func testPairs(t *testing.T, count uint64, generate func(clientKind, uint64) *pair) {
	const maxFailures = 10
	anomalies := readAnomalies(t)
	for _, kind := range []clientKind{defaultScript, postgresScript, server} {
		t.Run(string(kind), func(t *testing.T) {
			t.Parallel()
			var numFailures, numBothCommitted uint64
			for seed := *firstSeed; seed < *firstSeed+count; seed++ {
				if numFailures == maxFailures {
					break
				}
				synctest.Test(t, func(inner *testing.T) {
					r := newRun(inner, generate(kind, seed))
					defer func() { r.cluster.close() }()
					err := r.test()
					isThisRun := func(a anomaly) bool { return a.isRun(r) }
					switch {
					case errors.Is(err, errNoSerialOrder) && slices.ContainsFunc(anomalies, isThisRun):
					case err != nil:
						numFailures++
						t.Errorf("seed %d: %v\n%s", seed, err, strings.Join(r.script, "\n"))
					case len(r.actors[0].committed) > 0 && len(r.actors[1].committed) > 0:
						numBothCommitted++
					}
				})
			}
			// Refusing everything would satisfy all invariants.
			if numFailures == 0 && numBothCommitted < count/8 {
				t.Errorf("both transactions have committed in only %d of %d pairs", numBothCommitted, count)
			}
		})
	}
}

// run is the execution of a pair.
type run struct {
	t       *testing.T
	pair    *pair
	cluster cluster
	actors  [2]actor
	// dir is the data folder of a pair with a restart, or "".
	dir string
	// script has the statements so far, with their errors as comments.
	script []string
}

// actor is the progress of one session.
type actor struct {
	*transaction
	// remaining has the steps that have not ended. If poll is not nil, the first one has begun.
	remaining []string
	poll      func() *reply
	// line is the position of that step in run.script.
	line int
	// committed has the statements of each transaction that has committed, or may have.
	committed []commit
}

type commit struct {
	statements []string
	isCertain  bool
}

// newRun returns a run whose cluster has the tables of the pair.
func newRun(t *testing.T, p *pair) *run {
	r := &run{t: t, pair: p}
	if p.restartTurn > 0 {
		r.dir = t.TempDir()
	}
	r.open()
	for _, statement := range p.setup {
		if _, err := r.execute(statement); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

// open starts the cluster, with the contents of the data folder if there is one.
func (r *run) open() {
	r.cluster = newCluster(r.t, r.pair.kind, r.dir)
	for _, setting := range r.pair.settings {
		r.control(setting)
	}
}

func (r *run) control(statement string) {
	r.script = append(r.script, statement)
	r.cluster.control(statement)
}

// execute runs a statement that must succeed without a wait, and returns the number of its rows.
func (r *run) execute(statement string) (numRows int, err error) {
	r.script = append(r.script, statement+";")
	switch got := r.cluster.start("main", statement)(); {
	case got == nil:
		return 0, fmt.Errorf("%s waits", statement)
	case got.code != "":
		return 0, fmt.Errorf("%s: %s: %s", statement, got.code, got.message)
	default:
		return got.numRows, nil
	}
}

func (r *run) test() error {
	if err := r.interleave(); err != nil {
		return err
	}
	return r.verify()
}

// verify checks the invariants after both transactions have ended.
func (r *run) verify() error {
	if i := slices.IndexFunc(r.script, func(line string) bool { return strings.Contains(line, "valid row") }); i >= 0 {
		return fmt.Errorf("a statement has called a row invalid: %s", r.script[i])
	}
	state, err := readState(r.cluster.values())
	if err != nil {
		return err
	}
	if err := state.checkForeignKeys(); err != nil {
		return err
	}
	// checkTables writes to the tables, so it runs last. A known anomaly does not excuse its error.
	orderErr := r.checkSerialOrder(state)
	return cmp.Or(r.checkTables(state), orderErr)
}

// interleave runs both transactions to their ends.
func (r *run) interleave() error {
	p := r.pair
	for i := range r.actors {
		r.actors[i] = actor{transaction: &p.txns[i], remaining: p.txns[i].steps()}
	}
	for turn, who := range p.turns {
		if r.dir != "" && turn == p.restartTurn {
			r.script = append(r.script, restartComment)
			r.cluster.close()
			r.open()
		}
		if p.crash != "" && turn == p.crashTurn {
			r.control(p.crash)
		}
		if p.crash != "" && turn == p.recoverTurn {
			r.control("RECOVER ALL")
		}
		r.step(&r.actors[who])
	}
	const maxRounds = 30
	for range maxRounds {
		if p.crash != "" {
			r.control("KILL CLEAR")
			r.control("RECOVER ALL")
		}
		a, b := &r.actors[0], &r.actors[1]
		if r.step(a) || r.step(b) {
			continue
		}
		hasEnded := len(a.remaining)+len(b.remaining) == 0
		if !hasEnded || p.crash != "" {
			r.control("ADVANCE 11s") // longer than lock-lease
		}
		if hasEnded {
			return nil
		}
	}
	return fmt.Errorf("the transactions do not end")
}

// step starts the next step of an actor, and reports whether it could.
func (r *run) step(a *actor) bool {
	if r.receive(a); a.poll != nil || len(a.remaining) == 0 {
		return false
	}
	a.line = len(r.script)
	r.script = append(r.script, a.session+": "+a.remaining[0]+";")
	a.poll = r.cluster.start(a.session, a.remaining[0])
	r.receive(a)
	return true
}

// receive takes the reply to an actor's step, if that has ended. After an error the transaction rolls back.
func (r *run) receive(a *actor) {
	if a.poll == nil || a.poll() == nil {
		return
	}
	got, step := a.poll(), a.remaining[0]
	a.poll, a.remaining = nil, a.remaining[1:]
	if got.code != "" {
		r.script[a.line] += " -- " + got.code + ": " + got.message
	}
	mayHaveSucceeded := got.code == "" || got.isUnknown()
	switch {
	case a.begin == nil:
		if mayHaveSucceeded {
			a.committed = append(a.committed, commit{[]string{step}, got.code == ""})
		}
	case strings.Contains(step, " PREPARED "):
		a.takeDecision(step, got)
	case step == "COMMIT" && mayHaveSucceeded:
		a.committed = []commit{{a.statements, got.code == ""}}
	case step == "COMMIT", step == "ROLLBACK":
	case !mayHaveSucceeded:
		a.remaining = []string{"ROLLBACK"}
	}
}

// takeDecision handles the reply to COMMIT PREPARED or ROLLBACK PREPARED, which is repeated while a node is down.
func (a *actor) takeDecision(step string, got *reply) {
	if !a.rollsBack && (got.code == "" || got.isUnknown()) {
		a.committed = []commit{{a.statements, got.code == ""}}
	}
	if got.isUnknown() || got.code == errcode.NodeDown || got.code == errcode.Unavailable {
		a.remaining = []string{step}
	}
}

// checkSerialOrder fails unless the committed statements give the same tables when they run one at a time.
// READ COMMITTED lets the statements of two transactions alternate, so every merge of the two lists counts
// that does not interrupt a migration under LOCK TABLE.
func (r *run) checkSerialOrder(got *state) error {
	var tried []string
	for _, first := range possibleStatements(r.actors[0].committed) {
		for _, second := range possibleStatements(r.actors[1].committed) {
			for _, merged := range merges(r.actors[0].parts(first), r.actors[1].parts(second)) {
				order := inTransactions(merged)
				want := r.replay(order)
				if want == got.String() {
					return nil
				}
				tried = append(tried, fmt.Sprintf("%s gives\n%s", strings.Join(order, "; "), want))
			}
		}
	}
	return fmt.Errorf("%w\n%s\n%s", errNoSerialOrder, got, strings.Join(tried, "\n"))
}

// replay runs statements on a new cluster, and describes the tables or the first error.
func (r *run) replay(statements []string) string {
	serial := newRun(r.t, &pair{kind: r.pair.kind, settings: r.pair.settings, setup: r.pair.setup})
	defer serial.cluster.close()
	for _, statement := range statements {
		if strings.HasPrefix(statement, "LOCK") {
			continue
		}
		if _, err := serial.execute(statement); err != nil {
			return err.Error()
		}
	}
	state, err := readState(serial.cluster.values())
	if err != nil {
		return err.Error()
	}
	return state.String()
}

// possibleStatements returns each list of statements that may have taken effect.
func possibleStatements(commits []commit) [][]string {
	lists := [][]string{nil}
	for _, c := range commits {
		var next [][]string
		for _, list := range lists {
			next = append(next, slices.Concat(list, c.statements))
			if !c.isCertain {
				next = append(next, list)
			}
		}
		lists = next
	}
	return lists
}

// part is statements of one actor that no other's statement may come between.
type part struct {
	actor      *actor
	statements []string
}

// parts makes a part of each statement, but one part of a LOCK TABLE and the two statements that follow it.
func (a *actor) parts(statements []string) (list []part) {
	for len(statements) > 0 {
		n := 1
		if strings.HasPrefix(statements[0], "LOCK") {
			n = min(3, len(statements))
		}
		list = append(list, part{a, statements[:n]})
		statements = statements[n:]
	}
	return list
}

// inTransactions returns the statements of some parts. Adjacent parts of one transaction run in a transaction, so
// that their constraints are deferred as they were.
func inTransactions(parts []part) (statements []string) {
	for i, p := range parts {
		isTransaction := p.actor.begin != nil
		if isTransaction && (i == 0 || parts[i-1].actor != p.actor) {
			statements = append(statements, "BEGIN")
		}
		statements = append(statements, p.statements...)
		if isTransaction && (i == len(parts)-1 || parts[i+1].actor != p.actor) {
			statements = append(statements, "COMMIT")
		}
	}
	return statements
}

// merges returns the interleavings of two lists.
func merges(a, b []part) (all [][]part) {
	if len(a) == 0 || len(b) == 0 {
		return [][]part{slices.Concat(a, b)}
	}
	for _, rest := range merges(a[1:], b) {
		all = append(all, slices.Concat(a[:1], rest))
	}
	for _, rest := range merges(a, b[1:]) {
		all = append(all, slices.Concat(b[:1], rest))
	}
	return all
}
