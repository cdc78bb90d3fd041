package journal

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
	_ "conclave/util/testutil/testsize" // it makes garbage collections rarer
)

// Every statement of every script in the repository must decode to the entry that was appended.
func TestRoundTrip(t *testing.T) {
	var j Journal
	var want []Entry
	isSeen := map[string]bool{}
	err := filepath.WalkDir("../../../..", func(path string, d fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".kv" {
			return err
		}
		src, err := os.ReadFile(path)
		for no, line := range strings.Split(string(src), "\n") {
			if isSeen[line] {
				continue
			}
			isSeen[line] = true
			stmts, _ := lang.ParseLine(line, no+1)
			for _, parsed := range stmts {
				st := lang.Statement{Pos: parsed.Pos, Session: parsed.Session, Arrow: parsed.Arrow,
					Node: parsed.Node}
				e := Entry{
					Statement: st, At: stmt.Place{File: path, Line: 3 * no % 7, Dir: "x"},
					ID:    uint64(j.count/300<<20 + j.count*3),
					Named: j.count%2 == 0, Sourced: j.count%3 == 0, Steered: j.count%5 == 0,
				}
				if j.count%100 == 0 {
					e.Stops, e.Elapsed, e.Result = []Stop{{Events: uint64(j.count)}}, Elapsed{Events: 4},
						&result.Result{Line: j.count}
				}
				// the common case: consecutive lines of one file, with occasional ID gaps from BACK
				if j.count/300%2 == 0 {
					e.ID, e.At.File, e.At.Line = uint64(j.count/300<<20+j.count+j.count/50), "x.kv", st.Pos.Line
					e.Named, e.Sourced, e.Steered = false, false, false
				}
				want = append(want, e)
				j.Append(&e, st.Canonical())
			}
		}
		return err
	})
	if err != nil || j.count < 1000 {
		t.Fatal(j.count, err)
	}
	for i := range want {
		got := j.Entry(i)
		if text := got.Statement.Canonical(); lang.OpenSQL(text) != "" &&
			text == want[i].Statement.Canonical() {
			// SQL syntax trees also hold source positions
			got.Statement.Node = want[i].Statement.Node
		}
		if !reflect.DeepEqual(got, want[i]) {
			t.Fatalf("%d is %+v, and was %+v", i, got, want[i])
		}
		kind := TraitsOf(want[i].Statement.Node)
		if want[i].Steered {
			kind |= Steered
		}
		if j.Session(i) != want[i].Statement.Session || j.ID(i) != want[i].ID || j.Traits(i) != kind {
			t.Fatalf("%d: %q %d %b", i, j.Session(i), j.ID(i), j.Traits(i))
		}
	}
}

// Journals that share a prefix must grow independently, wherever in a page they diverge.
func TestPrefixesAreIndependent(t *testing.T) {
	text := func(j *Journal) string {
		var b strings.Builder
		for i := range j.count {
			e := j.Entry(i)
			fmt.Fprintf(&b, "%s%v\n", e.Statement.Canonical(), e.Stops)
		}
		return b.String()
	}
	entered := uint64(0)
	add := func(j *Journal, n int, key string) (s string) {
		for i := range n {
			st := lang.Statement{Node: lang.Get{Key: fmt.Sprint(key, i)}}
			entered++
			j.Append(&Entry{Statement: st, ID: entered}, st.Canonical())
			s += "GET " + fmt.Sprint(key, i) + "[]\n"
		}
		return s
	}
	for _, at := range []int{0, 1, pageEntries - 1, pageEntries, pageEntries + 1, 2 * pageEntries} {
		var a Journal
		common := add(&a, at, "k")
		b := a.Prefix(at)
		full := common + add(&a, 300, "a")
		c := a.Prefix(at)
		a.Extra(at).Stops = []Stop{{Events: 7}} // an entry beyond the shared prefix
		for name, other := range map[string]*Journal{"b": &b, "c": &c} {
			want := common + add(other, 300, name)
			stopped := strings.Replace(text(&a), "[{7 false}]", "[]", 1)
			if text(other) != want || stopped != full {
				t.Fatalf("diverged at %d: %s is %d long and the first one %d", at, name, other.count, a.count)
			}
		}
	}
}

func TestEntryThatDiffersFromItsTemplateInOneField(t *testing.T) {
	for field, change := range map[string]func(*Entry){
		"directory": func(e *Entry) { e.At.Dir = "other" },
		"file":      func(e *Entry) { e.At.File = "other" },
		"line":      func(e *Entry) { e.At.Line = 9 },
		"position":  func(e *Entry) { e.Statement.Pos.Line = 9 },
		"column":    func(e *Entry) { e.Statement.Pos.Col = 9 },
		"session":   func(e *Entry) { e.Statement.Session = "other" },
		"arrow":     func(e *Entry) { e.Statement.Arrow = true },
		"named":     func(e *Entry) { e.Named = true },
		"sourced":   func(e *Entry) { e.Sourced = true },
		"steered":   func(e *Entry) { e.Steered = true },
		"ID":        func(e *Entry) { e.ID++ },
		"stops":     func(e *Entry) { e.Stops = []Stop{{Events: 1}} },
		"result":    func(e *Entry) { e.Result = new(result.Result) },
	} {
		var j Journal
		e := Entry{Statement: lang.Statement{Node: lang.Get{Key: "a"}}, ID: 1}
		j.Append(&e, "GET a")
		e.ID++
		change(&e)
		j.Append(&e, "GET a")
		if got := j.Entry(1); !reflect.DeepEqual(got, e) {
			t.Errorf("%s: got %+v, want %+v", field, got, e)
		}
	}
}

func TestChangesAreCountedFromAnEntryOn(t *testing.T) {
	var j Journal
	stmts, _ := lang.ParseLine("PUT a 1; NODES; PUT a 2; NODES", 1)
	for i, st := range stmts {
		j.Append(&Entry{Statement: st, ID: uint64(i + 1), At: stmt.Place{File: stmt.Interactive}}, st.Canonical())
	}
	for first, want := range []int{2, 1, 1, 0} {
		previousID := uint64(first)
		if j.CountUndo(first) != want || j.HasOwnChanges(previousID) != (want > 0) || j.IndexAfter(previousID) != first {
			t.Errorf("from entry %d on there must be %d changes", first, want)
		}
	}
}

func TestEventStopsOmitThoseOfPolls(t *testing.T) {
	e := Interrupts{Stops: []Stop{{Events: 1}, {Events: 5, IsAtPoll: true}, {Events: 7, IsAtPoll: true}, {Events: 9}}}
	if got := fmt.Sprint(e.EventStops()); got != "[1 9]" {
		t.Errorf("got %s, want [1 9]", got)
	}
}
