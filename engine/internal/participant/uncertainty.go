package participant

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
)

// Under hybrid logical clocks a read has an uncertainty interval, from its snapshot to its limit
// (rules K5 and K6 in protocol.md). A version in that interval fails the read, and the
// coordinator decides whether to restart it. Under the other sources the limit is 0.

// intentBound returns the start timestamp below which another transaction's intent makes a read
// wait. An intent that began in the uncertainty interval may already have committed in it (K5).
func intentBound(readTS, limit base.TS) base.TS {
	if mutant.Active(mutant.UncertainIntentIgnored) {
		return readTS
	}
	return max(readTS, limit)
}

// isUncertain reports whether the key has a version above readTS and below limit.
func isUncertain(rec *record, readTS, limit base.TS) bool {
	return limit > readTS && rec.PackedAt(limit).TS() > readTS
}

// uncertainty returns the failure of a read for which isUncertain is true.
func uncertainty(rec *record, readTS, limit base.TS) msg.Reason {
	v := rec.PackedAt(limit)
	return msg.Reason{Code: msg.Uncertain, Key: rec.Key, Txn: v.Txn(), TS: v.TS(), ReadTS: readTS}
}

// checkScanUncertainty fails a scan's reply if a key that it covers has an uncertain version.
func (p *Participant) checkScanUncertainty(m *msg.Scan, reply *msg.ScanReply) {
	isCertain := func(rec *record) bool {
		if isUncertain(rec, m.ReadTS, m.UncertaintyLimit) && !isOwnWrite(m, rec.Key) {
			reply.Failure = uncertainty(rec, m.ReadTS, m.UncertaintyLimit)
			reply.Pairs = nil
			reply.Tombstones = nil
			reply.More = false
		}
		return reply.Failure.Code == msg.None
	}
	switch {
	case m.Keys != nil:
		for _, key := range m.Keys {
			if rec := p.keys.Find(key); rec != nil && !isCertain(rec) {
				return
			}
		}
	case reply.More:
		p.keys.Ascend(msg.Covered(m.Span, reply.Pairs, m.Reverse), isCertain)
	default:
		p.keys.Ascend(m.Span, isCertain)
	}
}
