package lang

import (
	"fmt"
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"conclave/engine/protocol"
)

// typeHelp parses HELP word as a user would type it, and returns the topic and its text.
func typeHelp(t *testing.T, word string) (topic, text string) {
	t.Helper()
	stmts, errs := ParseLine("HELP "+word, 1)
	if len(errs) > 0 {
		t.Errorf("HELP %s: %v", word, errs[0])
		return "", ""
	}
	topic = stmts[0].Node.(HelpOn).Word
	text, _ = Help(topic)
	return topic, text
}

// TestReleasedTopics checks that released topics still parse, as the same topic.
func TestReleasedTopics(t *testing.T) {
	src, err := os.ReadFile("testdata/released_topics.txt")
	if err != nil {
		t.Fatal(err)
	}
	for word := range strings.FieldsSeq(string(src)) {
		if topic, text := typeHelp(t, word); !strings.EqualFold(topic, word) || text == "" {
			t.Errorf("HELP %s is the topic %q, with text %q", word, topic, text)
		}
	}
}

func TestHelpExplainsStandardTerms(t *testing.T) {
	for word := range strings.SplitSeq(`ACID, MVCC, quorum, AppendEntries, RequestVote, split brain,
		CanCommit, PreCommit, DoCommit, ConditionalPut, batching, eventual consistency, canary,
		hidden, paragraphs,
		compensation, replica, replica set, Raft group, leader, follower, coordinator, participant,
		prepared, in doubt, intent, transaction record, anchor range, heuristic decision,
		timestamp oracle, low watermark, transaction watermark, garbage collection, tombstone,
		wait-for graph, wait-for cycle, deadlock victim, deadlock probe, lock holder, waiter,
		crash point, breakpoint, fault injection, virtual time, in flight, retry, attempt, backoff,
		retransmit, ticket, transition, model checker, simulation test, scenario, seed, invariant,
		checker, shrink, mutant, history, anomaly, saga, step, orchestrator, change feed,
		consumer offset, journal, snapshot, anti-dependency, transferee, ReadIndex, no-op,
		election timeout, write-ahead log, snapshot isolation, lock table, terminal state`, ",") {
		if _, text := typeHelp(t, strings.TrimSpace(word)); text == "" {
			t.Errorf("HELP %s is empty", word)
		}
	}
}

func TestHelpMapsRaftMessages(t *testing.T) {
	for _, m := range protocol.RaftMessages {
		want := "Message " + m.Kind + " (standard name: " + m.Name + ")"
		for _, word := range []string{m.Kind, m.Name} {
			if _, text := typeHelp(t, word); !strings.Contains(text, want) {
				t.Errorf("HELP %s lacks %q:\n%s", word, want, text)
			}
		}
	}
}

// TestHelpExplainsOutputValues collects the fixed values that the program prints from its source
// files, so that a new message kind, record type, event, state or column fails until HELP has it.
func TestHelpExplainsOutputValues(t *testing.T) {
	for _, c := range []struct {
		dir    string
		page   string // the page that must list the values; "" accepts any topic
		sample string // a value that shows that the search still works
		find   func(ast.Node) []string
	}{
		{"engine/internal", "MESSAGE-KINDS", "CHASE", literalsOfMethod("", "Kind")},
		{"engine/internal/wal", "RECORD-TYPES", "EMPTY", tableWords},
		{"engine/internal/effect", "EVENTS", "steps down", tableWords},
		{"engine/internal/msg", "", "below the mark", literalsOfMethod("Code", "String")},
		{"engine/internal/inspect", "COUNTERS", "disk-bytes", counterNames},
		{"engine/view", "", "written aside", stringConstants},
		{"repl", "", "start_ts", columnNames},
	} {
		values := searchSource(t, filepath.Join("../..", c.dir), c.find)
		if !slices.Contains(values, c.sample) {
			t.Errorf("%s: the search did not find %q among %q", c.dir, c.sample, values)
		}
		for _, value := range values {
			_, text := typeHelp(t, value)
			if !strings.Contains(strings.Join(strings.Fields(text), " "), c.page) {
				t.Errorf("%s prints %q, which HELP %s does not list", c.dir, value, c.page)
			}
		}
	}
}

