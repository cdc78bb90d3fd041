package why

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/explain/txntrace"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// maxNames is the length above which a list of names ends in "and 12 more".
const maxNames = 5

// txnName returns the name of the transaction that the account explains.
func (w *writer) txnName() string { return w.namer.Short(w.ID) }

// term returns what the transaction's protocol calls a type of message or record, as the diagrams do.
func (w *writer) term(typ string) string { return recordtext.TypeName(typ, w.Protocol) }

// nameAnchor replaces $anchor in a rule by the anchor range, with its node if that has led it throughout.
func (w *writer) nameAnchor(rule string) string {
	p := w.Anchor
	switch {
	case p == nil:
		return strings.ReplaceAll(rule, " $anchor", "")
	case p.Prepared == nil || p.Prepared.Node != p.Node || w.IsDown(p.Node):
		return strings.ReplaceAll(rule, "$anchor", p.Range)
	}
	return strings.ReplaceAll(rule, "$anchor", p.Range+" on "+p.Node)
}

// namesOf lists transactions, as in "T3 and T4".
func (w *writer) namesOf(txns []uint64) string {
	var names []string
	for _, txn := range txns {
		names = append(names, w.namer.Full(txn))
	}
	return shortList(names)
}

// sidesOf returns the sides of a partition, as in "n1 n2 | n3".
func sidesOf(partition *txntrace.Event) string {
	var sides []string
	for _, side := range view.Items(partition.Payload.Sides) {
		sides = append(sides, strings.Join(view.Items(side), " "))
	}
	return strings.Join(sides, " | ")
}

// names lists actors, as in "n1, n2 and n4".
func (w *writer) names(actors []txntrace.Actor) string { return shortList(w.nodeNames(actors)) }

// nodeNames returns the sorted names of the nodes of some actors. If the actors are only some of the voters
// on a node, their ranges follow its name: "n2 (r4)" if n2 also votes for r2.
func (w *writer) nodeNames(actors []txntrace.Actor) (names []string) {
	const maxRanges = 2 // a longer list is left out
	rangesOf := map[string][]string{}
	for _, a := range actors {
		if a.Range != "" && !slices.Contains(rangesOf[a.Node], a.Range) {
			rangesOf[a.Node] = append(rangesOf[a.Node], a.Range)
		}
	}
	for _, node := range slices.SortedFunc(slices.Values(nodesOf(actors)), w.Names.Compare) {
		ranges := rangesOf[node]
		hasOtherVoters := len(ranges) < w.CountVoters(node)
		if len(ranges) > 0 && len(ranges) <= maxRanges && hasOtherVoters {
			slices.SortFunc(ranges, w.Names.Compare)
			node += " (" + strings.Join(ranges, ", ") + ")"
		}
		names = append(names, node)
	}
	return names
}

// shortList joins names, as in "n1 and n2" or, above maxNames, "n1, n2, n3 and 12 more".
func shortList(names []string) string {
	if len(names) > maxNames {
		names = append(slices.Clone(names[:3]), fmt.Sprintf("%d more", len(names)-3))
	}
	return phrase.And(names)
}

// asActor returns an actor that is listed by the name of a range.
func asActor(rng string) txntrace.Actor { return txntrace.Actor{Node: rng} }

func actorsOf(participants []*txntrace.Participant) (actors []txntrace.Actor) {
	for _, p := range participants {
		actors = append(actors, p.Actor)
	}
	return actors
}

// quote formats a key for a sentence. A key that has to be cut is told from all others of the trace.
func (w *writer) quote(key string) string {
	if w.keys == nil {
		w.keys = keyfit.Lazy(func() []string { return txntrace.KeysOf(w.Trace, kvtext.Quote) })
	}
	return w.keys.Fit(kvtext.Quote(key), keyfit.Width)
}

// beginsWithNode reports whether the text of a clause begins with the name of its subject, which may be a
// word such as "a".
func (w *writer) beginsWithNode(text string, c *clause) bool {
	return c.opening == "" && len(c.who) > 0 && strings.HasPrefix(text, w.names(c.who)+" ")
}

// capitalize capitalizes a sentence that begins with one of a few known words. Any other first word may be
// the name of a node or of a session, which keeps its case.
func capitalize(text string) string {
	for _, word := range []string{"the ", "a ", "an ", "its ", "that "} {
		if strings.HasPrefix(text, word) {
			return strings.ToUpper(text[:1]) + text[1:]
		}
	}
	return text
}
