package parse

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"conclave/sql/params"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file parses the statements that control transactions, parameters and cursors.

// Utility holds the clauses of the statements from Begin on.
type Utility struct {
	Tag string // the command tag, without a count
	// Name is the savepoint, global ID, parameter or cursor. It is "" for ALL.
	Name    string
	Modes   Modes
	Chains  bool // AND CHAIN
	IsRetry bool // BEGIN RETRY
	IsLocal bool // SET LOCAL
	Value   string
	HasHold bool       // DECLARE ... WITH HOLD
	Count   int64      // of FETCH and MOVE
	Query   *Statement // of DECLARE and COPY
	Copy    *CopyClause
}

// Modes holds the transaction modes of BEGIN or SET TRANSACTION, as values of parameters. A mode
// that is not given is "".
type Modes struct{ Isolation, ReadOnly, Priority string }

// UtilityOf returns the clauses of a statement whose Kind is Begin or later, and otherwise nil.
func UtilityOf(st *Statement) *Utility { return st.utility }

// utilityParser returns the function that parses what follows a first word, or nil.
func utilityParser(word string) func(p *parser, u *Utility) Kind {
	switch word {
	case "BEGIN", "START":
		return (*parser).begin
	case "COMMIT", "END", "ROLLBACK", "ABORT":
		return (*parser).end
	case "SAVEPOINT", "RELEASE":
		return (*parser).savepoint
	case "SET":
		return (*parser).set
	case "SHOW", "RESET":
		return (*parser).showOrReset
	case "DISCARD":
		return (*parser).discard
	case "DECLARE":
		return (*parser).declare
	case "FETCH", "MOVE":
		return (*parser).fetch
	case "CLOSE":
		return (*parser).close
	case "UNLISTEN":
		return (*parser).unlisten
	case "COPY":
		return (*parser).copy
	}
	return nil
}

// StartsUtility reports whether an upper-case word starts a utility statement.
func StartsUtility(word string) bool {
	return utilityParser(word) != nil || word == "PREPARE" || word == "EXECUTE" || word == "DEALLOCATE"
}

// utility parses one of the statements of this file, and reports whether one was next.
func (p *parser) utility(st *Statement) bool {
	if st.Explain || p.tok.class != Word {
		return false
	}
	word := strings.ToUpper(p.tok.text)
	parse := utilityParser(word)
	if word == "PREPARE" && p.startsPrepareTransaction() {
		parse = (*parser).prepareTransaction
	}
	if parse == nil {
		return false
	}
	p.take(word)
	st.utility = &Utility{Tag: word}
	st.Kind = parse(p, st.utility)
	return true
}

// word consumes a token of one of the classes and returns its text, in lower case for a word. what
// describes it in errors.
func (p *parser) word(what string, classes ...Class) string {
	t := p.tok
	if !slices.Contains(classes, t.class) {
		p.want(what)
		p.unexpected()
		return ""
	}
	p.takeAny()
	if t.class == Word {
		return strings.ToLower(t.text)
	}
	return t.text
}

// identifier is name for a place where even a reserved word is one.
func (p *parser) identifier() string { return p.word(aName, Word, QuotedName) }

func (p *parser) stringLiteral() string { return p.word("a string", String) }

func (p *parser) begin(u *Utility) Kind {
	if u.Tag == "START" {
		p.require("TRANSACTION")
		u.Tag = "START TRANSACTION"
	} else {
		p.acceptAny("WORK", "TRANSACTION")
	}
	u.IsRetry = p.acceptSilently("RETRY")
	u.Modes = p.modes()
	return Begin
}

func (p *parser) modes() (m Modes) {
	for ; p.tok.class != tEnd; p.accept(",") {
		switch {
		case p.accept("ISOLATION", "LEVEL"):
			m.Isolation = p.isolationLevel()
		case p.acceptPhrase("READ", "WRITE"):
			m.ReadOnly = "off"
		case p.accept("READ", "ONLY"):
			m.ReadOnly = "on"
		case p.acceptSilently("PRIORITY"): // as in CockroachDB
			m.Priority = strings.ToLower(p.requireAny("HIGH", "NORMAL", "LOW"))
		case p.accept("DEFERRABLE"), p.accept("NOT", "DEFERRABLE"): // no reader is ever aborted for it
		default:
			p.unexpected()
		}
	}
	return m
}

