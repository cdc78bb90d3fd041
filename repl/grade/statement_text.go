package grade

import (
	"strings"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	sqlparse "conclave/sql/parse"
)

// An event with op=statement has the canonical text of its statement. A rubric may spell that text in any way that a
// student could: value="kill N1" matches KILL n1.

// parseStatement returns the statement that text consists of, in either SQL dialect, or nil.
func parseStatement(text string, names nodename.Table) lang.Stmt {
	return parseOne(text, func(src []byte) ([]lang.Statement, []*lang.Error) { return lang.ParseFileFor("", src, names) })
}

// parseStatementForAny is parseStatement for nodes whose names are not known yet.
func parseStatementForAny(text string) lang.Stmt {
	return parseOne(text, func(src []byte) ([]lang.Statement, []*lang.Error) { return lang.ParseFileForAny("", src) })
}

func parseOne(text string, parseFile func([]byte) ([]lang.Statement, []*lang.Error)) lang.Stmt {
	for _, dialect := range []string{"conclave", "postgres"} {
		stmts, errs := parseFile([]byte("SET dialect " + dialect + "\n" + text))
		if len(errs) == 0 && len(stmts) == 2 && stmts[1].Session == "" {
			return stmts[1].Node
		}
	}
	return nil
}

// canonicalText returns the canonical text of a statement, or text if it is none.
func canonicalText(text string, names nodename.Table) string {
	if st := parseStatement(text, names); st != nil {
		return lang.CanonicalFor(st, names)
	}
	return text
}

// leadingStatement returns the longest statement with which the words of text begin, or nil, and the rest of text.
func leadingStatement(text string, names nodename.Table) (st lang.Stmt, rest string) {
	for head, hasWords := strings.TrimRight(text, " "), true; hasWords; head, _, hasWords = strings.CutLast(head, " ") {
		if st := parseStatement(head, names); st != nil {
			return st, text[len(head):]
		}
	}
	return nil, text
}

// canonicalPrefix returns the start of a statement in its canonical form, as far as it is a statement by itself. Of any
// other start it spells the first word.
func canonicalPrefix(prefix string, names nodename.Table) string {
	if st, rest := leadingStatement(prefix, names); st != nil {
		return lang.CanonicalFor(st, names) + rest
	}
	first, _, _ := strings.Cut(prefix, " ")
	if keyword := lang.KeywordOf(first); keyword != "" {
		return keyword + prefix[len(first):]
	}
	return prefix
}

// beginsStatement reports whether the first word of text can begin a statement.
func beginsStatement(text string) bool {
	first, _, _ := strings.Cut(text, " ")
	return lang.KeywordOf(first) != "" || sqlparse.Begins(text)
}

// statementText is a constant that is compared with the text of statements.
type statementText struct {
	canonical string
	isPrefix  bool
	names     nodename.Table
}

func newStatementText(constant string, names nodename.Table) statementText {
	if prefix, isPrefix := strings.CutSuffix(constant, "*"); isPrefix {
		return statementText{canonicalPrefix(prefix, names), true, names}
	}
	return statementText{canonicalText(constant, names), false, names}
}

// matches reports whether the constant stands for the statement with a canonical text, or for its start.
func (s statementText) matches(text string) bool {
	n := len(s.canonical)
	switch {
	case !s.isPrefix:
		return text == s.canonical
	case len(text) < n || !strings.EqualFold(text[:n], s.canonical):
		return false
	}
	// Case matters in a key but not in a keyword, and only the parser can tell them apart.
	return text[:n] == s.canonical || canonicalText(s.canonical+text[n:], s.names) == text
}

// keywordsOfText returns the keywords of the statements whose text can match a constant.
func keywordsOfText(constant string) (list []string) {
	prefix, isPrefix := strings.CutSuffix(constant, "*")
	first, _, isWholeWord := strings.Cut(prefix, " ")
	isOneWordOfText := !isWholeWord && strings.Contains(first, "=")
	mayBeginStatement := isPrefix && (!isWholeWord || beginsStatement(prefix))
	if constant == "" || isOneWordOfText || mayBeginStatement {
		return keywords().values
	}
	st := parseStatementForAny(constant)
	if _, isExecute := st.(lang.Execute); isExecute { // its event has the keyword of the prepared statement
		return keywords().values
	}
	if st != nil {
		list = append(list, lang.Keyword(st))
	}
	// A service reports its writes as a DO without that word.
	if parseStatement("DO "+constant, "") != nil {
		list = append(list, "DO")
	}
	return list
}
