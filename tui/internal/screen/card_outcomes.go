package screen

import (
	"slices"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
)

// A card never shows a record of a transaction without the outcome that the node has logged.
// PREPARED alone would read as being in doubt, and END alone as an end without a decision.

func isOutcomeRecord(r *scene.Record) bool {
	switch r.Type {
	case view.RecordCommit, view.RecordAbort, view.RecordCommitted, view.RecordAborted:
		return true
	}
	return false
}

// outcomeOf returns the outcome that a record needs, or nil if the card's log has none. Of several,
// it prefers that of the record's own Raft log, and then the first to take its turn.
func (c *card) outcomeOf(r *scene.Record, entries []*entry) *entry {
	var all, inOwnLog []*entry
	for i := range c.node.Log {
		o := &c.node.Log[i]
		if o.Txn != r.Txn || !isOutcomeRecord(o) || o.Lost {
			continue
		}
		all = append(all, entries[i])
		if c.facts.Records[o.LSN].RaftGroup == c.facts.Records[r.LSN].RaftGroup {
			inOwnLog = append(inOwnLog, entries[i])
		}
	}
	switch {
	case len(inOwnLog) > 0:
		return slices.MinFunc(inOwnLog, compareTurns)
	case len(all) > 0:
		return slices.MinFunc(all, compareTurns)
	}
	return nil
}

// linkOutcomes makes each outcome take its turn before the other records of its transaction.
// entries has the entry of each record of the card's log, or nil.
func (c *card) linkOutcomes(entries []*entry) {
	log := c.node.Log
	for i, e := range entries {
		r := &log[i]
		if e == nil || e.isMarked() || isOutcomeRecord(r) {
			continue
		}
		e.outcome = c.outcomeOf(r, entries)
		switch {
		case e.outcome == nil:
			// The decision may precede the records that the scene has.
			_, isFromDriver := c.facts.Records[r.LSN]
			e.lacksOutcome = isFromDriver && r.Type == view.RecordEnd && c.node.LogBefore > 0
		case compareTurns(e.outcome, e) < 0:
		case e.topic == topicOlderRecord:
			e.order = e.outcome.order
		default:
			e.outcome.topic = e.topic
			e.outcome.order = e.order
		}
	}
}

// dropRecordsWithoutOutcome takes the rows from each record whose outcome has none.
func dropRecordsWithoutOutcome(entries []*entry, rows []int) {
	for i, e := range entries {
		if rows[i] > 0 && e.outcome != nil && rows[slices.Index(entries, e.outcome)] == 0 {
			rows[i] = 0
		}
	}
}
