package diagnosis_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
)

// This file follows the advice of WHY, and compares the result with the promised one. It takes that result from
// the nodes and their logs, not from the model that the advice was derived from.

const statementPattern = `(?:HEAL|BREAK CLEAR|RUN|DISK n\d+ OK|RECOVER(?: n\d+)+|ADVANCE \w+|GET \w+)`

var (
	advicePattern  = regexp.MustCompile(`(?:\n|\. )(?:So does )?(` + statementPattern + `(?:; ` + statementPattern + `)*)([^.]*)`)
	learnsPattern  = regexp.MustCompile(`^ lets (.*) (?:learn|apply) the outcome(?:: (commit|abort))?`)
	lockPattern    = regexp.MustCompile(`^ (?:rolls|resolves) the lock on (\w+)(?: (forward|back))?`)
	logPattern     = regexp.MustCompile(`because (n\d+) has no COMMIT record|which (n\d+) has logged`)
	placePattern   = regexp.MustCompile(`\b[nr]\d+\b`)
	promisedStatus = map[string]string{"commit": view.OutcomeCommitted, "abort": view.OutcomeAborted}
)

// checkAdvice asks WHY after a script, and follows each piece of advice in a run of its own.
func (k *checker) checkAdvice(script []string, question string) {
	r := k.replay(script)
	answer := r.exec(question).Text
	if strings.Contains(answer, "waits because AUTO is OFF") {
		return
	}
	pieces := advicePattern.FindAllStringSubmatch(answer, -1)
	report := func(problem string) { k.t.Errorf("%s\nafter: %s\n%s", problem, strings.Join(r.script, "; "), answer) }
	isStuck := !why.Of(r.s.Cluster(), 1, nil).IsSettled && r.s.Cluster().Auto()
	if question == "WHY" && !strings.Contains(answer, " waits on ") { // the reader has failed, or has its value
		return
	}
	isStuck = isStuck && !strings.Contains(answer, "fixed manually") && !strings.Contains(answer, "the answer is abort")
	if pieces == nil && isStuck && !strings.Contains(answer, "vote-timeout") && !strings.Contains(answer, "operator") {
		report("there is no advice")
	}
	var promise string
	for i, piece := range pieces {
		if i > 0 {
			r = k.replay(script)
		}
		if piece[2] != "" { // "So does" repeats the previous promise
			promise = piece[2]
		}
		if problem := r.checkClaimOnLog(piece[2]); problem != "" {
			report(problem)
		}
		numLoneDecisions := r.countLoneDecisions()
		for statement := range strings.SplitSeq(piece[1], "; ") {
			if result := r.exec("follower: " + statement); result.Error != nil {
				report(statement + " fails: " + result.Error.Message)
			}
		}
		result, _, hasProviso := strings.Cut(promise, ", unless a blocked site ")
		hasDecidedAlone := r.countLoneDecisions() > numLoneDecisions
		if hasDecidedAlone && !hasProviso {
			report("a site has decided alone")
		}
		if problem := r.checkPromise(result); problem != "" && !hasDecidedAlone {
			report(problem)
		}
	}
}

// countLoneDecisions returns how often a blocked participant has decided alone.
func (r *run) countLoneDecisions() (n int) {
	for _, v := range r.s.Cluster().Trace(0) {
		if (&txntrace.Event{TraceView: &v}).IsLoneDecision() {
			n++
		}
	}
	return n
}

func (k *checker) replay(script []string) *run {
	r := newRun(k.t, 100_000)
	for _, line := range script {
		r.exec(line)
	}
	return r
}

// hasRecord reports whether a node's log, or any for "", has an effective record of T1 that matches.
func (r *run) hasRecord(node string, matches func(engine.RecordView) bool) bool {
	log, _ := r.s.Cluster().Records(node, 0)
	return slices.ContainsFunc(log, func(v engine.RecordView) bool { return v.Txn == 1 && !v.Uncommitted && matches(v) })
}

