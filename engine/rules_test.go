package engine

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"conclave/engine/internal/vfs/memfs"
	"conclave/engine/tooling"
	"conclave/util/testutil/rulefile"
)

// The files in testdata/rules check the results, the timing and the views of a whole cluster. An
// input is one of these:
//
//	New Replicas=3                 replaces the default cluster; Set changes its settings
//	Begin Node=n2                  begins the next transaction
//	T1 put a 1                     submits an operation and settles; auto in place of T1 autocommits
//	T1 result                      gives the present result of its latest operation
//	KillAt n2 votes.in 1           calls a method of the cluster, its Explorer or its Tooling
//	T1 State, ticket Cancel        calls a method of a transaction, or of the latest ticket
//	LockViews n1 : Key Txn         prints only the given fields of a result
//	try Kill n9                    allows an error, and prints its kind
//
// A hyphen is an empty string. The other inputs are in ruleInputs.
func TestRules(t *testing.T) {
	rulefile.Run(t, "testdata/rules/*.txt", func(t *testing.T) rulefile.Machine {
		return &ruleCluster{t: t, txns: map[string]*Txn{}, tickets: map[string]*Ticket{}}
	})
}

type ruleCluster struct {
	*Cluster
	t        *testing.T
	settings Settings
	txns     map[string]*Txn
	tickets  map[string]*Ticket // by transaction; "ticket" is the latest of all
	err      error              // the latest
	markSeq  uint64             // the length of the trace at the latest mark
	markTime int64
	files    *memfs.FS

	fingerprinter Fingerprinter
	fingerprints  []Fingerprint
}

func (c *ruleCluster) Handle(in rulefile.Input, out *rulefile.Output) {
	text, fields, _ := strings.Cut(strings.Join(in, " "), " : ")
	text, mayFail := strings.CutPrefix(text, "try ")
	if c.Cluster == nil && in[0] != "New" {
		c.create(nil)
	}
	result := c.evaluate(strings.Fields(text))
	if ticket, is := result.(*Ticket); is {
		c.tickets["ticket"] = ticket
		c.Settle(ticket)
		result = resultOf(ticket)
	}
	if err, is := result.(error); is {
		if !mayFail {
			c.t.Errorf("%s: %v", text, err)
		}
		c.err = err
		if fields == "" {
			result = errors.Unwrap(err).Error()
		}
	}
	printResult(result, strings.Fields(fields), out)
	checkBetweenEvents(c.t, c.Cluster)
}

func (c *ruleCluster) create(words []string) {
	o := Options{Trace: 1 << 16, History: true, KeepOutcomes: true, KeepVersions: true}
	setFields(&o, words)
	c.settings = o.Settings
	if o.Dir == "" {
		c.Cluster = newHarness(c.t, o).Cluster
		return
	}
	c.files = cmp.Or(c.files, memfs.New()) // a second New recovers the cluster
	c.Cluster = openIn(c.t, c.files, o)
}

func (c *ruleCluster) evaluate(words []string) any {
	verb, args := words[0], words[1:]
	if input := ruleInputs[verb]; input != nil {
		return input(c, args)
	}
	switch {
	case len(args) == 1 && args[0] == "result":
		return resultOf(c.tickets[verb])
	case verb == "ticket":
		return callMethod(c.tickets[verb], args)
	case verb == "auto":
		c.tickets[verb] = c.SubmitAuto(TxnOptions{}, parseOp(args))
		return c.tickets[verb]
	case c.txns[verb] != nil && opKinds[args[0]] != 0:
		c.tickets[verb] = c.txns[verb].Submit(parseOp(args))
		return c.tickets[verb]
	case c.txns[verb] != nil:
		return callMethod(c.txns[verb], args)
	case reflect.ValueOf(c.Explorer()).MethodByName(verb).IsValid():
		return callMethod(c.Explorer(), words)
	case reflect.ValueOf(c.Tooling()).MethodByName(verb).IsValid():
		return callMethod(c.Tooling(), words)
	}
	return callMethod(c.Cluster, words)
}

