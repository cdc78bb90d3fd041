package bind

import (
	"strings"

	"conclave/engine"
	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/types"
	"conclave/util/text/lazy"
)

// AdvisoryFunction describes one of the functions on advisory locks.
type AdvisoryFunction struct {
	Mode                   engine.LockMode
	Tries, ForTxn, Unlocks bool
}

var advisoryName = lazy.Regexp(
	`^pg_((try_)?advisory_(xact_)?lock(_shared)?|advisory_unlock(_shared|_all)?)$`)

func isAdvisory(name string) bool {
	return strings.Contains(name, "advisory_") && advisoryName().MatchString(name)
}

// AdvisoryFunctionOf returns the function that an expression with the Op Advisory calls.
func AdvisoryFunctionOf(e *Expr) AdvisoryFunction {
	has := func(part string) bool { return strings.Contains(e.Value.S, part) }
	f := AdvisoryFunction{engine.Exclusive, has("_try_"), has("_xact_"), has("_unlock")}
	if has("_shared") {
		f.Mode = engine.Shared
	}
	return f
}

// advisory binds a function on advisory locks. One bigint or two integers identify the lock.
func (b *binder) advisory(e *parse.Expr, args []*Expr) *Expr {
	integer := types.Of(types.Int4)
	overloads := []*builtin.Func{{Args: []types.Type{bigint}}, {Args: []types.Type{integer, integer}}}
	if !b.env.Postgres {
		overloads[1].Args = []types.Type{bigint, bigint}
	}
	if strings.HasSuffix(e.Name, "_all") {
		overloads = []*builtin.Func{{}}
	}
	result := b.callOneOf(overloads, e.Name, e, args)
	result.Op, result.Func, result.Value, result.Type = Advisory, nil, types.OfText(e.Name), types.Of(types.Void)
	if f := AdvisoryFunctionOf(result); f.Tries || f.Unlocks && len(args) > 0 {
		result.Type = boolean
	}
	b.markVolatile(result)
	return result
}
