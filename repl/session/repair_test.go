package session

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

// The user of these tests knows nothing about the planner: it reads statements out of sentences.
var (
	advisedRepair = regexp.MustCompile(
		`DISK n\d+ OK|HEAL|RECOVER( n\d+)+|PLACE (ORACLE|DIRECTORY) ON n\d+|ADD NODE|ADVANCE \d+s`)
	saysHopeless = regexp.MustCompile(`(?i)no retry helps|no repair ends|RESOLVE makes|for the deadline`)
	// saysDone matches an unknown outcome that was a commit, and the advice to do other work instead.
	saysDone  = regexp.MustCompile(`^T\d+ committed although|Name another node`)
	saysRetry = regexp.MustCompile(
		`and retry|retry it|retry can work|this step again|continues automatically|lets a retry|(n\d+|OK|HEAL) first\.`)
	saysPartial = regexp.MustCompile(`is a partial commit|Nothing repairs that|No write has the wrong|writes there remain`)
)

// adviceRun is a user who breaks a cluster, and then does what the cluster says.
type adviceRun struct {
	*rand.Rand
	t        *testing.T
	sessions *Sessions
	// asksWhy means that the user follows WHY instead of the error.
	asksWhy    bool
	transcript []string
	// resumed is the latest result of a statement that had been waiting, or nil.
	resumed *Result
}

// counters are the keys that only the work increments, one in each of the first ranges.
var counters = []string{"bobs", "mias", "zoes"}

// Whoever follows each advice literally ends in success, or is told truly that nothing helps. No
// advice makes an increment happen twice.
func TestAdviceWorks(t *testing.T) {
	endings := map[string]int{}
	numRuns := testsize.Scale(400, 10_000, 60_000)
	for seed := range uint64(numRuns) {
		if _, isListed := knownBadAdvice[seed]; isListed {
			continue
		}
		ending, transcript, err := followRandomAdvice(t, seed)
		if err != nil {
			t.Errorf("seed %d: %v\n%s", seed, err, transcript)
		}
		endings[ending]++
	}
	t.Log(endings)
	if endings["repaired"] < numRuns/4 || endings["hopeless"] < numRuns/50 {
		t.Errorf("too few runs have met a fault: %v", endings)
	}
}

// followRandomAdvice breaks a cluster as a seed chooses, and follows the advice that some work then gets.
func followRandomAdvice(t *testing.T, seed uint64) (ending, transcript string, err error) {
	run := adviceRun{Rand: rand.New(rand.NewPCG(seed, 0)), t: t, sessions: newOnEngine(t, Config{})}
	run.setUp()
	for range 1 + run.IntN(4) {
		run.injectFault()
	}
	ending, err = run.follow(run.chooseWork())
	if err == nil && ending != "hopeless" {
		err = run.checkCounters()
	}
	return ending, strings.Join(run.transcript, "\n"), err
}

// Few random runs fail after something has committed, so these do.
func TestAdviceRepeatsNoIncrement(t *testing.T) {
	const transfer = "BEGIN ON n2; INCR bobs; INCR zoes; "
	for _, tt := range []struct{ fault, work, want string }{
		{"SET protocol none; KILL n3 AT onephase.received", transfer + "COMMIT", "partial"},
		{"SET protocol none; DISK n3 FULL", transfer + "COMMIT", "partial"},
		{"KILL n2 AT onephase.logged", "INCR mias", "committed, by STATUS"},
		{"KILL n2 AT onephase.received", "INCR mias", "repaired"},
		{"SET protocol percolator; KILL n1 AT decision.applied", transfer + "COMMIT", "committed, by STATUS"},
	} {
		for _, asksWhy := range []bool{false, true} {
			run := adviceRun{t: t, sessions: newOnEngine(t, Config{}), asksWhy: asksWhy}
			run.enter(tt.fault)
			ending, err := run.follow(tt.work)
			if err == nil {
				err = run.checkCounters()
			}
			if err != nil || (!asksWhy && ending != tt.want) {
				t.Errorf("got %q, %v; want %q\n%s", ending, err, tt.want, strings.Join(run.transcript, "\n"))
			}
		}
	}
}

func (run *adviceRun) oneOf(choices ...string) string { return choices[run.IntN(len(choices))] }

func (run *adviceRun) anyNode() string { return run.oneOf(run.sessions.cluster.NodeNames()...) }

func (run *adviceRun) anyKey() string { return run.oneOf("bob", "mia", "zoe") }

// enter runs the statements of a line until one fails or waits, and returns the last result.
func (run *adviceRun) enter(line string) (last *Result) {
	for statement := range strings.SplitSeq(line, "; ") {
		for _, r := range exec(run.t, run.sessions, statement) {
			if r.Resumed {
				run.resumed = &r
			} else {
				last = &r
			}
		}
		entry := statement
		if last.Error != nil {
			entry += " # " + last.Error.Error()
		} else if last.Status == Waiting || last.Text != "" {
			entry += fmt.Sprintf(" # %s %q", last.Status, last.Text)
		}
		run.transcript = append(run.transcript, entry)
		if last.Status != OK {
			break
		}
	}
	return last
}

