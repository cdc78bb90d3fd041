package parse

import (
	"cmp"
	"strings"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// SequenceOptions holds the options of CREATE SEQUENCE, ALTER SEQUENCE or an identity column. One
// that is not given is nil or false.
type SequenceOptions struct {
	Type                  *TypeName
	Start, Step, Min, Max *int64
	NoMin, NoMax          bool
	Cycles                *bool
	Restarts              bool
	RestartAt             *int64
	Name                  string // SEQUENCE NAME

	// SetsOwner is set for OWNED BY. Owner is then the table, or has no name for NONE.
	SetsOwner   bool
	Owner       Name
	OwnerColumn Name

	// These occur only in a descriptor.
	Epoch, Offset      int64
	FirstName, Counter string
	Lifetime           Lifetime
	// Kind is the type that AS has given the sequence of a column; see SequenceKind.
	Kind *TypeName
}

// Lifetime says when a sequence that is an object of its own is dropped.
type Lifetime string

// The lifetimes, as a descriptor spells them. The last two are those of a sequence that has been detached
// from a SERIAL or identity column.
const (
	// UntilDropped ends with DROP SEQUENCE, or when the owner is dropped.
	UntilDropped Lifetime = ""
	// WhileUsed also ends with the last default or check that names the sequence.
	WhileUsed Lifetime = "USED"
	// WhileOwned is that of a sequence to which OWNED BY has given a column, so that it needs no user.
	WhileOwned Lifetime = "OWNED"
)

// SequenceKind returns the type that AS has given to the sequence of a column. It is zero while the
// sequence has the type of its column.
func SequenceKind(s *Sequence) types.Kind { return s.kind }

// SetSequenceKind sets the result of SequenceKind.
func SetSequenceKind(s *Sequence, kind types.Kind) { s.kind = kind }

// Applied returns s with the options that are given.
func (o *SequenceOptions) Applied(s Sequence) Sequence {
	s.Start, s.Step = *cmp.Or(o.Start, &s.Start), *cmp.Or(o.Step, &s.Step)
	s.Min, s.HasMin = *cmp.Or(o.Min, &s.Min), o.Min != nil || s.HasMin && !o.NoMin
	s.Max, s.HasMax = *cmp.Or(o.Max, &s.Max), o.Max != nil || s.HasMax && !o.NoMax
	s.Cycles, s.Name = *cmp.Or(o.Cycles, &s.Cycles), cmp.Or(o.Name, s.Name)
	s.Epoch, s.Offset = cmp.Or(o.Epoch, s.Epoch), cmp.Or(o.Offset, s.Offset)
	s.FirstName, s.Counter = cmp.Or(o.FirstName, s.FirstName), cmp.Or(o.Counter, s.Counter)
	return s
}

// NewSequence returns a new sequence with the options. By default it starts at its bound.
func (o *SequenceOptions) NewSequence(identity string) *Sequence {
	s := o.Applied(Sequence{Identity: identity, Start: 1, Step: 1})
	switch {
	case o.Start != nil:
	case s.Step > 0 && s.HasMin:
		s.Start = s.Min
	case s.Step < 0 && s.HasMax:
		s.Start = s.Max
	case s.Step < 0:
		s.Start = -1
	}
	return &s
}

// sequence parses the options of a column's sequence, if there are any.
func (p *parser) sequence(identity string) *Sequence {
	var o SequenceOptions
	if p.acceptSilently("(") {
		p.sequenceOptions(&o)
		p.require(")")
	}
	if p.isStored && o.Start == nil { // such a column starts at 1, also if it descends
		o.Start = new(int64(1))
	}
	s := o.NewSequence(identity)
	if o.Kind != nil {
		s.kind = o.Kind.In(false).Kind
	}
	return s
}

// sequenceOptions parses any number of options.
func (p *parser) sequenceOptions(o *SequenceOptions) {
	seen := map[string]bool{}
	for {
		option := strings.ToUpper(p.tok.text)
		if option == "NO" {
			option = strings.ToUpper(p.peekSecond().text)
		}
		if !p.sequenceOption(o) {
			break
		}
		if seen[option] {
			p.rejectOnWire("the option %s is given twice", option)
		}
		seen[option] = true
	}
	// By default, an ascending sequence has the minimum 1, and a descending one the maximum -1.
	s := o.NewSequence("")
	isBelowDefaultMin := s.Step > 0 && !s.HasMin && s.Start < 1
	isAboveDefaultMax := s.Step < 0 && !s.HasMax && s.Start > -1
	isOutOfBounds := isBelowDefaultMin || isAboveDefaultMax
	if p.isWire && isOutOfBounds && !strings.HasPrefix(p.st.Command, "ALTER SEQUENCE") {
		p.failAs(sqlerr.InvalidParameter, p.tok.pos, "START %d is outside the bounds of the sequence",
			s.Start)
	}
	p.rejectAny("this form of ALTER SEQUENCE", "SET")
}

// sequenceOption parses one option, and reports whether one was next.
func (p *parser) sequenceOption(o *SequenceOptions) bool {
	number := func(noise string) *int64 {
		p.acceptSilently(noise)
		return new(p.integer("a number"))
	}
	yes, no := true, false
	switch {
	case p.accept("START"):
		o.Start = number("WITH")
	case p.accept("INCREMENT"):
		o.Step = number("BY")
		if *o.Step == 0 {
			p.failAs(sqlerr.InvalidParameter, p.tok.pos, "INCREMENT must not be zero")
		}
	case p.acceptSilently("MINVALUE"):
		o.Min = number("MINVALUE")
	case p.acceptSilently("MAXVALUE"):
		o.Max = number("MAXVALUE")
	case p.acceptSilently("CACHE"):
		if *number("CACHE") < 1 {
			p.failAs(sqlerr.InvalidParameter, p.tok.pos, "CACHE must be greater than zero")
		}
	case p.acceptSilently("CYCLE"):
		o.Cycles = &yes
	case p.acceptPhrase("NO", "CYCLE"):
		o.Cycles = &no
	case p.acceptPhrase("NO", "MINVALUE"):
		o.NoMin = true
	case p.acceptPhrase("NO", "MAXVALUE"):
		o.NoMax = true
	case p.acceptSilently("AS"):
		o.Type = new(p.typeName())
	case p.acceptSilently("RESTART"):
		o.Restarts = true
		if p.peekAny("WITH", "-") || p.tok.class == Number {
			o.RestartAt = number("WITH")
		}
	case p.acceptPhrase("SEQUENCE", "NAME"):
		o.Name = p.newName().Is
	case p.acceptPhrase("OWNED", "BY"):
		o.SetsOwner = true
		if !p.acceptSilently("NONE") {
			o.Owner, o.OwnerColumn = p.columnPath()
		}
	case p.isStored && p.acceptSilently("EPOCH"):
		o.Epoch = p.integer("a number")
	case p.isStored && p.acceptSilently("NAME"):
		o.FirstName = p.name(ATable).Is
	case p.isStored && p.acceptSilently("COUNTER"):
		o.Counter = p.stringLiteral()
	case p.isStored && p.acceptSilently("OFFSET"):
		o.Offset = p.integer("a number")
	case p.isStored && p.acceptSilently("TYPE"):
		o.Kind = new(p.typeName())
	case p.isStored && p.acceptPhrase("WHILE", string(WhileUsed)):
		o.Lifetime = WhileUsed
	case p.isStored && p.acceptPhrase("WHILE", string(WhileOwned)):
		o.Lifetime = WhileOwned
	default:
		return false
	}
	return true
}

// columnPath parses [schema.]table.column.
func (p *parser) columnPath() (table, column Name) {
	table = p.name(ATable)
	p.require(".")
	column = Name{Pos: p.tok.pos, Is: p.identifier()}
	if p.acceptSilently(".") {
		table.Schema, table.Is = table.Is, column.Is
		column = Name{Pos: p.tok.pos, Is: p.identifier()}
	}
	return table, column
}
