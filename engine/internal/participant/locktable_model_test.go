package participant

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/util/testutil/testsize"
)

// access is what a transaction wants or holds at a key, weakest first.
type access int

const (
	accessRead access = iota + 1 // holds nothing once it is served
	accessShared
	accessExclusive
	accessIntent
)

type modelRequest struct {
	txn      base.TxnID
	priority base.Priority
	wants    access
}

// modelKey states the rules L1, L7 and L10 for one key, as a list of waiters.
type modelKey struct {
	holders map[base.TxnID]access
	queue   []modelRequest
}

// add queues a request behind its own priority, or an upgrade ahead of it.
func (k *modelKey) add(r modelRequest) {
	isUpgrade := k.holders[r.txn] != 0
	at := 0
	for at < len(k.queue) && (k.queue[at].priority > r.priority || k.queue[at].priority == r.priority && !isUpgrade) {
		at++
	}
	k.queue = slices.Insert(k.queue, at, r)
}

func (k *modelKey) cancel(txn base.TxnID) {
	k.queue = slices.DeleteFunc(k.queue, func(r modelRequest) bool { return r.txn == txn })
}

// waitsFor returns the transactions that block the request at position i.
func (k *modelKey) waitsFor(i int) (ids []base.TxnID) {
	r := k.queue[i]
	weakestConflict := map[access]access{
		accessRead: accessIntent, accessShared: accessExclusive, accessExclusive: accessShared, accessIntent: accessShared,
	}[r.wants]
	for id, held := range k.holders {
		if id != r.txn && held >= weakestConflict {
			ids = append(ids, id)
		}
	}
	if ids == nil && r.wants == accessShared && k.holders[r.txn] == 0 {
		for _, ahead := range k.queue[:i] {
			if ahead.wants >= accessExclusive {
				ids = append(ids, ahead.txn)
			}
		}
	}
	slices.Sort(ids)
	return ids
}

type lockModel map[string]*modelKey

// serveOne serves the first request of a key that nothing blocks, and returns its transaction or 0.
func (m lockModel) serveOne() base.TxnID {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		k := m[key]
		for i, r := range k.queue {
			if k.waitsFor(i) != nil {
				continue
			}
			k.cancel(r.txn)
			for _, other := range m {
				if r.wants == accessIntent && other.holders[r.txn] != 0 {
					other.holders[r.txn] = accessShared // a read intent (P2.6)
				}
			}
			if r.wants != accessRead {
				k.holders[r.txn] = max(k.holders[r.txn], r.wants)
			}
			return r.txn
		}
	}
	return 0
}

func (m lockModel) isWaiting(txn base.TxnID) bool {
	for _, k := range m {
		if slices.ContainsFunc(k.queue, func(r modelRequest) bool { return r.txn == txn }) {
			return true
		}
	}
	return false
}

func (m lockModel) isPrepared(txn base.TxnID) bool {
	for _, k := range m {
		if k.holders[txn] == accessIntent {
			return true
		}
	}
	return false
}

// randomMessage returns the next message of a transaction, and applies it to the model.
func (m lockModel) randomMessage(random *rand.Rand, from msg.Header, seq uint64) (out msg.Message, ends bool) {
	txn, key := from.Txn, string(rune('a'+random.IntN(len(m))))
	k := m[key]
	request := func(wants access) { k.add(modelRequest{txn, from.Priority, wants}) }
	switch n := random.IntN(20); {
	case n < 2 || m.isPrepared(txn) && n < 10:
		out, ends = &msg.Release{}, true
		if m.isPrepared(txn) {
			out = &msg.Abort{}
		}
		for _, k := range m {
			k.cancel(txn)
			delete(k.holders, txn)
		}
	case m.isPrepared(txn):
		return nil, false
	case n < 5: // cancels a waiting LOCK or read, and releases or downgrades the key (L8)
		for _, k := range m {
			k.queue = slices.DeleteFunc(k.queue, func(r modelRequest) bool { return r.txn == txn && r.wants != accessIntent })
		}
		keepsShared := n == 4
		out = &msg.Unlock{Seq: seq, Key: key, Shared: keepsShared}
		if keepsShared && k.holders[txn] != 0 {
			k.holders[txn] = accessShared
		} else {
			delete(k.holders, txn)
		}
	case m.isWaiting(txn):
		return nil, false
	case n < 7:
		out = &msg.Read{Seq: seq, Key: key, ReadTS: 2}
		request(accessRead)
	case n < 9:
		out = &msg.Prepare{Start: 1, Writes: []base.Write{{Key: key, CheckTS: 1}}}
		request(accessIntent)
	case n < 16:
		out = &msg.Lock{Seq: seq, Key: key, Shared: true}
		request(accessShared)
	default:
		out = &msg.Lock{Seq: seq, Key: key}
		request(accessExclusive)
	}
	*out.Head() = from
	return out, ends
}

