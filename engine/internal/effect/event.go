package effect

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
)

// Event is an entry of the trace. Its payload is a message, a WAL record or facts.
type Event struct {
	Seq    uint64 // numbers all events, from 1
	Time   base.Time
	Node   base.NodeID // 0 for events outside the nodes
	What   What
	Point  crashpoint.ID // PointReached
	Txn    base.TxnID
	Msg    msg.Message
	ID     uint64      // the message number
	Peer   base.NodeID // the other end of the message
	Record wal.Record
	LSN    base.LSN // Appended, Synced
	Facts  base.Facts
	// IsAbridged is set if Msg or Record was too large to keep, and lacks most of its keys and values.
	// Facts then describes the original.
	IsAbridged bool
	// Payload has the recorded data that no other field has. Package inspect completes it.
	Payload view.Payload
	// Names has the names of the nodes of the event's cluster.
	Names nodename.Table
	// Settings were in effect when the event happened.
	Settings view.TraceSettings

	Repeats       int // see view.Trace
	RepeatedUntil base.Time
}

// Name returns the event's name in the output of TRACE.
func (e *Event) Name() string {
	if e.What == PointReached {
		return e.Point.String()
	}
	return eventKinds[e.What].name
}

// Details returns the event's payload as structured data.
func (e *Event) Details() base.Facts {
	f := e.Facts
	switch {
	case e.IsAbridged:
	case e.Msg != nil:
		f = msg.Facts(e.Msg, e.Names)
	case e.Record != nil:
		f = wal.Facts(e.Record, e.Names)
	case eventKinds[e.What].format != nil:
		facts := e.Facts // a pointer into e would move every caller's event to the heap
		f.Text = eventKinds[e.What].format(&facts)
	}
	return f
}

// Range returns the range that the event's message or record belongs to, or 0.
func (e *Event) Range() base.RangeID {
	switch {
	case e.Msg != nil:
		return e.Msg.Head().Range.Range
	case e.Record != nil:
		return e.Record.RangeID()
	}
	return 0
}

// Data returns the writes and the reads in the event's commit request or record.
func (e *Event) Data() ([]base.Write, []base.Read) {
	switch m := e.Msg.(type) {
	case *msg.Prepare:
		return m.Writes, m.Reads
	case *msg.OnePhase:
		return m.Writes, m.Reads
	}
	if prepared, is := wal.Inner(e.Record).(*wal.Prepared); is {
		return prepared.Writes, prepared.Reads
	}
	return wal.WritesOf(wal.Inner(e.Record)), nil
}

// Text formats the event as TRACE prints it, with keys and values unquoted. f is the result of
// Details.
func (e *Event) Text(f *base.Facts) string {
	switch {
	case e.Msg != nil:
		direction := "to"
		if e.What == Delivered {
			direction = "from"
		}
		return base.JoinWords("m"+strconv.FormatUint(e.ID, 10), e.Msg.Kind(), f.String(), direction,
			e.Peer.Name(e.Names))
	case e.Record != nil:
		recordType := wal.Inner(e.Record).Type().String()
		return base.JoinWords("LSN", strconv.FormatUint(uint64(e.LSN), 10), recordType, f.String())
	case e.What == Synced:
		return "up to LSN " + strconv.FormatUint(uint64(e.LSN), 10)
	}
	return f.String()
}

// What is the kind of a trace event. Package engine exports it as TraceKind. The names in
// eventKinds are compared by scripts, so some differ from the constants.
type What = base.TraceKind

