//go:build unix

package builtin

import (
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"conclave/sql/sqlerr"
	"conclave/util/testutil/pgtest"
)

// Each result is that of a real PostgreSQL, or a refusal.
func TestRegexpAgainstPostgres(t *testing.T) {
	db, err := pgx.Connect(t.Context(), pgtest.Start(t, nil).URL())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(t.Context())
	var numCompared, numRefused, numWrong int
	compare := func(c regexpCase) {
		var want string
		err := db.QueryRow(t.Context(), `SELECT regexp_replace($1::text COLLATE "C.utf8", $2, $3, $4)`,
			c.text, c.pattern, c.replacement, c.flags).Scan(&want)
		if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
			want = failure.Code
		} else if err != nil {
			t.Fatal(err)
		}
		numCompared++
		if got := c.run(); got == sqlerr.FeatureNotSupported {
			numRefused++
		} else if got != want {
			t.Errorf("%q: got %q, want %q", c, got, want)
			if numWrong++; numWrong == 25 {
				t.FailNow()
			}
		}
	}
	for _, c := range regexpCases {
		compare(c)
	}
	const letters = "aZ5_ \t\v\x01~$éÉßẞǅΣσςİıiIKkſsª²½٣Ⅷⓐ中あकि\u0301€—«😀\u0085\u00a0\u00ad\u2003\u2028\u200b\u3000"
	for name := range classes {
		compare(regexpCase{letters, "[[:" + name + ":]]", "", "g", ""})
		compare(regexpCase{letters, "[^[:" + name + ":]]", "", "gi", ""})
	}
	for _, letter := range strings.ReplaceAll(letters, "ǅ", "") {
		compare(regexpCase{letters, "[" + string(letter) + "]", "", "gi", ""})
	}
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 30_000 {
		pattern := randomPattern(random, 2, i%5 == 0)
		if i%10 == 1 {
			pattern = randomString(random, `ab()[]{}^$|*+?\-,.1:dwy`, 6)
		}
		replacement := pick(random, `<\1|\2|\3|\4>`, `<\1|\2|\3|\4>`, `<\&>`)
		text := randomString(random, pick(random, "ab", "aab,", "abA é1"), 8)
		compare(regexpCase{text, pattern, replacement, pick(random, "", "g", "gi"), ""})
	}
	t.Logf("%d of %d cases are refused", numRefused, numCompared)
	if numRefused > numCompared/3 {
		t.Error("too many cases are refused")
	}
}

func pick(random *rand.Rand, choices ...string) string { return choices[random.IntN(len(choices))] }

func randomString(random *rand.Rand, alphabet string, maxLen int) (s string) {
	for range random.IntN(maxLen + 1) {
		s += pick(random, strings.Split(alphabet, "")...)
	}
	return s
}

func randomPattern(random *rand.Rand, depth int, isLazy bool) (pattern string) {
	for range 1 + random.IntN(3) {
		if random.IntN(15) == 0 {
			pattern += pick(random, "^", "$", `\y`, `\Y`)
			continue
		}
		if depth > 0 && random.IntN(5) < 2 {
			pattern += pick(random, "(", "(", "(?:") + randomPattern(random, depth-1, isLazy) + ")"
		} else {
			pattern += pick(random, "a", "a", "b", "b", ",", ".", "[ab]", "[^a]", `\w`, `\W`, `[\S]`)
		}
		count := pick(random, "", "", "", "", "", "*", "+", "?", "?", "{2}", "{1,2}", "{0,2}")
		if pattern += count; isLazy && count != "" {
			pattern += "?"
		}
	}
	if !isLazy && random.IntN(4) == 0 {
		pattern += "|" + pick(random, "", "ab", randomPattern(random, depth-1, false), randomPattern(random, 0, false))
	}
	return pattern
}
