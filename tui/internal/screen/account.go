package screen

import (
	"fmt"
	"slices"

	"conclave/explain/why"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/kvtext"
)

// This file draws an account:
//
//	T1 aborted, because n1 crashed before it had asked n4 to vote.   Summary
//	1. n1 sent PREPARE to n2 and n3, and crashed.                    Steps
//	2. n2 and n3 logged PREPARED and voted yes. ...
//	A site that has not voted may abort, ...                         Rule
//
// The divider shows the summary. On request the steps take the place of the results and the
// caption, and the sequence diagram has their numbers in its margin. In this file, "step" means
// such a numbered sentence, and not the dashboard's latest step, p.s.Step.

// account returns the account of the subject, or of the victim of a deadlock that the subject has
// survived, or nil.
func (p *painter) account() *why.Account { return p.s.Step.Facts.Account }

// listsAccount reports whether the steps are listed in place of the results.
func (p *painter) listsAccount() bool { return p.ui.State.ShowsSteps && p.account() != nil }

// isInSplitTxn reports whether n has a role in the account's transaction, and the nodes disagree on
// its outcome.
func (p *painter) isInSplitTxn(n *scene.Node) bool {
	role := p.s.Step.Cards[n.Name].Phase.Role
	return role != "" && p.s.Step.Facts.SplitLabel != ""
}

// accountLines returns the steps of the account, followed by its rule and its cost (in messages and
// log writes) as far as h rows have room. If the steps alone need more, they run on as one
// paragraph, whose last line may be too wide.
func (p *painter) accountLines(h int) (lines []spans) {
	const indent = len("1. ")
	// The rule and the cost matter less than this many further rows of the diagram.
	const rowsForDiagram = 2
	a := p.account()
	w := p.c.W - 2*edgeWidth
	var paragraph spans
	for i, step := range a.Steps {
		step.Text = kvtext.Requote(step.Text)
		number := span{fmt.Sprint(i+1, "."), style.Accent}
		lines = append(lines, spans{number, {" " + step.Text, style.Speech}}.wrap(w, indent, h)...)
		paragraph = append(paragraph, number, span{padded(step.Text), style.Speech})
	}
	if len(lines) > h {
		return paragraph.wrap(w, 0, h)
	}
	for _, text := range []string{a.Rule, a.Cost()} {
		more := spans{{text, style.Text}}.wrap(w, 0, h)
		if text != "" && len(lines)+len(more) <= h-rowsForDiagram {
			lines = append(lines, more...)
		}
	}
	return lines
}

// compactSteps rewraps the steps, without cutting them, so as to free up to n of their h rows for
// the diagram.
func (p *painter) compactSteps(h, n int) (freed int) {
	// The last line may use the right margin.
	isTooWide := func(l spans) bool { return l.width() > p.c.W-edgeWidth }
	// The steps keep at least one row.
	for freed = min(n, h-1); freed > 0; freed-- {
		lines := p.accountLines(h - freed)
		if !slices.ContainsFunc(lines, isTooWide) {
			p.accountSteps = lines
			return freed
		}
	}
	return 0
}

func (p *painter) drawAccountSteps() {
	a := p.c.At(p.at.results)
	for y, line := range p.accountSteps {
		line.put(a, edgeWidth, y)
	}
}
