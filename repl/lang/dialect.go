package lang

import (
	"fmt"
	"slices"
	"strings"
)

// dialectEntry describes syntax from PostgreSQL, MySQL or Redis. The parser, its errors, completion
// and HELP all use the table of these entries.
type dialectEntry struct {
	spellings   string // the foreign spellings, separated by |
	replacement string // the words to substitute; with advice or read, only shown by HELP
	where       position

	advice string // if set, the syntax is unsupported, and this says what to use
	// if set, parses the rest of the statement in place of a substitution
	read func(c *cursor) Stmt
}

// position is where in a statement a dialectEntry applies.
type position uint8

const (
	atStart position = iota // at the start of a statement
	// likewise, but only if more follows: in PREPARE transaction, the word is a name
	beforeMore
	inOptions // among the options of BEGIN and SET
	atPrompt  // alone on an interactively typed line
)

var dialectTable []dialectEntry

func init() { // avoids an initialization cycle through the read functions
	dialectTable = []dialectEntry{
		{spellings: "BEGIN TRANSACTION|BEGIN WORK|START TRANSACTION", replacement: "BEGIN"},
		{spellings: "ISOLATION LEVEL", replacement: "ISOLATION", where: inOptions},
		{spellings: "REPEATABLE READ|REPEATABLE-READ", replacement: "SNAPSHOT", where: inOptions},
		{spellings: "READ UNCOMMITTED|READ-UNCOMMITTED", replacement: "READ COMMITTED",
			where: inOptions},
		{spellings: "READ WRITE|NOT DEFERRABLE|DEFERRABLE|WITH CONSISTENT SNAPSHOT",
			where: inOptions},
		{spellings: "COMMIT AND NO CHAIN|COMMIT WORK|COMMIT TRANSACTION|" +
			"END WORK|END TRANSACTION|END",
			replacement: "COMMIT"},
		{spellings: "ROLLBACK AND NO CHAIN|ROLLBACK WORK|ROLLBACK TRANSACTION|ABORT WORK|" +
			"ABORT TRANSACTION",
			replacement: "ROLLBACK"},
		{spellings: "PREPARE TRANSACTION|XA PREPARE", replacement: "PREPARE", where: beforeMore},
		{spellings: "XA COMMIT", replacement: "COMMIT PREPARED"},
		{spellings: "XA ROLLBACK", replacement: "ROLLBACK PREPARED"},
		{spellings: "XA RECOVER", replacement: "PREPARED"},
		{spellings: "XA START|XA END|XA", replacement: "BEGIN, PREPARE",
			advice: "a transaction is named when it is prepared: " +
				"BEGIN, its statements, then XA PREPARE 'name' and XA COMMIT 'name'"},
		{spellings: "SET GLOBAL TRANSACTION", replacement: "SET"},
		{spellings: "SET SESSION TRANSACTION|SET SESSION CHARACTERISTICS AS TRANSACTION",
			replacement: "the default isolation level of one session", read: readSessionIsolation},
		{spellings: "SET LOCAL", where: beforeMore, read: rejectLocal,
			replacement: "SET for one transaction, except for the settings of the cluster"},
		{spellings: "SET AUTOCOMMIT", replacement: "BEGIN",
			advice: "a statement outside a transaction always autocommits; " +
				"BEGIN opens a transaction"},
		{spellings: `SHOW TABLES|DESCRIBE|\d|\d+|\dt|\dt+|\di|.tables|.schema`,
			replacement: "TABLES"},
		{spellings: "SHOW ALL", replacement: "SHOW"},
		{spellings: "SHOW TRANSACTION", replacement: "TXNS",
			advice: "TXNS shows the level of each open transaction, and SHOW isolation the default"},
		{spellings: "INCRBY", replacement: "INCR", read: incrReader(1, true)},
		{spellings: "DECRBY", replacement: "INCR key -n", read: incrReader(-1, true)},
		{spellings: "DECR", replacement: "INCR key -1", read: incrReader(-1, false)},
		{spellings: "KEYS", replacement: "SCAN, SCAN PREFIX", read: readKeys},
		{spellings: "SETNX", replacement: "CPUT",
			advice: "CPUT key NIL value writes a key only if it has no value"},
		{spellings: "MULTI", replacement: "BEGIN",
			advice: "BEGIN opens a transaction; its statements run immediately"},
		{spellings: "EXEC", replacement: "COMMIT",
			advice: "COMMIT ends a transaction opened by BEGIN"},
		{spellings: "DISCARD", replacement: "ROLLBACK", advice: "ROLLBACK discards a transaction"},
		{spellings: "WATCH|UNWATCH", replacement: "BEGIN SERIALIZABLE",
			advice: "after BEGIN SERIALIZABLE, COMMIT fails if a key that was read has changed"},
		{spellings: "EXPIRE|SETEX|TTL", replacement: "AFTER",
			advice: "keys do not expire, but AFTER 10s DELETE key removes one later, and SAGA name " +
				"TIMEOUT 10s undoes a write even after a crash"},
		{spellings: strings.Join(collectionCommands, "|"), advice: noCollections},
		{spellings: `EXIT|BYE|\q|.quit|:q`, replacement: "QUIT", where: atPrompt},
		{spellings: `?|\?|\h|.help`, replacement: "HELP"},
	}
	for i := range dialectTable {
		for typed := range strings.SplitSeq(dialectTable[i].spellings, "|") {
			words := strings.Fields(typed)
			first := upper(words[0])
			spellings[first] = append(spellings[first], spelling{words, &dialectTable[i]})
		}
	}
}

