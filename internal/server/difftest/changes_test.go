//go:build unix

package difftest

import (
	"fmt"
	"slices"
	"testing"
)

// The recorded cases also run in other settings, where most answers stay the same. So the .answers
// file of such a setting has only the steps whose answers change, each with its number:
//
//	# values
//	12. SELECT interval '1 day'	=> ["interval:1186"] ["P1D"] SELECT 1

func numbered(i int, statement string) string { return fmt.Sprintf("%d. %s", i+1, statement) }

// appendChanges appends the steps of r whose answers are not those of base, if there are any.
func appendChanges(t *testing.T, changes []recording, base, r recording) []recording {
	changed := recording{name: r.name}
	for i, step := range r.steps {
		if step.answer != base.answer(t, i, step.statement) {
			changed.add(numbered(i, step.statement), step.answer)
		}
	}
	if len(changed.steps) == 0 {
		return changes
	}
	return append(changes, changed)
}

// withChanges returns the recording with the answers that changes has for it.
func (r recording) withChanges(changes []recording) recording {
	answers := map[string]string{}
	if i := slices.IndexFunc(changes, func(c recording) bool { return c.name == r.name }); i >= 0 {
		for _, step := range changes[i].steps {
			answers[step.statement] = step.answer
		}
	}
	r.steps = slices.Clone(r.steps)
	for i, step := range r.steps {
		if answer, isChanged := answers[numbered(i, step.statement)]; isChanged {
			r.steps[i].answer = answer
		}
	}
	return r
}

// recorded returns PostgreSQL's answers to the script under the default settings.
func (s script) recorded(t *testing.T) recording { return readRecordings(t, s.name+".answers")[0] }

// requireAnswers reports each answer of got that is not the one in want.
func requireAnswers(t *testing.T, got, want recording) {
	t.Helper()
	for i, step := range got.steps {
		if answer := want.answer(t, i, step.statement); step.answer != answer {
			t.Errorf("%s, %s\n got %.600s\nwant %.600s", got.name, numbered(i, step.statement), step.answer, answer)
		}
	}
}
