package repl

import (
	"slices"
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/terminal"
	"conclave/sql/schema"
	"conclave/util/text/phrase"
)

// maxCandidates is the most completions that Tab offers.
const maxCandidates = 100

// commonKeywords are what Tab offers before the first letter of a statement.
var commonKeywords = strings.Fields("BACK BEGIN CHECK COMMIT DASHBOARD DELETE DIAGRAM GET HELP KILL " +
	"LESSON NODES PUT QUIT RECOVER ROLLBACK SAVE SCAN SELECT WHY")

// catalog lists the names that can be completed. Each list is in the order in which it is offered.
type catalog interface {
	// Names lists a class of names, such as lang.OfferNode. Of keys and files, it lists only those
	// that start with prefix. A directory ends in a slash.
	Names(class lang.Offer, prefix string) []string
	Tables() []*schema.Table
	// NodeNames returns the table with which the parser recognizes the names of nodes.
	NodeNames() nodename.Table
}

// newCompleter returns a Completer for statements, which takes names from cat.
func newCompleter(cat catalog) terminal.Completer {
	return func(before string, widest int) (typed string, words []string, after string) {
		c := completion{catalog: cat, words: lastStatement(before)}
		c.typed = c.words[len(c.words)-1]
		c.words = c.words[:len(c.words)-1]
		if c.collectSQL(before) {
			return c.result(widest)
		}
		// Synonyms are offered only as a last resort, so that they do not clutter the usual list.
		c.collect()
		if len(c.candidates) == 0 && (c.typed != "" || len(c.words) == 1) {
			c.addSynonyms()
		}
		return c.result(widest)
	}
}

// completion computes the candidates for one press of Tab. Its words include their quotes.
type completion struct {
	catalog
	words      []string // the words of the statement before the one at the cursor
	typed      string   // the word at the cursor; may be empty
	candidates []string // spelled as they would appear in the line
	noSpace    bool     // add no space after the completed word
}

// lastStatement splits the statement that contains the cursor into words, up to the cursor. The
// last word is the one being typed, and may be empty.
func lastStatement(before string) []string {
	words, start, quote := []string(nil), -1, byte(0)
	end := func(i int) {
		if start >= 0 {
			words = append(words, before[start:i])
		}
		start = -1
	}
	for i := 0; i < len(before); i++ {
		c := before[i]
		switch {
		case quote != 0 && c == '\\' && quote == '"':
			i++
		case quote != 0 && c == quote:
			quote = 0
		// Inside quotes, spaces and semicolons are ordinary characters.
		case quote != 0:
		case c == ' ' || c == '\t':
			end(i)
		case c == ';':
			end(i)
			words = nil
		case start < 0:
			start = i
			if c == '"' || c == '\'' {
				quote = c
			}
		}
	}
	if start < 0 {
		return append(words, "")
	}
	return append(words, before[start:])
}

func unquoted(word string) string { return strings.Trim(word, `"'`) }

// collect gathers the candidates for the word at the cursor.
func (c *completion) collect() {
	c.dropSessionPrefix()
	// The words after => are completed like those after EXPECT.
	if i := slices.Index(c.words, "=>"); i >= 0 {
		c.words = append([]string{"EXPECT"}, c.words[i+1:]...)
	}
	switch {
	case len(c.words) > 0:
		c.addArguments()
	case c.typed == "":
		c.addKeywords(commonKeywords...)
	default:
		c.addKeywords(slices.Sorted(slices.Values(lang.Keywords()))...)
		for _, s := range c.Names(lang.OfferSession, "") {
			c.addQuoted(s + ":")
		}
	}
}

// preceding returns the statement up to the word at the cursor.
func (c *completion) preceding() string { return strings.Join(c.words, " ") + " " }

// addSynonyms adds the commands of other databases that the language accepts.
func (c *completion) addSynonyms() {
	// NextElsewhere returns the words that can come next in such a command.
	for _, word := range lang.NextElsewhere(c.preceding()) {
		c.addKeywords(string(word))
	}
}

// dropSessionPrefix removes a prefix such as `alice:`, even if no space follows it.
func (c *completion) dropSessionPrefix() {
	if len(c.words) == 0 {
		name, rest, cut := strings.Cut(c.typed, ":")
		if cut && lang.ValidName(name) {
			c.typed = rest
		}
		return
	}
	name, rest, cut := strings.Cut(c.words[0], ":")
	switch {
	case !cut || !lang.ValidName(name):
	case rest == "":
		c.words = c.words[1:]
	default:
		c.words[0] = rest
	}
}

// addKeywords adds keywords, in the case that the user is typing in.
func (c *completion) addKeywords(words ...string) {
	hint := c.typed
	if hint == "" && len(c.words) > 0 {
		hint = unquoted(c.words[0])
	}
	lower := hint != "" && hint == strings.ToLower(hint)
	for _, w := range words {
		if lower {
			w = strings.ToLower(w)
		}
		c.add(w)
	}
}

// add adds word if the typed text is a prefix of it, ignoring case.
func (c *completion) add(word string) {
	if !hasPrefixFold(word, c.typed) {
		return
	}
	// Keep the case of what was typed.
	c.candidates = append(c.candidates, c.typed+word[len(c.typed):])
}

// addQuoted adds keys, values or file names. They are quoted if they need it, or if the typed text
// starts with a quote.
func (c *completion) addQuoted(words ...string) {
	for _, w := range words {
		text := lang.Quote(w)
		if strings.HasPrefix(c.typed, `'`) && text == w {
			text = `'` + w + `'`
		}
		if strings.HasPrefix(c.typed, `"`) && text == w {
			text = `"` + strings.ReplaceAll(w, `\`, `\\`) + `"`
		}
		if strings.HasPrefix(text, c.typed) || strings.HasPrefix(w, c.typed) {
			c.candidates = append(c.candidates, text)
		}
	}
}

// result returns the results of a Completer: at most maxCandidates distinct words, none wider than
// widest. No space follows a directory.
func (c *completion) result(widest int) (typed string, words []string, after string) {
	seen := map[string]bool{}
	for _, w := range c.candidates {
		if !seen[w] && phrase.Width(w) <= widest && len(words) < maxCandidates {
			seen[w] = true
			words = append(words, w)
		}
	}
	if c.noSpace && len(words) == 1 && !strings.HasSuffix(words[0], `"`) {
		return c.typed, words, ""
	}
	return c.typed, words, " "
}

// hasPrefixFold reports whether s starts with prefix, ignoring case.
func hasPrefixFold(s, prefix string) bool {
	return len(s) >= len(prefix) && strings.EqualFold(s[:len(prefix)], prefix)
}
