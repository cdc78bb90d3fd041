package parse

import "conclave/sql/sqlerr"

// CopyClause holds the clauses of COPY. Utility.Query gives COPY TO its rows, and COPY FROM the
// names and types of its columns.
type CopyClause struct {
	Table   string // "" for COPY (query)
	IsFrom  bool
	Options map[string]string
	// Forced has the columns of force_quote, force_not_null and force_null, by option. An empty list
	// stands for all.
	Forced map[string][]string
}

func (p *parser) copy(u *Utility) Kind {
	cp := &CopyClause{Options: map[string]string{}, Forced: map[string][]string{}}
	u.Copy = cp
	if p.accept("(") {
		u.Query = p.body((*parser).statement)
		p.require(")")
	} else {
		u.Query = p.body((*parser).copiedColumns)
		cp.Table = u.Query.Table.Is
	}
	cp.IsFrom = cp.Table != "" && p.accept("FROM")
	if !cp.IsFrom {
		p.require("TO")
	}
	switch {
	case p.tok.class == String || p.peekIs("PROGRAM"):
		p.failAs(sqlerr.InsufficientPrivilege, p.tok.pos, "a connection cannot use the server's "+
			`files or programs: use STDIN or STDOUT, or psql's \copy`)
	case cp.IsFrom:
		p.require("STDIN")
	default:
		p.require("STDOUT")
	}
	p.accept("WITH")
	if p.accept("(") {
		p.copyOptions(cp)
		p.require(")")
	}
	for p.tok.class != tEnd {
		p.legacyCopyOption(cp)
	}
	return Copy
}

// copiedColumns parses a table with its optional columns, as the SELECT that reads them.
func (p *parser) copiedColumns(st *Statement) {
	source := new(Source)
	source.Schema, source.Table = p.qualifiedName(ATable)
	// PostgreSQL reports no position for the table of COPY.
	source.Table.Pos = Pos{}
	st.Table, st.From = source.Table, []*Source{source}
	if !p.peekIs("(") {
		st.Items = []Item{{}} // the *
		return
	}
	for _, name := range p.columnList() {
		column := p.node(Column, name.Pos, nil)
		column.Value.S = name.Is
		st.Items = append(st.Items, Item{Name: name, Expr: column})
	}
}

// copyOptions parses the options in parentheses.
func (p *parser) copyOptions(cp *CopyClause) {
	for more := true; more; more = p.accept(",") {
		name := p.identifier()
		_, isForced := cp.Forced[name]
		switch _, isSet := cp.Options[name]; {
		case isSet || isForced:
			p.fail(p.tok.pos, "conflicting or redundant options")
		case name == "force_quote" || name == "force_not_null" || name == "force_null":
			cp.Forced[name] = nil
			if !p.accept("*") {
				p.require("(")
				cp.Forced[name] = p.identifiers()
				p.require(")")
			}
		case p.peekAny("(", "*"):
			p.rejectUnsupported("the COPY option " + name)
		case p.tok.class == Sign: // an option without a value is true
			cp.Options[name] = "true"
		default:
			cp.Options[name] = p.word(aValue, Word, String, Number)
		}
	}
}

// legacyCopyOption parses one option in the syntax before PostgreSQL 9.0.
func (p *parser) legacyCopyOption(cp *CopyClause) {
	switch name := p.word("an option", Word); name {
	case "binary", "csv":
		cp.Options["format"] = name
	case "delimiter", "null", "quote", "escape", "encoding":
		p.accept("AS")
		cp.Options[name] = p.stringLiteral()
	case "header", "freeze":
		cp.Options[name] = "true"
	case "force":
		switch {
		case p.accept("NOT", "NULL"):
			name = "force_not_null"
		case p.accept("NULL"):
			name = "force_null"
		default:
			p.require("QUOTE")
			name = "force_quote"
		}
		cp.Forced[name] = nil
		if !p.accept("*") {
			cp.Forced[name] = p.identifiers()
		}
	default:
		p.rejectUnsupported("the COPY option " + name)
	}
}

// identifiers parses names that are separated by commas.
func (p *parser) identifiers() (names []string) {
	for more := true; more; more = p.accept(",") {
		names = append(names, p.identifier())
	}
	return names
}
