package lang

import (
	"slices"
	"strings"
	"unicode/utf8"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
)

// This file translates BEGIN and SET from PostgreSQL and MySQL syntax.

// SetTransaction is SET TRANSACTION. Isolation is "" if unspecified.
type SetTransaction struct {
	Isolation Isolation
	ReadOnly  bool
}

func (SetTransaction) read(c *cursor) Stmt {
	at := c.peek().pos
	b := Begin{}.read(c).(Begin)
	if b.Mode != "" || b.HasNode || b.HasAsOf || b.Priority != "" || b.Retry {
		c.failf(at, "SET TRANSACTION accepts an isolation level and READ ONLY: "+
			"give other options to BEGIN")
	}
	return SetTransaction{b.Isolation, b.ReadOnly}
}

func (s SetTransaction) write(w *writer) {
	w.emit("TRANSACTION")
	w.emitIf(s.Isolation != "", kw("ISOLATION LEVEL"), kw(upper(string(s.Isolation))))
	w.emitIf(s.ReadOnly, kw("READ ONLY"))
	w.emitIf(s == SetTransaction{}, kw("READ WRITE"))
}

// readSessionIsolation reads what follows SET SESSION CHARACTERISTICS AS TRANSACTION, or MySQL's SET
// SESSION TRANSACTION. It returns the SQL statement that sets the level of one session.
func readSessionIsolation(c *cursor) Stmt {
	at := c.peek().pos
	c.row = RowOf(SetTransaction{})
	c.normalizeOptions()
	modes := SetTransaction{}.read(c).(SetTransaction)
	if c.err == nil && (modes.Isolation == "" || modes.ReadOnly) {
		c.failf(at, "a session's default can only be an isolation level: give other options to BEGIN")
	}
	if c.err != nil {
		return nil
	}
	level := strings.ReplaceAll(string(modes.Isolation), "-", " ")
	if modes.Isolation == Snapshot {
		level = "repeatable read"
	}
	tree, _ := parse.Parse("SET default_transaction_isolation TO '"+level+"'", parse.Pos(at))
	return SQLStatement(tree)
}

// splitToken splits a bare word at sep. Any other token is returned unchanged.
func splitToken(t token, sep string) (pieces []token) {
	if t.kind != kWord {
		return []token{t}
	}
	for piece := range strings.SplitSeq(t.text, sep) {
		if piece != "" {
			pieces = append(pieces, token{kind: kWord, text: piece, pos: t.pos})
		}
		t.pos.Col += utf8.RuneCountInString(piece) + 1
	}
	return pieces
}

// normalizeOptions removes the commas between transaction options and translates foreign options.
func (c *cursor) normalizeOptions() {
	c.dropCommas()
	toks := c.toks
	indexOf := func(word string) int {
		return slices.IndexFunc(toks, func(t token) bool { return fold(t.text, word) })
	}
	only, write := indexOf("ONLY"), indexOf("WRITE")
	c.hadReadWrite = write >= 0
	if only >= 0 && write >= 0 {
		c.failf(toks[max(only, write)].pos, "a transaction is READ ONLY or READ WRITE, not both")
		return
	}
	for c.toks = nil; len(toks) > 0; {
		if s := matchSpelling(toks, inOptions); s != nil {
			c.toks, toks = append(c.toks,
				wordsAt(toks[0].pos, s.replacement)...), toks[len(s.words):]
		} else {
			c.toks, toks = append(c.toks, toks[0]), toks[1:]
		}
	}
}

// stripAssignment removes the = or TO from the tokens of a SET. It also removes SESSION or GLOBAL
// before the name, because all settings are global.
func stripAssignment(toks []token) []token {
	out, rest := []token{toks[0]}, toks[1:]
	if len(rest) > 2 && foldIn(rest[0].text, []string{"SESSION", "GLOBAL"}) {
		name, _, _ := strings.Cut(rest[1].text, "=")
		if _, known := settingNamed(name); known || fold(name, "autocommit") {
			rest = rest[1:]
		}
	}
	switch name := rest[0]; {
	case name.kind == kPair:
		value := token{kind: kQuoted, text: name.extra.value, pos: name.extra.join}
		out = append(out, token{kind: kWord, text: name.text, pos: name.pos}, value)
	case len(rest) > 2 && rest[1].kind == kEqual,
		len(rest) > 2 && rest[1].kind == kWord && fold(rest[1].text, "TO"):
		out, rest = append(out, name), rest[1:]
	case len(rest) > 2 && strings.HasPrefix(rest[1].text, "="):
		out, rest = append(append(out, name), splitToken(rest[1], "=")...), rest[1:]
	default:
		out = append(out, splitToken(name, "=")...)
	}
	return append(out, rest[1:]...)
}

