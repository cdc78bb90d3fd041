package fault

import (
	"fmt"

	"conclave/util/text/phrase"
)

// usage counts what has become of a fault, so that the report can say why it never fired. Faults
// that are spelled alike share one.
type usage struct {
	fault       Fault
	hits        int
	chances     int  // transactions that it could have hit
	misses      int  // of those, the ones since it was last drawn
	hasMatched  bool // a statement has contained the text of MATCHING
	withDDL     int  // transactions that it spared because of DDL
	rolledBack  int  // transactions that wrote, and did not try to commit their writes
	undoneCalls int  // transactions that were rolled back, and may have written in a function
	examples    []*Txn
}

// maxExamples is the number of rolled-back transactions that a warning names.
const maxExamples = 3

// isOverdue reports whether a fault with a percentage has never fired, although the transactions that it has missed
// should have had two hits. It then hits the next one, so that bad luck does not fail a run.
func (u *usage) isOverdue() bool { return u.hits == 0 && float64(u.misses+1)*u.fault.percent > 200 }

// observe counts a transaction that has ended, may have written, and satisfies the fault's
// MATCHING.
func (u *usage) observe(t *Txn) {
	switch {
	case !t.hasWritten:
		if u.fault.kind.isAtCommit() && t.outcome == Aborted {
			u.undoneCalls++
		}
	case t.hasDDL:
		u.withDDL++
	case !u.fault.kind.isAtCommit(), t.isListed:
	case t.outcome == Aborted && !t.triedCommit, !t.hasChanges():
		u.rolledBack++
		if len(u.examples) < maxExamples {
			u.examples = append(u.examples, t)
		}
	}
}

// describeUnfired returns a paragraph for each of the first faults that never fired.
func describeUnfired(all []*usage, total totals) (text string) {
	n := 0
	for _, u := range all {
		if u.hits > 0 {
			continue
		}
		n++
		reason := u.reason()
		if total == (totals{}) {
			reason = "  No transaction ran. Does the program connect to DATABASE_URL or PGPORT?\n"
		}
		if total.hasTerminals {
			reason += "  " + SparesTerminals + ".\n"
		}
		if n <= MaxReported {
			text += fmt.Sprintf("\nwarning: the fault %s never fired.\n%s  If that is intended, leave the fault out.\n", u.fault, reason)
		}
	}
	if n > MaxReported {
		text += "\nand " + phrase.Count(n-MaxReported, "more fault") + " that never fired\n"
	}
	return text
}

const rollbackAdvice = "  If each test is rolled back, let the tests commit, or use\n" +
	"  conflict-statement or deadlock, which fire at a write.\n"

// reason returns the most likely reason why the fault never fired.
func (u *usage) reason() string {
	switch {
	case u.rolledBack > 0 && u.rolledBack >= u.chances:
		text := "  It fires at COMMIT, but " + phrase.Count(u.rolledBack, "transaction") +
			" changed rows and then rolled back:\n"
		for _, t := range u.examples {
			text += "    " + t.excerpt(t.firstWrite()) + "\n"
		}
		return text + rollbackAdvice
	case u.chances > 0 && u.fault.isOnce():
		return "  Another fault or a real error came first.\n"
	case u.chances > 0:
		return "  It could have hit only " + phrase.Count(u.chances, "transaction") +
			". Raise its rate.\n"
	case u.fault.text != "" && !u.hasMatched:
		return "  No statement contained the text. An ORM may put a prefix or a schema before a\n" +
			"  table's name, and the values of parameters are not searched.\n"
	case u.undoneCalls > 0:
		return "  It fires at COMMIT, but " + phrase.Count(u.undoneCalls, "transaction") +
			" called functions and then rolled back.\n" + rollbackAdvice
	case u.withDDL > 0:
		return "  Faults spare transactions with DDL or TRUNCATE, and no other changed rows.\n"
	case u.fault.text != "":
		return "  No transaction with such a statement changed rows.\n"
	}
	return "  No transaction changed rows while it was armed.\n"
}
