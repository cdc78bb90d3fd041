package statement

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

// recorder is a Session that lists its statements, and fails at FAIL.
type recorder struct {
	ran                 []string
	hasEscapes, inBlock bool
}

func (r *recorder) HasEscapes() bool { return r.hasEscapes }
func (r *recorder) InBlock() bool    { return r.inBlock }

func (r *recorder) Connect(database string) error {
	r.ran = append(r.ran, "connect "+database)
	return nil
}

func (r *recorder) Exec(st Statement, data string) error {
	if st.Text == "FAIL" {
		return errors.New("failed")
	}
	r.hasEscapes = r.hasEscapes || st.Text == "SET standard_conforming_strings = off"
	r.inBlock = st.Kind == Begin || r.inBlock && !st.EndsTxn()
	r.ran = append(r.ran, strings.Join(strings.Fields(st.Text), " "))
	if st.Kind == CopyIn {
		r.ran = append(r.ran, "<"+data+">")
	}
	return nil
}

func TestScript(t *testing.T) {
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("a é;\r\nb")
	const (
		in              = "COPY t FROM stdin"
		onlyName        = " takes only the name of a database here: write that, or run the file with psql -f"
		needsAutocommit = "x.sql:1: AUTOCOMMIT cannot be turned off: write BEGIN and COMMIT, or run the file with psql -f"
	)
	for text, want := range map[string]string{
		"\ufeffa; b":                         "a|b",
		"\\set a\rb;\rc":                     "b|c",
		utf16:                                "a é|b",
		"a; " + in + ";\n'1;\n\\N\n\\.\nb":   "a|" + in + "|<'1;\n\\N\n>|b",
		in + "; -- rows\r\n1\r\n\\.\r\nFAIL": in + "|<1\r\n>|x.sql:4: failed",
		in + "; a; " + in + ";\n1\n\\.\n2\n\\.\nb": in + "|<1\n>|a|" + in + "|<2\n>|b",
		in + "; FAIL;\n1\n\\.\n":                   in + "|<1\n>|x.sql:1: failed",
		in + ";\n1":                                in + "|<1>",
		in:                                         in + "|<>",
		"a $$\ncopy x from stdin;\n\\i x\n$$;\nb":            `a $$ copy x from stdin; \i x $$|b`,
		"\\restrict k\n\\echo it's\na\n\\echo ;\nb;\nFAIL":   "a b|x.sql:6: failed",
		"/* /* */\n\\i x */ a; \\c other\nb":                 "a|connect other|b",
		`\connect -reuse-previous=on "dbname='It\'s ""x""'"`: `connect It's "x"`,
		"\\c \"My db\" ann\n\\c B;\r\n\\c\n\\c -":            "connect My db|connect B|connect |connect ",
		`\echo '\c a' \c b \\ c`:                             "connect b|c",
		`\c b ann elsewhere`:                                 `x.sql:1: \c` + onlyName,
		`\c "dbname=b port=1"`:                               `x.sql:1: \c` + onlyName,
		`\c :name`:                                           `x.sql:1: \c` + onlyName,
		`BEGIN; \c b`:                                        `BEGIN|x.sql:1: \c would roll back the open transaction: add COMMIT before it`,
		"\\set AUTOCOMMIT on\na":                             "a",
		"\\set AUTOCOMMIT off\na":                            needsAutocommit,
		"\\set x 1 \\set AUTOCOMMIT '0'\na":                  needsAutocommit,
		"\\unset AUTOCOMMIT\na":                              needsAutocommit,
		"SET standard_conforming_strings = off; a '\\';'":    `SET standard_conforming_strings = off|a '\';'`,
		"a;\nb \\gset\n":                                     `a|x.sql:2: \gset is a command of psql: run the file with psql -f`,
		"BEGIN; a":                                           "BEGIN|a|x.sql: the file ends inside a transaction: add COMMIT",
		"a;\nb '\xe9'":                                       "x.sql:2: this line is not UTF-8: save the file as UTF-8",
		"PGDMP\x01\x0e":                                      "x.sql is an archive of pg_dump: convert it with pg_restore -f",
	} {
		var r recorder
		if err := NewScript("x.sql", text).Run(&r); err != nil {
			r.ran = append(r.ran, err.Error())
		}
		if got := strings.Join(r.ran, "|"); got != want {
			t.Errorf("%q:\n got %q\nwant %q", text, got, want)
		}
	}
}

func TestScriptCommands(t *testing.T) {
	const text = "\\restrict k\nCOPY t FROM stdin;\n\\t\n\\.\n\\connect shop\n\\timing\n"
	const want = `[x.sql:6: skipped the psql command \timing]`
	if got := fmt.Sprint(NewScript("x.sql", text).Notes()); got != want {
		t.Errorf("got %s", got)
	}
	ran := new(recorder)
	upstream := struct{ Session }{ran} // it is no Connector
	if err := NewScript("x.sql", text).Run(upstream); !strings.HasPrefix(fmt.Sprint(err), `x.sql:5: \connect`) {
		t.Errorf("got %v", err)
	}
	if !reflect.DeepEqual(ran, new(recorder)) {
		t.Errorf("statements have run before the refusal: %v", ran)
	}
}