// spelling is one spelling of a dialectEntry.
type spelling struct {
	words []string
	*dialectEntry
}

// spellings indexes all spellings by their first word.
var spellings = map[string][]spelling{}

// matchLen returns the number of leading words of s that toks matches. toks ends with a terminator,
// which never matches.
func (s *spelling) matchLen(toks []token) (n int) {
	for n < len(s.words) && toks[n].kind == kWord && fold(toks[n].text, s.words[n]) {
		n++
	}
	return n
}

// matchSpelling returns the spelling that toks starts with and that applies at where, or nil.
func matchSpelling(toks []token, where position) *spelling {
	list := spellings[upper(toks[0].text)]
	for i := range list {
		s := &list[i]
		more := where == atStart && s.where == beforeMore && len(toks) > len(s.words)+1
		if (s.where == where || more) && s.matchLen(toks) == len(s.words) {
			return s
		}
	}
	return nil
}

// wordsAt returns words as bare tokens, all at the same position.
func wordsAt(at Pos, words string) (toks []token) {
	for word := range strings.FieldsSeq(words) {
		toks = append(toks, token{kind: kWord, text: word, pos: at})
	}
	return toks
}

// translate rewrites foreign syntax into this language. done reports whether it has parsed, or
// rejected, the whole statement.
func (c *cursor) translate() (st Stmt, done bool) {
	at := c.peek().pos
	if fold(c.peek().text, "SET") {
		stripped := stripAssignment(c.toks)
		c.toks, c.hadAssignment = stripped, !slices.Equal(stripped, c.toks)
	}
	// A BEGIN at the end of a line runs at once, so its options on the next line change it.
	if len(c.toks) > 3 && fold(c.peek().text, "ISOLATION") && fold(c.toks[1].text, "LEVEL") {
		c.toks = append(wordsAt(at, "SET TRANSACTION"), c.toks...)
	}
	if c.showsIsolation() {
		c.toks = c.toks[len(c.toks)-1:]
		return Show{Name: TransactionIsolation}, true
	}
	switch s := matchSpelling(c.toks, atStart); {
	case s == nil:
	case s.advice != "":
		if isAlone := len(c.toks) == 2; isAlone && byWord[s.replacement] != nil {
			c.suggest(c.peek(), s.replacement)
		}
		c.failf(at, "%s is not supported: %s", strings.Join(s.words, " "), s.advice)
		return nil, true
	case s.read != nil:
		c.toks = c.toks[len(s.words):]
		return s.read(c), true
	default:
		c.toks = append(wordsAt(at, s.replacement), c.toks[len(s.words):]...)
	}
	switch first := c.peek().text; {
	// Only the keyword and the terminator: there are no arguments to translate.
	case len(c.toks) == 2:
	case fold(first, "BEGIN"):
		c.normalizeOptions()
	case fold(first, "SET"):
		return c.translateSet()
	// SHOW LOCKS means LOCKS.
	case fold(first, "SHOW") && isInspection(&c.toks[1]):
		c.take()
	}
	return nil, c.err != nil
}

// otherInspections are the inspection statements that are listed outside GroupLook.
var otherInspections = []string{"PREPARED", "SAGAS", "WHENS", "CHANGES"}

