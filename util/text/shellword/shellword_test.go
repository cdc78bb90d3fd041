package shellword

import (
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func TestShellReadsBackQuotedWords(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("there is no sh")
	}
	alphabet := []rune("ab /'\"$`\\!*?~#&;|<>(){}[],=@%é")
	random := rand.New(rand.NewPCG(1, 1))
	var words []string
	script := `printf '%s\n'`
	for range 500 {
		word := make([]rune, random.IntN(6))
		for i := range word {
			word[i] = alphabet[random.IntN(len(alphabet))]
		}
		words = append(words, string(word))
		script += " " + quotePOSIX(string(word))
	}
	shell := exec.Command("sh")
	shell.Dir = t.TempDir()
	shell.Stdin = strings.NewReader(script)
	out, err := shell.Output()
	if got := strings.Split(strings.TrimSuffix(string(out), "\n"), "\n"); err != nil || !slices.Equal(got, words) {
		t.Errorf("%v: the shell read\n%q, want\n%q", err, got, words)
	}
}

func TestQuoteWindows(t *testing.T) {
	for word, want := range map[string]string{
		`talk.kv`:           `talk.kv`,
		``:                  `""`,
		`j,s`:               `"j,s"`,
		`A=100 | B=50`:      `"A=100 | B=50"`,
		`C:\Ann's talks\a`:  `"C:\Ann's talks\a"`,
		`C:\my talks\`:      `"C:\my talks\\"`,
		`say "a" and \"b\"`: `"say \"a\" and \\\"b\\\""`,
	} {
		if got := quoteWindows(word); got != want {
			t.Errorf("%s is quoted as %s, want %s", word, got, want)
		}
	}
}

func TestCanPasteOnWindows(t *testing.T) {
	for word, want := range map[string]bool{
		`C:\Ann's talks\a & b.kv`: true,
		`50% off.kv`:              true,
		`cost $5 run.kv`:          false,
		"a`b":                     false,
		`%TEMP%.kv`:               false,
		`say "a"`:                 false,
		`say “a”`:                 false,
		"a\nb":                    false,
	} {
		if got := canPasteOnWindows("conclave dash " + quoteWindows(word)); got != want {
			t.Errorf("%s: got %v, want %v", word, got, want)
		}
	}
}
