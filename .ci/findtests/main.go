// Findtests prints a value for the flag -run of go test:
//
//	findtests PATTERN FOLDER...
//
// It selects each test whose source matches the regular expression, or that uses a declaration of the
// folder's test files that does, directly or through others. Declarations are told apart only by their
// names, so it may select too many tests.
package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) < 3 {
		log.Fatal("usage: findtests PATTERN FOLDER...")
	}
	pattern, err := regexp.Compile(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var tests []string
	for _, folder := range os.Args[2:] {
		p := newTestPackage(pattern)
		paths, _ := filepath.Glob(filepath.Join(folder, "*_test.go"))
		for _, path := range paths {
			source, err := os.ReadFile(path)
			if err == nil {
				err = p.addFile(path, source)
			}
			if err != nil {
				log.Fatal(err)
			}
		}
		tests = append(tests, p.selected()...)
	}
	if len(tests) == 0 {
		log.Fatalf("no test matches %s", pattern)
	}
	fmt.Printf("^(%s)$\n", strings.Join(tests, "|"))
}

// testPackage has the names that the test files of one folder declare.
type testPackage struct {
	pattern  *regexp.Regexp
	tests    []string
	matching []string            // the declarations whose own source matches
	users    map[string][]string // for each name, the declarations that mention it
}

func newTestPackage(pattern *regexp.Regexp) *testPackage {
	return &testPackage{pattern: pattern, users: map[string][]string{}}
}

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

func (p *testPackage) addFile(path string, source []byte) error {
	file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	add := func(name string, declaration ast.Node) {
		if p.pattern.Match(source[declaration.Pos()-file.FileStart : declaration.End()-file.FileStart]) {
			p.matching = append(p.matching, name)
		}
		for node := range ast.Preorder(declaration) {
			if used, is := node.(*ast.Ident); is {
				p.users[used.Name] = append(p.users[used.Name], name)
			}
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			add(node.Name.Name, node)
			if testName.MatchString(node.Name.Name) {
				p.tests = append(p.tests, node.Name.Name)
			}
			return false
		case *ast.ValueSpec:
			for _, name := range node.Names {
				add(name.Name, node)
			}
			return false
		}
		return true
	})
	return nil
}

// selected returns the tests that reach a matching declaration. All of them reach init and TestMain.
func (p *testPackage) selected() []string {
	reaches := map[string]bool{}
	var mark func(names []string)
	mark = func(names []string) {
		for _, name := range names {
			if !reaches[name] {
				reaches[name] = true
				mark(p.users[name])
			}
		}
	}
	mark(p.matching)
	if reaches["init"] || reaches["TestMain"] {
		return p.tests
	}
	return slices.DeleteFunc(p.tests, func(name string) bool { return !reaches[name] })
}
