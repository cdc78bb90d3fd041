package e2e

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl"
)

const tourPage = "docs/internals/tour.md"

var (
	// excerpt matches a link to a function, optionally the lines to show of it, and the code.
	excerpt = regexp.MustCompile("(?s)(\\[`([\\w.]+)` in \\S+\\]\\(../../(\\S+)\\):" +
		"(?: <!-- from: ([^\n]+) \\| to: ([^\n]+) -->)?\n\n```go\n).*?```\n")
	watch = regexp.MustCompile("Watch: `([^`]+)`")
)

// TestTourExcerpts compares the excerpts of the tour with the source. -update rewrites them.
func TestTourExcerpts(t *testing.T) {
	page := pages(t)[tourPage]
	if n := len(excerpt.FindAllString(page, -1)); n < 12 || n != len(blocks(page, "go")) {
		t.Fatalf("%d of %d Go blocks name their source", n, len(blocks(page, "go")))
	}
	current := excerpt.ReplaceAllStringFunc(page, func(old string) string {
		m := excerpt.FindStringSubmatch(old)
		intro, name, file, from, to := m[1], m[2], m[3], m[4], m[5]
		lines := functionLines(t, file, name)
		if from != "" {
			lines = linesBetween(t, lines, from, to)
		}
		return intro + strings.Join(lines, "\n") + "\n```\n"
	})
	if current != page && !*update {
		t.Errorf("an excerpt in %s is stale. -update rewrites it; then reread the text around it", tourPage)
	} else if current != page {
		if err := os.WriteFile(tourPage, []byte(current), 0o666); err != nil {
			t.Error(err)
		}
	}
}

// TestTourStatements runs the statements of each stop, after those with which the tour begins.
func TestTourStatements(t *testing.T) {
	page := pages(t)[tourPage]
	stops := watch.FindAllStringSubmatch(page, -1)
	if len(stops) != strings.Count(page, "\n### ") {
		t.Errorf("only %d stops have statements", len(stops))
	}
	for _, m := range stops {
		// The reader types the statements, so a stop may leave its COMMIT waiting.
		run(t, repl.Options{Stay: true}, blocks(page, "kv")[0]+m[1]+"\n").checkFailures(t, nil)
	}
}

// functionLines returns the source of a function, or of a method named Type.method.
func functionLines(t *testing.T, file, name string) []string {
	src, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	f, err := parser.ParseFile(token.NewFileSet(), file, src, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, decl := range f.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok && qualifiedName(fn) == name {
			return strings.Split(string(src[fn.Pos()-f.FileStart:fn.End()-f.FileStart]), "\n")
		}
	}
	t.Fatalf("%s has no function %s", file, name)
	return nil
}

func qualifiedName(fn *ast.FuncDecl) string {
	if fn.Recv != nil {
		for node := range ast.Preorder(fn.Recv.List[0].Type) {
			if receiver, is := node.(*ast.Ident); is {
				return receiver.Name + "." + fn.Name.Name
			}
		}
	}
	return fn.Name.Name
}

// linesBetween returns the lines of a function's body from the first that contains from to the next
// that contains to, and on to the end of the blocks that they open, except that of a switch.
func linesBetween(t *testing.T, lines []string, from, to string) (cut []string) {
	first := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, from) })
	if first < 0 {
		t.Fatalf("%s has no line with %q", lines[0], from)
	}
	depth, hasReached := 0, false
	for _, line := range lines[first:] {
		if hasReached && strings.HasPrefix(strings.TrimSpace(line), "case ") {
			return append(cut, "// ...", "}")
		}
		cut = append(cut, strings.TrimPrefix(line, "\t"))
		depth += strings.Count(line, "{") - strings.Count(line, "}")
		hasReached = hasReached || strings.Contains(line, to)
		if hasReached && depth == 0 {
			return cut
		}
	}
	t.Fatalf("%s has no line with %q after %q", lines[0], to, from)
	return nil
}
