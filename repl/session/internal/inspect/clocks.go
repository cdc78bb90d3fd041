package inspect

import (
	"strconv"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
)

// Clocks lists the nodes' clocks.
func (in *Inspector) Clocks(call *stmt.Call, _ lang.Clocks) *result.Error {
	source, clocks := in.Cluster.Clocks()
	t := call.Table("node", "offset", "rate", "physical", "last_ts:n")
	for _, c := range clocks {
		t.Add(c.Node, c.Offset.String(), strconv.Itoa(c.Rate)+"%", timestamp.Millis(c.Physical),
			stmt.OrAbsent(c.LastTS))
	}
	if source == engine.Oracle {
		call.Note("timestamps come from the oracle, not from these clocks")
	}
	return nil
}
