package check

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"conclave/repl"
)

func checkText(t *testing.T, text, level string) (*report, error) {
	name := filepath.Join(t.TempDir(), "history")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return checkFile(&repl.Options{}, name, canonicalLevel(level))
}

// staleRead is a history in which process 1 misses an append that process 0 has completed.
const staleRead = `{:type :invoke, :f :txn, :process 0, :value [[:append "é" 1]]}
{:type :info, :f :kill, :process :nemesis, :value {"n1" :killed}}
{:type :ok, :f :txn, :process 0, :value [[:append "é" 1]]}
{:type :fail, :f :txn, :process 2, :value [[:append "é" 2]]}

{:type :invoke, :f :txn, :process 1, :value [[:r "é" nil]]}
{:type :ok, :f :txn, :process 1, :value [[:r "é" []]]}
`

const staleReadJSON = `{"type":"invoke","f":"txn","process":0,"value":[["append","é",1]]}
{"type":"info","f":"kill","process":"nemesis","value":{"n1":"killed"}}
{"value": [ [ ":append", "\u00e9", 1 ] ], "type": ":ok", "process": 0, "time": 1e3}
{"type":"fail","f":"txn","process":2,"value":[["append","é",2]],"error":["no",null]}

{"type":"invoke","f":"txn","process":1,"value":[["r","é",null]]}
{"type":"ok","f":"txn","process":1,"value":[["r","é",[]]]}
`

const staleReadText = `0	:invoke	:txn	[[:append "é" 1]]
:nemesis	:info	:kill	#object[Foo "{"
0	:ok	:txn	[[:append "é" 1]]
2	:fail	:txn	[[:append "é" 2]]	ERROR: could not serialize [access
  Hint: it's ok to retry "
1	:invoke	:txn	[[:r "é" nil]]
1	:ok	:txn	[[:r "é" []]]
`

var staleReadArray = "[" + strings.Replace(staleReadJSON, "}\n", "},\n", 5) + "]"

func TestJepsenFormatsAgree(t *testing.T) {
	want, err := checkText(t, staleRead, "")
	if err != nil || len(want.Anomalies) != 1 || want.Anomalies[0].Name != "G-single-realtime" {
		t.Fatalf("%+v, %v", want, err)
	}
	for _, text := range []string{
		staleReadJSON, staleReadArray, staleReadText, strings.ReplaceAll(staleReadText, "\t", "  "),
	} {
		for _, text := range []string{text, "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")} {
			if got, err := checkText(t, text, ":strong-serializable"); !reflect.DeepEqual(got, want) {
				t.Errorf("%s\n got %+v, %v\nwant %+v", text, got, err, want)
			}
		}
	}
}

func TestJepsenErrorsGiveTheLine(t *testing.T) {
	latin1 := func(text string) string { return strings.Replace(text, `é" 2`, "\xe9\" 2", 1) }
	for _, c := range [][2]string{
		{latin1(staleRead), "line 4: invalid UTF-8"},
		{latin1(staleReadText), "line 4: invalid UTF-8"},
		{strings.Replace(staleReadArray, `é",2`, "\xe9\",2", 1), "line 4: invalid UTF-8"},
		{strings.Replace(staleReadArray, `"fail",`, "\"fail\",\n\n,", 1), "line 6: invalid JSON"},
		{strings.Replace(staleReadJSON, `"fail"`, `"failed"`, 1), `line 4: "type" must be`},
		{strings.Replace(staleReadJSON, `["r",`, `["cas",`, 1), `line 6: "\"cas\"" is not a`},
		{strings.TrimSuffix(staleReadArray, "]"), "line 8: invalid JSON: unexpected end"},
		{staleReadJSON + "5", "line 8: expected a JSON object"},
		{strings.Replace(staleReadText, "0\t:ok", "0.0\t:ok", 1), "line 3: the process must be"},
		{strings.TrimSuffix(staleReadText, "]\n"), "line 7: the value is missing or incomplete"},
		{strings.Replace(staleReadText, "1\t:invoke", "1\t:invok", 1), "line 6: expected a process"},
	} {
		if _, err := checkText(t, c[0], ""); err == nil || !strings.HasPrefix(err.Error(), c[1]) {
			t.Errorf("%s\ngot %v, want %s", c[0], err, c[1])
		}
	}
}

func TestElleLevels(t *testing.T) {
	oneProcess := strings.ReplaceAll(staleRead, ":process 1", ":process 0")
	const dirtyRead = `{:type :fail :process 0 :value [[:append 1 1]]}
		{:type :ok :process 1 :value [[:r 1 [1]]]}`
	// T1 -rw-> T2 -rw-> T3, which ended before T1 began.
	const adjacent = `{:type :invoke :process 2 :value [[:r :y nil] [:append :x 1]]}
		{:type :ok :process 1 :value [[:append :y 1]]}
		{:type :invoke :process 1 :value [[:r :x nil]]}
		{:type :ok :process 1 :value [[:r :x []]]}
		{:type :ok :process 2 :value [[:r :y []] [:append :x 1]]}`
	const reordered = `{:type :ok :process 0 :value [[:append 1 1]]}
		{:type :ok :process 0 :value [[:append 1 2]]}
		{:type :ok :process 1 :value [[:r 1 [2 1]]]}`
	for _, c := range [][3]string{
		{staleRead, "PL-SS", "G-single-realtime"},
		{staleRead, "strong-snapshot-isolation", "G-single-realtime"},
		{staleRead, "strong-read-committed", ""},
		{staleRead, "strong-session-serializable", ""},
		{oneProcess, "strong-session-snapshot-isolation", "G-single-process"},
		{oneProcess, "repeatable-read", ""},
		{dirtyRead, "PL-2", "G1a"},
		{dirtyRead, "read-uncommitted", ""},
		{adjacent, "strong-session-serializable", "G2-item-process"},
		{adjacent, "strong-session-snapshot-isolation", ""},
		{adjacent, "strong-snapshot-isolation", ""},
		{reordered, "strong-session-read-uncommitted", "G0-process"},
	} {
		r, err := checkText(t, c[0], c[1])
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, a := range r.Anomalies {
			got += a.Name
		}
		if got != c[2] {
			t.Errorf("%s at %s: %q, want %q", c[0], c[1], got, c[2])
		}
	}
}