// checkClaimOnLog checks what a promise says of the coordinator's log.
func (r *run) checkClaimOnLog(promise string) (problem string) {
	claim := logPattern.FindStringSubmatch(promise)
	switch {
	case claim == nil:
	case claim[1] != "" && r.hasRecord(claim[1], func(v engine.RecordView) bool { return v.Type == view.RecordCommit }):
		return claim[1] + " has a COMMIT record"
	case claim[2] != "" && !r.hasRecord(claim[2], func(v engine.RecordView) bool { return strings.HasPrefix(v.Type, "ABORT") }):
		return claim[2] + " has logged no abort"
	}
	return ""
}

// checkPromise checks the result of advice that has been followed.
func (r *run) checkPromise(promise string) (problem string) {
	c := r.s.Cluster()
	progress, _ := c.CommitProgress(1)
	status, _ := c.Status(1)
	var outcome string
	if match := learnsPattern.FindStringSubmatch(promise); match != nil {
		outcome = match[2]
		places := placePattern.FindAllString(match[1], -1)
		if places == nil { // "the participants"
			places = c.LiveNodes()
		}
		for _, place := range places {
			if !r.knowsOutcome(place) {
				return place + " has not learned the outcome"
			}
		}
	} else if match := lockPattern.FindStringSubmatch(promise); match != nil {
		isWritten := slices.ContainsFunc(c.VersionViews(match[1]), func(v engine.VersionView) bool { return v.Txn == 1 })
		if match[2] != "" && isWritten != (match[2] == "forward") {
			return "the lock was not rolled " + match[2]
		}
		locks, _ := c.LockViews("")
		isHeld := slices.ContainsFunc(locks, func(l engine.LockView) bool { return l.Txn == 1 && l.Key == match[1] })
		if isHeld || len(c.Waits()) > 0 {
			return "the lock is still there"
		}
	} else if rng, isOfQuorum := strings.CutPrefix(promise, " lets a retry reach a quorum of "); isOfQuorum {
		isServed := func(g engine.GroupView) bool { return g.Range == rng && slices.Contains(g.Majority, g.Leader) }
		if !slices.ContainsFunc(c.Groups(), isServed) {
			return rng + " has no leader with a quorum"
		}
	} else if node, isOfDisk := strings.CutPrefix(promise, " lets a retry write to the disk of "); isOfDisk {
		if summary, _ := c.NodeSummary(node, engine.SummaryLimits{}); summary.Disk == view.DiskIsFull {
			return "the disk of " + node + " is full"
		}
	} else if nodes, isOfNodes := strings.CutPrefix(promise, " lets a retry get a reply from "); isOfNodes {
		for _, node := range nodesIn(nodes) {
			if !c.Reaches(txntrace.Of(c, 1).Coordinator.Node, node) {
				return node + " is unreachable"
			}
		}
	} else {
		isKept, isKnown := map[string]bool{
			" ends that wait":      len(progress.Missing) == 0,
			" settles the outcome": why.Of(c, 1, nil).IsSettled,
		}[promise]
		if !isKept {
			return fmt.Sprintf("the promise %q is not kept (known: %t)", promise, isKnown)
		}
	}
	if outcome != "" && status.Outcome != promisedStatus[outcome] && !status.Split {
		return "the outcome is " + status.Outcome
	}
	return ""
}

// knowsOutcome reports whether a node runs and is not waiting for the outcome of T1, or a range has logged it.
// A range whose PREPARED entry was discarded waits for nothing.
func (r *run) knowsOutcome(place string) bool {
	c := r.s.Cluster()
	if place[0] == 'r' {
		isPrepared := r.hasRecord("", func(v engine.RecordView) bool { return v.Range == place && v.Type == view.RecordPrepared })
		return !isPrepared || r.hasRecord("", func(v engine.RecordView) bool {
			return v.Range == place && slices.Contains([]string{view.RecordCommit, view.RecordCommitted, view.RecordAborted}, v.Type)
		})
	}
	progress, _ := c.CommitProgress(1)
	isAsking := progress.Node == place && progress.Phase == view.PhaseQuerying
	isInDoubt := slices.ContainsFunc(c.InDoubt(), func(d engine.InDoubtView) bool { return d.Txn == 1 && d.Node == place })
	return slices.Contains(c.LiveNodes(), place) && !isAsking && !isInDoubt
}