// callMethod calls a method of the receiver. It returns the error if there is one, and otherwise
// the first result.
func callMethod(receiver any, words []string) any {
	var args []reflect.Value
	method := reflect.ValueOf(receiver).MethodByName(words[0])
	for _, word := range words[1:] {
		args = append(args, parseValue(word, method.Type().In(len(args))))
	}
	call := method.Call
	if method.Type().IsVariadic() {
		call = method.CallSlice
	}
	results := call(args)
	if len(results) == 0 {
		return nil
	}
	if err, is := results[len(results)-1].Interface().(error); is {
		return err
	}
	return results[0].Interface()
}

var opKinds = map[string]OpKind{
	"get": OpGet, "put": OpPut, "delete": OpDelete, "scan": OpScan, "cput": OpCPut, "incr": OpIncr,
	"lock": OpLock, "commit": OpCommit, "rollback": OpRollback,
	"savepoint": OpSavepoint, "rollback-to": OpRollbackTo, "release": OpRelease,
	"prepare": OpPrepare, "commit-prepared": OpCommitPrepared, "rollback-prepared": OpRollbackPrepared,
}

// parseOp parses a kind, a key, the value of a put, and other fields.
func parseOp(words []string) Op {
	op := Op{Kind: opKinds[words[0]]}
	words = words[1:]
	for _, field := range []*string{&op.Key, &op.Value} {
		if len(words) > 0 && !strings.Contains(words[0], "=") {
			*field = words[0]
			words = words[1:]
		}
	}
	setFields(&op, words)
	return op
}

// setFields assigns words such as Node=n2 to the fields of a struct. A name alone means true.
func setFields(target any, words []string) {
	for _, word := range words {
		name, value, _ := strings.Cut(word, "=")
		field := reflect.ValueOf(target).Elem().FieldByName(name)
		field.Set(parseValue(cmp.Or(value, "true"), field.Type()))
	}
}

var namedValues = map[string]any{
	"-": "", "true": true, "false": false,
	"two-phase": TwoPhase, "basic": BasicTwoPhase, "three-phase": ThreePhase,
	"percolator": Percolator, "none": NoProtocol,
	"read-committed": ReadCommitted, "serializable": Serializable,
	"local": LocalClocks, "hlc": HybridClocks, "truetime": TrueTime,
	"wait-die": WaitDie, "wound-wait": WoundWait, "high": PriorityHigh, "low": PriorityLow,
	"shared": Shared, "exclusive": Exclusive, "nowait": NoWait, "skip": SkipLocked, "timeout": TimeOut,
	"first": FirstPart, "next": NextPart, "ok": DiskOK, "full": DiskFull, "fail": DiskFail,
}

// parseValue parses a value of a type. Commas separate the items of a list and the fields of a
// struct, and bars the lists of a list.
func parseValue(word string, typ reflect.Type) reflect.Value {
	if reflect.TypeOf(namedValues[word]) == typ {
		return reflect.ValueOf(namedValues[word])
	}
	v := reflect.New(typ)
	var err error
	switch {
	case typ == reflect.TypeFor[time.Duration]():
		*v.Interface().(*time.Duration), err = time.ParseDuration(word)
	case typ.Kind() == reflect.Pointer:
		v.Elem().Set(reflect.New(typ.Elem()))
		v.Elem().Elem().Set(parseValue(word, typ.Elem()))
	case typ.Kind() == reflect.Struct:
		setFields(v.Interface(), strings.Split(word, ","))
	case typ.Kind() == reflect.Slice:
		separator := ","
		if typ.Elem().Kind() == reflect.Slice {
			separator = "|"
		}
		for item := range strings.SplitSeq(word, separator) {
			v.Elem().Set(reflect.Append(v.Elem(), parseValue(item, typ.Elem())))
		}
	default:
		_, err = fmt.Sscan(word, v.Interface())
	}
	if err != nil {
		panic(fmt.Sprintf("%s is no %v: %v", word, typ, err))
	}
	return v.Elem()
}

func resultOf(ticket *Ticket) any {
	if !ticket.Done() {
		w, _ := ticket.Waits()
		if w.Txn == 0 {
			return fmt.Sprintf("waits (%s)", w.Reason)
		}
		return fmt.Sprintf("waits for T%d at %s (%s)", w.Txn, w.Key, w.Reason)
	}
	r := ticket.Result()
	switch {
	case r.Err != nil:
		return r.Err
	case r.Found:
		return r.Value
	case r.Pairs != nil:
		return r.Pairs
	}
	return nil
}

