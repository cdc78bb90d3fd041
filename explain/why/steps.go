package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/explain/txntrace"
	"conclave/util/text/lazy"
)

// The limits of an account. maxWords leaves WHY 25 of its 160 words to say what the user can do.
const (
	maxSteps      = 7
	maxWords      = 134
	maxHarmWords  = 160 // the summary of a harm is long, and little can be done about it
	maxPredicates = 3   // of one subject in one sentence
)

// omission ends the last step if an essential clause did not fit.
const omission = "TRACE has further steps."

// steps returns the steps that tell a lineage in at most a number of words. If they are too long, it drops
// the epilogue, then the notes and situations, and then whole clauses, the least important first.
func (w *writer) steps(words int) []Step {
	clauses := w.withSchedule(merge(w.clauses()))
	w.shortenPartitions(clauses)
	steps := w.join(clauses)
	isTooLong := func() bool { return countStepWords(limitSteps(steps)) > words }

	if len(steps) > maxSteps || isTooLong() {
		clauses = slices.DeleteFunc(clauses, func(c *clause) bool { return c.importance == epilogue })
		steps = w.join(clauses)
	}
	for _, c := range clauses {
		if isTooLong() && (c.note != "" || c.situation != "") {
			c.note = ""
			c.situation = ""
			steps = w.join(clauses)
		}
	}
	for _, importance := range []importance{detail, routine, milestone, essential} {
		for isTooLong() {
			i := nextToDrop(clauses, importance)
			if i < 0 {
				break
			}
			clauses = slices.Delete(clauses, i, i+1)
			steps = w.join(clauses)
			if importance != detail && len(steps) > 0 {
				steps[len(steps)-1].Text += " " + omission
			}
		}
	}
	return limitSteps(steps)
}

// nextToDrop returns the index of the next clause of an importance to drop, or -1. The routine clauses at
// the beginning tell least. Essential clauses are dropped when no others are left, and from the middle, sparing crashes.
func nextToDrop(clauses []*clause, importance importance) int {
	if importance == essential && len(clauses) > 0 {
		middle := len(clauses) / 2
		return middle + max(slices.IndexFunc(clauses[middle:], func(c *clause) bool { return !c.isCrash }), 0)
	}
	return slices.IndexFunc(clauses, func(c *clause) bool { return c.importance == importance })
}

func countStepWords(steps []Step) (n int) {
	for _, step := range steps {
		n += 1 + countWords(step.Text) // the number counts too
	}
	return n
}

// limitSteps combines the shortest neighbours until there are at most maxSteps.
func limitSteps(steps []Step) []Step {
	steps = slices.Clone(steps)
	for len(steps) > maxSteps {
		length := func(i int) int { return len(steps[i].Text) + len(steps[i+1].Text) }
		shortest := 0
		for i := range len(steps) - 1 {
			if length(i) < length(shortest) {
				shortest = i
			}
		}
		first, second := steps[shortest], steps[shortest+1]
		combined := Step{Text: first.Text + " " + second.Text, Events: union(first.Events, second.Events)}
		combined.OfOther = cmp.Or(first.OfOther, second.OfOther)
		steps = slices.Replace(steps, shortest, shortest+2, combined)
	}
	return steps
}

func union(a, b []uint64) []uint64 {
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}

// merge combines clauses that say the same: first those of one subject with several objects, then those of
// several subjects with the same role and objects.
func merge(clauses []*clause) []*clause {
	clauses = mergeWhere(clauses, func(a, b *clause) bool { return isSameSet(a.who, b.who) })
	return mergeWhere(clauses, func(a, b *clause) bool {
		return isSameSet(a.whom, b.whom) && a.isOfParticipant() == b.isOfParticipant()
	})
}

func (c *clause) isOfParticipant() bool { return len(c.who) > 0 && c.who[0].Range != "" }

func (c *clause) isRepair() bool { return c.source().Type == txntrace.EventRepair }

// mergeWhere moves each clause into an earlier one that says the same and matches it, unless it depends
// on a clause in between, or such a clause tells that time has passed since the earlier one. A crash or a repair
// that is later than another stays apart, and gets its time.
func mergeWhere(clauses []*clause, matches func(a, b *clause) bool) (merged []*clause) {
	for _, c := range clauses {
		var target *clause
		var notBefore int64 // the time of the latest timed clause in between
		for _, earlier := range slices.Backward(merged) {
			if earlier.source().Time < notBefore {
				break
			}
			isSameKind := (c.isCrash && earlier.isCrash) || (c.isRepair() && earlier.isRepair())
			if isSameKind && earlier.source().Time < c.source().Time {
				c.isTimed = true
				break
			}
			if earlier.saysSame(c) && matches(earlier, c) {
				target = earlier
				break
			}
			if c.dependsOn(earlier) || (c.isRepair() && earlier.isRepair()) {
				break
			}
			if earlier.isTimed || earlier.opening != "" {
				notBefore = max(notBefore, earlier.source().Time)
			}
		}
		if target == nil {
			merged = append(merged, c)
		} else {
			target.absorb(c)
		}
	}
	return merged
}

