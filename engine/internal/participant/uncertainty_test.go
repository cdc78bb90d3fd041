package participant

import (
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
)

// A read fails at the first key that it covers and that has a version in its uncertainty interval (rule
// K5 in protocol.md). A scan covers neither the keys after its limit nor those that it has written.
func TestUncertaintyAgreesWithModel(t *testing.T) {
	keys := []string{"a", "b", "c", "d"}
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 1))
		p, out := newParticipant()
		scan := &msg.Scan{ReadTS: 4, UncertaintyLimit: base.TS(3 * random.IntN(3)), Limit: random.IntN(3)}
		var failures []msg.Reason
		found, end := 0, ""
		for _, key := range keys {
			var want msg.Reason
			for ts := base.TS(3); ts <= 7; ts++ {
				if random.IntN(4) > 0 {
					continue
				}
				p.keys.Install(p.keys.Ensure(key), base.Version{TS: ts, Txn: base.TxnID(ts)}, 0)
				if scan.ReadTS < ts && ts <= scan.UncertaintyLimit {
					want = msg.Reason{Code: msg.Uncertain, Key: key, Txn: base.TxnID(ts), TS: ts, ReadTS: 4}
				}
			}
			p.tryRead(&msg.Read{Key: key, ReadTS: 4, UncertaintyLimit: scan.UncertaintyLimit}, out)
			reply := out.Effects[len(out.Effects)-1].Msg.(*msg.ReadReply)
			if reply.Failure != want {
				t.Fatalf("seed %d: the read of %s has %+v, want %+v", seed, key, reply.Failure, want)
			}
			if random.IntN(4) == 0 {
				scan.OwnWrites = append(scan.OwnWrites, key)
			} else if want.Code != msg.None {
				failures = append(failures, want)
			}
			if rec := p.keys.Find(key); rec != nil && !rec.PackedAt(4).IsAbsent() {
				if found++; found == scan.Limit {
					end = key
				}
			}
		}
		if _, hasMore, _ := p.scanPairs(scan, out); hasMore {
			failures = slices.DeleteFunc(failures, func(r msg.Reason) bool { return r.Key > end })
		}
		p.tryScan(scan, out)
		reply, want := out.Effects[len(out.Effects)-1].Msg.(*msg.ScanReply), append(failures, msg.Reason{})[0]
		if reply.Failure != want || want.Code != msg.None && (reply.Pairs != nil || reply.More) {
			t.Fatalf("seed %d: the scan %+v has %+v, want %+v", seed, scan, reply, want)
		}
	}
}
