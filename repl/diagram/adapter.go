package diagram

import (
	"slices"
	"strconv"
	"time"

	"conclave/engine"
	"conclave/explain/sequence"
)

// This file converts between the events of package sequence and the released Item.
//
// An item that comes from a trace has the facts of its event. One that a caller has built has only the
// exported fields, and its tone then has the meanings with which it was released: a Dim record is not forced,
// a Dim row across all columns counts repeats, and a Doubt message decides nothing. Item.facts is the only
// place that reads a tone.

func init() {
	sequence.OfDiagram = func(d any) *sequence.Chart { return d.(*Diagram).toChart() }
	sequence.ToDiagram = func(c *sequence.Chart) any { return layOutWhole(c) }
}

// kinds has the released kind of each kind of event.
var kinds = [...]Kind{
	sequence.Message: Arrow, sequence.Send: Leaves, sequence.Arrival: Arrives, sequence.InFlight: UnderWay,
	sequence.Lost: Lost, sequence.Refused: Refused, sequence.LocalResult: LocalResult,
	sequence.SelfMessage: Itself, sequence.Note: Word, sequence.Written: Written, sequence.Synced: Synced,
	sequence.RecordLost: Gone, sequence.CommitPoint: Point, sequence.Crash: Crash, sequence.Restart: Recovery,
	sequence.Blocked: Blocked, sequence.RepeatCount: Again, sequence.Partition: Again, sequence.Heal: Again,
}

// itemFacts is what an event has beyond the exported fields of an Item.
type itemFacts struct {
	effect     sequence.Effect
	isUnforced bool // it is a synced record for which nothing has waited
	isRepeats  bool // it counts repeated messages
	hasLongKey bool // some of its labels differ only in the width of their keys
	// isMajority is true if the item notes that a Raft entry is on a majority of the replicas.
	isMajority bool
}

// itemOf returns the item of an event, without its columns.
func itemOf(e *sequence.Event) Item {
	return Item{
		Kind: kinds[e.Kind], Labels: e.Labels, Tone: e.Effect.Tone(),
		Subject: e.Subject, Type: e.Type, Status: e.Status, Cause: e.Cause,
		origin: Origin{e.Origin, e.EndSeq},
		traced: itemFacts{
			effect:     e.Effect,
			isUnforced: e.Kind == sequence.Synced && e.IsUnforced,
			isRepeats:  e.Kind == sequence.RepeatCount,
			isMajority: e.IsMajority,
			hasLongKey: e.HasLongKey,
		},
	}
}

func (i *Item) facts() itemFacts {
	if i.origin.Seq != 0 {
		return i.traced
	}
	return itemFacts{
		effect:     sequence.EffectOfTone(i.Tone),
		isUnforced: i.Kind == Synced && i.Tone == Dim,
		isRepeats:  i.Kind == Again && i.Tone == Dim,
	}
}

// event returns the event of an item in a row with the given time. Its nodes are the numbers of the columns.
func (i *Item) event(at int64) sequence.Event {
	facts := i.facts()
	e := sequence.Event{
		Kind: sequence.Kind(max(slices.Index(kinds[:], i.Kind), 0)), Subject: i.Subject, Effect: facts.effect,
		Type: i.Type, Status: i.Status, Labels: i.Labels, From: strconv.Itoa(i.From), To: strconv.Itoa(i.To),
		Time: time.Duration(at), EndTime: time.Duration(at), Cause: i.Cause, IsUnforced: facts.isUnforced,
	}
	switch {
	case i.Kind != Again, facts.isRepeats:
	case facts.effect == sequence.Failure:
		e.Kind = sequence.Partition
	default:
		e.Kind = sequence.Heal
	}
	return e
}

// toChart returns the chart that the diagram was arranged from, or else the chart that its rows show.
func (d *Diagram) toChart() *sequence.Chart {
	if d.chart != nil {
		return d.chart
	}
	c := &sequence.Chart{Txn: d.Txn, Participants: d.Participants}
	for row, item := range d.items {
		// The arrival of a message stands for its send, and the end of its arrow for its loss in a crash.
		isLoss := item.Kind == Gone && d.Origin(row, 0).EndSeq != 0
		if item.Kind != Leaves && !isLoss {
			c.Events = append(c.Events, d.eventAt(row, item))
		}
	}
	for column := range d.Columns {
		wasInDoubt := false
		for _, row := range d.Rows {
			isInDoubt := column < len(row.Lives) && row.Lives[column] == InDoubt
			if isInDoubt && !wasInDoubt {
				c.Doubts = append(c.Doubts, sequence.Doubt{Node: d.Columns[column].Name, From: row.Seq})
			} else if !isInDoubt && wasInDoubt {
				c.Doubts[len(c.Doubts)-1].To = row.Seq
			}
			wasInDoubt = isInDoubt
		}
	}
	return c
}

// eventAt returns the event of an item in a diagram that a caller has built.
func (d *Diagram) eventAt(row int, item *Item) sequence.Event {
	e := item.event(d.Rows[row].Time)
	e.Seq = d.Rows[row].Seq
	e.EndSeq = e.Seq
	e.Origin = e.Seq
	e.From = d.Columns[item.From].Name
	e.To = ""
	if !e.IsNodeFault() {
		e.Txn = d.Txn
	}
	if item.Kind.isArrow() || item.Kind == Itself {
		e.To = d.Columns[item.To].Name
	}
	isFirstArrival := item.Kind == Arrives && item.Other >= 0 && d.Rows[item.Other].Items[0].Other == row
	switch {
	case item.Kind == Again:
		e.From = ""
	case item.Kind == UnderWay && e.EndSeq != 0 && e.From != e.To: // a crash has ended it
		e.Kind = sequence.Lost
	case isFirstArrival:
		e.Kind = sequence.Message
		e.Time = time.Duration(d.Rows[item.Other].Time)
	}
	return e
}

// FaultItem returns the item of a crash, a restart, a partition or its end, without its columns. For any other
// event it returns the zero Item.
func FaultItem(v *engine.TraceView) Item {
	e := sequence.Fault(v)
	if e == nil {
		return Item{}
	}
	return Item{Kind: kinds[e.Kind], Tone: e.Effect.Tone(), Labels: e.Labels}
}

// MessageLabels returns the labels for the arrow of a message, longest first, and its tone. name
// gives the names of transactions.
func MessageLabels(v *engine.TraceView, name func(txn uint64) string) ([]string, Tone) {
	return sequence.MessageLabels(v, name), sequence.MessageEffect(v).Tone()
}
