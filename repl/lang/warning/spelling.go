package warning

import (
	"strings"

	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
)

// This file has the rules that need only the text of a statement.

const (
	codeSpelling    = "SPELLING"
	codeIgnoredText = "IGNORED_TEXT"
	codeEmptyRange  = "EMPTY_RANGE"
)

// Word is an unquoted argument of a statement that reads or writes data.
type Word struct {
	Text    string
	ASCII   string // Text with ASCII in place of the characters that look like it
	IsKey   bool
	IsTyped bool // it does not come from a script
	IsSaved bool // SAVE has written it, perhaps without the quotes that the user typed
}

var integer = lazy.Regexp(`^[+-]?[0-9]+$`)

// ForWord returns a warning if a key or a value looks like a typing mistake. meant has the words that
// should take its place, or is "".
func ForWord(word Word) (w Warning, meant string) {
	text := word.Text
	role := "value"
	if word.IsKey {
		role = "key"
	}
	equal := strings.IndexByte(text, '=')
	last := text[len(text)-1]
	endsInSeparator := last == ',' || (last == ':' && word.IsKey && word.IsTyped)
	switch {
	case word.IsKey && equal > 0, !word.IsKey && equal == 0:
		meant = strings.Replace(text, "=", " ", 1)
	case endsInSeparator && len(text) > 1 && !word.IsSaved:
		meant = text[:len(text)-1]
	case word.IsKey && last == '*':
		return newf(codeSpelling, "the key is %s, not a pattern", kvtext.Clip(text)), ""
	case word.ASCII != text && resemblesSyntax(word):
		return newf(codeSpelling, "%s is not %s", kvtext.Clip(text), kvtext.Clip(word.ASCII)), word.ASCII
	default:
		return Warning{}, ""
	}
	return newf(codeSpelling, "the %s is %s, because only white space separates words",
		role, kvtext.Clip(text)), meant
}

// resemblesSyntax reports whether a word that is not ASCII looks like a number, or has a separator.
func resemblesSyntax(word Word) bool {
	return strings.ContainsAny(word.Text, "０１２３４５６７８９；＝") || integer().MatchString(word.ASCII)
}

// Remark is for a statement whose Remark a Go program has set.
func Remark(message string) Warning { return Warning{Code: codeSpelling, Message: message} }

// Wildcard is for a SCAN from a key that ends in *. meant is the SCAN of that prefix.
func Wildcard(prefix, meant string) Warning {
	return newf(codeSpelling, "* is not a wildcard. For all keys that start with %s: %s", quote(prefix), meant)
}

// ForRange returns a warning if no key can be in a range. An empty end is unbounded.
func ForRange(start, end string) Warning {
	switch {
	case end == "" || start < end:
		return Warning{}
	case start == end:
		return newf(codeEmptyRange, "no key can be in this range, because a range excludes its end")
	}
	return newf(codeEmptyRange, "no key can be in this reversed range: %s sorts after %s",
		kvtext.Clip(start), kvtext.Clip(end))
}

// flagPattern matches a comment that looks like a command-line flag, or a number with two signs.
var flagPattern = lazy.Regexp(`^--[a-z0-9][^ \t;]*`)

// flagAdvice has the equivalents of etcdctl's flags.
var flagAdvice = map[string]string{
	"--prefix": ": SCAN PREFIX lists the keys with a prefix",
	"--rev":    ": BEGIN AS OF reads past values",
}

// Comment is the comment at the end of a statement.
type Comment struct {
	Text       string // up to Statements
	Statements string // the valid statements that follow a semicolon in it, or ""
}

func (c Comment) describeStatements() string {
	if c.Statements == "" {
		return ""
	}
	return ". Not run: " + shorten(c.Statements)
}

// ForFlag returns a warning if a comment looks like a flag, as in DEL a --prefix.
func ForFlag(c Comment, followsHelp bool) Warning {
	flag := flagPattern().FindString(c.Text)
	if flag == "" {
		return Warning{}
	}
	name, _, _ := strings.Cut(flag, "=")
	advice := flagAdvice[name]
	if followsHelp {
		advice = ": HELP SCRIPTS lists the flags for scripts"
	}
	return newf(codeIgnoredText, "%s is ignored, because -- starts a comment%s%s",
		kvtext.Clip(flag), advice, c.describeStatements())
}

// numberOrColour matches a comment that begins like #42 or #ff0000.
var numberOrColour = lazy.Regexp(`^#([0-9]|[[:xdigit:]]{6}$)`)

// ForCutValue returns a warning if the comment after an unquoted value looks like the rest of that
// value, as in PUT k issue #42.
func ForCutValue(value string, c Comment) Warning {
	if !numberOrColour().MatchString(c.Text) || integer().MatchString(value) {
		return Warning{}
	}
	return newf(codeIgnoredText, "the value is %s, without %s, because # starts a comment%s",
		kvtext.Clip(value), kvtext.Clip(c.Text), c.describeStatements())
}