func (p *parser) isolationLevel() string {
	at, level := p.tok.pos, p.word("an isolation level", Word)
	hasSecondWord := level == "read" || level == "repeatable" || (level != "serializable" && p.tok.class == Word)
	if hasSecondWord {
		level += " " + p.word("an isolation level", Word)
	}
	if _, ok := params.CheckIsolation(level); !ok {
		p.fail(at, "there is no isolation level %q", level)
	}
	return level
}

// requireAny is acceptAny for words of which one must follow.
func (p *parser) requireAny(words ...string) string {
	word := p.acceptAny(words...)
	if word == "" {
		p.want(words...)
		p.unexpected()
	}
	return word
}

// end parses COMMIT and ROLLBACK in all their forms.
func (p *parser) end(u *Utility) Kind {
	first := u.Tag
	kind, prepared := Rollback, RollbackPrepared
	u.Tag = "ROLLBACK"
	if first == "COMMIT" || first == "END" {
		kind, prepared, u.Tag = Commit, CommitPrepared, "COMMIT"
	}
	if first == u.Tag && p.accept("PREPARED") {
		u.Tag, u.Name = first+" PREPARED", p.stringLiteral()
		return prepared
	}
	p.acceptAny("WORK", "TRANSACTION")
	if first == "ROLLBACK" && p.accept("TO") {
		u.Name = p.savepointName()
		return RollbackTo
	}
	if p.accept("AND") {
		u.Chains = !p.accept("NO")
		p.require("CHAIN")
	}
	return kind
}

// startsPrepareTransaction tells PREPARE TRANSACTION from the PREPARE of a statement that is named
// transaction.
func (p *parser) startsPrepareTransaction() bool {
	ahead := p.lexer
	ahead.next()
	isKeyword := ahead.tok.is("TRANSACTION")
	ahead.next()
	return isKeyword && ahead.tok.class == String
}

func (p *parser) prepareTransaction(u *Utility) Kind {
	p.require("TRANSACTION")
	u.Tag, u.Name = "PREPARE TRANSACTION", p.stringLiteral()
	return PrepareTransaction
}

func (p *parser) savepoint(u *Utility) Kind {
	if u.Tag == "RELEASE" {
		u.Name = p.savepointName()
		return Release
	}
	u.Name = p.identifier()
	return Savepoint
}

// savepointName parses "[SAVEPOINT] name". A lone SAVEPOINT is itself the name.
func (p *parser) savepointName() string {
	if p.peekIs("SAVEPOINT") && !p.isLastKeyword() {
		p.require("SAVEPOINT")
	}
	return p.identifier()
}

// isLastKeyword reports whether the next token, a keyword that a name would follow, ends the statement. It is
// then the name.
func (p *parser) isLastKeyword() bool {
	next := p.peekSecond()
	p.expectAt(next)
	return next.class == tEnd
}

func (p *parser) set(u *Utility) Kind {
	if p.acceptPhrase("SESSION", "CHARACTERISTICS", "AS", "TRANSACTION") {
		p.expectAt(p.tok)
		u.Modes = p.modes()
		return SetDefaults
	}
	u.IsLocal = p.acceptAny("SESSION", "LOCAL") == "LOCAL"
	switch {
	case p.acceptSilently("TRANSACTION"):
		p.rejectAny("exported snapshots", "SNAPSHOT")
		p.expectAt(p.tok)
		u.Modes = p.modes()
		return SetTransaction
	case p.acceptSilently("CONSTRAINTS"):
		return p.setConstraints(u)
	case p.peekAny("ROLE", "AUTHORIZATION"), p.peekPair("SESSION", "AUTHORIZATION"):
		p.rejectUnsupported("roles")
	case p.acceptPhrase("TIME", "ZONE"):
		u.Name = "timezone"
		if p.acceptSilently("INTERVAL") {
			u.Value = p.zoneInterval()
			return Set
		}
	case p.acceptSilently("NAMES"):
		u.Name = "client_encoding"
	case p.acceptSilently("SCHEMA"):
		u.Name = "search_path"
	default:
		u.Name = p.parameterName()
		p.requireAny("TO", "=")
	}
	if p.acceptSilently("DEFAULT") || u.Name == "timezone" && p.acceptSilently("LOCAL") {
		return Reset
	}
	var values []string
	for more := true; more; more = p.accept(",") {
		sign := strings.TrimPrefix(p.acceptAny("-", "+"), "+")
		value := sign + p.word(aValue, Word, QuotedName, String, Number)
		if u.Name == "search_path" { // each value is one name, even with commas in it
			value = QuoteName(value)
		}
		values = append(values, value)
	}
	if p.isWire && len(values) > 1 && params.TakesOneValue(u.Name) {
		p.failAs(sqlerr.InvalidParameter, p.tok.pos, "SET %s takes only one argument", u.Name)
	}
	u.Value = strings.Join(values, ", ")
	return Set
}

