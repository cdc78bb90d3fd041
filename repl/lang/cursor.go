package lang

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/engine/crashpoint"
	"conclave/engine/protocol/nodename"
	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
	"conclave/util/text/synonym"
)

// cursor walks the tokens of one statement. Its error is sticky: after the first one every method
// returns a zero value, so parsing code needs no error checks and reads like the grammar.
type cursor struct {
	toks       []token // the remaining tokens, always followed by a terminator token
	first      token   // the statement's first token
	row        *Row    // the statement's table row, once known
	wanted     []want  // what would have been valid at this position, for errors and completion
	err        *Error
	suggested  replacement // the correction that the message of err suggests, if any
	afterDepth int         // the number of enclosing AFTERs
	prefix     string      // the session prefix of the statement, or ""

	// lastText is the kind of the latest argument that is free text, or nil.
	lastText *arg

	names         nodename.Table // of the nodes
	hasChosenName bool           // the statement has one of those names

	isCompleting bool // the statement ends at the cursor of the line editor

	// The translation of other dialects has removed these words from toks.
	hadAssignment bool // the = or TO of a SET
	hadReadWrite  bool // the option READ WRITE
}

// want is something that is valid at a position: its description for an error message, and its
// completion for Tab (an Offer: a keyword, or a class of names). Either may be empty.
type want struct {
	description string
	offer       Offer
}

func (c *cursor) peek() *token { return &c.toks[0] }

// take consumes and returns the next token. It never consumes the terminator.
func (c *cursor) take() *token {
	t := &c.toks[0]
	if c.more() {
		c.toks = c.toks[1:]
		c.wanted = c.wanted[:0]
	}
	return t
}

// more reports whether tokens remain before the terminator.
func (c *cursor) more() bool { return len(c.toks) > 1 }

// want records an alternative that is valid at this position, unless parsing has failed.
func (c *cursor) want(what string, offer Offer) {
	if c.err == nil {
		c.wanted = append(c.wanted, want{what, offer})
	}
}

// failMissing reports that the argument a was expected here.
func (c *cursor) failMissing(a *arg) {
	c.want(a.description, a.offer)
	c.fail()
}

// accept consumes the keyword if it is next, and reports whether it did.
func (c *cursor) accept(keyword string) bool {
	if t := c.peek(); t.kind == kWord && fold(t.text, keyword) {
		c.take()
		return true
	}
	c.want(keyword, Offer(keyword))
	return false
}

// require consumes the keyword, or fails.
func (c *cursor) require(keyword string) {
	if !c.accept(keyword) {
		c.fail()
	}
}

// oneOf consumes one of the keywords and returns it, or fails.
func (c *cursor) oneOf(keywords ...string) string {
	for _, k := range keywords {
		if c.accept(k) {
			return k
		}
	}
	c.fail()
	return ""
}

// isWord reports whether the next token is a bare or quoted word.
func (c *cursor) isWord() bool { return c.peek().isWord() }

func (t *token) isWord() bool { return t.kind == kWord || t.kind == kQuoted }

// text consumes a bare or quoted word as data.
func (c *cursor) text(a *arg) string {
	if !c.isWord() {
		c.failMissing(a)
		return ""
	}
	c.lastText = a
	return c.take().text
}

// name consumes a non-empty word.
func (c *cursor) name(a *arg) string {
	if c.peek().text == "" {
		c.failMissing(a)
		return ""
	}
	return c.text(a)
}

// session consumes a session name.
func (c *cursor) session(a *arg) string {
	if t := c.peek(); t.isWord() && !ValidName(t.text) {
		c.failf(t.pos, "%s is not a valid session name: use a letter, then letters, digits, _ or -",
			clip(t.text))
		return ""
	}
	return c.text(a)
}

// point consumes the name of a crash point and normalizes the case of a known one. An unknown name
// fails with NO_SUCH_POINT when the statement runs.
func (c *cursor) point(a *arg) string {
	word := c.name(a)
	for _, p := range crashpoint.All() {
		if fold(p.Name, word) {
			return p.Name
		}
	}
	return word
}

func (c *cursor) timer(a *arg) string { return c.enum(a.description, Timers()) }

// enum consumes one of words, in any case, and returns it as spelled in words.
func (c *cursor) enum(what string, words []string) string {
	t := c.peek()
	for _, w := range words {
		if t.kind == kWord && fold(t.text, w) {
			c.take()
			return w
		}
	}
	if near := Nearest(t.text, words); t.kind == kWord && near != "" {
		c.suggest(t, near)
		c.failf(t.pos, "unknown word %s: did you mean %s?", clip(t.text), near)
	}
	for _, w := range words {
		c.want("", Offer(w))
	}
	c.want(what+" ("+strings.Join(words, ", ")+")", "")
	c.fail()
	return ""
}

