package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/util/testutil/testsize"
)

// omissionFaults returns the faults to try on a commit: a crash at each point that it reaches, and the loss of the
// first or of all messages on each link.
func omissionFaults(t *testing.T, setup string) (faults []string) {
	for _, v := range start(t, setup+"; COMMIT").sessions.Cluster().Trace(0) {
		kill := "KILL " + v.Node + " AT " + v.Event
		if v.EventKind() == engine.TracePoint && v.Txn == 1 && !slices.Contains(faults, kill) {
			faults = append(faults, kill)
		}
	}
	for _, link := range []string{"n1 n2", "n2 n1", "n2 n3", "n3 n2"} {
		faults = append(faults, "DROP "+link, "DROP "+link+" 99", "DELAY "+link+" 2s")
	}
	return faults
}

// omissionRuns returns scripts in which T1 commits without a rule, under each protocol from which it can be left out.
func omissionRuns(t *testing.T, d *safety.Descriptor) (scripts []string) {
	for _, setup := range setups() {
		setup = "SET without " + d.Name + "; " + setup
		hasNoProtocol := strings.Contains(setup, "protocol none") // it commits in part with every rule
		if hasNoProtocol || !start(t, setup).sessions.Cluster().Tooling().CanOmitRule() {
			continue
		}
		for _, fault := range omissionFaults(t, setup) {
			scripts = append(scripts, fmt.Sprintf("%s; %s; COMMIT", setup, fault))
		}
	}
	return scripts
}

// The versions that the nodes hold in the end are the oracle. WHY and CHECK must blame the missing rule if those
// contradict each other or the client's reply, and must agree with each other in any case.
func TestHarmAgreesWithTheNodes(t *testing.T) {
	endings := [][]string{{"ADVANCE 1s", "HEAL; RECOVER ALL"}, {"RECOVER ALL", "KILL n3; HEAL"}}
	for _, d := range safety.All() {
		t.Run(d.Name, func(t *testing.T) {
			for i, script := range testsize.EveryNth(t, omissionRuns(t, &d), testsize.Pick(23, 1)) {
				r := start(t, script)
				for _, line := range append(endings[i%len(endings)], repair) {
					r.checkAccount(r.model())
					r.exec(line)
				}
				r.checkAccount(r.model())
				r.checkHarm()
			}
		})
	}
}

// checkHarm compares the account of T1, after every repair, with the versions and with CHECK.
func (r *run) checkHarm() {
	c := r.sessions.Cluster()
	written := 0
	for _, key := range keys {
		if slices.ContainsFunc(c.VersionViews(key), func(v engine.VersionView) bool { return v.Txn == 1 }) {
			written++
		}
	}
	model := r.model()
	isPartial := written == 1
	isLost := written == 0 && model.HasReportedCommit()
	isKept := written > 0 && model.Coordinator.AbortReason != "" && model.Coordinator.Crash == nil
	a := why.From(model, nil)
	if (isPartial || isLost || isKept) && !a.IsHarmed {
		r.errorf("%d keys are written, but the account blames no rule", written)
	}
	if a.IsHarmed && a.State == txntrace.Split && len(model.Ending.Lacking) != len(keys)-written {
		r.errorf("%d keys are written, but %d participants lack their writes", written, len(model.Ending.Lacking))
	}
	// A violation of one of Raft's properties need not harm a transaction.
	isOfTxns := func(a engine.Anomaly) bool { return a.Raft == nil }
	if hasAnomaly := slices.ContainsFunc(c.Check(engine.CheckOwn), isOfTxns); hasAnomaly != a.IsHarmed {
		r.errorf("CHECK finds an anomaly: %t", hasAnomaly)
	}
}