// printResult prints each row of a result. A field may be a path, such as Commit.Phases.
func printResult(result any, fields []string, out *rulefile.Output) {
	v := reflect.Indirect(reflect.ValueOf(result))
	switch {
	case result == nil:
		out.Add("ok")
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			printResult(v.Index(i).Interface(), fields, out)
		}
	case len(fields) == 0:
		out.Add("%v", result)
	default:
		var words []string
		for _, path := range fields {
			words = append(words, formatField(v, strings.Split(path, ".")))
		}
		out.Add("%s", strings.Join(words, " "))
	}
}

func formatField(v reflect.Value, path []string) string {
	if len(path) == 0 {
		return cmp.Or(fmt.Sprint(v), "-")
	}
	if v.Kind() != reflect.Slice {
		return formatField(v.FieldByName(path[0]), path[1:])
	}
	items := make([]string, v.Len())
	for i := range items {
		items[i] = formatField(v.Index(i), path)
	}
	return fmt.Sprint(items)
}

// ruleInputs has the inputs of TestRules that are not calls of the API.
var ruleInputs = map[string]func(c *ruleCluster, args []string) any{
	"New": func(c *ruleCluster, fields []string) any {
		c.create(fields)
		return nil
	},
	"Set":         (*ruleCluster).set,
	"Begin":       (*ruleCluster).begin,
	"store":       (*ruleCluster).store,
	"writer":      (*ruleCluster).beginWriter,
	"says":        (*ruleCluster).errorSays,
	"mark":        (*ruleCluster).mark,
	"elapsed":     (*ruleCluster).elapsed,
	"events":      (*ruleCluster).events,
	"sent":        (*ruleCluster).sent,
	"points":      (*ruleCluster).points,
	"stat":        (*ruleCluster).stat,
	"timers":      (*ruleCluster).timers,
	"state":       (*ruleCluster).state,
	"commutes":    (*ruleCluster).commutes,
	"moves":       (*ruleCluster).moves,
	"independent": (*ruleCluster).independent,
	"deliver":     onMessages((*Cluster).Deliver),
	"drop":        onMessages((*Cluster).DropMessage),
	"dup":         onMessages((*Cluster).DuplicateMessage),
	"links": func(c *ruleCluster, _ []string) any {
		_, links := c.Network()
		return links
	},
	"reduce": func(c *ruleCluster, fields []string) any {
		worldOf(c.Cluster).Reductions = tooling.Reductions{On: true}
		setFields(&worldOf(c.Cluster).Reductions, fields)
		return nil
	},
}

func (c *ruleCluster) set(fields []string) any {
	s := c.settings
	setFields(&s, fields)
	err := c.SetSettings(s)
	if err == nil {
		c.settings = s
	}
	return err
}

func (c *ruleCluster) begin(fields []string) any {
	var o TxnOptions
	setFields(&o, fields)
	x, err := c.Begin(o)
	if err == nil {
		c.txns[fmt.Sprint("T", x.ID())] = x
	}
	return err
}

// store commits the value 0 for some keys, in one transaction.
func (c *ruleCluster) store(keys []string) any {
	return c.Update(c.t.Context(), func(x *Txn) error { return putAll(x, keys, "0") })
}

// beginWriter begins a transaction on n2, and writes the value 1 to some keys.
func (c *ruleCluster) beginWriter(keys []string) any {
	x, err := c.Begin(TxnOptions{Node: "n2"})
	if err != nil {
		return err
	}
	c.txns[fmt.Sprint("T", x.ID())] = x
	return putAll(x, keys, "1")
}

func putAll(x *Txn, keys []string, value string) (err error) {
	for _, key := range keys {
		err = cmp.Or(err, x.Put(key, value))
	}
	return err
}

// errorSays returns yes if the latest error has a phrase, and otherwise its message.
func (c *ruleCluster) errorSays(phrase []string) any {
	if message := fmt.Sprint(c.err); !strings.Contains(message, strings.Join(phrase, " ")) {
		return message
	}
	return "yes"
}

// mark sets the moment from which elapsed, events, sent and points count.
func (c *ruleCluster) mark([]string) any {
	c.markSeq = c.TraceTotal()
	c.markTime = c.Now()
	return nil
}

func (c *ruleCluster) elapsed([]string) any { return time.Duration(c.Now() - c.markTime) }

