package database

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/explain/verdict"
	"conclave/internal/server/fault"
	"conclave/sql/catalog"
	"conclave/sql/sqlerr"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// An anomaly is a violation of an isolation level in the history of transactions, under Adya's name
// for it (G-single, G2, ...).

// Level is an isolation level to check a history against, named as in `conclave check`.
type Level string

// DefaultLevel is the level of CHECK if the command line names none.
const DefaultLevel Level = "snapshot"

var levels = map[Level]engine.Level{
	"own": engine.CheckOwn, "read-committed": engine.CheckReadCommitted,
	"snapshot": engine.CheckSnapshot, "serializable": engine.CheckSerializable,
}

// ParseLevel returns the level with the given name.
func ParseLevel(name string) (Level, bool) {
	level := Level(strings.Join(strings.Fields(strings.ToLower(name)), "-"))
	_, ok := levels[level]
	return level, ok
}

// findings is the result of checking one or more histories.
type findings struct {
	anomalies []string // a paragraph for each
	checked   int      // transactions
	partial   bool     // earlier transactions were no longer in the history
	limits    []verdict.Limit
}

func (f *findings) add(more findings) {
	f.anomalies = append(f.anomalies, more.anomalies...)
	f.anomalies = f.anomalies[:min(len(f.anomalies), fault.MaxReported)]
	f.checked += more.checked
	f.partial = f.partial || more.partial
	f.addLimits(more.limits...)
}

// maxLimits bounds the limits of a report, because each RESET can add some.
const maxLimits = 20

// addLimits adds the limits that f does not have yet.
func (f *findings) addLimits(limits ...verdict.Limit) {
	for _, limit := range limits {
		isSame := func(other verdict.Limit) bool { return verdict.Equal(other, limit) }
		isFirstGap := limit.IsGap() && !slices.ContainsFunc(f.limits, verdict.Limit.IsGap)
		hasRoom := len(f.limits) < maxLimits || isFirstGap
		if hasRoom && !slices.ContainsFunc(f.limits, isSame) {
			f.limits = append(f.limits, limit)
		}
	}
}

func (f *findings) verdict() verdict.Verdict { return verdict.Judge(len(f.anomalies) > 0, f.limits) }

// text returns the report. checked says whether anomalies were looked for.
func (f *findings) text(level Level, checked bool) string {
	var b strings.Builder
	if checked {
		outcome, span := "no anomaly", phrase.Count(f.checked, "transaction")
		switch f.verdict() {
		case verdict.Fail:
			outcome = "FAILED"
		case verdict.None:
			outcome = "NO VERDICT"
		}
		if f.partial {
			span = "the last " + span + "; earlier ones were not kept"
		}
		fmt.Fprintf(&b, "check at level %s: %s in %s\n", level, outcome, span)
		for _, limit := range f.limits {
			b.WriteString(kvtext.Escape(verdict.Line(limit)) + "\n")
		}
	}
	for _, paragraph := range f.anomalies {
		b.WriteString("\n" + paragraph)
	}
	return b.String()
}

// finalFindings returns the findings of a cluster that is about to be discarded.
func (db *DB) finalFindings() findings {
	if db.crashed != "" {
		db.recoverCrashed()
	}
	db.resolveOutcomes()
	if db.parts == nil {
		return findings{}
	}
	return db.parts.finish()
}

// historySize returns findings that count the transactions in the history.
func (db *DB) historySize() (f findings) {
	f.checked, _, _ = db.cluster().HistorySpan()
	return f
}

// missingStart returns findings that say so if transactions ran before those of the history.
func (db *DB) missingStart() (f findings) {
	_, _, f.partial = db.cluster().HistorySpan()
	if !db.cluster().HasHistory() {
		f.addLimits(verdict.PartialHistory{})
	} else if !f.partial && db.cluster().Tooling().Coverage().HasEarlierRuns {
		f.addLimits(verdict.EarlierRuns{})
	}
	return f
}

// limitsOfState returns the limits of a check that missingStart does not cover.
func (db *DB) limitsOfState() (limits []verdict.Limit) {
	for _, limit := range verdict.LimitsOf(db.cluster()) {
		switch limit.(type) {
		case verdict.PartialHistory, verdict.EarlierRuns:
		default:
			limits = append(limits, limit)
		}
	}
	return limits
}

// describeInvariants returns a paragraph if a commit has violated an invariant, or else "".
func (db *DB) describeInvariants() string {
	if err := db.cluster().Tooling().VerifyInvariants(); err != nil {
		return kvtext.Escape(err.Error()) + "\n"
	}
	return ""
}

func (db *DB) newDescriber() *describer {
	return &describer{db.faults.History(), db.console.Catalog().Tables(new(catalog.Txn)), db.config.Language}
}

// runCheck runs CHECK. It takes the mutex itself, and releases it while it searches a copy of the
// history, so that the other connections go on. It returns an error if the client interrupts it.
func (db *DB) runCheck(level Level, client Client) (string, *sqlerr.Error) {
	if err := client.Wait(db.checkTurn, false); err != nil {
		return "", err
	}
	defer func() { db.checkTurn <- struct{}{} }()
	db.lock()
	defer db.unlock()
	db.resolveOutcomes()
	found := db.historySize()
	found.add(db.missingStart())
	if found.partial {
		found.addLimits(verdict.PartialHistory{})
	}
	found.addLimits(db.limitsOfState()...)
	if paragraph := db.describeInvariants(); paragraph != "" {
		found.anomalies = append(found.anomalies, paragraph)
	}
	describer := db.newDescriber()
	search, err := db.checkCopy(level, client)
	if err != nil {
		return "", err
	}
	for _, a := range search.Anomalies {
		found.anomalies = append(found.anomalies, describer.describeAnomaly(a))
	}
	found.addLimits(verdict.LimitsOfSearch(search)...)
	return found.text(level, true) + db.faults.LostAnswers(), nil
}

// checkCopy checks a copy of the history, and releases the mutex meanwhile.
func (db *DB) checkCopy(level Level, client Client) (engine.AnomalySearch, *sqlerr.Error) {
	var interruption *sqlerr.Error
	run := db.cluster().Tooling().PrepareCheck(levels[level], &db.mu, func() bool {
		interruption = client.Interrupted()
		return interruption != nil
	})
	db.unlock()
	defer db.lock()
	search := run()
	return search, interruption
}
