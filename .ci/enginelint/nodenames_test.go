package enginelint

import (
	"go/ast"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file forbids turning a node's number into text, or text into a number, outside package
// nodename. Such code prints n2 for a node that is called Paris, and no test of an unnamed cluster
// notices. Unlike the other rules, it applies to the whole repository.

// usesDefaultNames lists the packages and files that may spell n2, because their nodes have no
// other names.
var usesDefaultNames = []string{
	"engine/protocol/nodename",
	"engine/protocol/timestamp", // a clock's timestamp keeps the number
	"engine/internal/datadir",   // a data folder refuses names
	"util/osfile/userfile",
	"repl/stores", // so does an external store
	"engine/internal/raft/rafttest",

	// These create clusters of their own.
	"internal/fuzz", "repl/compare/crash.go", "repl/whytest", "tui/webpage_welcome.go", "util/testutil/rename",

	// These have the syntax of default names, and the examples of the help.
	"repl/lang/args.go", "repl/lang/nodes.go", "repl/lang/node_names.go", "tui/command.go",
	"repl/lang/table_control.go", "repl/lang/table_data.go", "repl/command/load.go", "internal/check/command.go",
}

func TestLintNodeNames(t *testing.T) {
	l := newLinter(repository)
	l.loadStandard(t)
	for _, dir := range packagesUnder(t, repository, ".") {
		if !strings.HasPrefix(dir, ".") {
			l.checkNodeNames(dir, l.sources(dir))
		}
	}
	for _, c := range l.violations {
		t.Error(c)
	}
}

func TestLintDetectsNodeNumbers(t *testing.T) {
	const header = "package p\nimport (\n\"fmt\"\n\"strings\"\n\"conclave/engine/internal/base\"\n\"conclave/repl/lang\"\n)\n"
	l := newLinter(repository)
	l.loadStandard(t)
	for source, isForbidden := range map[string]bool{
		`func f(n base.NodeID) string { return n.String() }`:                  true,
		`func f(s lang.Kill) string { return s.Node.String() }`:               true,
		`func f(n lang.NodeID) string { return fmt.Sprintf("%v", n) }`:        true,
		`func f(n []base.NodeID) string { return fmt.Sprint(n) }`:             true,
		`func f(n base.NodeID) any { return base.Sentencef("%v", n) }`:        true,
		`func f(n []base.NodeID) string { return base.JoinNames(n...) }`:      true,
		`func f(n int) string { return fmt.Sprintf("KILL n%d", n) }`:          true,
		`func f(digit string) string { return "n" + digit }`:                  true,
		`func f(name string) string { return strings.TrimPrefix(name, "n") }`: true,
		`func f(name string) bool { return name == "n1" }`:                    true,
		`func f(s lang.Kill) string { return lang.Canonical(s) }`:             true,
		`func f(s lang.Stmt) string { return lang.Canonical(s) }`:             true,

		`func f(n base.NodeID) string { return fmt.Sprint(n.Name("")) }`: false,
		`func f(s lang.Put) string { return lang.Canonical(s) }`:         false,
		`func f(t base.TxnID) string { return fmt.Sprintf("\n%d", t) }`:  false,
	} {
		l.violations = nil
		l.checkNodeNames("engine/internal/x", map[string]string{"x.go": header + source})
		if (l.violations != nil) != isForbidden {
			t.Errorf("%s: %v", source, l.violations)
		}
	}
}

// loadStandard loads the packages of the standard library that format values, or pass their types on.
func (l *linter) loadStandard(t *testing.T) {
	standard := importer.ForCompiler(l.fset, "gc", func(pkg string) (io.ReadCloser, error) {
		file, err := exec.Command("go", "list", "-export", "-f", "{{.Export}}", pkg).Output()
		if err != nil {
			return nil, err
		}
		return os.Open(strings.TrimSpace(string(file)))
	})
	for _, pkg := range []string{"cmp", "fmt", "iter", "maps", "slices"} {
		var err error
		if l.packages[pkg], err = standard.Import(pkg); err != nil {
			t.Fatal(err)
		}
	}
}

// defaultName matches a string literal with the default name of a node, or a format for one.
var defaultName = regexp.MustCompile(`(^|[^\\\w%])n([1-9]\b|%d)`)

func (l *linter) checkNodeNames(dir string, sources map[string]string) {
	files := l.parse(dir, sources)
	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	l.types(dir, files, info)
	for _, f := range files {
		name := l.fset.Position(f.Package).Filename
		isExempt := func(p string) bool { return name == p || strings.HasPrefix(name, p+"/") }
		if slices.ContainsFunc(usesDefaultNames, isExempt) {
			continue
		}
		ast.Inspect(f, func(n ast.Node) bool {
			if what := numberedNode(n, info); what != "" {
				l.report(n.Pos(), "%s: use the cluster's nodename.Table", what)
			}
			return true
		})
	}
}

// numberedNode says how n formats or parses the number of a node, or returns "".
func numberedNode(n ast.Node, info *types.Info) string {
	switch n := n.(type) {
	case *ast.SelectorExpr:
		if n.Sel.Name == "String" && isNodeID(info.TypeOf(n.X)) {
			return "String of a NodeID"
		}
	case *ast.BasicLit:
		if n.Kind == token.STRING && defaultName.MatchString(n.Value) {
			return "the default name of a node"
		}
	case *ast.BinaryExpr:
		if n.Op == token.ADD && isPrefixOfNodes(n.X) {
			return "the default name of a node"
		}
	case *ast.CallExpr:
		return numberedArgument(n, info)
	}
	return ""
}

func numberedArgument(call *ast.CallExpr, info *types.Info) string {
	pkg, fn := qualified(call)
	for i, arg := range call.Args {
		switch t := info.TypeOf(arg); {
		case isNodeID(t) && (pkg+"."+fn == "base.JoinNames" || takesInterface(info.TypeOf(call.Fun), i)):
			return "a NodeID is formatted"
		case pkg == "strings" && strings.HasSuffix(fn, "Prefix") && isPrefixOfNodes(arg):
			return "the name of a node is parsed"
		case pkg == "lang" && fn == "Canonical" && mayHaveNode(t):
			return "Canonical of a statement that may have a node"
		}
	}
	return ""
}

func isPrefixOfNodes(e ast.Expr) bool {
	literal, is := e.(*ast.BasicLit)
	return is && literal.Value == `"n"`
}

// isNodeID reports whether t is the NodeID of package base or lang, or a slice of those.
func isNodeID(t types.Type) bool {
	switch t := t.(type) {
	case *types.Slice:
		return isNodeID(t.Elem())
	case *types.Named:
		return t.Obj().Name() == "NodeID" && slices.Contains([]string{"base", "lang"}, path.Base(t.Obj().Pkg().Path()))
	}
	return false
}

// takesInterface reports whether argument i of a function becomes an interface.
func takesInterface(function types.Type, i int) bool {
	sig, isFunction := function.(*types.Signature)
	if !isFunction || sig.Params().Len() == 0 {
		return false
	}
	last := sig.Params().Len() - 1
	param := sig.Params().At(min(i, last)).Type()
	if list, isList := param.(*types.Slice); isList && sig.Variadic() && i >= last {
		param = list.Elem()
	}
	return types.IsInterface(param)
}

// mayHaveNode reports whether a statement of type t can hold a node.
func mayHaveNode(t types.Type) bool {
	if t == nil {
		return false
	}
	fields, isStruct := t.Underlying().(*types.Struct)
	if !isStruct {
		return types.IsInterface(t)
	}
	for field := range fields.Fields() {
		if isNodeID(field.Type()) || types.IsInterface(field.Type()) {
			return true
		}
	}
	return false
}
