package compare

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// A configuration is only a default. The script can replace it for all later transactions (SET, CLUSTER,
// LESSON), or for one (BEGIN SERIALIZABLE). This file finds out what the transactions of a run really had.

// assignment is a value of the configuration's setting, and the statement that has chosen it.
type assignment struct {
	value string
	by    location
}

// settingTracker follows the setting of a configuration through a run.
type settingTracker struct {
	name, configured string
	// used has the first assignment of each value with which a transaction has run. It lacks those in open.
	used []assignment

	current assignment
	open    map[string]openTxn // by session; empty unless isFixedByTxn
	lesson  lang.Stmt          // the previous statement, if it was a LESSON or an EXERCISE
}

// openTxn is a transaction with its value of the setting, which SET TRANSACTION may still change.
type openTxn struct {
	id uint64
	assignment
}

func newSettingTracker(configuration string) *settingTracker {
	name, value := lang.SettingOfConfig(configuration)
	return &settingTracker{name: name, configured: value, current: assignment{value: value}, open: map[string]openTxn{}}
}

// isOverridden reports whether a transaction has so far run with another value than the configured one.
func (t *settingTracker) isOverridden() bool {
	for _, txn := range t.open {
		if txn.value != t.configured {
			return true
		}
	}
	return slices.ContainsFunc(t.used, func(a assignment) bool { return a.value != t.configured })
}

// beforeStatement notices that a lesson has restored the default, which no result shows.
func (t *settingTracker) beforeStatement(s *session.Sessions, st lang.Stmt) {
	if t.lesson != nil {
		t.assign(t.read(s), location{statement: lang.CanonicalFor(t.lesson, "")})
		t.lesson = nil
	}
	switch st.(type) {
	case lang.Lesson, lang.Exercise:
		t.lesson = st
	}
}

func (t *settingTracker) onResult(s *session.Sessions, res *session.Result) {
	if lang.ReplaysRun(res.Stmt) {
		t.assign(t.read(s), locationOf(res))
		return
	}
	switch st := res.Stmt.(type) {
	case lang.Set:
		if res.Error == nil && slices.Contains(lang.AssignedNames(st), t.name) {
			t.onSet(s, st, res)
		}
	case lang.Cluster:
		t.assign(t.read(s), locationOf(res))
	case lang.Load:
		t.use(t.current)
	default:
		runsTxn := lang.RowOf(st).Does.Has(trait.Begins|trait.Transactional|trait.Ends) && res.Txn != ""
		if t.isFixedByTxn() {
			// An autocommit statement takes the current value when it begins.
			isOfOpenTxn := t.followOpenTxn(s, res)
			runsTxn = runsTxn && !isOfOpenTxn && !res.Resumed
		}
		if runsTxn {
			t.use(t.current)
		}
	}
}

// followOpenTxn asks the session of a result what its transaction runs with. It reports whether the result
// belongs to that transaction, or has ended the previous one.
func (t *settingTracker) followOpenTxn(s *session.Sessions, res *session.Result) (isOfOpenTxn bool) {
	before := t.open[res.Session]
	id, value := s.Tooling().TxnSetting(res.Session, t.name)
	if before.id != 0 && before.id != id {
		t.use(before.assignment)
	}
	switch value {
	case "":
		delete(t.open, res.Session)
	case before.value: // also that of COMMIT AND CHAIN
		t.open[res.Session] = openTxn{id, before.assignment}
	case t.current.value:
		t.open[res.Session] = openTxn{id, t.current}
	default:
		t.open[res.Session] = openTxn{id, assignment{value, locationOf(res)}}
	}
	txn, _ := phrase.ParseTxn(res.Txn)
	return txn != 0 && (txn == id || txn == before.id)
}

// endOpenTxns counts the transactions that are open when their cluster is discarded.
func (t *settingTracker) endOpenTxns() {
	byID := func(a, b openTxn) int { return cmp.Compare(a.id, b.id) }
	for _, txn := range slices.SortedFunc(maps.Values(t.open), byID) {
		t.use(txn.assignment)
	}
	clear(t.open)
}

func (t *settingTracker) onSet(s *session.Sessions, st lang.Set, res *session.Result) {
	before := t.current
	if st.Name == t.name {
		t.assign(st.Word, locationOf(res))
	} else {
		t.assign(t.read(s), locationOf(res))
	}
	// AFTER runs a SET in the middle of another statement, such as a LOAD, which then has both values.
	if res.By != "" {
		t.use(before)
		t.use(t.current)
	}
}

// isFixedByTxn reports whether a transaction has its own value of the setting, which a SET does not change.
func (t *settingTracker) isFixedByTxn() bool {
	return t.name == "protocol" || t.name == "isolation" || t.name == "mode"
}

// read returns the value that the setting has now.
func (t *settingTracker) read(s *session.Sessions) string {
	if t.name == lang.ReplicasSetting {
		return strconv.Itoa(cmp.Or(s.Cluster().Replicas(), 1))
	}
	return s.Setting(t.name)
}

func (t *settingTracker) assign(value string, by location) {
	if value != t.current.value {
		t.current = assignment{value, by}
	}
}

func (t *settingTracker) use(a assignment) {
	if !slices.ContainsFunc(t.used, func(other assignment) bool { return other.value == a.value }) {
		t.used = append(t.used, a)
	}
}

// repeatsOneOf reports whether the script has turned the whole run into that of another of the runs.
func (r *run) repeatsOneOf(runs []*run) bool {
	if len(r.setting.used) != 1 || !r.setting.isOverridden() {
		return false
	}
	return slices.ContainsFunc(runs, func(other *run) bool {
		isTarget := other.setting.name == r.setting.name && other.setting.configured == r.setting.used[0].value
		return isTarget && slices.Equal(r.cells(), other.cells()) && len(r.differences(other)) == 0
	})
}

// scope returns the phrase that attributes a fact to the run. From the first override on, the
// configuration's name only identifies the row.
func (r *run) scope(isAfterOverride bool) string {
	if isAfterOverride {
		return "in the row " + r.name
	}
	return "under " + r.name
}

// wholeScope is scope for a fact about the whole run so far.
func (r *run) wholeScope() string { return r.scope(r.setting.isOverridden()) }
