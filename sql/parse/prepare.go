package parse

import "strings"

// This file parses PREPARE name AS, EXECUTE and DEALLOCATE.

// preparedStatement parses one of the three statements, and reports whether one was next.
func (p *parser) preparedStatement(st *Statement) bool {
	if st.Explain && !p.peekIs("EXECUTE") {
		return false
	}
	switch p.acceptAny("PREPARE", "EXECUTE", "DEALLOCATE") {
	case "PREPARE":
		p.prepare(st)
	case "EXECUTE":
		st.Kind, st.Prepared = Execute, &Prepared{Name: p.name(aName)}
		if p.peekIs("(") {
			p.openParen()
			st.Prepared.Args = p.exprs()
			p.require(")")
		}
	case "DEALLOCATE":
		st.Kind, st.Prepared = Deallocate, new(Prepared)
		if p.peekSecond().class != tEnd { // as the last word, PREPARE is the name
			p.acceptSilently("PREPARE")
		}
		if !p.accept("ALL") {
			st.Prepared.Name = p.name(aName)
		}
	default:
		return false
	}
	return true
}

func (p *parser) prepare(st *Statement) {
	st.Kind, st.Prepared = Prepare, &Prepared{Name: p.name(aName)}
	if p.peekIs("(") {
		p.openParen()
		for more := true; more; more = p.accept(",") {
			t := p.typeName()
			if t.Named.Is != "" && p.isWire {
				p.rejectUnsupported("user-defined types in the list of PREPARE (cast the parameter)")
			}
			st.Prepared.Types = append(st.Prepared.Types, t)
		}
		p.require(")")
	}
	p.require("AS")
	st.Prepared.Body = p.body((*parser).statement)
}

// body parses a statement inside a utility statement. It runs on its own, so it collects its
// parameters and locking clauses in place of the outermost statement.
func (p *parser) body(parse func(*parser, *Statement)) *Statement {
	outer, body, from := p.st, &Statement{Source: p.input, Limit: -1}, len(p.text)
	p.st = body
	parse(p, body)
	p.st = outer
	if p.err == nil {
		body.Text = strings.TrimPrefix(string(p.text[from:]), " ")
	}
	return body
}
