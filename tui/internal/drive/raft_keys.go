package drive

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/util/text/keyfit"
)

// refitRaftKeys replaces the keys that the engine has cut in the entries of g, so that the legend of
// the Raft view tells them apart. The cards' logs have the whole keys of the latest entries.
func (b *sceneBuilder) refitRaftKeys(g *engine.RaftView) {
	// The legend also has to name the transaction and the action, in 32 cells.
	const keyWidth = 16
	type position struct{ term, index uint64 }
	payloads := map[position]*view.Payload{}
	for i := range b.summaries {
		for k := range b.summaries[i].Log {
			if r := &b.summaries[i].Log[k]; r.Range == g.Range {
				payloads[position{r.Payload.Term, r.Payload.Index}] = &r.Payload
			}
		}
	}
	keys := keyfit.Lazy(func() (keys []string) {
		for _, p := range payloads {
			keys = slices.AppendSeq(keys, recordtext.Keys(p))
		}
		return keys
	})
	for _, replica := range g.Replicas {
		for i := range replica.Log {
			e := &replica.Log[i]
			if p := payloads[position{e.Term, replica.FirstIndex + uint64(i)}]; p != nil {
				e.Action = keys.FitEach(recordtext.WithWholeKeys(e.Action, p), keyWidth)
			}
		}
	}
}
