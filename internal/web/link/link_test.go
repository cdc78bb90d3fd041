package link

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"conclave/repl/lang/saveformat"
)

func TestPageHasLatestFormat(t *testing.T) {
	script, err := os.ReadFile("../page/link.js")
	if err != nil {
		t.Fatal(err)
	}
	if want := fmt.Sprintf("export const latestFormat = %d;", saveformat.Latest); !strings.Contains(string(script), want) {
		t.Errorf("link.js lacks %s", want)
	}
}

func TestReadFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ saved, want string }{
		{"\ufeffGET é\r\n", "\ufeffGET é\n"},
		{"GET é\r\n", "GET é\n"},
		{"\xfe\xff\x00G\x00E\x00T", "\ufeffGET"},
		{"\xff\xfeG\x00E\x00T\x00", "\ufeffGET"},
		{"\n# \x1b[2J", "a.kv:2: a link can contain only UTF-8 text without control characters"},
		{"# \xe9", "a.kv:1: this line is not UTF-8: save the file as UTF-8"},
		{strings.Repeat("#", maxBytes+1), "a.kv: a link can contain at most 1 MB"},
	} {
		if err := os.WriteFile("a.kv", []byte(c.saved), 0o644); err != nil {
			t.Fatal(err)
		}
		var got string
		if files, err := readFiles([]string{"a.kv"}); err != nil {
			got = err.Error()
		} else {
			got = string(files[0].contents())
		}
		if got != c.want {
			t.Errorf("%.20q gives %.80q, want %q", c.saved, got, c.want)
		}
	}
}
