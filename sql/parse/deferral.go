package parse

// Deferral says when a constraint is checked.
type Deferral uint8

// The values of Deferral. A deferrable constraint is checked at the end of the statement, or at
// COMMIT if it is deferred.
const (
	NotDeferrable Deferral = iota
	InitiallyImmediate
	InitiallyDeferred
)

// String returns the clause that declares d, with a space before it.
func (d Deferral) String() string {
	return [...]string{"", " DEFERRABLE", " DEFERRABLE INITIALLY DEFERRED"}[d]
}

// deferral parses [NOT] DEFERRABLE and INITIALLY, in any order.
func (p *parser) deferral() (d Deferral) {
	for isNot := false; ; {
		switch {
		case p.acceptPhrase("NOT", "DEFERRABLE"):
			isNot = true
		case p.acceptSilently("DEFERRABLE"):
			d = max(d, InitiallyImmediate)
		case p.acceptPhrase("INITIALLY", "DEFERRED"):
			d = InitiallyDeferred
		case p.acceptPhrase("INITIALLY", "IMMEDIATE"):
		case isNot && d != NotDeferrable:
			p.fail(p.tok.pos, "a constraint that is NOT DEFERRABLE cannot be deferred")
			return d
		default:
			return d
		}
	}
}

// setConstraints parses what follows SET CONSTRAINTS. u.Query is the statement for the executor.
func (p *parser) setConstraints(u *Utility) Kind {
	var names []Name
	for more := !p.accept("ALL"); more; more = p.accept(",") {
		names = append(names, p.tableName(aName))
	}
	u.Tag = "SET CONSTRAINTS"
	u.Query = SetConstraintsStatement(names, p.requireAny("DEFERRED", "IMMEDIATE") == "DEFERRED")
	return SetConstraints
}

// SetConstraintsStatement returns SET CONSTRAINTS for the executor. names is nil for ALL.
func SetConstraintsStatement(names []Name, defers bool) *Statement {
	d := &Definition{Command: "SET CONSTRAINTS", Names: names, deferral: InitiallyImmediate}
	if defers {
		d.deferral = InitiallyDeferred
	}
	return &Statement{Kind: Maintenance, Text: d.Command, Definition: d, Limit: -1}
}

// ConstraintModeOf returns the mode that a result of SetConstraintsStatement sets. For any other
// statement it returns NotDeferrable.
func ConstraintModeOf(st *Statement) Deferral {
	if st == nil || st.Definition == nil {
		return NotDeferrable
	}
	return st.deferral
}