// saysSame reports whether two clauses have the same words, apart from subjects, objects and notes.
func (c *clause) saysSame(other *clause) bool {
	hasSamePredicate := c.template == other.template && slices.Equal(c.args, other.args)
	hasSameContext := c.situation == other.situation && c.opening == other.opening
	return hasSamePredicate && hasSameContext
}

func (c *clause) absorb(other *clause) {
	c.who = append(c.who, other.who...)
	c.whom = append(c.whom, other.whom...)
	c.events = append(c.events, other.events...)
	c.ofOther = cmp.Or(c.ofOther, other.ofOther)
	c.causes = append(c.causes, other.causes...)
	c.sources = append(c.sources, other.sources...)
	c.isTimed = c.isTimed || other.isTimed
	c.isInterval = c.isInterval || other.isInterval
}

// dependsOn reports whether the clause must stay after an earlier one: because that is an election, caused
// it, has one of its subjects, or changed the state of one of its nodes. A crash also keeps its place among
// all other events, so that nodes do not appear to have been down together.
func (c *clause) dependsOn(earlier *clause) bool {
	hasElection := find(earlier.sources, txntrace.EventNewLeader) != nil
	if hasElection || overlaps(c.causes, earlier.sources) || overlaps(c.who, earlier.who) {
		return true
	}
	// A backup coordinator, and a participant that commits in one phase, go on without the node that has crashed.
	actsAloneAfterCrash := earlier.isCrash && (c.source().EventKind() == engine.TracePoint || c.source().Payload.IsOnePhase)
	if actsAloneAfterCrash || (c.isBarrier && earlier.isCrash != c.isCrash) {
		return true
	}
	if !earlier.isBarrier && !c.isBarrier {
		return false
	}
	nodes := nodesOf(slices.Concat(earlier.who, earlier.whom))
	concernsAllNodes := len(nodes) == 0
	return concernsAllNodes || overlaps(nodes, nodesOf(slices.Concat(c.who, c.whom)))
}

func overlaps[T comparable](a, b []T) bool {
	return slices.ContainsFunc(a, func(item T) bool { return slices.Contains(b, item) })
}

// nodesOf returns the distinct nodes of some actors.
func nodesOf(actors []txntrace.Actor) (nodes []string) {
	for _, a := range actors {
		if !slices.Contains(nodes, a.Node) {
			nodes = append(nodes, a.Node)
		}
	}
	return nodes
}

func isSameSet(a, b []txntrace.Actor) bool {
	isMissingFrom := func(set []txntrace.Actor) func(txntrace.Actor) bool {
		return func(x txntrace.Actor) bool { return !slices.Contains(set, x) }
	}
	return !slices.ContainsFunc(a, isMissingFrom(b)) && !slices.ContainsFunc(b, isMissingFrom(a))
}

// join turns clauses into steps. Consecutive predicates of one subject share a sentence.
func (w *writer) join(clauses []*clause) (steps []Step) {
	for start := 0; start < len(clauses); {
		end := start + 1
		for end < len(clauses) && end-start < maxPredicates && w.continues(clauses[end-1], clauses[end]) {
			end++
		}
		step := Step{Text: w.sentence(clauses[start:end])}
		if c := clauses[start]; start > 0 && c.opening == "" && c.isLaterThan(clauses[start-1]) {
			step.Text = c.describeTime() + " " + step.Text
		}
		if !w.beginsWithNode(step.Text, clauses[start]) {
			step.Text = capitalize(step.Text)
		}
		for _, c := range clauses[start:end] {
			step.Events = union(step.Events, c.events)
			step.OfOther = cmp.Or(step.OfOther, c.ofOther)
		}
		steps = append(steps, step)
		start = end
	}
	return steps
}

// timeOf returns the time that a step gives for an event. A forced record is logged once it is durable, which can be
// long after its append.
func timeOf(e *txntrace.Event) int64 {
	r := e.Record
	if e.Type != txntrace.EventRecord || !r.Forced || r.DurableAt == nil {
		return e.Time
	}
	// Otherwise only a restart or a new leader has found the record, and the step says "appended".
	if r.DurableAt.Node == r.Node && !r.WasUnsynced {
		return r.DurableAt.Time
	}
	return e.Time
}

