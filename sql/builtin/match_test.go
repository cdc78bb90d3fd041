package builtin

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// A long text is searched through a reader, which must find what package regexp finds at once.
func TestFindAllInLongText(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, pattern := range []string{`a*`, `^a`, `b$`, `(a|ab)(é)?`, ``, `x`, `a|^`, `.`, `(?i)A+ `} {
		re, _ := new(Context).compile(pattern, "", "abé ", needsSpan)
		var text strings.Builder
		for range 300 {
			text.WriteRune([]rune("aabé ")[random.IntN(5)])
		}
		for _, s := range []string{text.String(), "a" + text.String() + "b"} {
			got, err := new(Context).findAll(re, s, -1)
			for i := len(got) - 1; i > 0; i-- { // package regexp omits an empty match after another
				if got[i][1] == got[i-1][1] {
					got = slices.Delete(got, i, i+1)
				}
			}
			if want := re.FindAllStringSubmatchIndex(s, -1); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%q: got %v, %v\nwant %v", pattern, got, err, want)
			}
		}
	}
}