// resolveSynonym replaces the next word with the one of choices that it is another name for.
func (c *cursor) resolveSynonym(choices []string) {
	if t := c.peek(); t.kind == kWord {
		t.text = cmp.Or(synonym.Resolve(t.text, choices), t.text)
	}
}

// topic consumes the words after HELP. It returns the canonical spelling of their topic, or else
// the words themselves if the text of HELP has them.
func (c *cursor) topic(a *arg) string {
	at := c.peek().pos
	words := []string{c.text(a)}
	for c.isWord() {
		words = append(words, c.take().text)
	}
	topics, all := allTopics(), strings.Join(words, " ")
	if topic := findTopic(topics, all); topic != "" {
		return topic
	}
	if byWord[upper(words[0])] != nil && len(words) > 1 {
		return findTopic(topics, c.statementTopic(at, upper(words[0]), upper(words[1])))
	}
	if helpSearch(all) != "" {
		return all
	}
	if near := cmp.Or(findTopic(topics, words[0]), Nearest(words[0], topics)); near != "" {
		c.suggest(&token{pos: at, text: all}, near)
		c.failf(at, "no help on %s: did you mean %s?", clip(all), near)
	}
	c.failf(at, "no help on %s: HELP INDEX lists the topics", clip(all))
	return ""
}

// statementTopic returns the topic for the first two words of a statement, as in HELP KILL node and
// HELP SET protocol. It fails if they are two statements.
func (c *cursor) statementTopic(at Pos, first, second string) string {
	takesSecond := func(r *Row) bool { return foldIn(second, r.Options()) }
	setting, isSetting := settingNamed(second)
	isStatement := byWord[second] != nil
	switch {
	case isSetting && (first == "SET" || first == "SHOW"):
		return setting.Name
	case isStatement && first == "SHOW":
		return second
	case isStatement && !slices.ContainsFunc(byWord[first], takesSecond):
		c.failf(at, "HELP explains one statement: write HELP %s, or HELP %s", first, second)
	}
	return first
}

// rawText consumes the unparsed text after SAY or SCHEDULE.
func (c *cursor) rawText(*arg) string {
	if c.peek().kind == kRest {
		return c.take().text
	}
	c.fail()
	return ""
}

// end fails unless all tokens have been consumed.
func (c *cursor) end() {
	if c.more() {
		c.want("the end of the statement", "")
		c.fail()
	}
}

var integerPattern = lazy.Regexp(`^[+-]?[0-9]+$`)

// num consumes an integer of any size.
func (c *cursor) num(a *arg) Num {
	t := c.peek()
	digits := strings.TrimSuffix(t.text, a.unit)
	if !t.isWord() || !integerPattern().MatchString(digits) {
		c.failMissing(a)
		return Num{}
	}
	c.take()
	v, err := strconv.ParseInt(digits, 10, 64) // saturates
	return Num{V: v, Over: err != nil, Text: t.text}
}

var durationPattern = lazy.Regexp(
	`^[+-]?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)$`)

// isDur reports whether the next token is a duration.
func (c *cursor) isDur() bool { return c.isWord() && durationPattern().MatchString(c.peek().text) }

// dur consumes a duration of any length.
func (c *cursor) dur() Dur {
	t := c.peek()
	if !c.isDur() {
		c.failMissing(aDuration)
		return Dur{}
	}
	c.take()
	d, err := time.ParseDuration(t.text)
	if err == nil {
		return Dur{D: d, Text: t.text}
	}
	if strings.HasPrefix(t.text, "-") {
		return Dur{D: math.MinInt64, Over: true, Text: t.text}
	}
	return Dur{D: math.MaxInt64, Over: true, Text: t.text}
}

// nilOr consumes NIL or a value.
func (c *cursor) nilOr() NilOr {
	if t := c.peek(); t.kind == kWord && fold(t.text, "NIL") {
		c.take()
		return NilOr{Nil: true}
	}
	return NilOr{Value: c.text(aValueOrNil)}
}

// parseID parses a word that consists of letter, in any case, followed by digits.
func parseID(letter byte, word string) (n uint64, ok bool) {
	if len(word) < 2 || lower(word[0]) != lower(letter) ||
		strings.Trim(word[1:], "0123456789") != "" {
		return 0, false
	}
	n, _ = strconv.ParseUint(word[1:], 10, 64) // saturates
	return n, true
}

// id consumes a name such as n1 and returns its number.
func (c *cursor) id(a *arg) uint64 {
	t := c.peek()
	if !t.isWord() || !a.matches(t.text) {
		c.failMissing(a)
		return 0
	}
	n, _ := parseID(t.text[0], c.take().text)
	return n
}

