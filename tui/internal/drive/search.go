package drive

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/tui/internal/listsearch"
	"conclave/tui/internal/scene"
)

// This file implements listsearch.Source. It filters a list first, and then applies the limits of
// overlays.go to the matches.

// maxSearched is how many of the latest records or events a filter searches. They are all in memory
// at once, unlike the keys.
const maxSearched = 100_000

// A match could be off the screen in a record or a key that is longer than this, so a filter shows
// only its matching writes or versions.
const maxWholeRecordLen, maxWholeKeyVersions = 800, 10

// nodeList returns an empty list with the state of a node.
func (d *Driver) nodeList(node string) listsearch.List {
	c := d.sess.Cluster()
	summary, checkpoint := c.Tooling().ReplicaSummary(node, engine.SummaryLimits{})
	return listsearch.List{
		IsNodeDown:    summary.State == view.NodeDown,
		IsNodeMissing: !slices.Contains(c.NodeNames(), node),
		Checkpoint:    checkpoint,
	}
}

// SearchLog implements listsearch.Source.
func (p Player) SearchLog(node string, q listsearch.Query) listsearch.List {
	list := p.d.nodeList(node)
	if len(q) == 0 {
		list.Records, list.NumHidden = p.d.Log(node)
		return list
	}
	c := p.d.sess.Cluster()
	summary, _ := c.NodeSummary(node, engine.SummaryLimits{Records: maxSearched})
	list.NumOmitted = int(summary.LogBefore)
	b := &sceneBuilder{driver: p.d, c: c, ranges: c.RangeViews()}
	log := summary.Log
	addOmittedWrites(c, node, log)
	var matches []scene.Record
	for _, r := range b.records(log) {
		payload := &log[r.LSN-log[0].LSN].Payload
		head := []string{strconv.FormatUint(r.LSN, 10), r.Type, r.TxnName}
		if list.Add(q.Matches(append(head, r.Detail)...), isRecordCut(payload)) {
			matches = append(matches, withMatchingWrites(r, q.Without(head...)))
		}
	}
	matches = lastN(matches, maxLogRecords)
	list.Records = matches[firstWithinTextLimit(matches, func(r *scene.Record) int { return len(r.Detail) }):]
	list.NumHidden = list.NumMatches - len(list.Records)
	return list
}

// addOmittedWrites completes the payloads of the tail of a node's log, whose LSNs are consecutive.
func addOmittedWrites(c *engine.Cluster, node string, log []engine.RecordView) {
	first := slices.IndexFunc(log, func(r engine.RecordView) bool { return r.Payload.NumWrites > maxListedWrites })
	if first < 0 {
		return
	}
	for lsn, writes := range c.Tooling().LongWriteSets(node, log[first].LSN) {
		log[lsn-log[0].LSN].Payload.Writes = writes
	}
}

// isRecordCut reports whether the text of a record with all its writes omits any of its data.
func isRecordCut(p *view.Payload) bool {
	isCut := func(w view.Write) bool { return isValueCut(w.Value) || describeSaga(w.Key, w.Value) != "" }
	return slices.ContainsFunc(view.Items(p.Writes), isCut) || recordtext.OmitsMoreThanWrites(p)
}

func isValueCut(value string) bool {
	return len(value) > maxValueLen && len(firstRunes(value, maxValueLen)) < len(value)
}

// withMatchingWrites reduces a long record to the writes that match q, and counts the others.
func withMatchingWrites(r scene.Record, q listsearch.Query) scene.Record {
	if r.NumWrites <= maxListedWrites && len(r.Detail) <= maxWholeRecordLen {
		return r
	}
	writes := view.Items(r.Writes)
	rest := strings.TrimPrefix(r.Detail, strings.Join(writes, ", "))
	if selected := listsearch.Select(q, writes, func(write string) string { return write }); selected != nil {
		writes = selected
	}
	writes = firstN(writes, maxListedWrites)
	r.Writes = view.ListOf(writes...)
	if more := r.NumWrites - len(writes); more > 0 {
		rest = fmt.Sprintf(", … %d more", more) + rest
	}
	r.Detail = strings.Join(writes, ", ") + rest
	return r
}

