package transition

import (
	"crypto/sha256"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/sim"
	"conclave/engine/view"
)

// Fingerprinter computes fingerprints: the hashes by which the model checker recognizes a state
// that it has visited. It reuses its buffers between calls.
type Fingerprinter struct {
	// Omitted counts the parts of the history that the last fingerprint left out (history.go). It
	// never decreases along a path, and a state in which it has increased must be checked.
	Omitted int

	canon                    codec.Canonicalizer
	txns                     []check.Txn
	ops                      []check.Op
	resolved, live, detached []base.TS
	liveIDs                  []base.TxnID
	events                   []*sim.Event
	eventTxns                []uint64
}

// State is the input of a fingerprint: a cluster and its clients.
type State struct {
	*scheduler.Scheduler
	ReadOnly  *ReadOnlyTxns               // if nil, the order of read-only transactions is significant
	Users     *view.ClientState           // each client's position in its script, and its results
	MayCrash  func(node string) bool      // reports whether the node can still crash
	Histories func(fn func(s *check.Txn)) // calls fn with the history of each transaction
	// Clients appends the state of the clients with open transactions.
	Clients func(b []byte, n Renamer) []byte
	// KeepsEventOrder makes the order of the pending events significant.
	KeepsEventOrder bool
}

// Renamer maps a transaction ID to its canonical ID in a fingerprint.
type Renamer = func(base.TxnID) base.TxnID

// Fingerprint returns the fingerprint of s. It ignores virtual time and the absolute values of
// event numbers, message numbers, transaction IDs and timestamps, but preserves their order.
// Read-only transactions are ordered only relative to writers, not to each other. The WAL of a
// running node that cannot crash is ignored. The result is meaningful only while the model checker
// chooses the events.
func (f *Fingerprinter) Fingerprint(s *State) view.Fingerprint {
	ids, starts := s.readOnlyTxns()
	rename := newRenamer(ids, s.Users.Txns)
	abstract := s.World.Reductions.On
	f.canon.SetAbstract(abstract)
	f.canon.Reset(rename, starts)
	mayCrash := func(n base.NodeID) bool { return s.MayCrash(s.World.Name(n)) }
	s.World.EncodeState(&f.canon, mayCrash, rename)
	f.canon.AddRaw(func(b []byte) []byte { return s.Clients(b, rename) })
	if s.KeepsEventOrder {
		f.addEventOrder(s)
	}
	f.Omitted = 0
	if abstract {
		f.addAbstractHistory(s)
	} else {
		f.addHistory(s, ids)
	}
	s.encodeUsers(&f.canon)
	sum := sha256.Sum256(f.canon.Bytes())
	return view.Fingerprint(sum[:16])
}

// addHistory adds the whole history. ids lists the read-only transactions, whose order is ignored.
func (f *Fingerprinter) addHistory(s *State, ids []base.TxnID) {
	f.txns = f.txns[:0]
	s.Histories(func(t *check.Txn) {
		if _, readOnly := slices.BinarySearch(ids, base.TxnID(t.ID)); readOnly {
			f.txns = append(f.txns, *t)
			return
		}
		f.canon.AddPart(historyFormat, func(b []byte) []byte { return appendHistory(b, t) })
	})
	for i := range f.txns {
		t := &f.txns[i]
		t.ID = 0 // no other history refers to a read-only transaction, so its ID is irrelevant
		f.canon.AddUnordered(historyFormat, func(b []byte) []byte { return appendHistory(b, t) })
	}
}

// ReadOnlyTxns records the read-only transactions.
type ReadOnlyTxns struct {
	Enabled bool
	ids     []base.TxnID // ascending
	starts  []base.TS
}

// Add records a read-only transaction and its start timestamp.
func (r *ReadOnlyTxns) Add(id base.TxnID, start base.TS) {
	if n := len(r.ids); r.Enabled && (n == 0 || r.ids[n-1] < id) {
		r.ids, r.starts = append(r.ids, id), append(r.starts, start)
	}
}

// readOnlyTxns returns the read-only transactions and their start timestamps. It returns none if
// garbage collection is on, because their order then determines which versions survive (rule G1 in
// protocol.md).
func (s *State) readOnlyTxns() ([]base.TxnID, []base.TS) {
	if s.ReadOnly == nil || !s.World.Shared.Settings.KeepVersions {
		return nil, nil
	}
	return s.ReadOnly.ids, s.ReadOnly.starts
}