// isInspection reports whether t starts an inspection statement and is not also a setting.
func isInspection(t *token) bool {
	rows := byWord[upper(t.text)]
	if t.kind != kWord || len(rows) == 0 {
		return false
	}
	if _, isSetting := settingNamed(t.text); isSetting || rows[0].Word == "SHOW" {
		return false
	}
	return rows[0].Group == GroupLook || foldIn(t.text, otherInspections)
}

// expandShortcut replaces a line that consists of a prompt shortcut, such as \q, with its
// statement.
func expandShortcut(line string) string {
	word := strings.TrimRight(strings.TrimSpace(line), ";")
	// No shortcut is longer, so most lines need no lookup.
	if len(word) <= len(".quit") {
		if s := matchSpelling([]token{{kind: kWord, text: word}, {}}, atPrompt); s != nil {
			return s.replacement
		}
	}
	return line
}

// dialectCompletions returns the foreign words that can follow toks.
func dialectCompletions(toks []token) (offers []Offer) {
	count := len(toks) - 1
	options := slices.ContainsFunc(toks, func(t token) bool {
		return fold(t.text, "BEGIN") || fold(t.text, "TRANSACTION")
	})
	for i := range count {
		for _, s := range spellings[upper(toks[i].text)] {
			here := i == 0 && s.where <= beforeMore || options && s.where == inOptions
			if n := count - i; here && s.advice == "" && n < len(s.words) &&
				s.matchLen(toks[i:]) == n {
				offers = append(offers, Offer(s.words[n]))
			}
		}
	}
	switch {
	case options && fold(toks[count-1].text, "LEVEL"):
		offers = append(offers, "REPEATABLE")
	case count == 1 && fold(toks[0].text, "SET"):
		offers = append(offers, "TRANSACTION")
	case count == 1 && fold(toks[0].text, "SHOW"):
		for _, word := range Keywords() {
			if isInspection(&token{kind: kWord, text: word}) {
				offers = append(offers, Offer(word))
			}
		}
	}
	return offers
}

// NextElsewhere is like Next for the syntax of other systems. Use it when Next has no matching
// completion.
func NextElsewhere(words string) (offers []Offer) {
	l := lexer{src: words, pos: Pos{1, 1}, atStmtStart: true}
	if toks := l.all(); len(toks) > 1 {
		return dialectCompletions(toks)
	}
	for _, word := range dialectTopics() {
		if s := spellings[word][0]; s.advice == "" && s.where != inOptions {
			offers = append(offers, Offer(word))
		}
	}
	return offers
}

// dialectTopics returns the first words of the foreign spellings.
func dialectTopics() (words []string) {
	for word := range spellings {
		if ValidName(word) {
			words = append(words, word)
		}
	}
	return sorted(words)
}

// meaning returns the HELP text of an entry.
func (d *dialectEntry) meaning() string {
	switch {
	case d.advice != "":
		return "not supported: " + d.advice
	case d.where == atPrompt:
		return d.replacement + ", at the prompt"
	case d.replacement == "":
		return "the default of BEGIN"
	}
	return d.replacement
}

// helpDialect explains the foreign spellings that start with word.
func helpDialect(word string) string {
	var lines []string
	for i, s := range spellings[upper(word)] {
		if i > 0 && s.advice != "" && s.dialectEntry == spellings[upper(word)][i-1].dialectEntry {
			continue
		}
		lines = append(lines, wrap(fmt.Sprintf("%s is %s.", strings.Join(s.words, " "),
			s.meaning()),
			""))
	}
	return strings.Join(lines, "\n")
}

// helpDialects returns the page HELP DIALECTS.
func helpDialects() string {
	lines := []string{"PostgreSQL, MySQL and Redis syntax, and its equivalent in conclave:", ""}
	for i := range dialectTable {
		d := &dialectTable[i]
		lines = append(lines, fill(strings.Split(d.spellings, "|"), " | ", ""),
			wrap(d.meaning(), "    "))
	}
	return strings.Join(append(lines, "", wrap("The options of BEGIN can be separated by commas. "+
		"SET lock_timeout = '5s' is SET lock-timeout 5s, and likewise for every setting, with = or TO. "+
		"SHOW LOCKS is LOCKS, and likewise for NODES, TXNS and the rest.", "")), "\n")
}
