package pasted

import (
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/notation"
	"conclave/repl/lang/play"
	"conclave/util/text/lazy"
)

// This file turns the initial values and the deadlock policy of an exercise into statements.

var (
	// initialValue matches "A = 5" and "A = B = 5". Its last group matches if the value is more than a number.
	initialValue = lazy.Regexp(`(?:^|[(:,;]|\pL ) *((?:\pL\w* *= *)+)(-?[0-9]+(?:,[0-9]{3}|\.[0-9]+)*)(\w|,[0-9]| *[-+*/%0-9])?`)
	sentenceEnd  = lazy.Regexp(`[.?]\s|\n`)
	initialWord  = lazy.Regexp(`(?i)initial|assum|suppos|starting|\blet\b|\bgiven\b|^ *\w+ *=`)
	variable     = lazy.Regexp(`[\pL\w]+`)
	// partialTerm matches the terms for a schedule whose transactions need not have ended.
	partialTerm = lazy.Regexp(`(?i)(?:partial|incomplete|prefix of \w+) (?:schedule|histor)\w*|` +
		`schedules? (?:is|are) incomplete|still (?:active|running|open|in progress)|` +
		`no transaction has committed`)
	ageWord = lazy.Regexp(`(?i)\b(?:time[ -]?stamps?|TS[0-9]*|ages?|(?:old|young)(?:er|est))\b`)
)

// policyNames map the names of the deadlock policies to the values of SET deadlock.
var policyNames = []rule{
	{lazy.Regexp(`(?i)\bwait\W+(?:(?:and|or)\W)?die\b`), "wait-die"},
	{lazy.Regexp(`(?i)\bwound\W+(?:(?:and|or)\W)?wait\b`), "wound-wait"},
	{lazy.Regexp(`(?i)\bdeadlock\Wdetection\b`), "detect"},
}

func (r *reader) policies() []rule {
	return filter(policyNames, func(name rule) bool { return name.pattern().MatchString(r.text) })
}

// needsLockManager reports whether an exercise has locks or names a deadlock policy, and releases no lock.
func (r *reader) needsLockManager(steps []*token) bool {
	hasLock := slices.ContainsFunc(steps, func(t *token) bool { return notation.IsLock(t.step.Step) })
	return (hasLock || len(r.policies()) > 0) && !slices.ContainsFunc(steps, (*token).releasesLock)
}

// applyPremises returns the statements that must precede s. For a PLAY, an item with an initial value gets a PUT,
// and any other such name is replaced with its value until its transaction sets it.
func (r *reader) applyPremises(s *Schedule) (setup string) {
	if ageWord().MatchString(r.text) {
		r.note("timestamps are left out: to make T2 older than T1, begin PLAY with b2 b1")
	}
	played, _ := s.Stmt.(play.Stmt)
	policies := r.policies()
	if r.isPlay && (len(policies) > 0 || slices.ContainsFunc(played.Steps, notation.IsLock)) {
		setup = "SET mode locking; "
	}
	if r.isPlay && len(policies) == 1 {
		setup += "SET deadlock " + policies[0].replacement + "; "
	} else if len(policies) > 0 {
		r.note("the paste sets no deadlock policy: choose one for PLAY with SET deadlock")
	}
	initial := map[string]string{}
	for _, put := range initialValues(filter(r.lines, func(l *line) bool { return l.number <= s.Line })) {
		if slices.ContainsFunc(played.Steps, func(s play.Step) bool { return s.Kind != play.Assign && s.Item == put.Key }) {
			setup += lang.Canonical(put) + "; "
		} else {
			initial[put.Key] = put.Value
		}
	}
	replaceUnset(played.Steps, initial)
	return setup
}

func initialValues(introduction []*line) (values []lang.Put) {
	for _, sentence := range filter(sentenceEnd().Split(joinLines(introduction), -1), initialWord().MatchString) {
		for _, m := range initialValue().FindAllStringSubmatch(sentence, -1) {
			for name := range strings.FieldsSeq(strings.ReplaceAll(m[1], "=", " ")) {
				if m[3] == "" {
					values = append(values, lang.Put{Key: name, Value: strings.ReplaceAll(m[2], ",", "")})
				}
			}
		}
	}
	return values
}

func replaceUnset(steps []play.Step, initial map[string]string) {
	isSet := map[[2]string]bool{} // by session and name
	for i, step := range steps {
		if step.Kind == play.Read {
			isSet[[2]string{step.Session(), step.Value}] = true
		}
		steps[i].Value = variable().ReplaceAllStringFunc(step.Value, func(name string) string {
			value, hasValue := initial[name]
			switch {
			case !hasValue, isSet[[2]string{step.Session(), name}]:
				return name
			case strings.HasPrefix(value, "-"):
				return "(" + value + ")"
			}
			return value
		})
		if step.Kind == play.Assign {
			isSet[[2]string{step.Session(), step.Item}] = true
		}
	}
}