// The event kinds. Their values are exported by package engine, so new kinds go at the end. Each
// kind needs a row in eventKinds, which tells all readers of the trace how to print it.
const (
	Other        What = iota
	PointReached      // a crash point was reached
	Sent              // a message was sent
	Delivered         // a message arrived
	Refused           // a message returned because its recipient is down
	Lost              // a message was lost
	Appended          // a record was written, and is not durable yet
	Synced            // the WAL is durable up to an LSN
	Crashed
	Recovered       // a node started crash recovery
	Answered        // a client received the result of its statement
	Submitted       // a client submitted a statement
	TimestampIssued // the oracle allocated a timestamp
	LockWait        // a request is waiting for a key; Count is the writer that it is behind (L7)
	LockGranted
	LockReleased
	LeaseExpired // a lock expired because its holder's coordinator did not reply
	TimedOut     // a node did not reply in time
	Deadlocked
	Blocked           // all reachable participants are in doubt too
	HeuristicDecision // an operator resolved an in-doubt transaction
	LateDecision      // the real decision arrived after a heuristic one
	Checkpointed      // a step of a checkpoint completed
	CheckpointFailed
	SyncFailed
	TornTail              // recovery truncated a torn record
	CrashedBetweenEffects // an injected crash that is not at a crash point
	Partitioned           // from here to Corrupted: injected network and disk faults
	Healed
	Dropping
	Duplicating
	Delaying
	DiskSet
	Corrupted
	Campaigned      // an election started; from here on Who is the range, Count the term
	Elected         // a replica won an election
	LeaderReady     // the leader has committed up to Index, and the directory points to it
	SteppedDown     // Why is the cause, Value the peer whose message caused it, TS its term
	NotLeader       // a replica rejected a request because it is not the leader
	ClockSet        // Value is the offset, Count the rate
	UncertaintySet  // TS is a snapshot, Count its uncertainty limit (rule K5)
	UncertainRead   // Key has a version at TS, between the snapshot Value and the limit Count (K6)
	CommitWaitBegan // the commit at TS waits for Count nanoseconds from the clock reading Value (K7)
	CommitWaitEnded
	Prewritten     // a Percolator lock of Key lives for Count nanoseconds; Status is its role (E2)
	LockExpired    // a Percolator lock is older than lock-ttl (E2)
	RolledForward  // a Percolator lock was committed at TS, as its primary Who was (E3)
	RolledBack     // a Percolator lock was removed, because its primary Who has aborted (E3)
	LeaseAcquired  // the leader of Who has a lease for Count nanoseconds (Q14)
	LeaseRead      // it serves a read under a lease that lasts Count more nanoseconds
	LeaseWaitBegan // a new leader of Who waits for Count nanoseconds (Q15)
	Died           // under wait-die, Txn aborts rather than wait at Key for the older Who
	Wounded        // under wound-wait, Txn aborts because the older Who waits for it at Key

	NodeAdded
	NodeDraining
	NodeRemoved
	Placed // a service was put on the node; Status names it

	RuleOmitted // the rule Status is left out, and would have changed this step (Z4)

	NumEventKinds
)

