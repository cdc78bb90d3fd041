package history_test

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"conclave/engine"
	_ "conclave/engine/enginetest/steady"
	"conclave/repl/history"
	"conclave/repl/lang"
)

// genHistory generates an arbitrary history, with arbitrary bytes in keys and values.
func genHistory(t *rapid.T) *engine.History {
	h := &engine.History{Partial: rapid.Bool().Draw(t, "partial")}
	bytes := func() string { return string(rapid.SliceOfN(rapid.Byte(), 1, 6).Draw(t, "bytes")) }
	number := func() uint64 { return uint64(rapid.IntRange(0, 5).Draw(t, "number")) }
	item := func() engine.HistoryItem {
		v := engine.HistoryItem{Key: bytes(), None: rapid.Bool().Draw(t, "none")}
		v.Txn, v.TS = number()+1, number()
		if !v.None {
			v.Value = bytes()
		}
		return v
	}
	for id := uint64(1); id <= number()+1; id++ {
		s := engine.HistoryTxn{
			ID: id, Level: engine.Level(rapid.IntRange(1, 3).Draw(t, "level")), Start: number(),
			Answer: engine.HistoryOutcome(rapid.IntRange(0, 3).Draw(t, "answer")), Commit: number(),
			Began: number(), Ended: number(),
		}
		for range number() {
			op := rapid.SampledFrom([]engine.HistoryOp{
				{Kind: engine.HistoryRead}, {Kind: engine.HistoryWrite}, {Kind: engine.HistoryDelete},
				{Kind: engine.HistoryScan},
			}).Draw(t, "kind")
			op.At = number()
			v := item()
			switch op.Kind {
			case engine.HistoryScan:
				op.Range = &engine.HistoryRange{Lo: bytes(), Hi: bytes()}
				if number() > 0 {
					op.Found = []engine.HistoryItem{v}
				}
			case engine.HistoryRead:
				op.Key, op.Value, op.None, op.From = v.Key, v.Value, v.None, v.Version
			default:
				op.Key = v.Key
				if op.Kind == engine.HistoryWrite {
					op.Value = bytes()
				}
			}
			s.Ops = append(s.Ops, op)
		}
		h.Txns = append(h.Txns, s)
	}
	for range number() {
		h.Installs = append(h.Installs, engine.Install{Node: "n1", Item: item()})
		h.Decisions = append(h.Decisions, engine.Decision{
			Node: "n2", Txn: number() + 1, Commit: rapid.Bool().Draw(t, "commit"),
			Guess: rapid.Bool().Draw(t, "guess"),
		})
	}
	for i := range number() {
		r := engine.HistoryRange{
			Lo: fmt.Sprint(i), Hi: bytes(), Node: "n3", Down: rapid.Bool().Draw(t, "down"), Cut: number(),
		}
		if number() > 0 {
			r.InDoubt, r.Versions = []uint64{number() + 1}, []engine.HistoryItem{item()}
		}
		h.State = append(h.State, r)
	}
	return h
}

func TestRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := genHistory(t)
		text := history.Append(nil, h)
		for line := range strings.Lines(string(text)) {
			if line = strings.TrimSuffix(line, "\n"); lang.Escape(line) != line {
				t.Fatalf("a control character in %q", line)
			}
		}
		back, err := history.Read(bytes.NewReader(text))
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if !reflect.DeepEqual(h, back) {
			t.Fatalf("%+v\nis read back as\n%+v\nfrom\n%s", h, back, text)
		}
	})
}

