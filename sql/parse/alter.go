package parse

import (
	"slices"
	"strings"
)

// This file parses ALTER TABLE and ALTER INDEX. The second changes the table that owns the index, so it
// is of the kind AlterTable too, with the index in Action.Name.

// alterIndex parses ALTER INDEX, and reports whether that was next.
func (p *parser) alterIndex(st *Statement) bool {
	if !p.acceptSilently("INDEX") {
		return false
	}
	st.Kind, st.Command, st.If = AlterTable, "ALTER INDEX", p.acceptPhrase("IF", "EXISTS")
	a := Action{Kind: ActionRenameConstraint, Part: "INDEX", Name: p.tableName(aName)}
	if !p.acceptPhrase("RENAME", "TO") {
		p.rejectOtherForm("this form of ALTER INDEX")
	}
	a.NewName = p.newName()
	st.Actions = []Action{a}
	return true
}

func (p *parser) restart(a *Action) {
	p.require("RESTART")
	a.Kind = ActionRestart
	if p.acceptSilently("WITH") || p.tok.class == Number {
		a.RestartAt = new(p.integer("a number"))
	}
}

// rename parses what follows RENAME.
func (p *parser) rename() (a Action) {
	switch {
	case p.accept("TO"):
		a.Kind, a.NewName = ActionRenameTable, p.newName()
	case p.accept("CONSTRAINT"):
		a.Kind, a.Name = ActionRenameConstraint, p.name(aName)
		p.require("TO")
		a.NewName = p.newName()
	default:
		p.accept("COLUMN")
		a.Kind, a.Name = ActionRenameColumn, p.name(AColumn)
		p.require("TO")
		a.NewName = p.name(aName)
	}
	return a
}

func (p *parser) alter(st *Statement) {
	p.require("TABLE")
	st.Kind, st.If, st.Table = AlterTable, p.acceptPhrase("IF", "EXISTS"), p.tableName(ATable)
	if p.accept("RENAME") { // it cannot be combined with other actions
		st.Actions = []Action{p.rename()}
		return
	}
	if p.acceptPhrase("SET", "SCHEMA") {
		st.Actions = []Action{{Kind: ActionSetSchema, NewName: Name{Schema: p.name(aName).Is}}}
		return
	}
	for more := true; more; more = p.accept(",") {
		var a Action
		switch {
		case p.accept("ADD"):
			a.Kind = ActionAdd
			if !p.constraint(&a.Constraints, nil) {
				p.acceptSilently("COLUMN")
				a.If = p.acceptPhrase("IF", "NOT", "EXISTS")
				a.Field = new(p.field(&a.Constraints))
			}
		case p.accept("DROP"):
			a.Kind = ActionDropConstraint
			if !p.accept("CONSTRAINT") {
				p.accept("COLUMN")
				a.Kind = ActionDropColumn
			}
			a.If, a.Name, a.Cascade = p.acceptPhrase("IF", "EXISTS"), p.name(AColumn), p.cascade()
		case p.acceptPhrase("ALTER", "CONSTRAINT"):
			a.Kind, a.Name = ActionSetDeferral, p.name(aName)
			a.Constraints = []Constraint{{Deferral: p.deferral()}}
		case p.acceptOwner():
			a.Kind = ActionNothing
		case p.peekPair("ENABLE", "TRIGGER"), p.peekPair("DISABLE", "TRIGGER"):
			a.Kind = p.triggers()
		case p.accept("ALTER"):
			p.alterColumn(&a)
		case p.accept("SPLIT", "AT", "VALUES"):
			a.Kind, a.Rows = ActionSplit, p.rows(0, true)
		case p.isStored && p.acceptPhrase("REFERENCED", "BY"):
			a.Kind, a.Name = ActionReferencedBy, p.name(ATable)
		case p.isStored && p.acceptPhrase("CANONICAL", "KEYS"):
			a.Kind = ActionCanonicalKeys
		case p.isStored && p.accept("EXPRESSIONS"):
			a.Kind, a.Name = ActionExpressions, p.name("a version")
		case p.peekAny("SET", "RESET", "ENABLE", "DISABLE", "VALIDATE", "FORCE", "NO", "NOT", "OF",
			"CLUSTER", "REPLICA", "INHERIT", "ATTACH", "DETACH"):
			p.rejectUnsupported("ALTER TABLE ... " + strings.ToUpper(p.tok.text))
		default:
			p.unexpected()
		}
		st.Actions = append(st.Actions, a)
	}
}

// alterColumn parses ALTER COLUMN. DROP DEFAULT becomes SET DEFAULT without an expression, and DROP
// NOT NULL becomes SET NOT NULL with NotNull false. The USING of TYPE goes in Field.Default.
func (p *parser) alterColumn(a *Action) {
	p.accept("COLUMN")
	a.Name, a.Field = p.name(AColumn), new(Field)
	switch {
	case p.acceptPhrase("SET", "DEFAULT"):
		a.Kind = ActionSetDefault
		p.defaultValue(a.Field)
	case p.acceptPhrase("DROP", "DEFAULT"):
		a.Kind = ActionSetDefault
	case p.acceptPhrase("SET", "DATA", "TYPE"), p.accept("TYPE"):
		a.Kind, a.Field.Decl = ActionSetType, p.typeName()
		if p.peekIs("COLLATE") {
			p.collation()
		}
		if p.acceptSilently("USING") {
			a.Field.Default = p.expr()
		}
	case p.peekIs("RESTART"):
		p.restart(a)
	case p.acceptPhrase("ADD", "GENERATED"):
		a.Kind, a.Field.Sequence = ActionAddIdentity, p.identity()
	case p.acceptPhrase("SET", "GENERATED"):
		a.Kind, a.Field.Sequence = ActionSetIdentity, &Sequence{Identity: p.generatedWhen()}
		p.rejectAny("several options in one ALTER COLUMN", "SET", "RESTART")
	case p.acceptPhrase("DROP", "IDENTITY"):
		a.Kind, a.If = ActionSetIdentity, p.acceptPhrase("IF", "EXISTS")
	case p.peekIs("RESET"), p.peekIs("SET") && p.peekOption():
		p.rejectUnsupported("this option of ALTER COLUMN")
	default:
		a.Kind, a.Field.NotNull = ActionSetNotNull, p.accept("SET")
		if !a.Field.NotNull {
			p.require("DROP")
		}
		p.require("NOT", "NULL")
	}
}

// peekOption reports whether the token after SET starts an option of a column or of its sequence.
func (p *parser) peekOption() bool {
	return slices.ContainsFunc([]string{"(", "STORAGE", "STATISTICS", "COMPRESSION", "GENERATED",
		"INCREMENT", "START", "MINVALUE", "MAXVALUE", "CACHE", "CYCLE", "NO"}, p.peekSecond().is)
}

// triggers parses ENABLE or DISABLE TRIGGER, and returns the kind of action. As in PostgreSQL, ALL
// includes the triggers that enforce foreign keys. There are no others.
func (p *parser) triggers() string {
	kind := p.requireAny("ENABLE", "DISABLE") + " " + p.requireAny("TRIGGER")
	if p.acceptSilently("USER") {
		return ActionNothing
	} else if !p.acceptSilently("ALL") {
		p.rejectOtherForm("triggers")
	}
	return kind
}