// eventKinds has each kind's name in TRACE, and a formatter if Facts.String is not suitable.
var eventKinds = [NumEventKinds]struct {
	name   string
	format func(f *base.Facts) string
}{
	Sent: {name: "send"}, Delivered: {name: "deliver"}, Refused: {name: "refused"},
	Lost: {name: view.EventLost}, Appended: {name: "append"}, Synced: {name: "sync"},
	Crashed: {name: view.EventCrash}, Recovered: {name: view.EventRecover},
	Answered: {view.EventReply, func(f *base.Facts) string {
		if text := cmp.Or(f.Value, f.Why); text != "" || f.Status == view.ReplyValue {
			return text
		}
		return f.String()
	}},
	Submitted:       {name: "submit"},
	TimestampIssued: {name: "draw"},
	LockWait: {"waits", func(f *base.Facts) string {
		return base.JoinWords(f.Request, "at", f.Key+", for", f.Who)
	}},
	LockGranted: {name: "lock granted"}, LockReleased: {name: "lock freed"},
	LeaseExpired: {name: "lease over"},
	TimedOut:     {view.EventTimeout, func(f *base.Facts) string { return f.Who + " did not reply" }},
	Deadlocked:   {view.EventDeadlock, func(f *base.Facts) string { return base.ArrowChain(f.Who) }},
	Blocked:      {name: "blocked"},
	HeuristicDecision: {"resolved", func(f *base.Facts) string {
		return "heuristic decision: " + f.Status
	}},
	LateDecision: {"decision", func(f *base.Facts) string {
		decision := base.Facts{Status: f.Status, TS: f.TS}
		return decision.String() + "; the heuristic decision was " + f.Value
	}},
	Checkpointed: {"checkpoint", func(f *base.Facts) string {
		return fmt.Sprintf("up to LSN %d: %s", f.Count, f.Status)
	}},
	CheckpointFailed: {name: "checkpoint failed"}, SyncFailed: {name: "sync failed"},
	TornTail: {name: "torn tail"}, CrashedBetweenEffects: {name: "fuse"},
	Partitioned: {name: view.EventPartition}, Healed: {name: view.EventHeal},
	Dropping: {view.EventDrop, describeNextMessages}, Duplicating: {"dup", describeNextMessages},
	Delaying: {view.EventDelay, func(f *base.Facts) string {
		return f.Value + " " + describeLink(f)
	}},
	DiskSet:    {name: view.EventDisk},
	Campaigned: {"stands", describeTerm}, Elected: {view.EventElected, describeTerm},
	LeaderReady: {"leads", describeTerm},
	SteppedDown: {view.EventStepDown, describeTerm}, NotLeader: {name: "NOT_LEADER"},
	NodeAdded: {name: "added"}, NodeDraining: {name: "draining"}, NodeRemoved: {name: "removed"},
	Placed:  {name: "placed"},
	Died:    {"died", func(f *base.Facts) string { return "at " + f.Key + ", younger than " + f.Who }},
	Wounded: {"wounded", func(f *base.Facts) string { return "at " + f.Key + ", by " + f.Who }},
	Corrupted: {"corrupt", func(f *base.Facts) string {
		return fmt.Sprintf("a bit of LSN %d", f.Count)
	}},
	ClockSet: {"clock", func(f *base.Facts) string {
		return fmt.Sprintf("offset %s, rate %d%%", f.Value, f.Count)
	}},
	UncertaintySet: {"uncertainty", func(f *base.Facts) string {
		return fmt.Sprintf("from %v to %v", base.TS(f.TS), base.TS(f.Count))
	}},
	UncertainRead: {"uncertain", func(f *base.Facts) string {
		return fmt.Sprintf("%s %v is below the limit %v: %s", f.Key, base.TS(f.TS), base.TS(f.Count),
			f.Status)
	}},
	CommitWaitBegan: {"commit-wait", func(f *base.Facts) string {
		return fmt.Sprintf("%v, until %v has passed", base.Time(f.Count).Text(), base.TS(f.TS))
	}},
	CommitWaitEnded: {name: "commit-wait over"},
	Prewritten: {"prewrite", func(f *base.Facts) string {
		return fmt.Sprintf("%s: %s lock, ttl %s", f.Key, f.Status, base.Time(f.Count).Text())
	}},
	LockExpired: {name: "ttl over"},
	RolledForward: {"roll-forward", func(f *base.Facts) string {
		return fmt.Sprintf("%s: primary %s has committed %v", f.Key, f.Who, base.TS(f.TS))
	}},
	RolledBack: {"roll-back", func(f *base.Facts) string {
		return fmt.Sprintf("%s: primary %s has aborted", f.Key, f.Who)
	}},
	LeaseAcquired:  {"leader-lease", describeLease},
	LeaseRead:      {"lease-read", describeLease},
	LeaseWaitBegan: {"lease-wait", describeLease},
	RuleOmitted:    {"without", describeOmission},
}

func describeLease(f *base.Facts) string {
	return f.Who + ", " + base.Time(f.Count).Text() + " left"
}

func describeTerm(f *base.Facts) string { return fmt.Sprintf("%s term %d", f.Who, f.Count) }

func describeNextMessages(f *base.Facts) string {
	return fmt.Sprintf("the next %d %s", f.Count, describeLink(f))
}

func describeLink(f *base.Facts) string {
	from, to, _ := strings.Cut(f.Who, " ")
	return "from " + from + " to " + to
}

// wordMeanings and countMeanings tell the methods of view.Trace what its untyped fields hold.
var wordMeanings = [NumEventKinds]base.WordMeaning{
	Appended:  base.WordIsRecordType,
	Submitted: base.WordIsStatement,
	Answered:  base.WordIsReplyType,
}

var countMeanings = [NumEventKinds]base.CountMeaning{
	Appended:    base.CountIsTerm,
	Campaigned:  base.CountIsTerm,
	Elected:     base.CountIsTerm,
	LeaderReady: base.CountIsTerm,
	SteppedDown: base.CountIsTerm,

	Delaying:        base.CountIsDuration,
	CommitWaitBegan: base.CountIsDuration,
	Prewritten:      base.CountIsDuration,
	LeaseAcquired:   base.CountIsDuration,
	LeaseRead:       base.CountIsDuration,
	LeaseWaitBegan:  base.CountIsDuration,

	Checkpointed: base.CountIsLSN,
	TornTail:     base.CountIsLSN,
	Corrupted:    base.CountIsLSN,
	RuleOmitted:  base.CountIsLSN,

	UncertaintySet: base.CountIsUncertaintyLimit,
	UncertainRead:  base.CountIsUncertaintyLimit,
}

func init() {
	for i, kind := range eventKinds {
		base.TraceKinds[i] = base.TraceKindInfo{
			Name: kind.name, Word: wordMeanings[i], Count: countMeanings[i],
		}
	}
}
