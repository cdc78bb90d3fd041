package inspect

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// This file reads what a summary omits, so that the dashboard can search it.

// KeyNames returns the keys of all of a node's replicas, in order.
func KeyNames(sched *scheduler.Scheduler, name string) (keys []string) {
	n, err := sched.Node(name)
	if err != nil {
		return nil
	}
	for _, r := range appliedStates(sched, n) {
		r.EachKey(func(key string) bool {
			keys = append(keys, key)
			return true
		})
	}
	// A replica that has yet to apply a split shares its keys with the replica of the right half.
	slices.Sort(keys)
	return slices.Compact(keys)
}

// KeysByName returns some keys of a node with all their versions, and the locks on those keys. As
// in ReplicaSummary, only a serving participant has locks.
func KeysByName(
	sched *scheduler.Scheduler, name string, names []string,
) (keys []view.Key, locks []view.Lock) {
	n, err := sched.Node(name)
	if err != nil {
		return nil, nil
	}
	states, serving := appliedStates(sched, n), n.Participants()
	for _, key := range names {
		hasKey := func(r *participant.Participant) bool { return r.Span.Contains(key) }
		at := slices.IndexFunc(states, hasKey)
		if at < 0 {
			continue
		}
		const allVersions = 1 << 30
		k, found := states[at].ViewKey(key, allVersions)
		if !found {
			continue
		}
		keys = append(keys, keyView(n, &k))
		for _, h := range k.Holds {
			if slices.Contains(serving, states[at]) {
				locks = append(locks, lockView(n, &h))
			}
		}
	}
	return keys, locks
}

// LongWriteSets returns, by LSN, all writes of each record whose payload lists only some. It reads
// a node's log from firstLSN on.
func LongWriteSets(
	sched *scheduler.Scheduler, name string, firstLSN uint64,
) map[uint64]view.List[view.Write] {
	n, err := sched.Node(name)
	if err != nil {
		return nil
	}
	log := scheduler.LogOf(n)
	if log == nil {
		return nil
	}
	writeSets := map[uint64]view.List[view.Write]{}
	log.Entries(base.LSN(firstLSN), func(e wal.Entry) bool {
		if writes := wal.WritesOf(wal.Inner(e.Record)); len(writes) > maxPayloadItems {
			writeSets[uint64(e.LSN)] = listOf(writes, writeView)
		}
		return true
	})
	return writeSets
}
