package ascii

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"unicode"
)

// printingPaths are the files and folders whose texts reach the dashboard or a picture. The others read
// pasted symbols, or write SVG and Mermaid.
var printingPaths = []string{
	"tui", "scripts", "engine/internal", "util/draw", "explain", "internal/lab/report",
	"sql/exec", "repl/course/syllabus", "repl/course/quiz", "repl/course/exercise",
	"util/text/excerpt", "util/text/keyfit", "util/text/phrase",
	"repl/bench", "repl/compare", "repl/diagram", "repl/diagnosis", "repl/lang/help", "repl/load", "repl/schedule",
	"repl/session",
}

// printedText returns the text of a lesson or a help page, or the literals of a Go file.
func printedText(t *testing.T, path string) string {
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if filepath.Ext(path) != ".go" {
		return string(source)
	}
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile(path, -1, len(source)), source, nil, 0)
	var literals strings.Builder
	for _, tok, literal := s.Scan(); tok != token.EOF; _, tok, literal = s.Scan() {
		if tok == token.STRING || tok == token.CHAR {
			text, _ := strconv.Unquote(literal)
			literals.WriteString(text + "\n")
		}
	}
	return literals.String()
}

func TestEachSymbolInTheSourceHasACharacter(t *testing.T) {
	found := map[rune]string{}
	for _, root := range printingPaths {
		err := filepath.WalkDir(filepath.Join("../../..", root), func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.Name() == "testdata", d.Name() == "pasted":
				return fs.SkipDir
			case strings.HasSuffix(path, "_test.go"), d.Name() == "mermaid.go", d.Name() == "shapes.go":
				return nil
			}
			if ext := filepath.Ext(path); ext == ".go" || ext == ".kv" || ext == ".txt" {
				for _, r := range printedText(t, path) {
					found[r] = path
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if found['▸'] == "" || found['§'] == "" {
		t.Fatal("the search has missed the diagrams or the lessons")
	}
	// The dashboard adds the ideographic space after the replacement.
	delete(found, '\u3000')
	for r, path := range found {
		isSymbol := r > unicode.MaxASCII && unicode.IsGraphic(r) && !unicode.IsLetter(r)
		if isSymbol && Replace(ExpandComparisons(string(r))) == string(r) {
			t.Errorf("%s prints %c, which the table lacks", path, r)
		}
	}
}

func TestReplace(t *testing.T) {
	for text, want := range map[string]string{
		"\x1b[1m├─ PREPARE ─▸\x1b[0m● é=я…": "\x1b[1m+- PREPARE ->\x1b[0m* é=я~",
		"日本 दिन € ▶\ufe0f \xff":             "日本 दिन € ▶\ufe0f \xff",
		"250µs, µs, 5µm":                    "250us, µs, 5µm",
	} {
		if got := Replace(text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
