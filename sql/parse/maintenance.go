package parse

import (
	"slices"
	"strings"
)

// maintenance parses VACUUM, ANALYZE and COMMENT. They have no effect, so only the objects that they
// name are kept: tables in st.Names, columns of the last one in st.Columns, and an index, a sequence
// or a constraint of that table in st.Index. Whatever else follows is skipped.
func (p *parser) maintenance(st *Statement) {
	st.Kind, st.forbidsBlock = Maintenance, st.Command == "VACUUM"
	if st.Command == "COMMENT" {
		// Scripts may omit ON, but a line such as "comment FROM t" is meant to continue a query.
		if p.isAttempt && !p.peekIs("ON") {
			p.unexpected()
		}
		kind := strings.ToUpper(p.peekSecond().text)
		p.commented(st)
		p.storedComment(st, kind)
	} else {
		p.analyzed(st)
	}
	for p.tok.class != tEnd {
		p.takeAny()
	}
}

func (p *parser) peekName() bool {
	return p.tok.class == QuotedName || p.tok.class == Word && !isReserved(strings.ToLower(p.tok.text))
}

// analyzed parses the options and the tables of VACUUM or ANALYZE.
func (p *parser) analyzed(st *Statement) {
	if p.acceptSilently("(") {
		p.vacuumOptions()
	}
	for p.acceptAny("FULL", "FREEZE", "VERBOSE", "ANALYZE") != "" {
	}
	for more := p.peekName(); more; more = p.acceptSilently(",") {
		schema, name := p.qualifiedName(ATable)
		if schema != "" || strings.HasPrefix(name.Is, "pg_") {
			return
		}
		st.Names, st.Columns = append(st.Names, name), nil
		if p.peekIs("(") {
			st.Columns = p.columnList()
		}
	}
}

var vacuumOptions = strings.Fields(`FULL FREEZE VERBOSE ANALYZE ANALYSE DISABLE_PAGE_SKIPPING SKIP_LOCKED
INDEX_CLEANUP PROCESS_TOAST TRUNCATE PARALLEL`)

// vacuumOptions parses the options in parentheses, after the first of those.
func (p *parser) vacuumOptions() {
	isOn := map[string]bool{"PROCESS_TOAST": true}
	for p.tok.class != tEnd && !p.acceptSilently(")") {
		name := strings.ToUpper(p.tok.text)
		if !slices.Contains(vacuumOptions, name) {
			p.rejectOnWire("there is no option %.40s", name)
		}
		p.takeAny()
		isOn[name] = !p.peekAny("FALSE", "OFF") && p.tok.text != "0"
		for p.tok.class != tEnd && !p.peekIs(")") && !p.acceptSilently(",") {
			p.takeAny()
		}
	}
	if p.isWire && isOn["FULL"] && (isOn["PARALLEL"] || !isOn["PROCESS_TOAST"]) {
		p.rejectUnsupported("these options together with FULL")
	}
}

// commented parses the object of COMMENT.
func (p *parser) commented(st *Statement) {
	if !p.acceptSilently("ON") {
		return
	}
	switch p.acceptAny("TABLE", "COLUMN", "INDEX", "SEQUENCE", "CONSTRAINT", ClassSchema, ClassType) {
	case ClassSchema:
		p.requiredNames(st, ClassSchema)
	case ClassType:
		if !p.isWire {
			return
		}
		if t := p.typeName(); t.Named.Is != "" {
			st.Names, st.object = []Name{t.Named}, &Object{Class: ClassType}
		}
	case "TABLE":
		st.Names = []Name{p.tableName(ATable)}
	case "COLUMN":
		path := []Name{p.name(ATable)}
		for len(path) < 2 || p.peekIs(".") && p.err == nil {
			p.require(".")
			path = append(path, Name{Pos: p.tok.pos, Is: p.identifier()})
		}
		st.Names, st.Columns = path[len(path)-2:len(path)-1], path[len(path)-1:]
		if len(path) > 2 {
			st.Names[0].Schema = path[len(path)-3].Is
		}
	case "INDEX", "SEQUENCE":
		st.Index = p.tableName(AnIndex)
		if p.isStored && p.acceptSilently("ON") {
			st.Names = []Name{p.name(ATable)}
		}
	case "CONSTRAINT":
		st.Index = p.name(aName)
		p.require("ON")
		if p.peekIs("DOMAIN") && !p.peekSecond().is("IS") {
			p.rejectUnsupported("domains")
		}
		st.Names = []Name{p.tableName(ATable)}
	default:
		if p.isWire && !p.peekAny("EXTENSION", "DATABASE") {
			p.rejectUnsupported("comments on this kind of object")
		}
	}
}

// storedComment turns a client's COMMENT on a table or a part of one into ALTER TABLE, so that it is
// kept. kind is the word after ON.
func (p *parser) storedComment(st *Statement, kind string) {
	a := Action{Kind: ActionComment}
	switch kind {
	case "TABLE":
	case "COLUMN":
		a.Name = append(st.Columns, Name{})[0]
	case "INDEX", "CONSTRAINT":
		a.Name, a.Part = st.Index, kind
	default:
		return
	}
	if !p.isWire && !p.isStored || !p.acceptSilently("IS") {
		return
	}
	if !p.acceptSilently("NULL") {
		a.NewName.Is = p.stringLiteral()
	}
	st.Kind, st.Table, st.Actions = AlterTable, append(st.Names, Name{})[0], []Action{a}
}
