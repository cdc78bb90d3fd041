package lang

import (
	"reflect"
	"slices"
	"strings"

	"conclave/engine/operation"
	"conclave/repl/lang/trait"
)

// Row is an entry of the statement table. It describes everything about a statement except its
// execution, which is in package session. The parser, the formatter, the limit checks, HELP and
// completion are all driven by it.
type Row struct {
	// Form is the statement's syntax in the notation of grammar.go, with one line per alternative.
	// It starts with the statement's keyword.
	Form  string
	Also  string   // a synonym of the keyword, or ""
	Words []string // further keywords of the statement that Form does not show
	Stmt  Stmt     // the zero value of its syntax tree node
	Does  Traits   // the statement's traits
	Text  string   // its description in HELP
	// Example is one or two lines that run on a fresh cluster.
	Example string

	Word  string // the first word of Form
	Group Group

	// savedForm, if it is set, is Form with the options that only saved runs need. HELP, completion and errors do
	// not name those.
	savedForm string

	// keys says which keys the statement can access. It is ignored for a row with one of keylessTraits.
	keys keyUse

	syntax      *element   // the grammar after the keyword; nil for customSyntax
	leaves      []*element // the leaves of syntax
	competitors []*element // the possible second words of other statements with the same keyword
}

// writesKeys reports whether the statement writes the keys that it names, as PUT and MSET do.
func (r *Row) writesKeys() bool { return r.Group == GroupData && r.Does.Has(trait.Writes) }

// operation returns the statement's row in the table of operations. That is empty unless the
// statement is a single operation.
func (r *Row) operation() *operation.Descriptor {
	if r.Group != GroupData { // SQL has a DELETE too
		return operation.Of(0)
	}
	return operation.Named(r.Word)
}

// Traits is a set of static properties of a statement: what it can change, when it may run, and how
// BACK, SAVE and EXPLORE treat it.
type Traits uint32

// The traits. Row.Does holds a statement's set.
const (
	// Inspects: changes neither cluster nor sessions, so BACK does not count it.
	Inspects Traits = trait.Inspects
	// Aside: leaves the session's last result, which EXPECT tests, unchanged.
	Aside Traits = trait.KeepsLastResult
	// Outside: uses files or the terminal, so BACK does not replay it.
	Outside Traits = trait.External
	// Compares: tests a result that is already known, so BACK does not replay it.
	Compares Traits = trait.Expects
	// Renews: replaces the cluster and discards all sessions.
	Renews Traits = trait.ReplacesCluster
	// Begins: begins a transaction; rejected in a waiting session or failed transaction.
	Begins Traits = trait.Begins
	// Transactional: runs in a transaction or with autocommit; rejected like Begins.
	Transactional Traits = trait.Transactional
	// Alters: modifies data or tables.
	Alters Traits = trait.Writes
	// Ends: ends a transaction; rejected in a waiting session.
	Ends Traits = trait.Ends
	// Asks: waits for messages between nodes, outside any transaction.
	Asks Traits = trait.AdminOp
	// Unsaved: omitted by SAVE, because it has no effect or its effect is saved separately.
	Unsaved Traits = trait.Unsaved
	// Disks: can change the disk of a node that is down.
	Disks Traits = trait.ChangesDisk
	// Orders: chooses the next event; EXPLORE skips it and tries every order.
	Orders Traits = trait.OrdersEvents
	// Sets: configures the cluster; EXPLORE accepts it only at the start of a script.
	Sets Traits = trait.Configures
	// Steps: emits events that can be run one at a time.
	Steps Traits = trait.Steps
	// Portable: also runs on PostgreSQL and etcd, where all others fail with UNSUPPORTED.
	Portable Traits = trait.Portable
)

// Has reports whether t contains at least one of others.
func (t Traits) Has(others Traits) bool { return t&others != 0 }

// Group is a category of statements in HELP and the manual.
type Group string

// The groups, in HELP order. GroupLook holds the inspection statements.
const (
	GroupData  Group = "Data and transactions"
	GroupFault Group = "Nodes, disks and network"
	GroupTime  Group = "Time"
	GroupLook  Group = "Looking"
	GroupCheck Group = "Checking"
	GroupRest  Group = "The rest"
	GroupSQL   Group = "SQL"
	GroupSaga  Group = "Sagas and services"
)

// title returns the heading under which HELP and the manual list the group.
func (g Group) title() string {
	switch g {
	case GroupLook:
		return "Inspection"
	case GroupRest:
		return "Cluster, settings and files"
	}
	return string(g)
}

// Groups returns the groups in HELP order.
func Groups() []Group {
	return []Group{
		GroupData, GroupFault, GroupTime, GroupLook, GroupCheck, GroupRest, GroupSQL, GroupSaga,
	}
}

// The statement table and its indexes.
var (
	rows       []*Row                    // in HELP order
	byWord     = map[string][]*Row{}     // by first keyword, including synonyms
	byType     = map[reflect.Type]*Row{} // by syntax tree type
	invalidRow = &Row{Does: Inspects | Unsaved}
	getRow     *Row // cached for the fast path of RowOf
	putRow     *Row
	selectRow  *Row
	updateRow  *Row
	beginRow   *Row
	commitRow  *Row
)

func init() {
	byType[reflect.TypeFor[Invalid]()], byType[nil] = invalidRow, invalidRow
	groups := [][]Row{dataRows, faultRows, timeRows, inspectRows, checkRows, clusterRows, sqlRows,
		sagaRows}
	for i, group := range groups {
		for k := range group {
			r := &group[k]
			r.Group = Groups()[i]
			r.Word, _, _ = strings.Cut(r.Form, " ")
			rows = append(rows, r)
			byType[reflect.TypeOf(r.Stmt)] = r
			byWord[r.Word] = append(byWord[r.Word], r)
			if r.Also != "" {
				byWord[r.Also] = append(byWord[r.Also], r)
			}
			r.compile()
		}
	}
	for _, r := range rows {
		for _, o := range byWord[r.Word] {
			if o != r && o.syntax != nil {
				r.competitors = append(r.competitors, o.syntax.first...)
			}
		}
		r.competitors = slices.Clip(r.competitors) // writers append to it, and must not share the array
	}
	getRow, putRow = byType[reflect.TypeFor[Get]()], byType[reflect.TypeFor[Put]()]
	selectRow = byType[reflect.TypeFor[Select]()]
	updateRow = byType[reflect.TypeFor[Update]()]
	beginRow, commitRow = byType[reflect.TypeFor[Begin]()], byType[reflect.TypeFor[Commit]()]
}

// RowOf returns the table row of a statement. The row of an Invalid has an empty Word.
func RowOf(s Stmt) *Row {
	switch s.(type) {
	case Put: // the common case
		return putRow
	case Get:
		return getRow
	case Select:
		return selectRow
	case Update:
		return updateRow
	case Begin:
		return beginRow
	case Commit:
		return commitRow
	}
	r := byType[reflect.TypeOf(s)]
	if r == nil {
		panic("lang: " + reflect.TypeOf(s).String() + " is not a statement")
	}
	return r
}

// Rows returns the statement table in HELP order.
func Rows() []*Row { return slices.Clone(rows) }

// Keywords returns the words that can start a statement, in HELP order.
func Keywords() []string {
	words := make([]string, 0, len(byWord))
	for _, r := range rows {
		if isFirstOfWord := byWord[r.Word][0] == r; isFirstOfWord {
			words = append(words, r.Word)
		}
		if r.Also != "" {
			words = append(words, r.Also)
		}
	}
	return words
}
