package diagnosis_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine/crashpoint"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// These tests leave a participant in doubt, and ask BUSY, LOCKED and WHY what ends a wait for it. The engine is the
// oracle: an advised repair must end the wait, and RESOLVE may be offered only if no repair does.

// doubtCase is a run after which a transaction may be in doubt on the node of a key.
type doubtCase struct {
	script []string
	node   string
	key    string
}

// In the states, $ stands for the node. The earlier records on each node let CORRUPT of LSN 1 prevent a restart.
var (
	coordinatorStates = []string{"", "CORRUPT $ 1", "CORRUPT $ 1; PARTITION $", "PARTITION $; RECOVER $", "DISK $ FAIL"}
	peerStates        = []string{
		"", "KILL $", "PARTITION $", "KILL $; PARTITION $", "KILL $; DISK $ FAIL", "KILL $; RECOVER $",
		"KILL $; CORRUPT $ 1", "KILL $; CORRUPT $ $LAST", "CHECKPOINT $; KILL $", "DROP $ $LEARNER 1000",
		"RESOLVE T7 COMMIT ON $; KILL $", "RESOLVE T7 ABORT ON $; PARTITION $",
	}
)

// doubtCases returns each crash point of the coordinator n2 with each state of that node and of the peer. A peer's
// crash points count as its states.
func doubtCases(t *testing.T, settings string) (cases []doubtCase) {
	const commit = "BEGIN ON n2; MSET bob 1 zoe 1; COMMIT"
	setUp := "PUT ann 1; PUT ann 2; PUT mia 1; PUT mia 2; PUT zed 1; PUT zed 2; " + settings
	pointsOf := func(node string) (kills []string) {
		for _, point := range crashpoint.All() {
			kill := "KILL " + node + " AT " + point.Name
			if r := replayLines(t, setUp, kill, commit); !slices.Contains(r.s.Cluster().LiveNodes(), node) {
				kills = append(kills, kill)
			}
		}
		return kills
	}
	crashes := append(pointsOf("n2"), "KILL n2 AT prepare.sent 2")
	for _, roles := range []struct{ learner, key, peer string }{{"n3", "zoe", "n1"}, {"n1", "bob", "n3"}} {
		var peerFaults [][2]string // before and after the commit
		for _, kill := range pointsOf(roles.peer) {
			peerFaults = append(peerFaults, [2]string{kill, ""})
		}
		for _, state := range peerStates {
			state = strings.NewReplacer("$LEARNER", roles.learner, "$LAST", "$LAST", "$", roles.peer).Replace(state)
			peerFaults = append(peerFaults, [2]string{"", state})
		}
		for _, crash := range crashes {
			for _, peer := range peerFaults {
				for _, state := range coordinatorStates {
					for _, restart := range []string{"", "KILL " + roles.learner + "; RECOVER " + roles.learner} {
						script := []string{setUp, crash, peer[0], commit, "ROLLBACK; KILL CLEAR", peer[1],
							strings.ReplaceAll(state, "$", "n2"), restart}
						cases = append(cases, doubtCase{script, roles.learner, roles.key})
					}
				}
			}
		}
	}
	return cases
}

// replayLines runs some lines on a new cluster. $LAST stands for the last LSN of the node that its line names first.
func replayLines(t *testing.T, lines ...string) *run {
	r := newRun(t, 100_000)
	for _, line := range lines {
		if strings.Contains(line, "$LAST") {
			lsn := uint64(1)
			if records, _ := r.s.Cluster().Records(nodesIn(line)[0], 1); len(records) > 0 {
				lsn = records[0].LSN
			}
			line = strings.ReplaceAll(line, "$LAST", fmt.Sprint(lsn))
		}
		if line != "" {
			r.exec(line)
		}
	}
	return r
}

func TestEachCrashPointWithEachStateOfCoordinatorAndPeer(t *testing.T) {
	for _, settings := range []string{
		"SET protocol two-phase", "SET protocol basic", "SET protocol three-phase", "SET protocol percolator",
		fourMoves,
	} {
		t.Run(settings, func(t *testing.T) {
			cases := doubtCases(t, settings)
			if settings == fourMoves {
				cases = checkKnownBadAdvice(t, cases)
			}
			for _, c := range testsize.EveryNth(t, cases, testsize.Scale(193, 13, 1)) {
				c.check(t)
			}
		})
	}
}

// fourMoves gives the peers' logs Raft entries.
const fourMoves = "MOVE bob TO n3; MOVE bob TO n1; MOVE zoe TO n1; MOVE zoe TO n3"

// checkKnownBadAdvice runs the cases after fourMoves in which the advice is known to fail, and returns the others.
// It fails if a listed case passes.
//
// All have one reason. The peer n3 was never asked to vote, so its last record is the MEMBERS record of the last
// MOVE. CORRUPT destroys that record, and n3 then restarts without leading its range. RECOVER n3 is advised,
// but n3 does not answer the inquiry of n1.
func checkKnownBadAdvice(t *testing.T, cases []doubtCase) (others []doubtCase) {
	const (
		crash     = "KILL n2 AT prepare.sent"
		peerState = "KILL n3; CORRUPT n3 $LAST"
		// These are five states of the coordinator, each with and without a restart of n1.
		numKnown = 10
	)
	for _, c := range cases {
		if !slices.Contains(c.script, crash) || !slices.Contains(c.script, peerState) {
			others = append(others, c)
		} else if _, failures := c.followAdvice(t); failures == nil {
			t.Errorf("this case passes, so it is no known failure: %s", strings.Join(c.script, " / "))
		}
	}
	if got := len(cases) - len(others); got != numKnown {
		t.Errorf("%d cases count as known failures, want %d", got, numKnown)
	}
	return others
}

