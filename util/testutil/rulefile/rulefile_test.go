package rulefile

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	const text = "# A comment.\n\n" +
		"# First.\nput {{key}}{{rest}}\n# Second.\n{{sign}} {{key}}\n" +
		"| key     | rest | sign |\n" +
		"| a       |      | +    |\n" +
		"| `b | c` | ` 1` | -    |\n"
	rules, err := Parse("f", text, []string{"+", "-"})
	var got []string
	for _, rule := range rules {
		for _, l := range rule.Lines {
			got = append(got, fmt.Sprintf("%s %d %s %s [%s] %s", rule.Title, rule.Row, l.Place, l.Heading, l.Marker, l.Text))
		}
	}
	want := []string{
		"First. 0 f:4 (with the row at f:8) First. [] put a",
		"First. 0 f:6 (with the row at f:8) Second. [+] a",
		"First. 1 f:4 (with the row at f:9) First. [] put b | c 1",
		"First. 1 f:6 (with the row at f:9) Second. [-] b | c",
	}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v\nwant %q", got, err, want)
	}
}

func TestMalformedFilesAreRejected(t *testing.T) {
	for text, want := range map[string]string{
		"":                                      "f:1: the file has no rules",
		"# comment\n":                           "f:1: the file has no rules",
		"# r\nput\n\nget":                       "f:4: a rule must begin with a heading",
		"# r\nput\n\n# s":                       "f:4: the rule has no script",
		"# r\nput\n+ok":                         `f:3: unknown marker "+ok"`,
		"# r\n{{x}} ok\n| x |\n| * |":           `f:2 (with the row at f:4): unknown marker "*"`,
		"# r\nput {{x}}":                        "f:2: {{x}} is no column",
		"# r\nput {{x}}\n| x |":                 "f:3: a table needs",
		"# r\nput {{x}}\n| x | y |\n| 1 | 2 |":  "f:3: the script does not use column 2",
		"# r\nput {{x}}\n| x | x |\n| 1 | 2 |":  "f:3: the script does not use column 2",
		"# r\nput {{x}}\n| x |\n| 1 | 2 |":      "f:4: want a row of 1 cells",
		"# r\nput {{x}}\n| x |\n| 1 |\n+ later": "f:5: want a row of 1 cells",
	} {
		if _, err := Parse("f", text, []string{"+"}); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
	if _, err := read("testdata/missing/*.txt", nil); err == nil {
		t.Error("a pattern without files is accepted")
	}
}
