package statement

import (
	"strings"

	"conclave/sql/parse"
)

// DefaultIsolation is the parameter that holds the isolation level of a connection's transactions.
const DefaultIsolation = "default_transaction_isolation"

// FindDefaultIsolation reads the script without running it. It returns the file and the line of the
// first statement that sets DefaultIsolation for the script's own connection, or "".
func (s *Script) FindDefaultIsolation() (place string) {
	for st := range s.statements {
		if setsDefaultIsolation(st.Text) {
			return s.place(st.Offset)
		}
	}
	return ""
}

// setsDefaultIsolation recognizes SET, SET SESSION CHARACTERISTICS and a call of set_config.
func setsDefaultIsolation(text string) bool {
	w := words{scanner: parse.NewScanner(text, false)}
	w.advance()
	switch {
	case w.accept("SET"):
		w.accept("SESSION", "LOCAL")
		if w.accept("CHARACTERISTICS") {
			return w.skipPast("ISOLATION")
		}
		return strings.EqualFold(w.token.Text, DefaultIsolation)
	case w.accept("SELECT"):
		for w.skipPast("SET_CONFIG") {
			w.advance() // the parenthesis
			if strings.EqualFold(w.token.Text, DefaultIsolation) {
				return true
			}
		}
	}
	return false
}

// ConfiguresDatabase reports whether a statement is ALTER DATABASE or ALTER ROLE ... IN DATABASE, with which
// pg_dump -C restores the settings of a database.
func ConfiguresDatabase(text string) bool {
	w := words{scanner: parse.NewScanner(text, false)}
	w.advance()
	if !w.accept("ALTER") {
		return false
	}
	return w.accept("DATABASE") || (w.accept("ROLE", "USER") && w.skipPast("DATABASE"))
}

// skipPast skips the tokens up to and including a keyword, and reports whether it has found that.
func (w *words) skipPast(keyword string) bool {
	for ; !w.atEnd; w.advance() {
		if w.accept(keyword) {
			return true
		}
	}
	return false
}
