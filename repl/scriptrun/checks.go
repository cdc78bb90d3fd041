package scriptrun

import (
	"slices"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
)

// CheckSelector finds the isolation levels at which EXPLORE and COMPARE judge a run. Those are the level of
// the script's last CHECK, whatever it expects, and that of each earlier CHECK that does not expect an
// anomaly. The zero value is ready for use.
type CheckSelector struct {
	checks []*seenCheck
	// last has, by session, the CHECK to which an EXPECT would refer.
	last map[string]*seenCheck
}

type seenCheck struct {
	lang.Check
	expectsAnomaly bool
}

// Add must be called with each statement of the script, in order, and with the name of its session.
func (c *CheckSelector) Add(name string, st lang.Stmt) {
	if check, isCheck := lang.Unscheduled(st).(lang.Check); isCheck {
		st = check
	}
	switch st := st.(type) {
	case lang.Check:
		if c.last == nil {
			c.last = map[string]*seenCheck{}
		}
		c.last[name] = &seenCheck{Check: st}
		c.checks = append(c.checks, c.last[name])
	case lang.Expect:
		if check := c.last[name]; check != nil && AllowsError(st.Alternatives, errcode.Anomaly) {
			check.expectsAnomaly = true
		}
	case lang.Use: // it has no result
	default:
		if !lang.RowOf(st).Does.Has(trait.KeepsLastResult) {
			delete(c.last, name)
		}
	}
}

// Checks returns a CHECK for each level that counts, that of the last CHECK first. Without any, it returns a
// plain CHECK, which judges each transaction at its own level.
func (c *CheckSelector) Checks() []lang.Check {
	if len(c.checks) == 0 {
		return []lang.Check{{}}
	}
	selected := []lang.Check{c.checks[len(c.checks)-1].Check}
	for _, check := range c.checks {
		if !check.expectsAnomaly && !slices.Contains(selected, check.Check) {
			selected = append(selected, check.Check)
		}
	}
	return selected
}

// AllowsError reports whether one of the alternatives of an expectation matches an error with this code.
func AllowsError(alternatives []lang.Expectation, code string) bool {
	failed := &session.Result{Status: session.Failed, Error: &session.Error{Code: code}}
	return slices.ContainsFunc(alternatives, func(want lang.Expectation) bool {
		_, isAnomaly := want.(lang.ExpectAnomaly)
		return failed.Fits(want) || (isAnomaly && code == errcode.Anomaly)
	})
}