func (run *adviceRun) setUp() {
	run.enter(run.oneOf("CLUSTER NODES 3", "CLUSTER NODES 4", "CLUSTER SITES bob=1 | mia=1 | zoe=1",
		"CLUSTER REPLICAS 3", "CLUSTER NODES 5 REPLICAS 3"))
	protocols := []string{"two-phase", "percolator", "basic", "three-phase", "none"}
	if run.sessions.cluster.Replicas() > 1 {
		protocols = protocols[:2]
	}
	for _, line := range []string{
		"CREATE TABLE t (id SERIAL PRIMARY KEY, n INT)",
		"MSET bob 1 mia 1 zoe 1",
		"SET protocol " + run.oneOf(protocols...),
		"SET mode " + run.oneOf("optimistic", "pessimistic", "locking"),
	} {
		if r := run.enter(line); r.Error != nil {
			run.t.Fatal(run.transcript)
		}
	}
	for _, service := range []string{"ORACLE", "DIRECTORY"} {
		if run.IntN(5) == 0 {
			run.enter("PLACE " + service + " ON " + run.anyNode())
		}
	}
}

// injectFault enters a fault or a change of the topology, which an earlier fault may make fail.
func (run *adviceRun) injectFault() {
	node := run.anyNode()
	link := run.oneOf("n1 "+node, node+" n1", node+" "+run.anyNode())
	switch run.IntN(10) {
	case 0, 1:
		run.enter("KILL " + node)
	case 2:
		run.enter("PARTITION " + node)
	case 3:
		run.enter("DROP " + link + run.oneOf(" 1", " 1000"))
	case 4:
		run.enter("DELAY " + link + run.oneOf(" 5ms", " 400ms", " 5s"))
	case 5:
		run.enter("DISK " + node + run.oneOf(" FULL", " FAIL"))
	case 6:
		// The record is often that of a change of the topology.
		if run.IntN(2) == 0 {
			run.enter(run.changeOfTopology())
			node = run.anyNode()
		}
		records, _ := run.sessions.cluster.Records(node, 2)
		if len(records) > 0 {
			lsn := records[run.IntN(len(records))].LSN
			run.enter(fmt.Sprintf("KILL %s; CORRUPT %[1]s %d", node, lsn) + run.oneOf("", "; RECOVER "+node))
		}
	case 7:
		point := run.oneOf("votes.in", "decision.logged")
		run.enter(fmt.Sprintf("KILL %s AT %s; BEGIN ON %[1]s; MSET bob 2 mia 2 zoe 2; COMMIT", node, point))
		run.enter("ROLLBACK")
		run.enter("KILL CLEAR")
	default:
		run.enter(run.changeOfTopology())
	}
}

func (run *adviceRun) changeOfTopology() string {
	key := run.anyKey()
	replica := run.sessions.cluster.ReplicaViews(key)[0].Node
	return run.oneOf("SPLIT "+key, "REBALANCE", "REMOVE NODE "+run.anyNode(), "LEAD "+key+" ON "+replica,
		fmt.Sprintf("MOVE %s FROM %s TO %s", key, replica, run.anyNode()))
}

func (run *adviceRun) chooseWork() string {
	key := run.anyKey()
	switch run.IntN(6) {
	case 0:
		return run.changeOfTopology()
	case 1:
		return "SAGA s" + run.oneOf("", " TIMEOUT 1000s") + "; DO INCR bob UNDO INCR bob -1; DO INCR mia; SAGA END"
	case 2:
		return run.oneOf("INSERT INTO t (n) VALUES (1)", "SELECT * FROM t", "BEGIN; UPDATE t SET n = 2; PUT bob 3; COMMIT")
	}
	run.asksWhy = run.IntN(3) == 0
	return run.oneOf("GET "+key, "PUT "+key+" 3", "INCR "+key+"s", "SCAN", "MSET bob 3 zoe 3",
		"BEGIN; PUT "+key+" 3; PREPARE p; COMMIT PREPARED p",
		"BEGIN; GET "+key+"; INCR bobs; INCR mias; INCR zoes; COMMIT")
}

// attempt tries the work, and returns what the user is told about an outage, or "" if it has met none.
func (run *adviceRun) attempt(work string) (r *Result, told string) {
	r = run.enter(work)
	run.resumed = nil
	if r.Status == Waiting {
		r = run.enter("GET bob") // its BUSY has the advice
	}
	return r, run.readAdvice(r)
}

// readAdvice returns what the user is told about the outage that a statement has met, or "".
func (run *adviceRun) readAdvice(r *Result) string {
	outages := []string{errcode.Unavailable, errcode.OutcomeUnknown, errcode.NodeDown}
	switch {
	// The name is taken if the PREPARE of the last attempt has waited, and then succeeded.
	case r.Error == nil, r.Error.Code == errcode.TxnOpen:
		return ""
	case run.asksWhy && (r.Txn != "" || run.isWaiting()):
		return run.enter("main: WHY").Text
	case run.isWaiting(), slices.Contains(outages, r.Error.Code):
		return r.Error.Message
	case r.Error.Code == errcode.Busy && advisedRepair.MatchString(r.Error.Message):
		return r.Error.Message
	}
	return ""
}

