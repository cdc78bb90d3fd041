// Package verdict has the rule by which every checker reaches its verdict, and the limits of a verdict:
// what a checker could not see, and which settings it did not run under.
//
// A violation fails. Otherwise a check that has missed a part of the run has no verdict. Such a limit is
// called a gap. Any other limit is a warning beside a pass. [Judge] applies the rule.
//
//	verdict   exit code   error of a statement   error of Cluster.Verify
//	Pass      0           none                   nil
//	Fail      1           ANOMALY, INVARIANT     ErrAnomaly, ErrInvariant
//	None      2           NOT_CHECKED            ErrNotChecked
//
// A checker returns each limit as data, and only this package puts it into words. Each kind of limit
// is a struct, in the file of its subject. A limit states only what the program knows. A complete verdict
// has no limit.
package verdict

import "reflect"

// The warning codes of limits. They are part of --json.
const (
	CodeNotChecked = "NOT_CHECKED" // something is outside the verdict
	CodeNoEffect   = "NO_EFFECT"   // a setting is unused, overridden or without effect
)

// Limit qualifies a verdict or a setting.
type Limit interface {
	// Code returns CodeNotChecked or CodeNoEffect.
	Code() string
	// Message returns one sentence, without an initial capital or a full stop. It may contain
	// the user's text, which is not escaped.
	Message() string
	// IsGap reports whether the check has missed a part of the run, and so cannot pass.
	IsGap() bool
}

// Each kind of limit embeds one of these types, which gives it its code and its effect on the verdict.
type (
	gap        struct{}
	notChecked struct{}
	noEffect   struct{}
)

func (gap) Code() string        { return CodeNotChecked }
func (notChecked) Code() string { return CodeNotChecked }
func (noEffect) Code() string   { return CodeNoEffect }

func (gap) IsGap() bool        { return true }
func (notChecked) IsGap() bool { return false }
func (noEffect) IsGap() bool   { return false }

// Equal reports whether two limits are of one kind, and have the same data.
func Equal(a, b Limit) bool { return reflect.DeepEqual(a, b) }

// Line returns a limit as a line of a command's report, without a newline.
func Line(limit Limit) string { return "warning: " + limit.Message() }

// Warning is a limit as an element of the key "warnings" in a command's JSON.
type Warning struct {
	Code    string `json:"code"`
	Message string `json:"message"`
}

// Warnings returns the JSON form of limits, or nil if there are none.
func Warnings(limits []Limit) (list []Warning) {
	for _, limit := range limits {
		list = append(list, Warning{Code: limit.Code(), Message: limit.Message()})
	}
	return list
}
