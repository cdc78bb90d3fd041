// Package builtin holds the SQL functions, operators and aggregates, and the environment in which a
// session evaluates them.
package builtin

import (
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"time"

	"conclave/sql/params"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Env holds the dialect and settings of a session. The zero value is conclave's dialect.
type Env struct {
	Postgres bool
	// IsClient is set for a connection to the server. Its scans are read in pages, so that other
	// connections run in between.
	IsClient bool

	// Database is the prefix of the names in the session's database; see package schema.
	Database     string
	DatabaseName string // by which the session has reached it
	// SearchPath lists the schemas in which a name is looked up. nil is User and then public.
	SearchPath []string
	// CatalogPosition is that of pg_catalog in the search path, from 1. It is 0 if that omits it.
	CatalogPosition int
	User            string
	// SkipsForeignKeys is set by session_replication_role = replica.
	SkipsForeignKeys bool
	HasISOIntervals  bool             // IntervalStyle is iso_8601
	Zone             *time.Location   // nil is UTC
	Clock            func() time.Time // nil uses the simulation's virtual time
	Random           func() uint64    // nil draws from Context.Seed
	// Poll is called every few thousand rows of a computation. An error ends the statement.
	Poll func() error
	// Functions returns the overloads of a name, or nil. They hide the built-in ones.
	Functions func(name string) []*Func
	// Virtual returns a table that is computed, or nil.
	Virtual func(schema, name string) *Virtual
}

// Schemas returns the search path.
func (e *Env) Schemas() []string {
	if e.SearchPath == nil {
		return []string{e.User, schema.Public}
	}
	return e.SearchPath
}

// Virtual is a table that is computed when it is read.
type Virtual struct {
	Columns []schema.Column
	Rows    func() []types.Row
	// Omits reports whether PostgreSQL has rows with a value in a column, and the table lacks them. It may be nil.
	Omits func(column, value string) bool
}

// Context is what a function can use besides its arguments.
type Context struct {
	*Env
	TxnStart, StatementStart int64   // in microseconds since 2000-01-01
	Seed                     *uint64 // the state of the generator
	TxnID                    uint64
	Isolation                string // the transaction's level, as PostgreSQL names it
	Poller                   Poller // may be nil
	work                     int    // the steps since the latest poll
	// lastMatcher is the latest regular expression, which the next row is likely to need again.
	lastMatcher *matcher
}

// random returns the next random number. The generator is SplitMix64 (Steele, Lea and Flood 2014).
func (c *Context) random() uint64 {
	if c.Random != nil {
		return c.Random()
	}
	*c.Seed += 0x9e3779b97f4a7c15
	z := (*c.Seed ^ *c.Seed>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

type (
	value = types.Value
	// body implements a function. It gets the values of the arguments, by convention named a.
	body = func(*Context, []value) (value, *sqlerr.Error)
)

// Func is one overload of a function or operator.
type Func struct {
	Args         []types.Type // the zero Type accepts any
	Result       types.Type
	Variadic     bool // the last argument can repeat
	CalledOnNull bool // otherwise a NULL argument gives NULL
	Volatile     bool // equal arguments can give different results within a statement
	Call         func(*Context, []types.Value) (types.Value, *sqlerr.Error)
	// TakesInt4 says that the bigint parameters are of the type integer in the postgres dialect. They are wider
	// for the sake of conclave's dialect, in which INT has 64 bits.
	TakesInt4 bool
	// UsesOutputFormat says that, in PostgreSQL, a setting or the label of an enum can change the result.
	UsesOutputFormat bool
	// ChangedIn is the latest version of schema.Table.ExpressionsVersion that has changed the result, or 0.
	ChangedIn int

	// lacked has the overloads of the same name that only PostgreSQL has.
	lacked []*Func
}

// Arg returns the type of the ith argument.
func (f *Func) Arg(i int) types.Type { return f.Args[min(i, len(f.Args)-1)] }

// trait sets a property of all the overloads of one call of def.
type trait func(*Func)

func usesOutputFormat(f *Func) { f.UsesOutputFormat = true }
func changedInV2(f *Func)      { f.ChangedIn = schema.ExpressionsV2 }

// usesUnicode marks a function whose result changes with the tables of package unicode.
func usesUnicode(f *Func) { f.ChangedIn = schema.ExpressionsV3 }

// registry holds the overloads of each name.
type registry map[string][]*Func

// def defines an overload for each of the space-separated names. The signature is "arguments >
// result" in PostgreSQL's short type names, such as "text int8 > text". Arguments in brackets are
// optional; "any" accepts every type, and "array" every array; _int8 is bigint[]; "..." repeats the
// last one. Write "int" for an argument that is an integer in PostgreSQL; see Func.TakesInt4. def returns
// the overload with all the arguments.
func (r registry) def(names, signature string, call body, traits ...trait) (f *Func) {
	args, result, _ := strings.Cut(signature, "> ")
	f = &Func{Result: typeNamed(result), Call: call}
	add := func() {
		for _, set := range traits {
			set(f)
		}
		for name := range strings.FieldsSeq(names) {
			r[name] = append(r[name], f)
		}
	}
	for arg := range strings.FieldsSeq(args) {
		if arg[0] == '[' {
			add()
			f = &Func{Args: slices.Clone(f.Args), Result: f.Result, TakesInt4: f.TakesInt4, Call: call}
		}
		switch name := strings.Trim(arg, "[]"); name {
		case "...":
			f.Variadic = true
		case "int":
			f.Args = append(f.Args, types.Of(types.Int))
			f.TakesInt4 = true
		default:
			f.Args = append(f.Args, typeNamed(name))
		}
	}
	add()
	return f
}

// typeNamed returns the type with a short name such as int8, or _int8 for its array. Any other name
// gives the zero Type.
func typeNamed(name string) types.Type {
	if elem, is := strings.CutPrefix(name, "_"); is {
		return types.ArrayOf(typeNamed(elem).Kind)
	}
	for k := types.Int; k <= types.Enum; k++ {
		if k.ShortName() == name {
			return types.Of(k)
		}
	}
	return types.Type{}
}

// functions returns the built-in functions, which are registered on first use.
var functions = sync.OnceValue(func() registry {
	r := registry{}
	r.defineText()
	r.defineHashes()
	r.definePatterns()
	r.defineMath()
	r.defineTimeOperators()
	r.defineTime()
	r.defineFormats()
	r.defineJSON()
	r.defineJSONB()
	r.defineRegexps()
	r.defineFloats()
	r.defineArrays()
	r.defineInet()
	r.defineConversions()
	r.defineSets()
	r.defineSystem()
	return r
})

// Overloads returns the functions or operators with a name.
func (e *Env) Overloads(name string) []*Func {
	if e.Defines(name) {
		return e.Functions(name)
	}
	return functions()[name]
}

// Defines reports whether a function is the environment's own, and not built in.
func (e *Env) Defines(name string) bool { return e.Functions != nil && e.Functions(name) != nil }

// Cast is types.Cast under a session's TimeZone and IntervalStyle.
func Cast(env *Env, v types.Value, to types.Type, explicit bool) (types.Value, *sqlerr.Error) {
	if env.HasISOIntervals && to.Scalar().Kind.IsString() {
		v = v.WithISOIntervals()
	}
	return types.Cast(v, to, explicit, env.Zone)
}

// Choose returns the overload that needs the smallest implicit casts of the arguments, or nil.
func Choose(overloads []*Func, args []types.Type) (best *Func) {
	least := 0
	for _, f := range overloads {
		if cost := f.cost(args); cost >= 0 && (best == nil || cost < least) {
			best, least = f, cost
		}
	}
	return best
}

// cost measures the casts that a call needs. It is negative if the call is impossible.
func (f *Func) cost(args []types.Type) (cost int) {
	if len(args) < len(f.Args) || len(args) > len(f.Args) && !f.Variadic {
		return -1
	}
	for i, have := range args {
		switch want := f.Arg(i); {
		case want.Kind == types.Null, want == types.Of(types.Array) && have.Kind == types.Array:
			// A parameter that accepts any type costs more than a cast between related types.
			cost += 20
		// The kind Null marks an argument of unknown type, such as a quoted literal. It prefers the
		// type of the other operand, which is free, and then text.
		case have.Kind == types.Null && len(args) == 2 && want.Kind == args[1-i].Kind:
		case have.Kind == types.Null && len(args) == 2 && want.Kind == args[1-i].Elem && i == 1:
		case have.Kind == types.Null && want.Kind == types.Text:
			cost++
		case have.Kind == types.Null:
			cost += types.Distance(types.Null, want.Kind)
		case types.CoercionOf(have, want) != types.Implicit:
			return -1
		case have.Kind == types.Array:
			cost += types.Distance(have.Elem, want.Elem)
		case have.Kind.Class() == types.Int && want.Kind.Class() == types.Int &&
			have.Kind != want.Kind:
			// The narrowest integer type that fits wins.
			cost += int(want.Size())
		default:
			cost += types.Distance(have.Kind, want.Kind)
		}
	}
	return cost
}

func (r registry) defineSystem() {
	constant := func(names, signature, text string) {
		for name := range strings.FieldsSeq(names) {
			r.def(name, signature, func(c *Context, _ []value) (value, *sqlerr.Error) {
				if c.Defines(name) { // a default is bound without the functions of the connection
					return c.Functions(name)[0].Call(c, nil)
				}
				return types.OfText(text), nil
			})
		}
	}
	constant("version", "> text", "PostgreSQL 15.0 (conclave)")
	constant("current_schema", "> name", schema.Public)
	constant("current_database current_catalog current_user session_user user current_role",
		"> name", "conclave")
	r.def("random", "> float8", func(c *Context, _ []value) (value, *sqlerr.Error) {
		// 53 random bits fill the mantissa of a number in [0, 1).
		return types.OfReal(float64(c.random()>>11) / (1 << 53)), nil
	}).Volatile = true
	r.def("gen_random_uuid uuid_generate_v4", "> uuid",
		func(c *Context, _ []value) (value, *sqlerr.Error) {
			var b [16]byte
			binary.BigEndian.PutUint64(b[:], c.random()&^0xf000|0x4000) // version 4
			// The top bits 10 are the UUID's variant.
			binary.BigEndian.PutUint64(b[8:], c.random()>>2|1<<63)
			return types.OfUUID(b), nil
		}).Volatile = true
	r.def("txid_current pg_current_xact_id", "> int8",
		func(c *Context, _ []value) (value, *sqlerr.Error) { return types.OfInt(int64(c.TxnID)), nil })
	r.def("current_setting", "text [bool] > text", currentSetting)
}

// currentSetting implements current_setting where the binder has no connection. Defaults and CHECK
// constraints are bound once for all connections, and get the setting of the one that evaluates them.
func currentSetting(c *Context, a []value) (value, *sqlerr.Error) {
	if c.Defines("current_setting") {
		return c.Functions("current_setting")[0].Call(c, a)
	}
	p, err := params.Find(a[0].S)
	switch {
	case p.Name == "transaction_isolation":
		return text(c.Isolation)
	case strings.Contains(p.Name, "."): // only a connection can define a custom parameter
		err = params.ErrUnknown(a[0].S)
	}
	return SettingResult(p.Default, err, a)
}

// SettingResult returns the result of current_setting for its arguments, and the result of the lookup.
func SettingResult(setting string, err *sqlerr.Error, args []types.Value) (types.Value, *sqlerr.Error) {
	mayBeMissing := len(args) > 1 && args[1].IsTrue()
	if mayBeMissing && err != nil && err.State != sqlerr.FeatureNotSupported {
		return value{}, nil
	}
	return types.OfText(setting), err
}
