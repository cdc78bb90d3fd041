package why

import (
	"cmp"
	"fmt"

	"conclave/engine"
	"conclave/engine/cycles"
	"conclave/explain/verdict"
)

// weakLevels has the name and the rule of each isolation level that allows anomalies.
var weakLevels = map[engine.Level]struct {
	name string
	rule *rule
}{
	engine.CheckReadCommitted:  {"read committed", ruleReadCommitted},
	engine.CheckSnapshot:       {"snapshot isolation", ruleSnapshotIsolation},
	engine.CheckRepeatableRead: {"the mode LOCKING", rulePhantomProblem},
}

// describeAnomaly names the anomaly of a committed transaction, and the check that would have prevented it.
func (w *writer) describeAnomaly() string {
	a := w.anomaly
	name := cmp.Or(verdict.AnomalyName(&a.Anomaly), "dependency cycle")
	if name == verdict.Phantom {
		name = "dependency cycle with a phantom"
	}
	nameOf := func(txn uint64) string {
		if txn == w.ID {
			return w.txnName()
		}
		return w.namer.Full(txn)
	}
	if a.Observer != 0 {
		name = fmt.Sprintf("read-only anomaly, in which %s saw the write by %s but not that by %s",
			nameOf(a.Observer), nameOf(a.Seen), nameOf(a.Missed))
	}
	if name == verdict.NonRepeatableRead {
		return fmt.Sprintf("is part of a %s, because %s let %s read %s both before and after the write by %s",
			name, weakLevels[a.Level].name, nameOf(a.Reader), w.quote(a.Key), nameOf(a.Writer))
	}
	read := "the read of " + w.quote(a.Key) + " by " + nameOf(a.Reader) + ", which missed the write"
	if a.IsScan {
		read = "a scan by " + nameOf(a.Reader) + ", which missed the write of " + w.quote(a.Key)
	}
	text := fmt.Sprintf("is part of a %s, because %s did not check %s by %s", name, weakLevels[a.Level].name, read, nameOf(a.Writer))
	for _, edge := range a.Edges {
		isAntiDependency := edge.Kind == cycles.RW || edge.Kind == cycles.RWRange
		if isAntiDependency && edge.From == a.Writer && edge.To == a.Reader { // the other half of a skew
			text += fmt.Sprintf("; %s in turn missed the write of %s by %s", w.namer.Short(a.Writer), w.quote(edge.Key),
				w.namer.Short(a.Reader))
		}
	}
	return text
}
