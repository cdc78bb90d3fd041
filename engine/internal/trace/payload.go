package trace

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/operation"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
)

// This file encodes the events that have more data than their text shows. The data follows the
// event's usual encoding, and is decoded into Event.Payload.

// AddOp adds a client's data operation. The facts of a scan without locks follow from its payload,
// so they are formatted only when the event is read.
func (r *Recorder) AddOp(h Header, t *txn.Txn, op *txn.Op) {
	var f base.Facts
	if op.Kind != view.OpScan || op.Lock != 0 || op.Keys != nil {
		f = op.Facts()
	}
	r.AddStatement(h, &f, t, op)
}

// AddStatement adds a client's statement, which f describes. op is nil unless it is a data
// operation.
func (r *Recorder) AddStatement(h Header, f *base.Facts, t *txn.Txn, op *txn.Op) {
	b := append(appendFacts(r.open(h), f), byte(t.Protocol), byte(t.Isolation))
	b = codec.AppendBool(codec.AppendBool(b, t.Pessimistic), t.Locking)
	switch {
	case op == nil:
	case hasOptionalOperand(op.Kind):
		b = appendOptionalOperands(append(b, byte(op.Kind)), op)
	case op.Kind == view.OpScan:
		b = append(b, byte(op.Kind))
		b = codec.AppendString(codec.AppendString(b, op.Key), op.To)
		b = codec.AppendString(codec.AppendUint(b, uint64(max(op.Limit, 0))), op.LockClause())
		keys := (*view.Op)(op).BatchKeys()
		b = codec.AppendUint(codec.AppendBool(b, op.Reverse), uint64(len(keys)))
		b = codec.AppendList(b, keys[:min(len(keys), maxItems)], codec.AppendString)
	}
	r.countWait()
	r.wait.isWaiting = false
	r.close(b)
}

func readStatement(d *codec.Decoder, e *effect.Event) {
	p := &e.Payload
	p.Protocol = d.Byte()
	p.Isolation = base.Isolation(d.Byte()).String()
	p.Mode = txn.Mode(d.Bool(), d.Bool())
	if d.Remaining() == 0 {
		return
	}
	kind := view.OpKind(d.Byte())
	switch {
	case hasOptionalOperand(kind):
		readOptionalOperands(d, e)
	case kind == view.OpScan:
		p.From, p.To = d.String(), d.String()
		p.Limit = int(d.Uint())
		p.LockClause = d.String()
		p.IsReverse, p.NumKeys = d.Bool(), int(d.Uint())
		p.Keys = view.ListOf(codec.List(d, (*codec.Decoder).String)...)
		if e.Facts.Request == "" {
			scan := txn.Op{Kind: view.OpScan, Key: p.From, To: p.To, Limit: p.Limit, Reverse: p.IsReverse}
			e.Facts = scan.Facts()
		}
	}
}

// hasOptionalOperand reports whether an operation can have NIL as an operand, which its text does
// not distinguish from the value "NIL".
func hasOptionalOperand(kind view.OpKind) bool {
	d := operation.Of(kind)
	return d.Has(operation.FieldOld) || d.Has(operation.FieldNew)
}

// appendOptionalOperands encodes only the length of the new value, with which the facts end.
func appendOptionalOperands(b []byte, op *txn.Op) []byte {
	b = codec.AppendBool(b, op.Old == nil)
	if op.Old != nil {
		b = codec.AppendString(b, *op.Old)
	}
	b = codec.AppendBool(b, op.New == nil)
	if op.New != nil {
		b = codec.AppendUint(b, uint64(len(*op.New)))
	}
	return b
}

func readOptionalOperands(d *codec.Decoder, e *effect.Event) {
	p := &e.Payload
	p.ExpectsNil = d.Bool()
	if !p.ExpectsNil {
		p.Expected = d.String()
	}
	write := view.Write{Key: e.Facts.Key, Deleted: d.Bool()}
	if !write.Deleted {
		operands := e.Facts.Value
		write.Value = operands[len(operands)-int(d.Uint()):]
	}
	p.Writes = view.ListOf(write)
}

