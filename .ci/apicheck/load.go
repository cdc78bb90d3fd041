package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// load returns the importable packages of the module in dir. It type-checks their declarations from
// source, which takes seconds, where compiling a release for its export data takes minutes.
func load(dir string) (*apidiff.Module, error) {
	roots, err := packages.Load(&packages.Config{
		Dir: dir, Env: append(os.Environ(), "CGO_ENABLED=0"),
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps |
			packages.NeedModule,
	}, "./...")
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(roots) > 0 || len(roots) == 0 {
		return nil, fmt.Errorf("cannot list the packages of %s", dir)
	}
	module := &apidiff.Module{Path: roots[0].Module.Path}
	for _, p := range roots {
		if p.Name == "main" || len(p.GoFiles) == 0 || strings.Contains(p.PkgPath+"/", "/internal/") {
			continue
		}
		declared, err := typeCheck(p)
		if err != nil {
			return nil, err
		}
		module.Packages = append(module.Packages, declared)
	}
	return module, nil
}

var files = token.NewFileSet()

// checked has the packages that were type-checked, by their files and their checked imports. The
// releases share most of their libraries, and the two modules of a release share its packages.
var checked = map[string]*types.Package{}

type importer func(path string) (*types.Package, error)

func (f importer) Import(path string) (*types.Package, error) { return f(path) }

// typeCheck sets and returns p.Types, and those of the packages that p imports.
func typeCheck(p *packages.Package) (_ *types.Package, err error) {
	if p.PkgPath == "unsafe" {
		return types.Unsafe, nil
	}
	if p.Types != nil {
		return p.Types, nil
	}
	key := strings.Join(p.GoFiles, "\n")
	for _, path := range slices.Sorted(maps.Keys(p.Imports)) {
		imported, err := typeCheck(p.Imports[path])
		if err != nil {
			return nil, err
		}
		key += fmt.Sprintf("\n%p", imported)
	}
	p.Types = checked[key]
	if p.Types != nil {
		return p.Types, nil
	}
	syntax := make([]*ast.File, len(p.GoFiles))
	for i, name := range p.GoFiles {
		if syntax[i], err = parser.ParseFile(files, name, nil, parser.SkipObjectResolution); err != nil {
			return nil, err
		}
	}
	config := types.Config{
		IgnoreFuncBodies: true,
		Importer: importer(func(path string) (*types.Package, error) {
			return typeCheck(p.Imports[path])
		}),
	}
	p.Types, err = config.Check(p.PkgPath, files, syntax, nil)
	checked[key] = p.Types
	return p.Types, err
}
