package kvtext

import (
	"iter"
	"strings"
)

// This file formats keys and values for the dashboard, where a double quote needs no backslash.
// Different strings stay different.

// Readable takes a literal as Quote returns it. It returns a JSON object or array as it is stored,
// and any other text that has double quotes in single quotes, if the language allows that.
func Readable(literal string) string {
	if text, ok := unquote(literal); ok && isLikeJSON(text) {
		return text
	}
	return requote(literal)
}

// requote is like Readable, but prefers the single quotes, with which a statement can be typed again.
func requote(literal string) string {
	text, ok := unquote(literal)
	switch {
	case ok && !strings.Contains(text, "'"):
		return "'" + text + "'"
	case ok && isLikeJSON(text):
		return text
	}
	return literal
}

// unquote returns the text of a literal, if that has a double quote and no control character.
func unquote(literal string) (text string, ok bool) {
	if !strings.HasPrefix(literal, `"`) || !strings.Contains(literal, `\"`) {
		return "", false
	}
	text = quoteUnescaper.Replace(literal[1 : len(literal)-1])
	return text, strings.Contains(text, `"`) && Quoted(text) == literal
}

var quoteUnescaper = strings.NewReplacer(`\"`, `"`, `\\`, `\`)

func isLikeJSON(text string) bool {
	return strings.IndexAny(text, "{[") == 0 && !strings.HasSuffix(text, " ")
}

// Requote rewrites the literals of a statement, a sentence or a line of a table, so that their
// double quotes need no backslashes. The columns of a table stay aligned.
func Requote(text string) string {
	if !strings.Contains(text, `\"`) {
		return text
	}
	var b strings.Builder
	for i := 0; i < len(text); {
		end := endOfToken(text, i)
		token := requote(text[i:end])
		b.WriteString(token)
		if endsColumn := strings.HasPrefix(text[end:], "  "); endsColumn {
			b.WriteString(strings.Repeat(" ", end-i-len(token)))
		}
		i = end
	}
	return b.String()
}

// Words yields the parts of a text between the spaces that are outside its literals.
func Words(text string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for start := 0; start < len(text); {
			end := start
			for end < len(text) && text[end] != ' ' {
				end = endOfToken(text, end)
			}
			if !yield(text[start:end]) {
				return
			}
			start = end + 1
		}
	}
}

// endOfToken returns the end of the literal that begins at byte i of a text, or else i+1. A quote
// within a word, such as an apostrophe, begins no literal, and neither does one that is not closed.
func endOfToken(text string, i int) int {
	quote := text[i]
	beginsWord := i == 0 || strings.IndexByte(" =(", text[i-1]) >= 0
	if (quote != '"' && quote != '\'') || !beginsWord {
		return i + 1
	}
	for end := i + 1; end < len(text); end++ {
		if text[end] == quote {
			return end + 1
		}
		if quote == '"' && text[end] == '\\' {
			end++
		}
	}
	return i + 1
}