func TestReadErrors(t *testing.T) {
	const txn = `{"txn":"T1"}` + "\n"
	op := func(members string) string { return `{"txn":1,"ops":[{` + members + `}]}` }
	for _, c := range []struct{ text, want string }{
		{"", `the history has no transactions: expected lines like {"txn":"T1",...}`},
		{"PUT x 1", "line 1: invalid JSON: " +
			"invalid character 'P' looking for beginning of value"},
		{"\n[1]", "line 2: expected a JSON object, found array"},
		{op("\"write\":\"\xff\""),
			`line 1: this line is not UTF-8: save the history as UTF-8. In a key or value, write a byte as \\xff`},
		{op(`"write":"\ud800"`), "line 1: invalid JSON: invalid surrogate pair `\\ud800\"}]}` in string"},
		{op(`"write":"\udc00\ud800"`), "line 1: invalid JSON: invalid surrogate pair `\\udc00\\ud800` in string"},
		// valid surrogates and escapes
		{`{"txn":1,"answer":"x","ops":[{"write":"\ud83d\ude00 \\\\ud800"}]}`,
			`line 1: unknown answer "x": use committed, aborted, unknown or open`},
		{txn + txn, "line 2: T1 already appears on line 1"},
		{`{"txn":"bob"}`, `line 1: "bob" is not a transaction name such as T1`},
		{`{"txn":1,"level":"high"}`,
			`line 1: unknown level "high": use read-committed, snapshot or serializable`},
		{`{"txn":1,"answer":"maybe"}`,
			`line 1: unknown answer "maybe": use committed, aborted, unknown or open`},
		{`{"txn":1,"commit":"x"}`, "line 1: commit must be a timestamp"},
		{`{"txn":1,"start":"x"}`, "line 1: start cannot be a string"},
		{op(`"red":"x"`), `line 1: operation 1: expected "read", "write" or "scan"`},
		{op(`"read":"\\x"`), `line 1: "\\x" has an unknown escape: write a backslash twice`},
		{op(`"read":"\\"`), `line 1: "\\" has an unknown escape: write a backslash twice`},
		{op(`"read":"\\xzz"`), `line 1: "\\xzz" has an unknown escape: write a backslash twice`},
		{op(`"read":"x","value":"1"`),
			`line 1: operation 1: a read with a value needs "from"`},
		{op(`"scan":["",""],"found":[{"key":"b","from":1},{"key":"a","from":1}]`),
			`line 1: operation 1: the keys in "found" must be in order`},
		{op(`"scan":["",""],"found":[{"key":"b"}]`),
			`line 1: operation 1: each key in "found" needs "from"`},
		{txn + `{"install":"x","node":"n1"}`, `line 2: missing "txn"`},
		{txn + `{"version":"x","txn":1}`,
			"line 2: a version must follow its range"},
		{txn + `{"range":["b",""]}` + "\n" + `{"range":["a",""]}`, "line 3: ranges must be in key order"},
	} {
		_, err := history.Read(strings.NewReader(c.text))
		if err == nil || err.Error() != c.want {
			t.Errorf("%q\ngot %v, want\n%s", c.text, err, c.want)
		}
	}
}

// documented uses the forms of operation that the package comment shows.
const documented = `{"txn":"T1","answer":"committed","commit":2,"ops":[{"write":"bob","value":"10"}]}
{"txn":3,"level":"snapshot","start":5,"answer":"committed","commit":7,"unheard":"of","ops":[` +
	`{"read":"bob","value":"10","from":"T1","ts":2,"at":5},{"read":"kim","value":null,"at":5},` +
	`{"scan":["a","j"],"at":5,"found":[{"key":"bob","value":"10","from":"T1","ts":2}]},` +
	`{"write":"bob","value":"3"}]}
`

func TestDocumentedFormat(t *testing.T) {
	h, err := history.Read(strings.NewReader(documented))
	if err != nil {
		t.Fatal(err)
	}
	if found := engine.CheckHistory(h, engine.CheckSerializable); len(found) > 0 {
		t.Errorf("%v", found)
	}
	skewed := strings.Replace(documented, `"kim","value":null,"at":5`, `"kim","value":"1","from":"T9"`,
		1)
	if h, err = history.Read(strings.NewReader(skewed)); err != nil {
		t.Fatal(err)
	}
	if found := engine.CheckHistory(h, engine.CheckOwn); len(found) != 1 || found[0].Name != "G1a" {
		t.Errorf("a read of a value that was never written: %v", found)
	}
}