func TestOnlyAnotherNodeKnowsTheOutcome(t *testing.T) {
	const (
		firstIsTold = "PUT mia 1; KILL n2 AT decision.sent.first; BEGIN ON n2; MSET bob 1 zoe 1; COMMIT"
		threePhase  = "SET protocol three-phase; PUT ann 1; PUT mia 1; KILL n2 AT decision.logged; BEGIN ON n2; MSET bob 1 zoe 1; COMMIT"
	)
	// The anchor r1 loses its quorum for good, and only the coordinator n7 has its decision.
	const lostAnchor = "CLUSTER NODES 7 REPLICAS 3; PUT ann 1; PUT ann 2; BEGIN ON n7; MSET ann 1 mia 1; " +
		"BREAK decision.logged; COMMIT / x: BREAK CLEAR; KILL n1 n2 n3; CORRUPT n1 1; CORRUPT n2 1; PARTITION n7; RUN"
	for _, tt := range []struct{ script, want string }{
		{lostAnchor, "HEAL"},
		{lostAnchor + " / KILL n7", "RESOLVE"},
		{firstIsTold + " / CORRUPT n2 1; KILL n1", "RECOVER n1"},
		{firstIsTold + " / CORRUPT n2 1; PARTITION n1", "HEAL"},
		{firstIsTold + " / CORRUPT n2 1; CHECKPOINT n1; KILL n1", "RECOVER n1"},
		{firstIsTold + " / CORRUPT n2 1; KILL n1; CORRUPT n1 $LAST", "RESOLVE"},
		{threePhase + " / KILL n1 n3; CORRUPT n1 1; RECOVER n3", "RECOVER n2"},
		{threePhase + " / KILL n3; ADVANCE 5s; KILL n1; CORRUPT n2 1; RECOVER n3", "RECOVER n1"},
	} {
		c := doubtCase{strings.Split(tt.script, " / "), "n3", "zoe"}
		if strings.HasPrefix(tt.script, lostAnchor) {
			c.node, c.key = "n5", "mia"
		}
		answers := c.check(t)
		if len(answers) < 3 {
			t.Errorf("the reader does not wait after: %s", tt.script)
		}
		for _, answer := range answers {
			if !strings.Contains(answer, tt.want) {
				t.Errorf("after: %s\ngot: %s\nwant: %s", tt.script, answer, tt.want)
			}
		}
	}
}

// The advice on a participant that is down and would restart in doubt considers its peers too.
func TestWhyOfAParticipantThatIsDown(t *testing.T) {
	r := replayLines(t, "PUT mia 1; KILL n2 AT decision.sent.first; BEGIN ON n2; MSET bob 1 zoe 1; COMMIT", "CORRUPT n2 1; KILL n3")
	const want = "RECOVER n3 lets n3 learn the outcome from n1."
	if got := r.exec("WHY T2").Text; !strings.HasSuffix(got, want) {
		t.Errorf("got: %s\nwant: %s", got, want)
	}
}

const repairPattern = `(?:HEAL|DISK n\d+ OK|RECOVER(?: n\d+)+|ADVANCE \w+)`

var repairLine = regexp.MustCompile(repairPattern + `(?:; ` + repairPattern + `)*`)

// everyRepair returns a line that ends each fault that can be ended.
func (r *run) everyRepair() string {
	nodes := r.s.Cluster().NodeNames()
	return "DISK " + strings.Join(nodes, " OK; DISK ") + " OK; HEAL; RECOVER " + strings.Join(nodes, "; RECOVER ") + "; ADVANCE 30s"
}

// start runs the script and a reader of the key. It reports whether the reader still waits after some time.
func (c doubtCase) start(t *testing.T) (r *run, waits bool) {
	r = replayLines(t, c.script...)
	read := r.exec("reader: BEGIN ON " + c.node + "; GET " + c.key)
	r.exec("main: ADVANCE 5s")
	return r, read.Status == session.Waiting && len(r.s.Cluster().Waits()) > 0
}

// check fails the test unless each piece of advice works, and returns the answers that had the advice.
func (c doubtCase) check(t *testing.T) (answers []string) {
	answers, failures := c.followAdvice(t)
	for _, failure := range failures {
		t.Error(failure)
	}
	return answers
}

// followAdvice follows each piece of advice in a run of its own.
func (c doubtCase) followAdvice(t *testing.T) (answers []string, failures []error) {
	r, waits := c.start(t)
	if !waits {
		return nil, nil
	}
	for _, question := range []string{
		"reader: MGET " + c.key, "other: BEGIN ON " + c.node + "; LOCK " + c.key + " NOWAIT", "main: WHY reader",
	} {
		result := r.exec(question)
		answer := result.Text
		if result.Error != nil {
			answer = result.Error.Message
		}
		answers = append(answers, answer)
		// Only WHY says how long a repair takes.
		sequel := "ADVANCE 3s"
		if result.Error == nil {
			sequel = ""
		}
		isHopeless := strings.Contains(answer, "RESOLVE")
		lines := repairLine.FindAllString(answer, -1)
		if isHopeless {
			lines = []string{r.everyRepair()}
		} else if lines == nil {
			failures = append(failures, fmt.Errorf("there is no advice after: %s\n%s", strings.Join(r.script, " / "), answer))
		}
		for _, line := range lines {
			follower, _ := c.start(t)
			follower.exec("main: " + line + "; " + sequel)
			if stillWaits := len(follower.s.Cluster().Waits()) > 0; stillWaits != isHopeless {
				failures = append(failures,
					fmt.Errorf("waiting: %t after: %s\n%s", stillWaits, strings.Join(follower.script, " / "), answer))
			}
		}
	}
	return answers, failures
}