// The canonical ID of a writer is its rank among the writers. That of an open read-only transaction
// is openReaderBase plus the index of its client, and that of a finished one is finishedReaderBase
// plus its rank among the read-only transactions.
const (
	finishedReaderBase = 1 << 20
	openReaderBase     = 2 << 20
)

func newRenamer(readers []base.TxnID, clientTxns []uint64) Renamer {
	return func(id base.TxnID) base.TxnID {
		i, readOnly := slices.BinarySearch(readers, id)
		if !readOnly {
			return id - base.TxnID(i)
		}
		if client := slices.Index(clientTxns, uint64(id)); client >= 0 {
			return openReaderBase + base.TxnID(client)
		}
		return finishedReaderBase + base.TxnID(i)
	}
}

// encodeUsers adds the clients, including the AS OF timestamps that they will use. A timestamp that
// has not been allocated yet is encoded as its distance from the last one. A leading byte tells the
// two forms apart: 1 for a distance, 0 for a timestamp.
func (s *State) encodeUsers(canon *codec.Canonicalizer) {
	users, last := s.Users, uint64(s.World.Shared.Oracle.Last())
	for _, ts := range users.AsOf {
		if ts > last {
			canon.AddRaw(func(b []byte) []byte { return codec.AppendUint(append(b, 1), ts-last) })
			continue
		}
		canon.AddPart(timestampFormat, func(b []byte) []byte {
			return codec.AppendUint(append(b, 0), ts)
		})
	}
	canon.AddPart(txnsFormat, func(b []byte) []byte {
		return codec.AppendList(b, users.Txns, codec.AppendUint)
	})
	canon.AddRaw(func(b []byte) []byte { return append(b, users.Text...) })
}

var (
	// A codec.Format decodes a part of the state and encodes it again. The decoder replaces
	// transaction IDs and timestamps with canonical ones on the way.
	historyFormat   = codec.NewFormat(reencodeHistory)
	timestampFormat = codec.NewFormat(func(d *codec.Decoder, b []byte) []byte {
		return codec.AppendUint(append(b, d.Byte()), uint64(d.Snapshot()))
	})
	txnsFormat = codec.NewFormat(func(d *codec.Decoder, b []byte) []byte {
		return codec.AppendList(b, codec.List(d, (*codec.Decoder).Txn),
			func(b []byte, id base.TxnID) []byte { return codec.AppendUint(b, uint64(id)) })
	})
)

// appendHistory appends the part of a transaction's history that CHECK examines.
func appendHistory(b []byte, t *check.Txn) []byte {
	b = append(codec.AppendUint(b, t.ID), byte(t.Level), byte(t.Answer))
	b = codec.AppendUint(codec.AppendUint(b, t.Start), t.Commit)
	b = codec.AppendUint(b, uint64(len(t.Ops)))
	for i := range t.Ops {
		op := &t.Ops[i]
		b = appendVersion(codec.AppendString(append(b, byte(op.Kind)), op.Key), op.From)
		b = codec.AppendUint(b, op.At)
		if op.Kind == check.Scan {
			b = codec.AppendString(codec.AppendString(b, op.Range.Lo), op.Range.Hi)
			b = codec.AppendList(b, op.Found, func(b []byte, i check.Item) []byte {
				return appendVersion(codec.AppendString(b, i.Key), i.Version)
			})
		}
	}
	return b
}

func appendVersion(b []byte, v check.Version) []byte {
	return codec.AppendUint(codec.AppendUint(b, v.Txn), v.TS)
}

// reencodeHistory decodes the output of appendHistory, which renames its IDs and timestamps, and
// appends it again.
func reencodeHistory(d *codec.Decoder, b []byte) []byte {
	version := func(d *codec.Decoder) check.Version {
		return check.Version{Txn: uint64(d.Txn()), TS: uint64(d.TS())}
	}
	t := check.Txn{ID: uint64(d.Txn()), Level: check.Level(d.Byte()), Answer: check.Outcome(d.Byte())}
	t.Start, t.Commit = uint64(d.TS()), uint64(d.TS())
	t.Ops = codec.List(d, func(d *codec.Decoder) check.Op {
		op := check.Op{Kind: check.Kind(d.Byte()), Key: d.String(), From: version(d)}
		op.At = uint64(d.TS())
		if op.Kind == check.Scan {
			op.Range = &check.Range{Lo: d.String(), Hi: d.String()}
			op.Found = codec.List(d, func(d *codec.Decoder) check.Item {
				return check.Item{Key: d.String(), Version: version(d)}
			})
		}
		return op
	})
	return appendHistory(b, &t)
}
