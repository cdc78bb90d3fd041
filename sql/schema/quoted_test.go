package schema

import (
	"strconv"
	"testing"
)

// Stored rows have the quoting of package strconv, whichever code writes or reads them.
func TestQuotingEqualsStrconv(t *testing.T) {
	texts := []string{"", " ", "é ", "\u00a0 ", ` \"`}
	for c := range 256 {
		texts = append(texts, string([]byte{byte(c), ' '}), string([]byte{' ', byte(c)}))
	}
	for _, text := range texts {
		quoted := strconv.Quote(text)
		if got := string(appendQuoted(nil, text)); got != quoted {
			t.Errorf("%s is written as %s", quoted, got)
		}
		if got, rest := cutQuoted(quoted + ` b="x"`); got != text || rest != ` b="x"` {
			t.Errorf("%s is read as %q, followed by %q", quoted, got, rest)
		}
		unclosed := quoted[:len(quoted)-1]
		if _, rest := cutQuoted(unclosed); rest != unclosed {
			t.Errorf("%s is accepted", unclosed)
		}
	}
}
