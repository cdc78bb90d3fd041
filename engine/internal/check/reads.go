package check

import "conclave/engine/cycles"

// checkReads finds reads that no serial order can explain: of an uncommitted write (anomaly G1a),
// and of a value that its writer later overwrote (G1b). They count even if the reader aborted,
// because its client saw them.
func (an *analysis) checkReads() {
	for reader := range int32(len(an.txns)) {
		an.eachRead(reader, func(obs *observation) {
			writer, known := an.txnIndex(obs.Txn)
			switch {
			// Nothing was read, or the writer may have run before the history began.
			case obs.missing, !known && an.partial:
			case !known:
				an.report(G1a, dependency(an.addUnknownTxn(obs.Txn), reader, obs.key, cycles.WR))
			case !an.txns[writer].committed:
				an.report(G1a, dependency(writer, reader, obs.key, cycles.WR))
			case an.isIntermediate(writer, obs):
				an.report(G1b, dependency(writer, reader, obs.key, cycles.WR))
			}
		}, nil)
		an.checkOwnReads(reader)
	}
}

// addUnknownTxn adds a placeholder for a transaction that was never begun.
func (an *analysis) addUnknownTxn(id uint64) int32 { return an.appendTxn(&Txn{ID: id}) }

// isIntermediate reports whether the value read is not writer w's last write of the key.
func (an *analysis) isIntermediate(w int32, obs *observation) bool {
	last := an.lastWrite(w, obs.key)
	return last != nil && !an.ops[last.op].wrote(obs.value, obs.none)
}

// checkOwnReads checks that a transaction reads its own writes. A violation is reported as an
// anti-dependency of the transaction on itself.
func (an *analysis) checkOwnReads(t int32) {
	if len(an.writesOf(t)) == 0 {
		return
	}
	miss := func(key int32) { an.report(GSingle, dependency(t, t, key, cycles.RW)) }
	checkRead := func(read *op, at int32) {
		if w := an.ownWrite(t, at, read.key); w != nil && !w.wrote(read.value, read.none) {
			miss(read.key)
		}
	}
	ops, first := an.opsOf(t)
	for i := range ops {
		o, at := &ops[i], first+int32(i)
		switch o.Kind {
		case Write, Delete:
			an.lastOwnWrite[o.key] = at + 1
		case Read:
			checkRead(o, at)
		case Scan:
			from, to := an.keysIn(&an.scans[o.key].Range)
			results := an.scans[o.key].results
			rest := results
			for _, last := range an.writesIn(t, from, to) {
				key := an.ops[last.op].key
				for len(rest) > 0 && rest[0].key < key {
					rest = rest[1:]
				}
				w := an.ownWrite(t, at, key)
				if w != nil && w.Kind == Write && (len(rest) == 0 || rest[0].key != key) {
					miss(key)
				}
			}
			for k := range results {
				checkRead(&results[k], at)
			}
		}
	}
}

// wrote reports whether the write o produced the given value.
func (o *op) wrote(value uint64, none bool) bool {
	return none == (o.Kind == Delete) && (none || value == o.value)
}
