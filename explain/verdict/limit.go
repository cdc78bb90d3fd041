// Package verdict has the limits of a verdict: what a checker could not see, and which settings it
// did not run under.
//
//	kv> CHECK
//	pass          no anomaly in 0 transactions
//	warning       earlier transactions were not checked: no earlier history was kept
//
// A checker returns each limit as data, and only this package puts it into words. Each kind of limit
// is a struct, in the file of its subject. A limit states only what the program knows, and changes
// no result or exit code. A complete verdict has no limit.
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
}

// notChecked and noEffect give a code to the kind of limit that embeds them.
type (
	notChecked struct{}
	noEffect   struct{}
)

func (notChecked) Code() string { return CodeNotChecked }
func (noEffect) Code() string   { return CodeNoEffect }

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
