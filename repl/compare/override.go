package compare

import (
	"cmp"
	"slices"
	"strconv"

	"conclave/repl/internal/compareconfig"
	"conclave/repl/internal/extension"
	"conclave/repl/internal/implied"
	"conclave/repl/internal/trait"
	"conclave/repl/lang"
	"conclave/repl/session"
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
	// used has the first assignment of each value with which a transaction has run.
	used []assignment

	current assignment
	open    map[string]string // the last explicit transaction of each session
	lesson  lang.Stmt         // the previous statement, if it was a LESSON or an EXERCISE
}

func newSettingTracker(configuration string) *settingTracker {
	name, value := compareconfig.Setting(configuration)
	return &settingTracker{name: name, configured: value, current: assignment{value: value}, open: map[string]string{}}
}

// isOverridden reports whether a transaction has so far run with another value than the configured one.
func (t *settingTracker) isOverridden() bool {
	return slices.ContainsFunc(t.used, func(a assignment) bool { return a.value != t.configured })
}

// beforeStatement notices that a lesson has restored the default, which no result shows.
func (t *settingTracker) beforeStatement(s *session.Sessions, st lang.Stmt) {
	if t.lesson != nil {
		t.assign(t.read(s), location{statement: lang.Canonical(t.lesson)})
		t.lesson = nil
	}
	switch st.(type) {
	case lang.Lesson, extension.Exercise:
		t.lesson = st
	}
}

func (t *settingTracker) onResult(s *session.Sessions, res *session.Result) {
	switch st := res.Stmt.(type) {
	case lang.Set:
		if res.Error == nil && slices.Contains(implied.Assigned(st), t.name) {
			t.onSet(s, st, res)
		}
	case lang.Cluster, lang.Back:
		t.assign(t.read(s), locationOf(res))
	case lang.Begin:
		if res.Error == nil {
			t.onBegin(st, res)
		}
	case lang.SetTransaction:
		if res.Error == nil && t.name == "isolation" && st.Isolation != "" {
			t.use(assignment{string(st.Isolation), locationOf(res)})
		}
	case lang.Load:
		t.use(t.current)
	default:
		runsTxn := lang.RowOf(st).Does.Has(trait.Transactional|trait.Ends) && res.Txn != ""
		hasBegun := res.Resumed || (res.Txn == t.open[res.Session] && !res.HasAuto)
		if runsTxn && !(hasBegun && t.isFixedAtBegin()) {
			t.use(t.current)
		}
	}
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

func (t *settingTracker) onBegin(st lang.Begin, res *session.Result) {
	t.open[res.Session] = res.Txn
	switch {
	case t.name == "isolation" && st.Isolation != "":
		t.use(assignment{string(st.Isolation), locationOf(res)})
	case t.name == "mode" && st.Mode != "":
		t.use(assignment{string(st.Mode), locationOf(res)})
	default:
		t.use(t.current)
	}
}

// isFixedAtBegin reports whether a transaction keeps the value that the setting had when it began.
func (t *settingTracker) isFixedAtBegin() bool {
	return t.name == "protocol" || t.name == "isolation" || t.name == "mode"
}

// read returns the value that the setting has now.
func (t *settingTracker) read(s *session.Sessions) string {
	if t.name == compareconfig.Replicas {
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
