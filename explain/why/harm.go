package why

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/verdict"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// This file words the account of a transaction that a missing rule (SET without) has harmed. Its first sentence says
// which damage followed and from which step, and its last says what the rule is for.

// lessonOfMissingRules is the lesson that leaves out rules.
const lessonOfMissingRules = "without"

// ruleOfHarm returns the closing sentence of a harm.
func (w *writer) ruleOfHarm(missing safety.Rule) *rule {
	text := missing.Describe().Purpose
	if slices.ContainsFunc(w.Voters(), lacksYesVote) {
		text = cmp.Or(missingRules[missing].purposeWithoutYesVote, text)
	}
	return &rule{text: text, lesson: lessonOfMissingRules}
}

// summaryOfHarm returns a sentence such as "T1 committed, but its writes on P are lost, because the rule
// forced-prepare is left out: P voted yes before PREPARED was durable, and lost that record in a crash."
func (w *writer) summaryOfHarm() string {
	return fmt.Sprintf("%s %s%s, because the rule %s is left out: %s.", w.fullName, w.describeDamage(), w.noteOnLostCommit(),
		w.harm.Rule, w.render(w.causeOfHarm()))
}

// describeDamage returns the predicate of the transaction that says what is wrong.
func (w *writer) describeDamage() string {
	end := w.Ending
	kept := txntrace.Writers(end.Committed)
	damage := w.harm.Damage
	switch {
	case damage == txntrace.DoomedWrites:
		return "is about to commit without its writes" + w.onNodes(w.DoomedWriters())
	case damage == txntrace.LostWrites && len(end.Lacking) > 0:
		return "committed, but its writes" + w.placeOfWrites(end.Lacking) + " are lost"
	case damage == txntrace.LostWrites && len(end.Aborted) > 0:
		return "committed, but aborted" + w.onNodes(end.Aborted) + ", where it had no writes"
	case damage == txntrace.LostWrites, damage == txntrace.KeptWrites && w.hasCommittedEverywhere():
		return "committed" + w.onNodes(end.Committed) + ", but aborted on its coordinator " + w.Coordinator.Node
	case damage == txntrace.KeptWrites && len(kept) > 0:
		return "aborted, but its writes remain" + w.onNodes(kept)
	case damage == txntrace.KeptWrites && len(end.Committed) > 0:
		return "aborted, but committed" + w.onNodes(end.Committed) + ", where it had no writes"
	case damage == txntrace.KeptWrites:
		return "aborted, although a site had committed it"
	case damage == txntrace.UnbackedCommit && !w.IsDecidedCommit():
		return "committed" + w.onNodes(end.Committed) + ", but is in doubt" + w.onNodes(end.Uninformed) +
			", and no decision to commit is logged"
	case damage == txntrace.UnbackedCommit:
		return "committed, but is in doubt" + w.onNodes(end.Uninformed) + ", and " + w.holderOfDecision() + " has no decision to tell"
	}
	return w.describeHarmfulAnomaly()
}

// hasCommittedEverywhere reports whether every voter has committed, and the client has not been told of an abort.
func (w *writer) hasCommittedEverywhere() bool {
	return len(w.Ending.Committed) == len(w.Voters()) && !w.HasReportedAbort()
}

// placeOfWrites returns " on n2 and n3" for some participants, or " in r1 and r2" if their ranges are replicated.
func (w *writer) placeOfWrites(participants []*txntrace.Participant) string {
	if !w.Settings.HasReplicas {
		return w.onNodes(participants)
	}
	var ranges []string
	for _, p := range participants {
		ranges = append(ranges, p.Range)
	}
	return " in " + phrase.And(ranges)
}

// holderOfDecision returns the node whose log should have the decision.
func (w *writer) holderOfDecision() string {
	if w.Anchor != nil {
		return w.Anchor.Node
	}
	return w.Coordinator.Node
}