// settingNamed looks up a setting, accepting _ for - in its name.
func settingNamed(name string) (Setting, bool) {
	name = strings.ReplaceAll(name, "_", "-")
	for _, s := range settings {
		if fold(s.Name, name) {
			return s, true
		}
	}
	return Setting{}, false
}

// rejectLocal fails at what follows SET LOCAL. With a parameter of the session, the statement would have been SQL.
func rejectLocal(c *cursor) Stmt {
	name, _, _ := strings.Cut(c.peek().text, "=")
	if _, isSetting := settingNamed(name); isSetting {
		c.failf(c.first.pos, "the setting %s belongs to the cluster, and applies to all sessions: omit LOCAL", name)
	} else {
		c.failf(c.first.pos, "expected a parameter of the session and its value, as in SET LOCAL application_name = 'a'")
	}
	c.err.State = sqlerr.FeatureNotSupported
	return nil
}

// translateSet is translate for a SET with arguments.
func (c *cursor) translateSet() (st Stmt, done bool) {
	name := c.toks[1]
	if name.kind == kWord && fold(name.text, "TRANSACTION") {
		c.toks, c.row = c.toks[2:], RowOf(SetTransaction{})
		if !c.more() {
			c.oneOf("ISOLATION", "READ")
		}
		c.normalizeOptions()
		return SetTransaction{}.read(c), true
	}
	s, known := settingNamed(name.text)
	if value := c.toks[2]; known && len(c.toks) == 4 && value.isWord() {
		if words := s.normalizeValue(name.text, value.text); words != "" {
			c.toks = slices.Concat(c.toks[:2], wordsAt(value.pos, words), c.toks[3:])
		}
	}
	if s.Name == "isolation" {
		c.normalizeOptions()
	}
	return nil, c.err != nil
}

// normalizeValue translates a value from PostgreSQL's SET. It returns "" if the value needs no
// change.
func (s Setting) normalizeValue(name, value string) string {
	isBool := slices.Contains(s.Values, "on")
	short := strings.TrimSuffix(strings.ReplaceAll(value, " ", ""), "in") // as in '5 min'
	switch {
	case fold(value, "DEFAULT"):
		return s.Default
	case isBool && fold(value, "TRUE"):
		return "on"
	case isBool && fold(value, "FALSE"):
		return "off"
	case s.Name == "isolation", s.Max && len(strings.Fields(value)) == 2:
		return value
	// The setting is not a duration.
	case len(s.Values) > 0 || s.Count:
	case durationPattern().MatchString(short):
		return short
	// With PostgreSQL's spelling of the name, a bare number means milliseconds, as it does there.
	case strings.Contains(name, "_") && integerPattern().MatchString(value):
		return value + "ms"
	}
	return ""
}

// redisSetOptions can follow the value of Redis's SET.
var redisSetOptions = []string{"NX", "XX", "GET", "EX", "PX", "EXAT", "PXAT", "KEEPTTL"}

// redisSetHint suggests PUT if an unknown setting name is followed by a word, as in Redis's SET key
// value. Otherwise it returns "". It spells the PUT out only if that has every word that was typed.
func (c *cursor) redisSetHint(name string) string {
	if c.row == nil || c.row.Word != "SET" || !c.isWord() {
		return ""
	}
	const general = "PUT writes a key"
	var words []string
	for i, t := range c.toks[:len(c.toks)-1] {
		mayNotBeValue := i > 0 && (c.hadAssignment || foldIn(t.text, redisSetOptions))
		if !t.isWord() || mayNotBeValue {
			return general
		}
		words = append(words, t.text)
	}
	if value := strings.Join(words, " "); len(name)+len(value) <= 40 {
		return "PUT " + Quote(name) + " " + Quote(value) + " writes a key"
	}
	return general
}

// showsIsolation reports whether the statement is PostgreSQL's SHOW for the transaction's level.
func (c *cursor) showsIsolation() bool {
	if !fold(c.toks[0].text, "SHOW") {
		return false
	}
	var words []string
	for _, t := range c.toks[1 : len(c.toks)-1] {
		words = append(words, t.text)
	}
	return foldIn(strings.Join(words, " "),
		[]string{TransactionIsolation, "TRANSACTION ISOLATION LEVEL"})
}
