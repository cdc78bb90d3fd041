package statement

import (
	"slices"
	"strings"

	"conclave/sql/parse"
)

// words reads the tokens of one statement.
type words struct {
	scanner parse.Scanner
	token   parse.Token
	atEnd   bool
}

func (w *words) advance() {
	if w.atEnd {
		return
	}
	var ok bool
	w.token, ok = w.scanner.Next()
	w.atEnd = !ok || w.token.IsSign(";")
}

// accept skips the current token if it is one of the keywords.
func (w *words) accept(keywords ...string) bool {
	if !slices.ContainsFunc(keywords, w.token.IsWord) {
		return false
	}
	w.advance()
	return true
}

// name reads an identifier, which can follow an optional keyword or be that keyword itself.
func (w *words) name(optional string) string {
	t := w.token
	w.advance()
	if t.IsWord(optional) && !w.atEnd {
		t = w.token
	}
	if t.Class == parse.QuotedName {
		return t.Text
	}
	return strings.ToLower(t.Text)
}

// firstWords holds the kind that the first word of a statement suggests.
var firstWords = map[string]Kind{
	"SELECT": Query, "VALUES": Query, "TABLE": Query, "WITH": Query, "EXPLAIN": Query, "(": Query,
	"DECLARE": Query, "FETCH": Query, "CALL": Procedure, "DO": Procedure,
	"INSERT": Write, "UPDATE": Write, "DELETE": Write, "MERGE": Write, "COPY": CopyIn,
	"CREATE": DDL, "ALTER": DDL, "DROP": DDL, "TRUNCATE": DDL,
	"BEGIN": Begin, "START": Begin, "COMMIT": Commit, "END": Commit,
	"ROLLBACK": Rollback, "ABORT": Rollback, "SAVEPOINT": Savepoint, "RELEASE": Release,
	"PREPARE": Prepare, "EXECUTE": Execute, "DEALLOCATE": Deallocate, "DISCARD": Deallocate,
	"FAULT": Own, "FAULTS": Own, "HELP": Own, "CONCLAVE": Own,
}

// classify sets the fields that depend on the kind. scanner has returned first.
func (st *Statement) classify(first parse.Token, scanner parse.Scanner) {
	if first.Class != parse.Word && first.Class != parse.Sign {
		return
	}
	st.Kind = firstWords[strings.ToUpper(first.Text)]
	isPlainSelect := st.Kind == Query && first.IsWord("SELECT") && !strings.Contains(st.Text, "(")
	if st.Kind == Write || isPlainSelect {
		return
	}
	w := words{scanner: scanner}
	w.advance()
	switch st.Kind {
	case Query:
		if w.mayWrite(first) {
			st.Kind = Call
		}
	case CopyIn:
		st.Kind = w.copyKind()
	case Commit, Rollback:
		st.classifyEnd(&w)
	case Savepoint, Execute:
		st.Name = w.name("")
	case Release:
		st.Name = w.name("SAVEPOINT")
	case Prepare:
		st.Name = w.name("")
		if w.token.Class == parse.String {
			st.Kind, st.Name = PrepareTxn, ""
		}
	case Deallocate:
		w.accept("PREPARE")
		switch {
		case w.accept("ALL"):
		case first.IsWord("DISCARD"):
			st.Kind = Other
		default:
			st.Name = w.name("")
		}
	}
}

// classifyEnd reads the rest of COMMIT or ROLLBACK. One with a syntax error, and those of prepared
// transactions, have the kind Other.
func (st *Statement) classifyEnd(w *words) {
	w.accept("WORK", "TRANSACTION")
	if st.Kind == Rollback && w.accept("TO") {
		st.Kind, st.Name = RollbackTo, w.name("SAVEPOINT")
		return
	}
	isValid := true
	if w.accept("AND") {
		st.Chains = !w.accept("NO")
		isValid = w.accept("CHAIN")
	}
	if !isValid || !w.atEnd {
		st.Kind, st.Chains = Other, false
	}
}

// copyKind reads the rest of COPY.
func (w *words) copyKind() Kind {
	if w.token.IsSign("(") {
		return Call // COPY (query) TO, where the query can be a DELETE
	}
	for !w.atEnd {
		if !w.accept("FROM") {
			w.advance()
		} else if w.accept("STDIN", "STDOUT") { // PostgreSQL takes either for the client
			return CopyIn
		} else {
			return Write
		}
	}
	return Query
}

// harmless holds the keywords that a parenthesis can follow, and common functions that do not
// write.
var harmless = func() map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq(`all and any array as between by case cast distinct else
		except exists explain filter from having in intersect join lateral limit materialized not offset
		on or over row select then union using values when where
		array_agg avg char coalesce count extract greatest least length lower max min now nullif numeric
		row_number string_agg sum upper varchar version`) {
		set[word] = true
	}
	return set
}()

// mayWrite reports whether the rest of a query calls a function that could write, or contains a
// statement that does.
func (w *words) mayWrite(previous parse.Token) bool {
	for ; !w.atEnd; w.advance() {
		switch t := w.token; {
		case t.IsWord("UPDATE") && !previous.IsWord("FOR") && !previous.IsWord("KEY"),
			t.IsWord("INSERT"), t.IsWord("DELETE"), t.IsWord("MERGE"), t.IsWord("EXECUTE"):
			return true
		case t.IsSign("(") && (previous.Class == parse.QuotedName ||
			previous.Class == parse.Word && !harmless[strings.ToLower(previous.Text)]):
			return true
		}
		previous = w.token
	}
	return false
}
