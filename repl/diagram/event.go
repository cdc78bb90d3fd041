package diagram

import (
	"slices"
	"strconv"
	"time"

	"conclave/explain/sequence"
)

// kinds has the kind of item that draws each kind of event.
var kinds = [...]Kind{
	sequence.Message: Arrow, sequence.Send: Leaves, sequence.Arrival: Arrives, sequence.InFlight: InFlight,
	sequence.Lost: Lost, sequence.Refused: Refused, sequence.LocalResult: LocalResult,
	sequence.SelfMessage: SelfMessage, sequence.Note: Note, sequence.Written: Written, sequence.Synced: Synced,
	sequence.RecordLost: RecordLost, sequence.CommitPoint: CommitPoint, sequence.Crash: Crash, sequence.Restart: Recovery,
	sequence.Blocked: Blocked, sequence.RepeatCount: Across, sequence.Partition: Across, sequence.Heal: Across,
}

// itemOf returns the item of an event, without its columns.
func itemOf(e *sequence.Event) Item {
	return Item{
		Kind: kinds[e.Kind], Labels: e.Labels, Tone: e.Effect.Tone(),
		Subject: e.Subject, Effect: e.Effect, Type: e.Type, Status: e.Status, Cause: e.Cause,
		IsUnforced:    e.Kind == sequence.Synced && e.IsUnforced,
		IsRepeatCount: e.Kind == sequence.RepeatCount,
		IsMajority:    e.IsMajority,
		Words:         e.Words,
		HasLongKey:    e.HasLongKey,
	}
}

// event returns the event of an item in a row with the given time, so that package sequence can judge whether a
// message may pass it. Its nodes are the numbers of the columns. The item must not be an Across.
func (i *Item) event(at int64) sequence.Event {
	return sequence.Event{
		Kind: sequence.Kind(slices.Index(kinds[:], i.Kind)), Subject: i.Subject, Effect: i.Effect,
		Type: i.Type, Status: i.Status, Labels: i.Labels, From: strconv.Itoa(i.From), To: strconv.Itoa(i.To),
		Time: time.Duration(at), EndTime: time.Duration(at), Cause: i.Cause, IsUnforced: i.IsUnforced,
	}
}
