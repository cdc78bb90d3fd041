package timeline

import (
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

// maxListed is the number of columns that ShortenSQL keeps of a longer list.
const maxListed = 4

var (
	// sqlToken matches a comment, a string, a name with its qualifiers, or any other character.
	sqlToken = lazy.Regexp(`(?s)--[^\n]*|/\*.*?\*/|'(?:[^']|'')*'|\s+|` +
		`(?:"(?:[^"]|"")*"|[\pL_][\pL\d_$]*)(?:\.(?:"(?:[^"]|"")*"|[\pL_][\pL\d_$]*|\*))*|\d[\w.]*|.`)
	namePart  = lazy.Regexp(`"(?:[^"]|"")*"|[^."]+`)
	plainName = lazy.Regexp(`^"[\pL_][\pL\d_]*"$`)
)

// token is a piece of a SQL statement.
type token struct {
	parts      []string // a name and its qualifiers, or else the token's text
	afterSpace bool
	isQuoted   bool
}

// is reports whether t is one of the given keywords or symbols.
func (t token) is(words ...string) bool {
	return len(t.parts) == 1 && !t.isQuoted && slices.Contains(words, strings.ToUpper(t.parts[0]))
}

// ShortenSQL abbreviates a statement for display. It drops comments, the quotes around plain names,
// the schema public, and the table before each column if there is only one table. Of a SELECT or
// RETURNING list it drops the aliases of plain columns, and such columns after the first few.
// Conditions and values are never dropped. The result need not be valid SQL.
func ShortenSQL(statement string) string {
	tokens := tokenize(statement)
	dropQualifiers(tokens)
	var b strings.Builder
	for len(tokens) > 0 {
		t := tokens[0]
		writeTokens(&b, tokens[:1])
		tokens = tokens[1:]
		if t.is("SELECT", "RETURNING") {
			tokens = writeColumns(&b, tokens)
		}
	}
	return strings.TrimRight(b.String(), "; ")
}

func tokenize(statement string) (tokens []token) {
	afterSpace := false
	for _, text := range sqlToken().FindAllString(statement, -1) {
		if strings.TrimSpace(text) == "" || strings.HasPrefix(text, "--") || strings.HasPrefix(text, "/*") {
			afterSpace = true
			continue
		}
		t := token{parts: []string{text}, afterSpace: afterSpace, isQuoted: text[0] == '"'}
		if c := text[0]; len(text) > 1 && c != '\'' && (c < '0' || c > '9') {
			t.parts = namePart().FindAllString(text, -1)
		}
		for i, part := range t.parts {
			if plainName().MatchString(part) {
				t.parts[i] = part[1 : len(part)-1]
			}
		}
		if len(t.parts) > 1 && t.parts[0] == "public" {
			t.parts = t.parts[1:]
		}
		tokens, afterSpace = append(tokens, t), false
	}
	return tokens
}

// dropQualifiers removes the qualifier of every name, if all have the same one and the statement
// has no join, subquery or EXCLUDED row from which the qualifier could distinguish them.
func dropQualifiers(tokens []token) {
	qualifier := ""
	for i, t := range tokens {
		if t.is("JOIN", "USING", "CONFLICT") || i > 0 && t.is("SELECT") {
			return
		}
		if len(t.parts) > 1 {
			if qualifier != "" && qualifier != t.parts[0] {
				return
			}
			qualifier = t.parts[0]
		}
	}
	for i, t := range tokens {
		if len(t.parts) > 1 {
			tokens[i].parts = t.parts[1:]
		}
	}
}

func writeTokens(b *strings.Builder, tokens []token) {
	for _, t := range tokens {
		if t.afterSpace && b.Len() > 0 {
			b.WriteByte(' ')
		}
		b.WriteString(strings.Join(t.parts, "."))
	}
}

// writeColumns writes the plain columns at the start of a list, and returns the remaining tokens.
func writeColumns(b *strings.Builder, tokens []token) []token {
	var columns []token
	end := 0 // the position after the last plain column
	for at := 0; at < len(tokens); at = end + 1 {
		next := at + 1
		if next+1 < len(tokens) && tokens[next].is("AS") {
			next += 2
		}
		if tokens[at].is("(") || next < len(tokens) && !tokens[next].is(",", "FROM", ";") {
			break
		}
		columns, end = append(columns, tokens[at]), next
		if next == len(tokens) || !tokens[next].is(",") {
			break
		}
	}
	for i, column := range columns {
		if i > 0 {
			b.WriteByte(',')
		}
		if i == maxListed && len(columns) > maxListed+1 {
			b.WriteString(" …")
			break
		}
		column.afterSpace = true
		writeTokens(b, []token{column})
	}
	return tokens[end:]
}
