package statement

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/sql/parse"
	"conclave/util/testutil/fuzzseed"
)

// Each byte of a fuzzed input selects one of these, so that most inputs have quotes and comments.
var fragments = []string{
	";", ";", "\n", "\n", " ", "a", "1", " E", "'", "'", "'a;'", `"`, `\`, "$$", "$t$", "$1", "--",
	"/*", "*/", "/*;*/", "*", "/", "-", "(a)", "é",
}

// splitLines splits a query as a script is split.
func splitLines(query string) (statements []string) {
	end, text := parse.End{}, ""
	for line := range strings.SplitSeq(query, "\n") {
		for n := end.In(line); n >= 0; n = end.In(line) {
			statements = append(statements, text+line[:n])
			end, text, line = parse.End{}, "", line[n+1:]
		}
		text += line + "\n"
	}
	return append(statements, text)
}

// tokensOf returns the source of each statement's tokens. It leaves out empty statements.
func tokensOf(statements []string) (all []string) {
	for _, text := range statements {
		var tokens []string
		scanner := parse.NewScanner(text, false)
		for t, ok := scanner.Next(); ok; t, ok = scanner.Next() {
			tokens = append(tokens, text[t.Offset:scanner.Offset()])
		}
		if tokens != nil {
			all = append(all, strings.Join(tokens, " "))
		}
	}
	return all
}

// continued matches an E string that goes on in a second one on a later line.
var continued = regexp.MustCompile(`(?s)^E'.*'(\s|--[^\n]*)*\n\s*'`)

// isAmbiguous reports whether the splitters may differ on a query. It then has a lexical error, or
// a name with $ or a continued string, which conclave's SQL lacks.
func isAmbiguous(query string) bool {
	for t, source := range parse.Scan(query, false) {
		hasDollar := t.Class == parse.Word && strings.Contains(t.Text, "$")
		if t.Class == parse.Unclosed || hasDollar || continued.MatchString(source) {
			return true
		}
	}
	return false
}

// FuzzSplittersAgree compares the splitters of the proxy, the embedded server and scripts.
func FuzzSplittersAgree(tf *testing.F) {
	f := fuzzseed.New(tf)
	for _, seed := range []string{
		"a /* /* */ \n ; */ 1 ; a", "a ' ; \n ' ; \" ; \" ;", "$$ ; $t$ $$ ; $t$ \n ; $t$ -- ; \n ;",
		` E ' \ ' ; ' ; ' \ ' ; a`, "a /* \n /* \n */ ; */ ; (a) ; $1 - 1 /*;*/ ;",
	} {
		var input []byte
		for part := range strings.SplitSeq(seed, " ") {
			input = append(input, byte(max(slices.Index(fragments, part), slices.Index(fragments, " "+part))))
		}
		f.Add(input)
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		query := ""
		for _, b := range input {
			query += fragments[int(b)%len(fragments)]
		}
		if isAmbiguous(query) {
			return
		}
		want := tokensOf(texts(Split(query, false)))
		if got := tokensOf(splitLines(query)); !slices.Equal(got, want) {
			t.Errorf("%q\n   End: %q\nproxy: %q", query, got, want)
		}
		if _, err := parse.Tokens(query); err != nil {
			return // the embedded server stops at a token that it rejects
		}
		if got := tokensOf(parse.Split(query)); !slices.Equal(got, want) {
			t.Errorf("%q\nserver: %q\nproxy: %q", query, got, want)
		}
	})
}
