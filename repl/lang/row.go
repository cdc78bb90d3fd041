package lang

import (
	"reflect"
	"slices"
	"strings"
)

// Row has everything about a statement except the function that runs it, which package
// session has. The parser, the canonical text, the limits, HELP and completion follow from it.
type Row struct {
	// Form is how the statement is written, as syntax.go explains; where there are several ways, each
	// on a line of its own. It begins with the statement's word.
	Form  string
	Also  string   // another word for it, or ""
	Words []string // the keywords behind its own, where the form does not name them
	Stmt  Stmt     // what is made of it, without arguments
	Does  Traits
	Text  string // what it does, in a sentence or a few
	// Example is a line or two that work on a fresh cluster.
	Example string

	Word  string // the first of Form
	Group Group

	syntax *element   // of what stands behind its word; nil where its type reads itself
	leaves []*element // the words of that
	rivals []*element // the words with which other statements go on that have the same first word
}

// Traits say what a statement may change, who may run it, and what becomes of it later. They follow
// from the statement alone.
type Traits uint32

// The traits. The journal of package session keeps the first ones with each statement, in a byte.
const (
	Looks    Traits = 1 << iota // it changes neither cluster nor sessions: BACK does not count it
	Aside                       // it leaves the last result of its session alone, for EXPECT
	Outside                     // it has to do with the world outside: it is not run again by BACK
	Compares                    // it is about an answer that is known: likewise
	Renews                      // it makes a fresh cluster, without sessions

	_ // of the journal
	_
	_

	Begins  // a transaction: not where the session waits, nor in a transaction that has failed
	Works   // in a transaction, or as one: the same
	Alters  // data, or tables
	Ends    // a transaction: not where the session waits
	Asks    // it waits for what nodes ask one another, and belongs to no transaction
	Unsaved // SAVE leaves it out: it did nothing, or what stands in the script as well
	Disks   // it may change what is on the disk of a node that is down
	Orders  // it says in which order events come: EXPLORE leaves it out, and tries them all
	Sets    // it says how the cluster is to be: EXPLORE takes it before all others only
	Steps   // it puts events out, which can be carried out one by one

	Portable // it runs on a real database, too; all others answer UNSUPPORTED there
)

// Has reports whether one of the others is among them.
func (t Traits) Has(others Traits) bool { return t&others != 0 }

// Group is a heading of the language: what a statement is for.
type Group string

// The groups, in the order in which HELP lists them.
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

// Groups lists the groups in order.
func Groups() []Group {
	return []Group{
		GroupData, GroupFault, GroupTime, GroupLook, GroupCheck, GroupRest, GroupSQL, GroupSaga,
	}
}

// The table of statements, and the ways into it.
var (
	rows    []*Row                    // in the order in which HELP lists them
	byWord  = map[string][]*Row{}     // those that begin with a keyword, synonyms included
	byType  = map[reflect.Type]*Row{} // by what is made of them
	invalid = &Row{Does: Looks | Unsaved}
	get     *Row // of the statements that long scripts are made of
	put     *Row
	query   *Row
)

func init() {
	byType[reflect.TypeFor[Invalid]()], byType[nil] = invalid, invalid
	groups := [][]Row{dataRows, faultRows, timeRows, lookRows, checkRows, restRows, sqlRows, sagaRows}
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
				r.rivals = append(r.rivals, o.syntax.first...)
			}
		}
		r.rivals = slices.Clip(r.rivals) // each who writes one adds to it
	}
	get, put = byType[reflect.TypeFor[Get]()], byType[reflect.TypeFor[Put]()]
	query = byType[reflect.TypeFor[Select]()]
}

// RowOf is the row of a statement. That of an Invalid has no word.
func RowOf(s Stmt) *Row {
	switch s.(type) {
	case Put: // as nearly always
		return put
	case Get:
		return get
	case Select:
		return query
	}
	r := byType[reflect.TypeOf(s)]
	if r == nil {
		panic("lang: " + reflect.TypeOf(s).String() + " is no statement")
	}
	return r
}

// Rows lists the statements, in the order in which HELP lists them.
func Rows() []*Row { return slices.Clone(rows) }

// Keywords lists the words that begin a statement, in the order in which HELP lists them.
func Keywords() []string {
	var words []string
	for _, r := range rows {
		if !slices.Contains(words, r.Word) {
			words = append(words, r.Word)
		}
		if r.Also != "" {
			words = append(words, r.Also)
		}
	}
	return words
}