// SearchKeys implements listsearch.Source. The keys that the unfiltered list has come first, in its order.
func (p Player) SearchKeys(node string, q listsearch.Query) listsearch.List {
	list := p.d.nodeList(node)
	if len(q) == 0 {
		list.Keys, list.NumHidden = p.d.Keys(node)
		return list
	}
	b, summary := p.d.readKeys(node, 1)
	var names []string
	isListed := map[string]bool{}
	for _, k := range summary.Keys {
		names = append(names, k.Key)
		isListed[k.Key] = true
	}
	others := slices.DeleteFunc(b.c.Tooling().KeyNames(node), func(key string) bool { return isListed[key] })
	// A batch bounds the memory, and the locks that sceneBuilder.key searches.
	const batchLen = 256
	for batch := range slices.Chunk(append(names, others...), batchLen) {
		summary.Keys, summary.Locks = b.c.Tooling().KeysByName(node, batch)
		for i := range summary.Keys {
			k := b.key(&summary.Keys[i], summary)
			texts := keyHead(&k)
			for _, v := range k.Versions {
				texts = append(texts, versionText(v))
			}
			if list.Add(q.Matches(texts...), isKeyCut(&summary.Keys[i])) && len(list.Keys) < maxKeys {
				list.Keys = append(list.Keys, withMatchingVersions(k, q))
			}
		}
	}
	list.NumHidden = list.NumMatches - len(list.Keys)
	return list
}

// keyHead returns the texts of a key apart from its versions.
func keyHead(k *scene.Key) []string {
	if k.Intent == nil {
		return []string{k.Name}
	}
	return []string{k.Name, listsearch.IntentText(k.Intent) + listsearch.IntentState}
}

func versionText(v scene.Version) string {
	if v.Deleted {
		return timestamp.Format(v.TS) + " deleted"
	}
	return timestamp.Format(v.TS) + " " + v.Value
}

func isKeyCut(k *engine.KeyView) bool {
	isCut := func(v engine.VersionView) bool { return isValueCut(v.Value) }
	return isValueCut(k.Value) || slices.ContainsFunc(k.Versions, isCut)
}

// withMatchingVersions reduces a long history to its newest version and those that match q, and counts
// the others.
func withMatchingVersions(k scene.Key, q listsearch.Query) scene.Key {
	all := k.Versions
	if len(all) <= maxWholeKeyVersions {
		return k
	}
	if selected := listsearch.Select(q.Without(keyHead(&k)...), all, versionText); selected != nil {
		k.Versions = slices.Compact(slices.Concat(all[:1], selected))
	}
	k.Versions = firstN(k.Versions, maxKeys)
	k.Older = len(all) - len(k.Versions)
	return k
}

// SearchEvents implements listsearch.Source.
func (p Player) SearchEvents(_ string, q listsearch.Query) (list listsearch.List) {
	if len(q) == 0 {
		return listsearch.List{Events: p.d.Events()}
	}
	c := p.d.sess.Cluster()
	trace := c.Trace(maxSearched)
	for i, e := range p.d.action.markNew(eventsOf(trace)) {
		isMatch := q.MatchesEvent(&e)
		if list.Add(isMatch, !isMatch && isEventCut(&trace[i])) {
			list.Events = append(list.Events, e)
		}
	}
	list.Events = lastN(list.Events, maxEvents)
	list.NumHidden = list.NumMatches - len(list.Events)
	list.NumOmitted = int(c.TraceTotal()) - len(trace)
	return list
}

// isEventCut reports whether formatEvent omits any of an event's text, or of its record's data.
func isEventCut(v *engine.TraceView) bool {
	isAbridged := v.EventKind() == engine.TraceAppend && recordtext.Omits(&v.Payload)
	return isAbridged || isSentenceCut(eventText(v), maxTextLen)
}