// AddPlan adds the crash point PrepareSend, with the participants that the coordinator will ask.
func (r *Recorder) AddPlan(h Header, parts []txn.Participant, directory *ranges.Directory) {
	b := append(r.open(h), byte(crashpoint.PrepareSend))
	for i := range parts {
		id := parts[i].Addr.Range
		b = append(codec.AppendUint(b, uint64(id)), byte(directory.NodeOf(id)))
		b = codec.AppendUint(b, uint64(len(parts[i].Batch.Writes)))
	}
	r.close(b)
}

func readPlan(d *codec.Decoder, names nodename.Table) view.List[view.PlannedParticipant] {
	var plan []view.PlannedParticipant
	for d.Remaining() > 0 {
		p := view.PlannedParticipant{Range: base.RangeID(d.Uint()).String()}
		if node := base.NodeID(d.Byte()); node != 0 {
			p.Node = node.Name(names)
		}
		p.NumWrites = int(d.Uint())
		plan = append(plan, p)
	}
	return view.ListOf(plan...)
}

// AddEntryCommit adds the crash point EntryCommitted, with the entry's range and index.
func (r *Recorder) AddEntryCommit(h Header, id base.RangeID, index uint64) {
	b := append(r.open(h), byte(crashpoint.EntryCommitted))
	r.close(codec.AppendUint(codec.AppendUint(b, uint64(id)), index))
}

// AddStart is AddRecord for a START record, with the transactions that recovery has found in doubt.
func (r *Recorder) AddStart(h Header, lsn base.LSN, rec *wal.Start, inDoubt []base.TxnID) {
	payload := wal.AppendRecord(nil, rec)
	for _, id := range inDoubt {
		payload = codec.AppendUint(payload, uint64(id))
	}
	r.AddRecord(h, lsn, wal.TypeStart, payload)
}

func readInDoubt(d *codec.Decoder) view.List[uint64] {
	var txns []uint64
	for d.Remaining() > 0 {
		txns = append(txns, d.Uint())
	}
	slices.Sort(txns)
	return view.ListOf(slices.Compact(txns)...)
}

// appendRepair appends a repair, which may be nil.
func appendRepair(b []byte, repair *base.Repair) []byte {
	b = codec.AppendBool(b, repair != nil)
	if repair == nil {
		return b
	}
	b = codec.AppendUint(append(b, byte(repair.Leader)), repair.Term)
	b = codec.AppendBool(codec.AppendUint(b, repair.LastIndex), repair.HasDiverged)
	b = codec.AppendUint(b, repair.FirstDiscarded)
	return codec.AppendList(b, repair.DiscardedTerms, codec.AppendUint)
}

func readRepair(d *codec.Decoder, names nodename.Table) (f view.RaftFacts) {
	if !d.Bool() {
		return f
	}
	f.Peer = base.NodeID(d.Byte()).Name(names)
	f.PeerTerm = d.Uint()
	f.RepairedUpTo = d.Uint()
	f.HasDiverged = d.Bool()
	first := d.Uint()
	var discarded []view.EntryID
	for i, term := range codec.List(d, (*codec.Decoder).Uint) {
		discarded = append(discarded, view.EntryID{Index: first + uint64(i), Term: term})
	}
	f.Discarded = view.ListOf(discarded...)
	return f
}

// readPayload reads what follows the usual encoding of e.
func readPayload(d *codec.Decoder, e *effect.Event) {
	_, isScanReply := e.Msg.(*msg.ScanReply)
	vote, isVote := e.Msg.(*raft.RequestVoteReply)
	switch {
	case e.What == effect.Submitted:
		readStatement(d, e)
	case isScanReply:
		readNumPairs(d, e)
	case isVote:
		vote.VotedFor = base.NodeID(d.Byte())
	case e.Point == crashpoint.PrepareSend:
		e.Payload.Plan = readPlan(d, e.Names)
	case e.Point == crashpoint.EntryCommitted:
		e.Payload.Group = base.RangeID(d.Uint()).String()
		e.Payload.Index = d.Uint()
	case e.Record != nil && e.Record.Type() == wal.TypeStart:
		e.Payload.InDoubt = readInDoubt(d)
	case e.Record != nil:
		e.Payload.Raft = readRepair(d, e.Names)
		if d.Remaining() > 0 {
			readOriginal(d, e)
		}
	default:
		readOriginal(d, e)
	}
}
