package admin

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
)

// Clock sets the offset and the rate of a node's clock. An omitted one keeps its value.
func (a *Admin) Clock(call *stmt.Call, st lang.Clock) *result.Error {
	source, clocks := a.cluster.Clocks()
	c := engine.ClockView{Node: a.name(st.Node), Rate: 100}
	isNode := func(v engine.ClockView) bool { return v.Node == c.Node }
	if i := slices.IndexFunc(clocks, isNode); i >= 0 {
		c = clocks[i]
	}
	if st.HasOffset {
		c.Offset = st.Offset.D
	}
	if st.HasRate {
		c.Rate = int(st.Rate.V)
	}
	err := a.act(call, func() error { return a.cluster.SetClock(c.Node, c.Offset, c.Rate) })
	if err != nil {
		return err
	}
	call.Tell(describeClock(&c))
	if st.HasOffset && c.Offset != 0 && source == engine.Oracle {
		call.Note("the oracle ignores clocks: see HELP timestamps")
	}
	return nil
}

func describeClock(c *engine.ClockView) string {
	text := "the clock of " + c.Node
	switch {
	case c.Offset > 0:
		text += fmt.Sprintf(" is %v ahead", c.Offset)
	case c.Offset < 0:
		text += fmt.Sprintf(" is %v behind", -c.Offset)
	case c.Rate == 100:
		return text + " is correct"
	}
	if c.Rate == 100 {
		return text
	}
	if c.Offset != 0 {
		text += ", and"
	}
	return text + fmt.Sprintf(" runs at %d%%", c.Rate)
}