// describeHarmfulAnomaly names an anomaly, and the write that was missed in it.
func (w *writer) describeHarmfulAnomaly() string {
	a := w.harm.Anomaly
	name := verdict.AnomalyName(a)
	if verdict.IsLostUpdate(a, w.Cluster.History) {
		name = verdict.LostUpdate
	}
	text := "is part of an anomaly (" + cmp.Or(name, a.Name) + ")"
	if missed, found := txntrace.MissedWrite(a); found && missed.Key != "" {
		text += fmt.Sprintf(", in which %s missed the write of %s by %s", w.namer.Short(missed.Reader), w.quote(missed.Key),
			w.namer.Short(missed.Writer))
	}
	if w.Ending.State == txntrace.Committed {
		return "committed, but " + text
	}
	return text
}

// causeOfHarm returns the clause of the steps that the missing rule has changed, and that have led to the harm.
func (w *writer) causeOfHarm() (cause *clause) {
	for _, e := range w.decisiveOmissions() {
		c := w.describeHarmfulStep(e)
		if cause == nil {
			cause = c
		} else if cause.saysSame(c) {
			cause.absorb(c)
		}
	}
	return cause
}

// decisiveOmissions returns the omissions of the harm that concern the damaged participants or the missed key, or
// else all.
func (w *writer) decisiveOmissions() []*txntrace.Event {
	h := w.harm
	var nodes []string
	switch h.Damage {
	case txntrace.InAnomaly:
		missed, _ := txntrace.MissedWrite(h.Anomaly)
		nodes = h.Source.NodesOfKey(missed.Key)
	case txntrace.LostWrites:
		nodes = nodesOf(actorsOf(w.Ending.Lacking))
	case txntrace.UnbackedCommit:
		nodes = nodesOf(actorsOf(w.Ending.Uninformed))
	}
	decisive := slices.DeleteFunc(slices.Clone(h.Omissions), func(e *txntrace.Event) bool {
		return !slices.Contains(nodes, e.Node) && !slices.Contains(nodes, e.Payload.Node)
	})
	if len(decisive) == 0 {
		return h.Omissions
	}
	return decisive
}

// describeHarmfulStep words an omission for the summary. Unlike omissionClause, it can stand without the other steps.
func (w *writer) describeHarmfulStep(e *txntrace.Event) *clause {
	source := w.namer.Short(w.harm.Source.ID)
	for _, r := range w.harm.Source.Records {
		if r.Omission == e && r.LeaderWithout != "" {
			return says(txntrace.Actor{Node: r.LeaderWithout}, "became leader of %s without a committed entry of %s",
				r.Range, source)
		}
	}
	return w.clauseOfOmission(missingRules[w.harm.Rule].cause, e)
}

// omissionClause returns the step of an omission, or nil if the clause of its record has it.
func (w *writer) omissionClause(e *txntrace.Event) *clause {
	row := missingRules[e.Settings.Without]
	if row.step == "" {
		return nil
	}
	c := w.clauseOfOmission(row.step, e).as(row.importance)
	c.isTimed = row.isTimed
	if w.harm != nil {
		c.importance = essential
	}
	return c
}

// clauseOfOmission fills a template of a missingRule with the facts of an omission.
func (w *writer) clauseOfOmission(template string, e *txntrace.Event) *clause {
	c := says(txntrace.Actor{Node: e.Node}, "")
	if strings.Contains(template, "{whom}") {
		c.to(txntrace.Actor{Node: e.Payload.Node})
	}
	values := map[string]string{
		"$txn":      w.namer.Short(e.Txn),
		"$other":    w.namer.Short(e.Payload.Other),
		"$writer":   w.writerName(e.Payload.Other),
		"$key":      w.quote(e.Key()),
		"$range":    e.Payload.Group,
		"$prepared": w.term(view.RecordPrepared),
	}
	c.template = placeholder().ReplaceAllStringFunc(template, func(name string) string {
		c.args = append(c.args, values[name])
		return "%s"
	})
	return c
}

var placeholder = lazy.Regexp(`\$[a-z]+`)

// reasonOfOmission says that the transaction could commit only for want of a rule, or returns "".
func (w *writer) reasonOfOmission() string {
	switch {
	case w.Omissions == nil:
	case w.Omits(safety.AllVotes):
		return "a missing vote counts as yes without the rule all-votes"
	case w.Omits(safety.WaitBeforeCommit) && w.Omissions[0].Seq < w.Ending.Commit.Seq:
		return "a blocked site commits without the rule wait-before-commit"
	}
	return ""
}