// zoneInterval parses the rest of SET TIME ZONE INTERVAL, and returns the hours as text.
func (p *parser) zoneInterval() string {
	at, text := p.tok.pos, p.stringLiteral()
	p.acceptPhrase("HOUR", "TO", "MINUTE")
	if v, err := types.Parse(text, types.Of(types.Interval), nil); err == nil {
		if months, days, micros := v.Interval(); months == 0 && days == 0 {
			return fmt.Sprint((time.Duration(micros) * time.Microsecond).Hours())
		}
	}
	p.failAs(sqlerr.InvalidParameter, at, "invalid interval for a time zone: %q", text)
	return ""
}

// parameterName parses the name of a parameter, or the keywords that stand for one.
func (p *parser) parameterName() string {
	switch {
	case p.acceptPhrase("TIME", "ZONE"):
		return "timezone"
	case p.acceptPhrase("TRANSACTION", "ISOLATION", "LEVEL"):
		return "transaction_isolation"
	case p.acceptPhrase("SESSION", "AUTHORIZATION"):
		return "session_authorization"
	}
	name := p.identifier()
	for p.acceptSilently(".") {
		name += "." + p.identifier()
	}
	return name
}

func (p *parser) showOrReset(u *Utility) Kind {
	if !p.accept("ALL") {
		u.Name = p.parameterName()
	}
	if u.Tag == "SHOW" {
		return Show
	}
	return Reset
}

// discarded lists what DISCARD can name.
var discarded = []string{"ALL", "PLANS", "SEQUENCES", "TEMP", "TEMPORARY"}

func (p *parser) discard(u *Utility) Kind {
	u.Name = strings.TrimSuffix(p.requireAny(discarded...), "ORARY")
	u.Tag = "DISCARD " + u.Name
	return Discard
}

func (p *parser) declare(u *Utility) Kind {
	u.Tag, u.Name = "DECLARE CURSOR", p.identifier()
	p.acceptPhrase("NO", "SCROLL")
	p.rejectAny("cursors with options", "BINARY", "ASENSITIVE", "INSENSITIVE", "SCROLL")
	p.require("CURSOR")
	u.HasHold = p.accept("WITH", "HOLD")
	if !u.HasHold {
		p.accept("WITHOUT", "HOLD")
	}
	p.require("FOR")
	at := p.tok.pos
	u.Query = p.body((*parser).statement)
	if u.Query.Writes() {
		p.fail(at, "a cursor needs a query that changes nothing")
	}
	return Declare
}

// fetch parses FETCH and MOVE.
func (p *parser) fetch(u *Utility) Kind {
	u.Count = 1
	isName := p.tok.class != Number && p.peekSecond().class == tEnd
	if p.peekAny("NEXT", "FORWARD", "ALL", "FROM", "IN") {
		isName = p.isLastKeyword()
	}
	if !isName {
		p.rejectAny("scrolling a cursor",
			"PRIOR", "FIRST", "LAST", "ABSOLUTE", "RELATIVE", "BACKWARD", "-")
		switch {
		case p.acceptAny("NEXT", "FORWARD") == "NEXT":
		case p.accept("ALL"):
			u.Count = math.MaxInt64
		case p.tok.class == Number:
			u.Count = p.integer("a number of rows")
		}
		p.acceptAny("FROM", "IN")
	}
	u.Name = p.identifier()
	if u.Tag == "MOVE" {
		return Move
	}
	return Fetch
}

func (p *parser) close(u *Utility) Kind {
	u.Tag = "CLOSE CURSOR ALL"
	if !p.accept("ALL") {
		u.Tag, u.Name = "CLOSE CURSOR", p.identifier()
	}
	return Close
}

// unlisten parses UNLISTEN, which pools send to reset a connection. No connection ever listens, so it
// is a DISCARD of nothing.
func (p *parser) unlisten(*Utility) Kind {
	if !p.accept("*") {
		p.identifier()
	}
	return Discard
}