func (c *ruleCluster) sinceMark(isWanted func(TraceView) bool) []TraceView {
	n := int(c.TraceTotal() - c.markSeq)
	return where(c.Trace(n)[:n], isWanted)
}

// events returns the trace events that have one of the given names.
func (c *ruleCluster) events(names []string) any {
	return c.sinceMark(func(v TraceView) bool { return slices.Contains(names, v.Event) })
}

// sent returns the kind and the recipient of each message of the given kinds, or of all.
func (c *ruleCluster) sent(kinds []string) any {
	var list []string
	for _, v := range c.sinceMark(func(v TraceView) bool { return v.EventKind() == TraceSend }) {
		if len(kinds) == 0 || slices.Contains(kinds, v.MessageType()) {
			list = append(list, v.MessageType()+" "+v.Peer)
		}
	}
	return list
}

// points returns the crash points that a node has reached. Numbers select the first and the last.
func (c *ruleCluster) points(args []string) any {
	var list []string
	for _, v := range c.sinceMark(func(v TraceView) bool { return v.EventKind() == TracePoint }) {
		if v.Node == args[0] {
			list = append(list, v.Event)
		}
	}
	first, last := rulefile.Input(args).Number(1), rulefile.Input(args).Number(2)
	return list[max(first-1, 0):cmp.Or(last, len(list))]
}

func (c *ruleCluster) stat(names []string) any {
	var values []int64
	for _, name := range names {
		for _, s := range where(c.Stats(), func(s StatView) bool { return s.Name == name }) {
			values = append(values, s.Value)
		}
	}
	return values
}

// timers returns the timers of a node, with their remaining times. A needed one ends with "!".
func (c *ruleCluster) timers(nodes []string) any {
	var list []string
	for _, timer := range c.Cluster.Tooling().Pending().Timers {
		text := fmt.Sprint(timer.Purpose, " ", time.Duration(timer.Deadline-c.Now()))
		if timer.IsNeeded {
			text += "!"
		}
		if cmp.Or(timer.Node, "-") == nodes[0] {
			list = append(list, text)
		}
	}
	return list
}

// onMessages applies fn to messages in flight, each given as a kind or as KIND>recipient.
func onMessages(fn func(*Cluster, uint64) error) func(*ruleCluster, []string) any {
	return func(c *ruleCluster, names []string) any {
		for _, name := range names {
			var id uint64
			for _, m := range slices.Backward(c.Messages()) {
				if name == m.Kind || name == m.Kind+">"+m.To {
					id, _ = strconv.ParseUint(m.Message[1:], 10, 64)
				}
			}
			if err := fn(c.Cluster, id); err != nil {
				return err
			}
		}
		return nil
	}
}

// moves returns the transitions among which the model checker chooses.
func (c *ruleCluster) moves([]string) any {
	c.Explorer().RunImmediate(func(string) bool { return true })
	return c.describeMoves(c.Explorer().Transitions())
}

// independent returns the transitions that may go first, given the fields of a PendingInput.
func (c *ruleCluster) independent(fields []string) any {
	var pending PendingInput
	setFields(&pending, fields)
	return c.describeMoves(c.Explorer().Independent(&pending))
}

// commutes reports whether an operation of T1 may go first, before a statement that begins later.
func (c *ruleCluster) commutes(op []string) any {
	return c.Explorer().OpIndependent(1, parseOp(op), &PendingInput{Draws: true})
}

// state reports whether the paragraph has seen the fingerprint before, also in another cluster.
func (c *ruleCluster) state(fields []string) any {
	var clients ClientState
	setFields(&clients, fields)
	f := c.fingerprinter.Of(c.Cluster, clients, func(string) bool { return true })
	if slices.Contains(c.fingerprints, f) {
		return "seen"
	}
	c.fingerprints = append(c.fingerprints, f)
	return "new"
}

func (c *ruleCluster) describeMoves(moves []Transition) (list []string) {
	for _, move := range moves {
		text := move.Node + " " + cmp.Or(move.Timer, "sync")
		for _, m := range c.Messages() {
			if m.Message == fmt.Sprint("m", move.Message) {
				text = m.Kind + ">" + m.To
			}
		}
		list = append(list, text)
	}
	slices.Sort(list)
	return list
}
