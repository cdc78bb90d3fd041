package explore

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/util/text/phrase"
)

// The report tells the story of a violation from the run of its counterexample. It has WHY's account only of a
// transaction that explains the violation, so it may have none. A function that also returns a statement returns
// the WHY that prints this account in the script, or "".

// explainAnomaly returns the account of the range or the transaction that explains an anomaly best.
func (rec *recorder) explainAnomaly(a engine.Anomaly) (account, statement string) {
	if a.Raft != nil {
		statement = "WHY " + a.Raft.Range
		return rec.execute(statement)[0].Text, statement
	}
	isHarmed := func(txn uint64) bool { return txntrace.Of(rec.sessions.Cluster(), txn).Harm() != nil }
	return rec.explainTxn(a.Txns[max(slices.IndexFunc(a.Txns, isHarmed), 0)])
}

// explainTxn returns the account of a transaction. While AUTO is OFF, WHY would only advise how to go on.
func (rec *recorder) explainTxn(txn uint64) (account, statement string) {
	if cluster := rec.sessions.Cluster(); !cluster.Auto() {
		t := txntrace.Of(cluster, txn)
		a := why.From(t, rec.sessions.Tooling().TxnNamer())
		a.Summary += describeCommitProgress(t)
		return a.Text(), ""
	}
	statement = "WHY " + phrase.Txn(txn)
	return rec.execute(statement)[0].Text, statement
}

// describeCommitProgress returns a sentence, after a space, if only some of the writers have committed so far.
func describeCommitProgress(t *txntrace.Txn) string {
	var committed, others []string
	for _, p := range txntrace.Writers(t.Participants) {
		if slices.Contains(t.Ending.Committed, p) {
			committed = append(committed, p.Node)
		} else {
			others = append(others, p.Node)
		}
	}
	if committed == nil || others == nil || t.Ending.State == txntrace.Split {
		return ""
	}
	return " So far it has committed on " + phrase.And(committed) + ", but not on " + phrase.And(others) + "."
}

// explainInvariant explains a violated INVARIANT. A transaction that is atomic and isolated has only done what the
// script says, so it gets no account.
func (rec *recorder) explainInvariant(run *runner) (account, statement string) {
	for _, thread := range slices.Backward(run.program.threads) {
		t := rec.lastTxnOf(thread.session)
		if t != nil && (t.Ending.State == txntrace.Split || t.Interest() == txntrace.HasAnomaly) {
			return rec.explainTxn(t.ID)
		}
	}
	return run.describeUnfinished(""), ""
}

// explainExpectation explains the result that has failed an expectation. The script gets no WHY, which could
// replace that result.
func (rec *recorder) explainExpectation(run *runner) (account string) {
	name := run.unexpected.subject.Session
	if t := rec.lastTxnOf(name); t != nil && t.Interest() != txntrace.Uneventful {
		account, _ = rec.explainTxn(t.ID)
	}
	return strings.TrimSpace(run.describeUnfinished(name) + "\n" + account)
}

// lastTxnOf returns the transaction of a session's latest result, or nil.
func (rec *recorder) lastTxnOf(session string) *txntrace.Txn {
	if r := rec.last[session]; r != nil {
		if txn, isTxn := phrase.ParseTxn(r.Txn); isTxn {
			return txntrace.Of(rec.sessions.Cluster(), txn)
		}
	}
	return nil
}

// describeUnfinished names the first statement that each session but one has not finished, or returns "".
func (run *runner) describeUnfinished(except string) string {
	var facts []string
	for i, t := range run.program.threads {
		state := &run.threads[i]
		switch {
		case t.session == except:
		case state.busy:
			facts = append(facts, t.session+"'s "+run.program.statementLabel(i, state.next-1)+" had not finished")
		case state.next < len(t.stmts):
			facts = append(facts, t.session+"'s "+run.program.statementLabel(i, state.next)+" had not started")
		}
	}
	if facts == nil {
		return ""
	}
	text := "At that point, " + phrase.And(facts) + "."
	if len(run.program.threads) > 1 && run.program.threadIndex(mainSession) >= 0 {
		text += " After the setup, the statements of main run concurrently with the other sessions."
	}
	return text
}
