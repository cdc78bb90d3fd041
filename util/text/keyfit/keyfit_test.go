package keyfit

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"

	"conclave/util/text/phrase"
)

const url1, url2 = "https://example.com/users/00041/settings/email", "https://example.com/users/00042/settings/email"

func TestFit(t *testing.T) {
	tests := []struct {
		keys []string // the first is fitted
		w    int
		want string
	}{
		{[]string{url1, url2}, 46, url1},
		{[]string{url1, url2}, 19, "….com/users/00041/…"},
		{[]string{url1, url2, "user:1"}, 19, "….com/users/00041/…"},
		{[]string{url1}, 19, "https://…/email"},
		{[]string{"user:profile:eu-west-1:00001", "user:profile:eu-west-1:00002"}, 12, "…-1:00001"},
		{[]string{"00100:user:profile:eu-west-1", "00200:user:profile:eu-west-1"}, 12, "00100…west-1"},
		{[]string{"user:00090:profile", "user:00089:profile"}, 10, "…:00090:…"},
		{[]string{"eu/" + url1, "eu/" + url2, "us/" + url1}, 16, "eu…users/00041/…"},
		{[]string{strings.Repeat("ab ", 9999) + "x", strings.Repeat("ab ", 9999) + "y"}, 9, "… ab ab x"},
		{[]string{"checking", "savings"}, 6, "check…"},
		{[]string{"checking1", "checking2"}, 6, "…king1"},
		{[]string{"accounts/17", "accounts/18"}, 6, "…ts/17"},
		{[]string{"accounts/17", "discounts/17"}, 6, "accou…"},
		{[]string{"stock/tokyo/SKU-10001", "stock/tokyo/SKU-10002", "stock/lima/SKU-10001"}, 12, "…tokyo…10001"},
		{[]string{"stock/amsterdam/SKU-101", "stock/amsterdam/SKU-102", "stock/lima/SKU-101"}, 10, "…m/SKU-101"},
	}
	for _, test := range tests {
		if got := Of(test.keys...).Fit(test.keys[0], test.w); got != test.want {
			t.Errorf("%q in %d cells: got %s, want %s", test.keys, test.w, got, test.want)
		}
	}
}

// Several families of keys share a set. The keys of a family differ in one place.
func TestKeysStayDistinct(t *testing.T) {
	affixes := []string{
		"", "https://example.com/api/v2/customers/", "https://example.com/api/v2/suppliers/",
		strings.Repeat("x", 90), "用户:资料:欧洲西部:电子邮件通知设置", "пользователь:профиль:", "cafe\u0301/👩‍👩‍👧/re\u0301sume\u0301/",
	}
	for seed := range uint64(30) {
		random := rand.New(rand.NewPCG(seed, 0))
		var keys []string
		for range 1 + random.IntN(3) {
			prefix, suffix := affixes[random.IntN(len(affixes))], affixes[random.IntN(len(affixes))]
			format := []string{"%s%d%s", "%s%05d%s", "%s%x%s"}[random.IntN(3)]
			for range 20 {
				keys = append(keys, fmt.Sprintf(format, prefix, random.IntN(300), suffix))
			}
		}
		set := Of(keys...)
		for _, w := range []int{0, 1, 2, 3, 7, 16, 24, 60} {
			keyOf := map[string]string{}
			for _, key := range keys {
				label, isDistinct := set.TryFit(key, w)
				switch other := keyOf[label]; {
				case phrase.Width(label) > w, !utf8.ValidString(label):
					t.Fatalf("seed %d: %q does not fit in %d cells", seed, label, w)
				case phrase.Width(key) <= w && label != key:
					t.Fatalf("seed %d: %s fits in %d cells, but is cut to %s", seed, key, w, label)
				case w >= 24 && (!isDistinct || (other != "" && other != key)):
					t.Fatalf("seed %d: %s and %q are shown as %s in %d cells", seed, key, other, label, w)
				}
				keyOf[label] = key
			}
		}
	}
}

func TestFitText(t *testing.T) {
	set := Of(url1, url2, "bob")
	text := "MSET " + url1 + " 1 bob 2 " + url2 + " 3"
	if got := set.FitText(text, len(text)); got != text {
		t.Errorf("a text that fits is cut to %s", got)
	}
	got := set.FitText(text, 50)
	if phrase.Width(got) > 50 || !strings.Contains(got, "00041") || !strings.Contains(got, "00042") {
		t.Errorf("in 50 cells, the text is %s", got)
	}
}
