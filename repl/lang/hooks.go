package lang

import "conclave/internal/engineapi/hooktype"

// hooks has the operations that only conclave's own packages use.
type hooks struct{}

// Internal returns those operations. No other module can call it.
func Internal(hooktype.Key) hooks { return hooks{} }

// EndBefore returns the statements that p holds if they end in a bare DO that line does not continue, and
// otherwise nil. A caller that runs each line as a unit runs these first, and then passes line to p.
func (hooks) EndBefore(p *Parser, line string) (stmts []Statement) {
	if p.endsBefore(line) {
		stmts, _ = p.rejectDo(nil)
	}
	return stmts
}
