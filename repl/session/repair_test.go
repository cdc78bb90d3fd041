package session

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/internal/engineapi/errcode"
	"conclave/internal/testutil/testsize"
	"conclave/repl/result"
)

// The user of these tests knows nothing about the planner: it reads statements out of sentences.
var (
	advisedRepair = regexp.MustCompile(
		`DISK n\d+ OK|HEAL|RECOVER( n\d+)+|PLACE (ORACLE|DIRECTORY) ON n\d+|ADD NODE|ADVANCE \d+s`)
	saysHopeless = regexp.MustCompile(`(?i)no retry helps|no repair ends|RESOLVE makes|for the deadline`)
	// saysDone matches an unknown outcome that was a commit, and the advice to do other work instead.
	saysDone  = regexp.MustCompile(`^T\d+ committed although|Name another node`)
	saysRetry = regexp.MustCompile(`and retry|retry it|retry can work|this step again|continues automatically`)
)

// adviceRun is a user who breaks a cluster, and then does what the cluster says.
type adviceRun struct {
	*rand.Rand
	t        *testing.T
	sessions *Sessions
	// asksWhy means that the user follows WHY instead of the error.
	asksWhy    bool
	transcript []string
}

// Whoever follows each advice literally ends in success, or is told truly that nothing helps.
func TestAdviceWorks(t *testing.T) {
	endings := map[string]int{}
	numRuns := testsize.Scale(400, 10_000, 60_000)
	for seed := range uint64(numRuns) {
		run := adviceRun{Rand: rand.New(rand.NewPCG(seed, 0)), t: t, sessions: newOnEngine(t, Config{})}
		run.setUp()
		for range 1 + run.IntN(4) {
			run.injectFault()
		}
		ending, err := run.follow(run.chooseWork())
		if err != nil {
			t.Errorf("seed %d: %v\n%s", seed, err, strings.Join(run.transcript, "\n"))
		}
		endings[ending]++
	}
	t.Log(endings)
	if endings["repaired"] < numRuns/4 || endings["hopeless"] < numRuns/50 {
		t.Errorf("too few runs have met a fault: %v", endings)
	}
}

func (run *adviceRun) oneOf(choices ...string) string { return choices[run.IntN(len(choices))] }

func (run *adviceRun) anyNode() string { return run.oneOf(run.sessions.cluster.NodeNames()...) }

func (run *adviceRun) anyKey() string { return run.oneOf("bob", "mia", "zoe") }

// enter runs the statements of a line until one fails or waits, and returns the last result.
func (run *adviceRun) enter(line string) (last *Result) {
	for _, statement := range strings.Split(line, "; ") {
		for _, r := range exec(run.t, run.sessions, statement) {
			if !r.Resumed {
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
	return run.oneOf("GET "+key, "PUT "+key+" 3", "INCR "+key, "SCAN", "MSET bob 3 zoe 3",
		"BEGIN; PUT "+key+" 3; PREPARE p; COMMIT PREPARED p",
		"BEGIN; GET "+key+"; MSET bob 3 mia 3 zoe 3; COMMIT")
}

// attempt tries the work, and returns what the user is told about an outage, or "" if it has met none.
func (run *adviceRun) attempt(work string) (told string) {
	r := run.enter(work)
	if r.Status == Waiting {
		r = run.enter("GET bob") // its BUSY has the advice
	}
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
		told := run.attempt(work)
		if told == "" || saysDone.MatchString(told) {
			return ending, nil
		}
		if saysHopeless.MatchString(told) {
			return "hopeless", run.checkHopeless(work, told)
		}
		ending = "repaired"
		repairs := advisedRepair.FindAllString(told, -1)
		if len(repairs) == 0 {
			plainRetries++
		}
		if plainRetries > maxPlainRetries {
			return "", fmt.Errorf("no advice")
		}
		for i, statement := range repairs {
			if slices.Contains(repairs[:i], statement) {
				continue
			}
			if r := run.enter(statement); r.Error != nil || saysStillDown(r) {
				return "", fmt.Errorf("the advised %s has failed", statement)
			}
		}
		run.endAttempt()
	}
	return "", fmt.Errorf("the advice loops")
}

func saysStillDown(r *Result) bool {
	return slices.ContainsFunc(r.Warnings, func(w result.Warning) bool { return strings.Contains(w.Message, "still down") })
}

// checkHopeless repairs everything that a statement can repair. The work must still fail.
func (run *adviceRun) checkHopeless(work, told string) error {
	if saysRetry.MatchString(told) {
		return fmt.Errorf("a hopeless retry is advised")
	}
	for _, node := range run.sessions.cluster.NodeNames() {
		run.enter("DISK " + node + " OK")
	}
	run.enter("HEAL; RECOVER ALL")
	run.enter("ADVANCE 20s")
	run.endAttempt()
	if run.enter(work).Status == OK {
		return fmt.Errorf("a repair was possible")
	}
	return nil
}