// describe prints the holders of a key, and its waiters with their wait-for edges.
func (k *modelKey) describe() string {
	text := fmt.Sprint(k.holders)
	for i, r := range k.queue {
		text += fmt.Sprint(" ", r.txn, k.waitsFor(i))
	}
	return text
}

// describeEntry is modelKey.describe for the lock table.
func describeEntry(p *Participant, key string) string {
	entry, holders := new(lockEntry), map[base.TxnID]access{}
	if rec := p.keys.Find(key); rec != nil && entryOf(rec) != nil {
		entry = entryOf(rec)
	}
	for _, h := range entry.holds {
		holders[h.owner.id] = accessShared
		if entry.exclusive {
			holders[h.owner.id] = accessExclusive
		}
	}
	for _, t := range entry.readers {
		holders[t.id] = accessShared
	}
	if entry.intent != nil {
		holders[entry.intent.id] = accessIntent
	}
	text := fmt.Sprint(holders)
	for w := entry.queue.Front(); w != nil; w = w.Next() {
		var ids []base.TxnID
		p.locks.edges(w.Value, func(id base.TxnID, _ base.NodeID) { ids = append(ids, id) })
		slices.Sort(ids)
		text += fmt.Sprint(" ", w.Value.m.Head().Txn, ids)
	}
	return text
}

// holdsOfAllKeys is Holds by a scan of the keys.
func holdsOfAllKeys(p *Participant) (list []Hold) {
	p.keys.Ascend(p.Span, func(rec *record) bool {
		if entryOf(rec) != nil {
			list = append(list, holdsOf(rec)...)
		}
		return true
	})
	return list
}

// servedBy returns the transactions whose request a step has answered.
func servedBy(out *effect.List) (ids []base.TxnID) {
	for _, e := range out.Effects {
		switch e.Msg.(type) {
		case *msg.LockReply, *msg.ReadReply, *msg.Vote:
			if e.Kind == effect.Send { // other effects may keep the Msg of an earlier step
				ids = append(ids, e.Msg.Head().Txn)
			}
		}
	}
	slices.Sort(ids)
	return ids
}

// After every message, the participant has answered the same requests as the model, and has the same
// holders, queues and wait-for edges.
func TestLockTableAgainstAListOfWaiters(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Pick[uint64](100, 1500) {
		random := rand.New(rand.NewPCG(seed, 0))
		p, out := newParticipant()
		model, lastTxn := lockModel{}, base.TxnID(0)
		for _, key := range []string{"a", "b"}[:1+random.IntN(2)] {
			model[key] = &modelKey{holders: map[base.TxnID]access{}}
		}
		clients := make([]msg.Header, 3+random.IntN(5))
		var history []string
		for seq := uint64(1); seq <= 150; seq++ {
			from := &clients[random.IntN(len(clients))]
			if from.Txn == 0 {
				lastTxn++
				*from = head(lastTxn)
				from.Priority = base.Priority(random.IntN(3) - 1)
			}
			m, ends := model.randomMessage(random, *from, seq)
			if m == nil {
				continue
			}
			history = append(history, fmt.Sprint(from.Txn, " ", from.Priority, " ", msg.Text(m, "")))
			if ends {
				from.Txn = 0
			}
			out.Effects = out.Effects[:0]
			p.Receive(m, out)
			var served []base.TxnID
			for txn := model.serveOne(); txn != 0; txn = model.serveOne() {
				served = append(served, txn)
			}
			slices.Sort(served)
			got, want := fmt.Sprint("served ", servedBy(out)), fmt.Sprint("served ", served)
			for key, k := range model {
				got, want = got+"\n"+key+": "+describeEntry(p, key), want+"\n"+key+": "+k.describe()
			}
			got, want = fmt.Sprint(got, "\n", p.Holds()), fmt.Sprint(want, "\n", holdsOfAllKeys(p))
			if got != want {
				t.Fatalf("seed %d:\n%s\n\ngot %s\n\nwant %s", seed, strings.Join(history, "\n"), got, want)
			}
		}
	}
}