func (run *adviceRun) isWaiting() bool { return run.sessions.clients.current.waiting() != nil }

// endAttempt leaves the session ready for the next attempt.
func (run *adviceRun) endAttempt() {
	if run.isWaiting() {
		run.enter("ADVANCE 10s")
	}
	c := run.sessions.clients.current
	if c.Txn != nil || run.isWaiting() {
		run.enter("ROLLBACK")
	}
	if c.Saga != nil {
		run.enter("KILL main")
	}
}

// follow repeats the work and the advised repairs, and says how that has ended.
func (run *adviceRun) follow(work string) (ending string, err error) {
	// A coordinator's crash, an expiring lock and a DROP that is used up need no repair.
	const maxPlainRetries = 3
	const maxAttempts = 8
	ending = "untroubled"
	plainRetries := 0
	for range maxAttempts {
		r, told := run.attempt(work)
		if told == "" || saysDone.MatchString(told) {
			return ending, nil
		}
		if saysHopeless.MatchString(told) {
			return "hopeless", run.checkHopeless(work, told)
		}
		ending = "repaired"
		if !advisedRepair.MatchString(told) {
			plainRetries++
		}
		if plainRetries > maxPlainRetries {
			return "", fmt.Errorf("no advice")
		}
		if err := run.enterRepairs(told); err != nil {
			return "", err
		}
		run.endAttempt()
		// The repair may have let a waiting statement end, and its result then counts.
		if run.resumed != nil && lang.Keyword(run.resumed.Stmt) == lastKeyword(work) {
			r = run.resumed
			if r.Error == nil {
				return ending, nil
			}
			told = r.Error.Message
		}
		switch {
		case saysRetry.MatchString(told):
		case saysPartial.MatchString(told):
			return "partial", nil
		case r.Error.Code == errcode.OutcomeUnknown && strings.Contains(work, "INCR") && !strings.HasPrefix(work, "SAGA"):
			if ending, err := run.askStatus(r, told); ending != "" || err != nil {
				return ending, err
			}
		}
	}
	return "", fmt.Errorf("the advice loops")
}

func lastKeyword(work string) string {
	statements := strings.Split(work, "; ")
	return strings.Fields(statements[len(statements)-1])[0]
}

// enterRepairs enters each repair that a text advises.
func (run *adviceRun) enterRepairs(told string) error {
	repairs := advisedRepair.FindAllString(told, -1)
	for i, statement := range repairs {
		if slices.Contains(repairs[:i], statement) {
			continue
		}
		if r := run.enter(statement); r.Error != nil || saysStillDown(r) {
			return fmt.Errorf("the advised %s has failed", statement)
		}
	}
	return nil
}

// askStatus follows the advice after an unknown outcome. ending is "" if STATUS allows a retry.
func (run *adviceRun) askStatus(r *Result, told string) (ending string, err error) {
	if !strings.Contains(r.Error.Message, "STATUS "+r.Txn) {
		return "", fmt.Errorf("the error does not lead to STATUS")
	}
	id, _ := phrase.ParseTxn(r.Txn)
	status, _ := run.sessions.cluster.Status(id)
	run.transcript = append(run.transcript, "STATUS "+r.Txn+" # "+status.Outcome)
	switch {
	case status.Split:
		return "partial", nil
	case status.Outcome == view.OutcomeCommitted:
		return "committed, by STATUS", nil
	case status.Outcome == view.OutcomeAborted:
		return "", nil
	case strings.Contains(told, "settles the outcome"):
		return "", fmt.Errorf("the repair has not settled the outcome")
	}
	return "undecided", nil
}

// repairAll enters every statement that can repair a fault.
func (run *adviceRun) repairAll() {
	run.enter("KILL CLEAR")
	for _, node := range run.sessions.cluster.NodeNames() {
		run.enter("DISK " + node + " OK")
	}
	run.enter("HEAL; RECOVER ALL")
	run.enter("ADVANCE 20s")
	run.endAttempt()
}

// checkCounters returns an error if the work has incremented a key twice.
func (run *adviceRun) checkCounters() error {
	run.repairAll()
	for _, key := range counters {
		if r := run.enter("GET " + key); r.Status == OK && !r.Value.Null && r.Value.S != "1" {
			return fmt.Errorf("%s was incremented %s times", key, r.Value.S)
		}
		run.endAttempt()
	}
	return nil
}

func saysStillDown(r *Result) bool {
	return slices.ContainsFunc(r.Warnings, func(w result.Warning) bool { return strings.Contains(w.Message, "still down") })
}

// checkHopeless repairs everything that a statement can repair. The work must still fail.
func (run *adviceRun) checkHopeless(work, told string) error {
	if saysRetry.MatchString(told) {
		return fmt.Errorf("a hopeless retry is advised")
	}
	if err := run.checkCounters(); err != nil {
		return err
	}
	if run.enter(work).Status == OK {
		return fmt.Errorf("a repair was possible")
	}
	return nil
}
