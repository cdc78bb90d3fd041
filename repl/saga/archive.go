package saga

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"conclave/repl/lang"
)

// A saga's record is the value that stores its state and its steps (see Record). Every step
// rewrites the record, so a record that listed all steps would make the cost of a saga quadratic in
// its length. Once it has more than maxInlineSteps, all steps but the last are archived: each moves
// to a key that is written once, in the same transaction as the record.
//
//	saga/trip            open owner=ann turn=1 steps=70 archived=69 pivot=0, and step 70
//	saga/trip/steps/1    step 1.1 dish UNDO DELETE dish
//	saga/trip/steps/2    ...
//
// The pivot is the first step that has no compensation. A record that lists more than
// maxInlineSteps steps is valid too, and its next writes archive them.

const (
	// maxInlineSteps also limits the steps that one transaction archives, since etcd limits the
	// operations of a transaction.
	maxInlineSteps = 32
	// maxArchived bounds the memory that a damaged header can make WithAllSteps allocate.
	maxArchived = 1 << 22
	stepPrefix  = "step "
)

// stepKey returns the key of the archived step n, counted from 1, of the named saga. If the name
// would make the key too long, its hash is used instead.
func stepKey(name string, n int) string {
	suffix := fmt.Sprintf("/steps/%d", n)
	if len(Key(name))+len(suffix) > lang.MaxKey {
		name = fmt.Sprintf("%x", sha256.Sum256([]byte(name)))
	}
	return Key(name) + suffix
}

// IsRecord reports whether a key holds the record of a saga, or one of its archived steps.
func IsRecord(key, value string) bool {
	name, isOfSaga := strings.CutPrefix(key, Key(""))
	if !isOfSaga {
		return false
	}
	if strings.Contains(name, "/steps/") && strings.HasPrefix(value, stepPrefix) {
		return true
	}
	record, _ := Parse(value)
	return record.State != ""
}

// hasValidArchive reports whether archived and archivedPivot have values that Record.archive can
// produce. That method always leaves at least one step in Steps.
func (r Record) hasValidArchive() bool {
	return 0 <= r.archivedPivot && r.archivedPivot <= r.archived && r.archived <= maxArchived &&
		(r.archived == 0 || len(r.Steps) > 0)
}

// archive moves the oldest steps out of a long record, and returns the writes that store them.
func (r *Record) archive(name string) (writes lang.Writes) {
	if r.count() <= maxInlineSteps {
		return nil
	}
	n := min(len(r.Steps)-1, maxInlineSteps, maxArchived-r.archived)
	if pivot := r.Pivot(); pivot <= r.archived+n {
		r.archivedPivot = pivot
	}
	for _, step := range r.Steps[:n] {
		r.archived++
		writes = append(writes, lang.Put{Key: stepKey(name, r.archived), Value: stepPrefix + step.line()})
	}
	r.Steps = r.Steps[n:]
	return writes
}

// Step returns step n, from 1, of the saga with this name, and whether it could be read. If the
// step is archived, it calls get for the value of its key.
func (r Record) Step(name string, n int, get func(key string) string) (Step, bool) {
	switch {
	case n < 1 || n > r.count():
		return Step{}, false
	case n > r.archived:
		return r.Steps[n-r.archived-1], true
	}
	if line, isStep := strings.CutPrefix(get(stepKey(name, n)), stepPrefix); isStep {
		return parseStep(line), true
	}
	return Step{}, false
}

// WithAllSteps returns the record of the named saga with every step in Steps. It calls get for the
// key of each archived step. A step that cannot be read has only the label "?".
func (r Record) WithAllSteps(name string, get func(key string) string) Record {
	var steps []Step
	for n := 1; n <= r.count(); n++ {
		step, found := r.Step(name, n, get)
		if !found {
			step.Label = "?"
		}
		steps = append(steps, step)
	}
	r.Steps, r.archived, r.archivedPivot = steps, 0, 0
	return r
}