// endTime returns the time of the last event that the clause words.
func (c *clause) endTime() (end int64) {
	for _, e := range c.sources {
		end = max(end, timeOf(e))
	}
	return end
}

// isLaterThan reports whether a timed clause has an event after the beginning of the previous clause.
func (c *clause) isLaterThan(previous *clause) bool {
	return c.isTimed && c.endTime() > previous.source().Time
}

// describeTime returns "At 100ms", or "By 100ms" if some of the clause's events are earlier. That is the
// cluster's time, as TRACE prints it, and never the length of an interval.
func (c *clause) describeTime() string {
	end := time.Duration(c.endTime()).String()
	if c.isInterval || slices.ContainsFunc(c.sources, func(e *txntrace.Event) bool { return timeOf(e) < c.endTime() }) {
		return "By " + end
	}
	return "At " + end
}

// continues reports whether a clause can be a further predicate in the sentence of the one before it.
func (w *writer) continues(previous, c *clause) bool {
	if len(c.who) == 0 || w.names(c.who) != w.names(previous.who) {
		return false
	}
	hasOpening := c.opening != "" || c.isLaterThan(previous)
	isInPrevious := func(mark string) bool { return strings.Contains(previous.template, mark) }
	hasSubclause := slices.ContainsFunc(subclauseMarks, isInPrevious)
	isPastItsTime := previous.isTimed && timeOf(c.source()) > previous.endTime()
	endsSentence := hasSubclause || previous.note != "" || isPastItsTime
	return !hasOpening && !endsSentence
}

// subclauseMarks begin a subordinate clause in a template. A further predicate would be read as part of it.
var subclauseMarks = []string{":", ", so ", ", because ", ", which ", ", but ", ", unless ", ", as "}

// predicateSeparator marks the places in a clause's text at which a further predicate begins. Quoting
// removes the character from keys.
const predicateSeparator = "\x00"

// sentence returns the text of clauses that share their subject.
func (w *writer) sentence(clauses []*clause) string {
	first, last := clauses[0], clauses[len(clauses)-1]
	var predicates []string
	for i, c := range clauses {
		text := w.expand(c, strings.ReplaceAll(c.template, ", and ", predicateSeparator), c.args)
		if c.situation != "" && i == 0 {
			text += " " + w.expand(c, c.situation, nil)
		}
		predicates = append(predicates, strings.Split(text, predicateSeparator)...)
	}
	text := predicates[0]
	if n := len(predicates); n > 1 {
		// "logged PREPARED and voted yes" needs no comma, but "sent PREPARE to n2, and crashed" does.
		const maxWordsWithoutComma = 4
		conjunction := ", and "
		if n == 2 && countWords(predicates[0]+" "+predicates[1]) <= maxWordsWithoutComma {
			conjunction = " and "
		}
		text = strings.Join(predicates[:n-1], ", ") + conjunction + predicates[n-1]
	}
	if len(first.who) > 0 {
		text = w.names(first.who) + " " + text
	}
	if first.opening != "" {
		text = first.opening + " " + text
	}
	if last.note != "" {
		text += ". " + w.expand(last, last.note, nil)
	}
	return text + "."
}

// render returns the text of one clause, without a capital or a full stop.
func (w *writer) render(c *clause) string {
	return strings.TrimSuffix(w.sentence([]*clause{c}), ".")
}

// choice matches "{was|were}" in a template. Its first group is the singular, and its second the plural.
var choice = lazy.Regexp(`\{([^|{}]*)\|([^|{}]*)\}`)

// expand fills a template of a clause.
func (w *writer) expand(c *clause, template string, args []any) string {
	counted := c.who
	if len(counted) == 0 {
		counted = c.whom
	}
	const singular, plural = "$1", "$2" // the groups of choice
	form := singular
	if len(w.nodeNames(counted)) > 1 {
		form = plural
	}
	objects := w.nodeNames(c.whom)
	if subjects := nodesOf(c.who); len(subjects) == 1 {
		if i := slices.Index(objects, subjects[0]); i >= 0 {
			objects[i] = cmp.Or(c.self, "itself")
		}
	}
	whom := cmp.Or(c.pronoun, shortList(objects))
	template = strings.ReplaceAll(choice().ReplaceAllString(template, form), "{whom}", whom)
	return fmt.Sprintf(template, args...)
}
