package wal

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
)

// Type identifies the kind of a record. The values are part of the on-disk format.
type Type uint8

// The record types. The anchor is the replicated range that holds a transaction's record.
const (
	TypeStart Type = 1 + iota
	TypePrepared
	TypeCommit
	TypeCommitted
	TypeAborted
	TypeEnd
	TypeSplit
	TypeAdoptRange
	TypePrecommitted
	TypeRaftEntry
	TypeTerm
	TypeSnapshot
	TypeNoOp
	TypeMembers
	TypeAnchorCommit
	TypeAnchorEnd
	TypePreparedTxn
	TypePreparing
	TypeAbort
	TypeAbortEnd
	typeLimit
)

// recordTypes holds the name of each Type, and a function that returns an empty record of it.
var recordTypes = [typeLimit]struct {
	name  string
	empty func() Record
}{
	TypeStart:        {view.RecordStart, func() Record { return new(Start) }},
	TypePrepared:     {view.RecordPrepared, func() Record { return new(Prepared) }},
	TypeCommit:       {view.RecordCommit, func() Record { return new(Commit) }},
	TypeCommitted:    {view.RecordCommitted, func() Record { return new(Committed) }},
	TypeAborted:      {view.RecordAborted, func() Record { return new(Aborted) }},
	TypeEnd:          {view.RecordEnd, func() Record { return new(End) }},
	TypeSplit:        {view.RecordSplit, func() Record { return new(Split) }},
	TypeAdoptRange:   {"RANGE", func() Record { return new(AdoptRange) }},
	TypePrecommitted: {view.RecordPrecommitted, func() Record { return new(Precommitted) }},
	TypeRaftEntry:    {"ENTRY", func() Record { return new(RaftEntry) }},
	TypeTerm:         {view.RecordTerm, func() Record { return new(Term) }},
	TypeSnapshot:     {"SNAPSHOT", func() Record { return new(Snapshot) }},
	TypeNoOp:         {view.RecordNoOp, func() Record { return new(NoOp) }},
	TypeMembers:      {"MEMBERS", func() Record { return new(Members) }},
	TypeAnchorCommit: {view.RecordCommit, func() Record { return new(AnchorCommit) }},
	TypeAnchorEnd:    {view.RecordEnd, func() Record { return new(AnchorEnd) }},
	TypePreparedTxn:  {view.RecordPreparedTxn, func() Record { return new(PreparedTxn) }},
	TypePreparing:    {view.RecordPreparing, func() Record { return new(Preparing) }},
	TypeAbort:        {view.RecordAbort, func() Record { return new(Abort) }},
	TypeAbortEnd:     {view.RecordEnd, func() Record { return new(AbortEnd) }},
}

// String returns the name that tables and JSON show. These names are released and must not change.
func (t Type) String() string {
	if t == 0 || t >= typeLimit {
		return "?"
	}
	return recordTypes[t].name
}

// Record is one entry of the log: a pointer to one of this package's record structs. Appending a
// record that is a field of a larger struct does not allocate.
type Record interface {
	// Type returns the kind of the record.
	Type() Type
	// TxnID returns the transaction that the record belongs to, or 0.
	TxnID() base.TxnID
	// RangeID returns the range that wrote the record, or 0 if a coordinator or the node wrote it.
	RangeID() base.RangeID
	// Detail returns a short description of the remaining fields. Keys and values in it are not
	// escaped.
	Detail(names nodename.Table) string

	appendTo(b []byte) []byte
	decode(d *codec.Decoder)
}

// AppendRecord appends the encoded payload of rec, without its type. Lists are encoded in the given
// order, so the caller must sort them for a canonical encoding.
func AppendRecord(b []byte, rec Record) []byte { return rec.appendTo(b) }

// DecodeRecord decodes the output of AppendRecord, and resets d to do so. For any input it returns
// a record or an error, and allocates at most a small multiple of the input's length. The record
// does not alias payload.
func DecodeRecord(d *codec.Decoder, t Type, payload []byte) (Record, error) {
	d.Reset(payload, len(payload) <= sharedLimit)
	rec := ReadRecord(d, t)
	if err := d.Done(); err != nil {
		return nil, err
	}
	return rec, nil
}

// ReadRecord decodes a record from the current position of d.
func ReadRecord(d *codec.Decoder, t Type) Record {
	if t == 0 || t >= typeLimit {
		d.Fail(ErrUnknownType)
		// The caller finds the error in d. Any non-nil record spares it a check.
		return new(Start)
	}
	rec := recordTypes[t].empty()
	rec.decode(d)
	return rec
}

// sharedLimit is the largest payload whose decoded strings share one allocation. It bounds the
// memory that one surviving version can keep alive.
const sharedLimit = 256