// fail records an "expected ..., found ..." error at the next token.
func (c *cursor) fail() {
	t := c.peek()
	switch {
	case c.err != nil:
		return
	case t.kind == kBad:
		c.failf(t.extra.errPos, "%s", t.extra.errMessage)
		return
	case t.kind == kPair:
		c.failf(t.extra.join, "a quote cannot start or end inside a word "+
			"(except in the pairs of EXPECT): quote the whole word")
		return
	}
	var wanted []string
	for _, w := range c.wanted {
		if w.description == aNode.description && c.names != "" {
			names := strings.Fields(string(c.names))
			if len(names) < c.names.Len() { // some nodes have only a number
				names = append(names, "or its number")
			}
			w.description = "a node (" + phrase.Clip(strings.Join(names, ", ")) + ")"
		}
		if w.description != "" && !slices.Contains(wanted, w.description) {
			wanted = append(wanted, w.description)
		}
	}
	message := "expected " + orList(wanted) + ", found " + c.describe(t) + c.hint(t)
	usage := c.usage()
	if strings.HasSuffix(message, "?") {
		usage = strings.TrimPrefix(usage, ";")
	}
	c.failf(t.pos, "%s", message+usage)
}

// failf records a syntax error, unless there already is one.
func (c *cursor) failf(at Pos, format string, args ...any) {
	if c.err == nil {
		c.err = &Error{Pos: at, Code: CodeSyntax, Message: fmt.Sprintf(format, args...)}
		// Leave only the terminator, so that nothing matches from now on.
		c.toks = c.toks[len(c.toks)-1:]
	}
}

// describe returns the description of a token in an error message.
func (c *cursor) describe(t *token) string {
	switch t.kind {
	case kEnd:
		if t.text != "" {
			return "a comment (quote data that starts with # or --)"
		}
		return "the end of the line"
	case kSemi:
		return "the end of the statement"
	case kArrow, kPipe, kEqual:
		return t.text
	}
	return clip(t.text)
}

// hint returns a suggestion to append to an error at t, or "".
func (c *cursor) hint(t *token) string {
	switch {
	case t.kind == kWord && strings.HasPrefix(t.text, "=>"):
		c.suggest(t, "=> "+t.text[len("=>"):])
		return ": put white space after =>"
	case t.kind == kPipe || t.kind == kEqual || t.kind == kArrow && c.more():
		return fmt.Sprintf(" (to use it as data, quote it: %s)", kvtext.Quoted(c.describe(t)))
	case c.row != nil && c.row.Word == "NODES" && integerPattern().MatchString(t.text):
		if len(c.toks) > 2 { // more words follow the number
			return ": CLUSTER sets the number of nodes"
		}
		c.suggest(&c.first, "CLUSTER NODES")
		return ": CLUSTER NODES " + clipNum(t.text) + " sets the number of nodes"
	case t.kind == kWord && toASCII(t.text) != t.text:
		return ": in ASCII that is " + toASCII(t.text)
	case t.kind == kWord && foldIn(t.text, collectionCommands) && foldIn("PUT", c.keywords()):
		return ": " + noCollections
	case t.kind == kWord:
		if near := Nearest(t.text, c.keywords()); near != "" {
			c.suggest(t, near)
			return ": did you mean " + near + "?"
		}
		if c.row != nil && (c.row.operation().EndsInValue() || c.row.Word == "EXPECT") {
			return ": quote a value that contains white space"
		}
		// The word is no misspelled keyword if none is valid here, or if a valid one follows.
		keywords := c.keywords()
		isValidKeyword := func(later token) bool { return later.kind == kWord && foldIn(later.text, keywords) }
		isSurplus := len(keywords) == 0 || slices.ContainsFunc(c.toks, isValidKeyword)
		if len(c.toks) > 1 && isSurplus && c.lastText != nil {
			return c.lastText.adviceOnWhiteSpace
		}
	}
	return ""
}

// keywords returns the keywords that are valid at this position.
func (c *cursor) keywords() (list []string) {
	for _, w := range c.wanted {
		if w.description != "" && w.description == string(w.offer) {
			list = append(list, w.description)
		}
	}
	return list
}

// usage returns the statement's syntax for an error message, or a pointer to HELP if it is long.
func (c *cursor) usage() string {
	switch r := c.row; {
	case r == nil:
		return ""
	case len(byWord[r.Word]) > 1 || len(r.Form) > 60 || strings.Contains(r.Form, "\n"),
		r.Words != nil:
		return "; HELP " + r.Word + " shows the syntax"
	default:
		return "; usage: " + r.Form
	}
}

// orList formats items as "a, b or c".
func orList(items []string) string { return cmp.Or(phrase.Or(items), "nothing") }
