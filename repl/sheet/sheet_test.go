package sheet

import (
	"fmt"
	"strings"
	"testing"
)

// describe returns Read's pairs, skipped rows and notes as one string, or its error.
func describe(src string, o Options) string {
	t, err := Read([]byte(src), o)
	if err != nil {
		return fmt.Sprintf("%d: %s %s", err.Line, err.What, err.Fix)
	}
	var b strings.Builder
	for _, p := range t.Pairs {
		fmt.Fprintf(&b, "%s=%s ", p.Key, p.Value)
	}
	for _, l := range t.Left {
		fmt.Fprintf(&b, "-%d:%s ", l.Line, l.Why)
	}
	return b.String() + strings.Join(t.Notes, "; ")
}

func utf16(text string, low, high int) string {
	b := make([]byte, 2*len(text))
	for i := range len(text) {
		b[2*i+low], b[2*i+high] = text[i], 0
	}
	return string(b)
}

// TestRead covers files as written by spreadsheets, by Windows and by hand.
func TestRead(t *testing.T) {
	const plain, bank = "ann=5 bob=10 ", "ann=5 bob=10 -1:header "
	for _, c := range []struct{ name, src, want string }{
		{"no header", "ann,5\nbob,10\n", plain},
		{"header", "name,coins\nann,5\nbob,10\n", bank},
		{"key and value", "Key,Value\na,b\n", "a=b -1:header "},
		{"swapped", "coins,name\n5,ann\n",
			"5=ann -1:header the first column has the keys: are the columns swapped?"},
		{"semicolons", "name;coins\nann;5\nbob;10\n", bank},
		{"tabs", "name\tcoins\nann\t5\nbob\t10\n", bank},
		{"bars", "name|coins\nann|5\nbob|10\n", bank},
		{"a comment with a comma", "# Counted in March, by hand\nname,coins\nann,5\nbob,10\n",
			plain + "-1:title -2:header "},
		{"keys that start with #", "# of ants,5\n# of bees,6\ncats,7\n", "# of ants=5 # of bees=6 cats=7 "},
		{"sep line", "sep=;\r\nann;5\r\nbob;10\r\n", plain},
		{"sep line with a custom separator", "\"sep=|\"\nann|5\nbob|10\n", plain},
		{"byte order mark", "\ufeffname,coins\nann,5\nbob,10\n", bank},
		{"UTF-16", "\xff\xfe" + utf16("ann\t5\r\nbob\t10\r\n", 0, 1), plain},
		{"UTF-16 big-endian", "\xfe\xff" + utf16("ann,5\nbob,10", 1, 0), plain},
		{"old Mac line ends", "ann,5\rbob,10\r", plain},
		{"two kinds of line ends", "ann,5\r\nbob,10\n", plain},
		{"all in quotes", "\"ann\",\"5\"\n\"bob\",\"10\"\n", plain},
		{"spaces", " ann , 5\u00a0\nbob,  \"10\"\n", plain},
		{"titles", "Class 7b;\n;\nname;coins\nann;5\nbob;10\n",
			"ann=5 bob=10 -1:title -2:empty -3:header "},
		{"empty rows and columns", "ann,5,,\n,,,\n\nbob,10,,\n,,,\n", "ann=5 bob=10 -2:empty " +
			"-3:empty "},
		{"no value", "ann,5\neve,\nbob,10\n", "ann=5 bob=10 -2:no value "},
		{"a value of two lines", "key,value\na,\"x\r\ny; z\"\nb,1\n\nc,\"say \"\"hi\"\"\"\n",
			"a=x\ny; z b=1 c=say \"hi\" -1:header -5:empty "},
		{"more columns", "id,name,city\n1,Ann,\"Paris, France\"\n2,Bob,\n",
			"1/name=Ann 1/city=Paris, France 2/name=Bob -1:header "},
		{"CR CR LF", "key,value\r\r\na,\"x\r\r\ny\"\r\r\n", "a=x\ny -1:header "},
		{"placeholder for a missing number", "ann,5\nbob,n/a\nzoe,7 coins", "ann=5 bob=n/a zoe=7 " +
			"coins "},
		{"keywords as data", "key,value\nNIL,\"PUT a 1; #\"\n=>,5", "NIL=PUT a 1; # =>=5 -1:header "},
		{"a replacement character", "a\ufffd,5", "a\ufffd=5 "},
		{"spaces in quotes", "key,value\n\" a\",\"b \"", " a=b  -1:header "},
		{"no value in the first row", "eve,\nann,5\nbob,10\n", plain + "-1:no value "},
		{"formatted numbers", "a;1\nb;1.250\n", "a=1 b=1.250 1.250 on line 2 is not a number for " +
			"INCR and " +
			"INVARIANT: write digits only"},
		{"a sum", "a,1\nb,2\nTotal,3\n", "a=1 b=2 Total=3 Total on line 3 is imported as an ordinary " +
			"key: " +
			"is it a total?"},
	} {
		if got := describe(c.src, Options{}); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

// TestAmbiguousFiles checks that an ambiguous file is an error, and that one option resolves it.
func TestAmbiguousFiles(t *testing.T) {
	for _, c := range []struct {
		src, wantErr string
		o            Options
		want         string
	}{
		{"France,Paris\nItaly,Rome", "1: these may be column names, or a key and its value: " +
			"France, Paris. Use HEADER ON", Options{Header: "off"}, "France=Paris Italy=Rome "},
		{"land,town\nItaly,Rome", "1: these may be", Options{Header: "on"}, "Italy=Rome -1:header "},
		{"ann;1,5\nbob;2,5", "1: more than one separator fits: ann;1,5",
			Options{Separator: "Semicolon"},
			"ann=1,5 bob=2,5 "},
		{"ann:5", "0: the file has fewer than two columns",
			Options{Separator: ":", Prefix: "p/"}, "p/ann=5 "},
		{"Dvo\xf8\xe1k,5", "1: this line is not valid UTF-8", Options{Encoding: "windows-1250"}, "Dvořák=5 "},
		{utf16("ann,5", 0, 1), "1: this line has a NUL byte", Options{Encoding: "utf-16le"}, "ann=5 "},
		{"1\t\"Stop.\n2\tfine\n3\tno\"", "1: a quoted cell has a tab and a line break",
			Options{Quotes: "off", Header: "off"}, `1="Stop. 2=fine 3=no" ` +
				"the first column has the keys: are the columns swapped?"},
		{"a\t\"x\ty\nz\"", "1: a quoted cell has", Options{Quotes: "on", Header: "off"}, "a=x\ty\nz "},
		{"a\t\"Run,\" she said.", `1: a " appears`, Options{Quotes: "off", Header: "off", File: "a.tsv"},
			`a="Run," she said. `},
		{"\xcf\xf0\xe8\xe2\xe5\xf2,5", "1: this line is not valid UTF-8", Options{Encoding: "windows-1251"},
			"Привет=5 "},
		{"city,2023,2024\nRome,5,6", "1: more than two columns need names", Options{Header: "on"},
			"Rome/2023=5 Rome/2024=6 -1:header "},
		{"ann,5,6\nbob,7,8", "1: more than two columns need names", Options{Header: "on"},
			"bob/5=7 bob/6=8 -1:header "},
	} {
		if got := describe(c.src, Options{}); !strings.HasPrefix(got, c.wantErr) {
			t.Errorf("%q: got %s, want %s", c.src, got, c.wantErr)
		}
		if got := describe(c.src, c.o); got != c.want {
			t.Errorf("%q with %v: got %s, want %s", c.src, c.o, got, c.want)
		}
	}
}

func TestInvalidFiles(t *testing.T) {
	for src, wantErr := range map[string]string{
		"":                            "0: the file has fewer than two columns",
		"ann\nbob\n":                  "0: the file has fewer than two columns",
		"PK\x03\x04...":               "0: this is a workbook",
		"name,coins,x\n":              "0: the file has no values",
		"ann,5\nbob,6\nann,7\n":       "3: ann is also on line 1.",
		"Report,May\nid,a,b\nann,1,2": "2: this line looks like a header",
		"ann,5\n,6\n":                 "2: there is no key before 6.",
		"ann,5\nbob,6,7\n":            "2: 3 cells here, and 2 in the first row: bob, 6, 7.",
		"id,name,\n1,Ann,x\n":         "2: 3 cells here, and 2 in the first row",
		"id,,name\n1,x,Ann\n":         "2: the column of x has no name.",
		"id,a,a\n1,x,y\n":             "1: two columns have the name a.",
		"ann,5\nbob,5\" pipe\n":       `2: a " appears inside`,
		"ann,5\nbob,\"10\nzoe,7\n":    `2: a cell that starts with "`,
		"zo\u00eb,5\nbob,\xeb\n":      "2: this line is not valid UTF-8.",
		"\ufeffann,5\nbob,\xeb\n":     "2: this line is not valid UTF-8.",
		"ann,5\nbob,1\x000\nzoe,7888": "2: this line has a NUL byte.",
	} {
		if got := describe(src, Options{}); !strings.HasPrefix(got, wantErr) {
			t.Errorf("%q: got %s, want %s", src, got, wantErr)
		}
	}
	for wantErr, o := range map[string]Options{
		"0: invalid separator.":               {Separator: "dot"},
		"0: unknown encoding klingon.":        {Encoding: "klingon"},
		"1: more than two columns need names": {Header: "off"},
	} {
		if got := describe("a,b,c\nd,e,f", o); !strings.HasPrefix(got, wantErr) {
			t.Errorf("%v: got %s, want %s", o, got, wantErr)
		}
	}
}
