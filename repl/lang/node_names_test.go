package lang

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"conclave/engine/protocol/nodename"
)

func TestClusterWithNames(t *testing.T) {
	for line, want := range map[string]string{
		"cluster nodes order, store, delivery seed 2": "CLUSTER NODES order store delivery SEED 2",
		"CLUSTER NODES one two SPLIT m":               "CLUSTER NODES one two SPLIT m",
		"CLUSTER NODES solo":                          "CLUSTER NODES solo",
		"CLUSTER NODES 東京東京東京 a":                      "CLUSTER NODES 東京東京東京 a",
		"CLUSTER SITES hq: | Paris: A=2 | Delhi: B":   "CLUSTER SITES hq: | Paris: A=2 | Delhi: B",
		`CLUSTER SITES A | Delhi: "b:" seat:1=x:`:     `CLUSTER SITES A | Delhi: "b:" seat:1="x:"`,
		"CLUSTER SITES Paris: A | B":                  "CLUSTER SITES Paris: A | B",

		"CLUSTER NODES three":             "expected an integer",
		"CLUSTER NODES New York, London":  `"New York" has no comma`,
		"CLUSTER NODES London, New York":  `"New York" has no comma`,
		"ADD NODE New York":               "is one word",
		"VOTE n2 NO sold out":             "in quotes, as in",
		"CLUSTER NODES a b A":             "two nodes are called",
		"CLUSTER SITES a: | b: x | A: y":  "two nodes are called",
		"CLUSTER NODES a 東京東京東京x":         "at most 12 columns",
		"CLUSTER NODES a 3":               "use a letter",
		"CLUSTER SITES : A":               "use a letter",
		"CLUSTER SITES hq:":               "expected a key",
		"CLUSTER SITES hq: | Paris: | B":  "expected a key",
		"CLUSTER SITES Paris: A Delhi: B": "put | before",
	} {
		stmts, errs := ParseLine(line, 1)
		got := stmts[0].Canonical()
		if errs != nil {
			got = errs[0].Message
		}
		if isValid := strings.HasPrefix(want, "CLUSTER"); (isValid && got != want) || !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", line, got, want)
		}
	}
	for name := range strings.FieldsSeq("n2 Node7 node2 node-2 T1 r1 m1 client Main all LEADER coordinator clear at table nil") {
		if _, errs := ParseLine("CLUSTER NODES a "+name, 1); errs == nil {
			t.Errorf("a node can be called %s", name)
		}
	}
}

// Whichever word of the language is allowed as a name means that node in each statement that takes one.
func TestEveryAllowedNameIsUnambiguous(t *testing.T) {
	node := regexp.MustCompile(`\bn[123]\b`)
	words := append(Topics(), "a", "order", "database", "server", "session", "service", "user", "transaction", "saga")
	for _, list := range spellings {
		for _, s := range list {
			words = append(words, s.words...)
		}
	}
	var examples []Statement
	for _, keyword := range Keywords() {
		for _, r := range byWord[keyword] {
			words = append(words, r.Options()...)
			stmts, _ := ParseFile("", []byte(r.Example))
			for _, st := range stmts {
				if RowOf(st.Node).takesNode() && node.MatchString(st.Canonical()) {
					examples = append(examples, st)
				}
			}
		}
	}
	if len(examples) < 30 {
		t.Fatalf("only %d examples have a node", len(examples))
	}
	for _, word := range words {
		if checkNodeName(word) != "" {
			continue
		}
		for _, names := range []nodename.Table{
			nodename.New(word, "x2", "x3"), nodename.New("x1", word, "x3"), nodename.New("x1", "x2", word),
		} {
			for _, st := range examples {
				text := CanonicalFor(st.Node, names)
				again, _ := ParseLineFor(text, 1, names)
				if node.MatchString(text) || !reflect.DeepEqual(again[0].Node, st.Node) {
					t.Fatalf("%s is written as %s, and read as %#v", st.Canonical(), text, again[0].Node)
				}
			}
		}
	}
}

func TestBind(t *testing.T) {
	const none, paris, swapped = nodename.Table(""), nodename.Table("hq Paris"), nodename.Table("Paris hq")
	for _, c := range []struct {
		line            string
		parsedFor, runs nodename.Table
		want            string // with default names, or the start of the error
	}{
		{"KILL paris", none, paris, "KILL n2"},
		{"AFTER 1s RECOVER Paris", none, paris, "AFTER 1s RECOVER n2"},
		{"WAL Paris 2", none, paris, "WAL n2 2"},
		{"WAL Paris", paris, swapped, "WAL n1"},
		{"WAL n2", paris, swapped, "WAL n2"},
		{"WAL n2", paris, none, "WAL n2"},
		{"KILL Paris", paris, none, "KILL Paris"},
		{"WAL Paris", paris, none, "expected a node"},
		{"GET Paris", none, paris, "GET Paris"},
		{"PARIS: GET a", none, paris, "Paris is a node"},
		{"USE hq", paris, paris, "hq is a node"},
		{"AFTER 1s hq: GET a", paris, paris, "hq is a node"},
		{"WHEN hq PREFIX a DO PUT b 1", paris, paris, "hq is a node"},
		{"a: CLUSTER NODES a b", none, none, "a is a node"},
	} {
		stmts, _ := ParseLineFor(c.line, 1, c.parsedFor)
		st := stmts[0]
		st.Bind(c.runs)
		got := Canonical(st.Node)
		if bad, isInvalid := st.Node.(Invalid); isInvalid {
			got = bad.Err.Message
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s, parsed for %q and run on %q: got %s, want %s", c.line, c.parsedFor, c.runs, got, c.want)
		}
	}
}

func TestParseFileFollowsNames(t *testing.T) {
	for script, isValid := range map[string]bool{
		"CLUSTER NODES a b\nRESET\nWAL b":                 true,
		"CLUSTER NODES a b\nCLUSTER NODES 2\nWAL b":       false,
		"CLUSTER NODES a b\nCLUSTER NODES 2\nBACK\nWAL b": true,
		"WAL b\nCLUSTER NODES a b":                        false,
		"SOURCE setup.kv\nKILL b AT vote.sent":            true,
		"SOURCE setup.kv\nKILL b AT":                      false,
	} {
		if _, errs := ParseFile("x.kv", []byte(script)); (errs == nil) != isValid {
			t.Errorf("%q: %v", script, errs)
		}
	}
}
