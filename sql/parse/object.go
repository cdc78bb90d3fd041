package parse

import (
	"fmt"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file parses the statements on databases, schemas, enum types and sequences. They are of the
// kind AlterTable, with the objects in Names and the other clauses in an Object.

// The classes of objects other than tables.
const (
	ClassDatabase = "DATABASE"
	ClassSchema   = "SCHEMA"
	ClassType     = "TYPE"
	ClassSequence = "SEQUENCE"
)

// Object holds the clauses of a statement on an object that is not a table.
type Object struct {
	Verb, Class string // CREATE, ALTER or DROP, and one of the classes
	NewName     Name   // RENAME TO; for SET SCHEMA, only its Schema is set

	Template  string // CREATE DATABASE
	Force     bool   // DROP DATABASE
	IsDropped bool   // in a descriptor: the database, or the schema public, has been dropped

	Labels []string     // CREATE TYPE
	Label  *LabelChange // ALTER TYPE

	Options SequenceOptions
}

// LabelChange is ADD VALUE or RENAME VALUE.
type LabelChange struct {
	New, Other  string
	Place       string // where New goes: BEFORE, AFTER or TO (in place of) Other, or "" for the end
	IfNotExists bool
}

// ObjectOf returns the clauses of a statement on an object that is not a table, or nil.
func ObjectOf(st *Statement) *Object {
	if st.Definition == nil {
		return nil
	}
	return st.object
}

// object parses what follows CREATE, ALTER or DROP, and reports whether that is one of the classes.
func (p *parser) object(st *Statement, verb string) bool {
	class := p.acceptAny(ClassDatabase, ClassSchema, ClassType, ClassSequence)
	if class == "" {
		return false
	}
	o := &Object{Verb: verb, Class: class}
	st.Kind, st.Command, st.object = AlterTable, verb+" "+class, o
	st.forbidsBlock = class == ClassDatabase && verb != "ALTER"
	st.If = verb != "CREATE" && p.acceptPhrase("IF", "EXISTS") ||
		verb == "CREATE" && p.acceptPhrase("IF", "NOT", "EXISTS")
	for more := true; more; more = verb == "DROP" && p.accept(",") {
		st.Names = append(st.Names, p.objectName(o))
	}
	st.Table = st.Names[0]
	switch verb {
	case "CREATE":
		p.storedPrefix(st)
		p.createObject(o)
	case "ALTER":
		p.alterObject(st, o)
	default:
		st.Cascade = p.cascade()
		if class == ClassDatabase && (p.acceptSilently("WITH") || p.peekIs("(")) {
			p.require("(", "FORCE", ")")
			o.Force = true
		}
	}
	return true
}

func (p *parser) objectName(o *Object) Name {
	if p.isStored {
		return p.name(aName)
	}
	if o.Class == ClassType || o.Class == ClassSequence {
		return p.newName()
	}
	if o.Verb == "CREATE" && p.peekIs("AUTHORIZATION") && p.peekSecond().class != tEnd {
		p.require("AUTHORIZATION") // the schema is named after the role
	}
	n := p.name(aName)
	if o.Verb == "CREATE" && strings.ContainsAny(n.Is, "/@#.:") {
		p.failAs(sqlerr.FeatureNotSupported, n.Pos,
			"this name becomes part of keys, so it cannot contain any of / @ # . :")
	}
	return n
}

// storedPrefix parses the part of a stored name that stands for its database and schema.
func (p *parser) storedPrefix(st *Statement) {
	if p.isStored && p.acceptSilently("PREFIX") {
		st.Prefix = p.stringLiteral()
	}
}

func (p *parser) createObject(o *Object) {
	o.IsDropped = p.isStored && p.acceptSilently("DROPPED")
	switch o.Class {
	case ClassDatabase:
		p.databaseOptions(o)
	case ClassSchema:
		if p.acceptSilently("AUTHORIZATION") {
			p.identifier()
		}
		p.rejectAny("statements inside CREATE SCHEMA", "CREATE", "GRANT")
	case ClassType:
		if !p.acceptPhrase("AS", "ENUM") {
			p.rejectOtherForm("user-defined types other than enums")
		}
		o.Labels = p.labels()
	default:
		p.sequenceOptions(&o.Options)
	}
}

func (p *parser) labels() (labels []string) {
	p.require("(")
	for more := !p.peekIs(")"); more; more = p.accept(",") {
		labels = append(labels, p.label())
	}
	p.require(")")
	return labels
}

func (p *parser) label() string {
	const maxLabel = 63
	at, label := p.tok.pos, p.stringLiteral()
	if len(label) > maxLabel || strings.Contains(label, "\x00") {
		p.failAs(sqlerr.InvalidName, at, "a label can have at most %d bytes, and no zero byte", maxLabel)
	}
	return label
}

// databaseOptions parses the options of CREATE DATABASE. Those that would change results are refused.
func (p *parser) databaseOptions(o *Object) {
	for p.acceptSilently("WITH"); p.tok.class != tEnd; {
		option := p.identifier()
		if option == "connection" {
			p.require("LIMIT")
		}
		p.acceptSilently("=")
		p.acceptSilently("-")
		value := p.word(aValue, Word, QuotedName, String, Number)
		switch upper := strings.ToUpper(value); option {
		case "template":
			o.Template = value
		case "encoding":
			if upper != "UTF8" && upper != "UTF-8" && upper != "UNICODE" && upper != "DEFAULT" {
				p.rejectUnsupported("encodings other than UTF-8")
			}
		case "lc_collate", "locale":
			if upper != "POSIX" && upper != "C" && !strings.HasPrefix(upper, "C.") {
				p.rejectUnsupported("collations other than C")
			}
		case "owner", "lc_ctype", "connection", "strategy", "locale_provider", "is_template":
		default:
			p.rejectUnsupported("the option " + option + " of a database")
		}
	}
}

func (p *parser) alterObject(st *Statement, o *Object) {
	hasSchema := o.Class == ClassType || o.Class == ClassSequence
	switch {
	case p.acceptOwner():
		st.Kind, st.object, st.Names = Maintenance, nil, nil
	case hasSchema && p.acceptPhrase("RENAME", "TO"):
		o.NewName = p.newName()
	case hasSchema && p.acceptPhrase("SET", "SCHEMA"):
		o.NewName.Schema = p.name(aName).Is
	case o.Class == ClassType && p.acceptPhrase("ADD", "VALUE"):
		o.Label = &LabelChange{IfNotExists: p.acceptPhrase("IF", "NOT", "EXISTS"), New: p.label()}
		o.Label.Place = p.acceptAny("BEFORE", "AFTER")
		if o.Label.Place != "" {
			o.Label.Other = p.stringLiteral()
		}
	case o.Class == ClassType && p.acceptPhrase("RENAME", "VALUE"):
		o.Label = &LabelChange{Other: p.stringLiteral(), Place: p.requireAny("TO"), New: p.label()}
	case o.Class == ClassSequence && p.tok.class != tEnd:
		p.sequenceOptions(&o.Options)
	default:
		p.rejectOtherForm("this form of " + st.Command)
	}
}

// acceptOwner parses OWNER TO, which has no effect because every user can do everything.
func (p *parser) acceptOwner() bool {
	if !p.acceptPhrase("OWNER", "TO") {
		return false
	}
	p.identifier()
	return true
}

// grantOnSchema parses GRANT or REVOKE on a schema or a database, and reports whether that was next.
// Dumps have them, and they change nothing for the owner, which every user is.
func (p *parser) grantOnSchema(st *Statement) bool {
	if !p.peekAny("GRANT", "REVOKE") || !grantsOnSchema(p.lexer) {
		return false
	}
	st.Kind, st.Definition = Maintenance, &Definition{Command: strings.ToUpper(p.tok.text)}
	for p.tok.class != tEnd && !p.acceptSilently("ON") {
		p.takeAny()
	}
	p.requiredNames(st, p.requireAny(ClassSchema, ClassDatabase))
	if !p.isWire {
		// If a script lacks the semicolon, its next statement must not be skipped as a part of this one.
		p.grantees(st.Command)
		return true
	}
	for p.tok.class != tEnd {
		p.takeAny()
	}
	return true
}

// grantsOnSchema reports whether the GRANT or REVOKE that a lexer is reading has ON SCHEMA or ON DATABASE.
func grantsOnSchema(ahead lexer) bool {
	for ahead.next(); !ahead.tok.is("ON"); ahead.next() {
		if ahead.tok.class == tEnd || ahead.tok.is(";") {
			return false
		}
	}
	ahead.next()
	return ahead.tok.is(ClassSchema) || ahead.tok.is(ClassDatabase)
}

// grantees parses the roles of a GRANT or a REVOKE, and the options after them.
func (p *parser) grantees(command string) {
	if command == "GRANT" {
		p.require("TO")
	} else {
		p.require("FROM")
	}
	for more := true; more; more = p.accept(",") {
		p.acceptSilently("GROUP")
		p.identifier()
	}
	p.acceptPhrase("WITH", "GRANT", "OPTION")
	if p.acceptPhrase("GRANTED", "BY") {
		p.identifier()
	}
	p.acceptAny("CASCADE", "RESTRICT")
}

// requiredNames parses the schemas or databases of a statement that only requires them to exist.
func (p *parser) requiredNames(st *Statement, class string) {
	st.object = &Object{Class: class}
	for more := true; more; more = p.accept(",") {
		st.Names = append(st.Names, p.name(aName))
	}
}

// userType parses the name of a type that is not built in. A descriptor spells out its labels.
func (p *parser) userType() (t TypeName) {
	if p.isStored && p.peekIs("ENUM") && p.peekSecond().class == String {
		p.require("ENUM")
		return TypeName{Type: types.EnumOf(p.stringLiteral(), p.stringLiteral(), p.labels())}
	}
	var system string
	if system, t.Named = p.qualifiedName("a type"); system != "" && p.isWire {
		p.rejectUnsupported("the types of " + system)
	}
	t.Type.Kind = types.Enum
	if p.peekIs("(") { // an enum has no modifiers
		message := NoTypeInScript(t.Named)
		if p.isWire {
			message = NoTypeOnWire(t)
		}
		p.failAs(sqlerr.UndefinedObject, t.Named.Pos, "%s", message)
	}
	return t
}

// NoTypeInScript returns the message for an unknown type in a script or at the prompt.
func NoTypeInScript(name Name) string {
	return fmt.Sprintf("there is no type %.40s: HELP SQL lists the types", name.Is)
}

// NoTypeOnWire returns PostgreSQL's message for an unknown type.
func NoTypeOnWire(t TypeName) string {
	name := t.Named.Is
	if t.Named.Schema != "" {
		name = t.Named.Schema + "." + name
	}
	if t.Type.Kind == types.Array {
		name += "[]"
	}
	return `type "` + name + `" does not exist`
}