func TestAppendEDN(t *testing.T) {
	const more = `{"txn":4,"answer":"aborted","began":5,"ops":[{"write":"bob","value":"10"}]}
{"txn":5,"answer":"unknown","began":4,"ops":[{"write":"a\"b","value":null}]}
`
	h, err := history.Read(strings.NewReader(documented + more))
	if err != nil {
		t.Fatal(err)
	}
	h.Txns[0].Began, h.Txns[0].Ended, h.Txns[1].Began, h.Txns[1].Ended = 1, 2, 3, 7
	text, warnings := history.AppendEDN(nil, h)
	want := `{:index 0, :type :invoke, :process 1, :f :txn, :value [[:w "bob" 10]]}
{:index 1, :type :ok, :process 1, :f :txn, :value [[:w "bob" 10]]}
{:index 2, :type :invoke, :process 3, :f :txn, :value [[:r "bob" nil] [:r "kim" nil] [:r "a\"b" nil] [:r "bob" nil] [:w "bob" 3]]}
{:index 3, :type :invoke, :process 5, :f :txn, :value [[:w "a\"b" nil]]}
{:index 4, :type :invoke, :process 4, :f :txn, :value [[:w "bob" 10]]}
{:index 5, :type :ok, :process 3, :f :txn, :value [[:r "bob" 10] [:r "kim" nil] [:r "a\"b" nil] [:r "bob" 10] [:w "bob" 3]]}
{:index 6, :type :fail, :process 4, :f :txn, :value [[:w "bob" 10]]}
{:index 7, :type :info, :process 5, :f :txn, :value [[:w "a\"b" nil]]}
`
	if string(text) != want {
		t.Errorf("got\n%s", text)
	}
	wantWarnings := []string{
		"1 write of a value that the key already had: Elle cannot tell the two apart.",
		"1 delete, written as nil: Elle treats that as the initial state.",
		"1 scan, written as reads of the known keys: Elle cannot see phantoms.",
	}
	if !slices.Equal(warnings, wantWarnings) {
		t.Errorf("warnings are %q", warnings)
	}
}

// Elle sorts keys and cannot compare a number with a string, so all keys must have one type.
func TestEDNKeysHaveOneType(t *testing.T) {
	for keys, want := range map[[2]string]string{
		{"1", "2"}: "[[:w 1 5] [:w 2 6]]", {"1", "b"}: `[[:w "1" 5] [:w "b" 6]]`,
	} {
		h := &engine.History{Txns: []engine.HistoryTxn{{ID: 1, Ops: []engine.HistoryOp{
			{Kind: engine.HistoryWrite, Key: keys[0], Value: "5"},
			{Kind: engine.HistoryWrite, Key: keys[1], Value: "6"},
		}}}}
		if text, warnings := history.AppendEDN(nil, h); !strings.Contains(string(text), want) || warnings != nil {
			t.Errorf("%v: %q\n%s", keys, warnings, text)
		}
	}
}

// Elle has no scans, so a scan of one key must be written as the read of that key is.
func TestEDNOfAScanEqualsThatOfARead(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := new(engine.History)
		read := engine.HistoryOp{Kind: engine.HistoryRead, Key: "a", None: true, At: rapid.Uint64Range(1, 6).Draw(t, "at")}
		scan := engine.HistoryOp{Kind: engine.HistoryScan, Range: &engine.HistoryRange{Lo: "a", Hi: "b"}, At: read.At}
		for i, isDelete := range rapid.SliceOfN(rapid.Bool(), 1, 5).Draw(t, "deletes") {
			v := engine.HistoryItem{Key: "a", None: isDelete}
			v.Txn, v.TS = uint64(i+1), uint64(i+2)
			write := engine.HistoryOp{Kind: engine.HistoryDelete, Key: "a"}
			if !isDelete {
				write.Kind, write.Value, v.Value = engine.HistoryWrite, "1", "1"
			}
			h.Txns = append(h.Txns, engine.HistoryTxn{ID: v.Txn, Ops: []engine.HistoryOp{write}})
			h.Installs = append(h.Installs, engine.Install{Node: "n1", Item: v})
			if v.TS <= read.At {
				read.Value, read.None, read.From, scan.Found = v.Value, v.None, v.Version, nil
				if !isDelete {
					scan.Found = []engine.HistoryItem{v}
				}
			}
		}
		var before []engine.HistoryOp
		if rapid.Bool().Draw(t, "the reader has deleted the key") {
			own := engine.HistoryItem{Key: "a", None: true}
			own.Txn, own.TS = 9, 10
			h.Installs = append(h.Installs, engine.Install{Node: "n1", Item: own})
			before = []engine.HistoryOp{{Kind: engine.HistoryDelete, Key: "a"}}
			read.None, read.From, scan.Found = true, own.Version, nil
		}
		ednWith := func(op engine.HistoryOp) string {
			with := *h
			reader := engine.HistoryTxn{ID: 9, Answer: engine.HistoryCommitted, Ops: append(before, op)}
			with.Txns = append(slices.Clone(h.Txns), reader)
			text, _ := history.AppendEDN(nil, &with)
			return string(text)
		}
		if got, want := ednWith(scan), ednWith(read); got != want {
			t.Fatalf("a scan gives\n%s\nand a read\n%s", got, want)
		}
	})
}