// searchSource returns the results of find for every node of the non-test files under dir,
// without the placeholders for invalid values.
func searchSource(t *testing.T, dir string, find func(ast.Node) []string) (values []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(gotoken.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			values = append(values, find(n)...)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(values)
	return slices.DeleteFunc(slices.Compact(values), func(v string) bool { return v == "" || v == "?" })
}

// viewSource returns the files of package view that define its string constants.
var viewSource = sync.OnceValue(func() []byte {
	kinds, _ := os.ReadFile("../../engine/view/kinds.go")
	states, _ := os.ReadFile("../../engine/view/states.go")
	return append(kinds, states...)
})

// literal returns the value of a string literal or of a string constant of package view, or "" for
// any other node.
func literal(n ast.Node) string {
	if sel, ok := n.(*ast.SelectorExpr); ok && fmt.Sprint(sel.X) == "view" {
		definition := regexp.MustCompile(`\t` + sel.Sel.Name + ` += "([^"]*)"`)
		if m := definition.FindSubmatch(viewSource()); m != nil {
			return string(m[1])
		}
	}
	if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == gotoken.STRING {
		s, _ := strconv.Unquote(lit.Value)
		return s
	}
	return ""
}

// literalsOfMethod finds the strings in methods with the given name and receiver ("" for any).
func literalsOfMethod(receiver, name string) func(ast.Node) []string {
	return func(n ast.Node) (values []string) {
		f, ok := n.(*ast.FuncDecl)
		if !ok || f.Recv == nil || f.Name.Name != name {
			return nil
		}
		if id, _ := f.Recv.List[0].Type.(*ast.Ident); receiver != "" && id.String() != receiver {
			return nil
		}
		for n := range ast.Preorder(f.Body) {
			values = append(values, literal(n))
		}
		return values
	}
}

// tableWords finds the first field of each `Kind: {"word", ...}` entry of a table.
func tableWords(n ast.Node) []string {
	entry, ok := n.(*ast.KeyValueExpr)
	if !ok {
		return nil
	}
	row, ok := entry.Value.(*ast.CompositeLit)
	if !ok || row.Type != nil || len(row.Elts) == 0 {
		return nil
	}
	return []string{firstField(row)}
}

func firstField(row *ast.CompositeLit) string {
	if field, ok := row.Elts[0].(*ast.KeyValueExpr); ok {
		return literal(field.Value)
	}
	return literal(row.Elts[0])
}

// counterNames finds the names in the `{"name", value}` entries of the function Stats.
func counterNames(n ast.Node) (names []string) {
	if f, ok := n.(*ast.FuncDecl); ok && f.Name.Name == "Stats" {
		for n := range ast.Preorder(f.Body) {
			if row, ok := n.(*ast.CompositeLit); ok && len(row.Elts) == 2 {
				names = append(names, firstField(row))
			}
		}
	}
	return names
}

func stringConstants(n ast.Node) (values []string) {
	if decl, ok := n.(*ast.GenDecl); ok && decl.Tok == gotoken.CONST {
		for n := range ast.Preorder(decl) {
			values = append(values, literal(n))
		}
	}
	return values
}

// columnNames finds the arguments of result.NewTable and of the helpers that wrap it.
func columnNames(n ast.Node) (names []string) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return nil
	}
	f, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || !foldIn(f.Sel.Name, []string{"NewTable", "table", "setHeader"}) {
		return nil
	}
	for _, arg := range call.Args {
		name, _, _ := strings.Cut(literal(arg), ":")
		names = append(names, name)
	}
	return names
}
