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

	"golang.org/x/tools/go/packages"
)

// An api has the exported package-level objects of some packages, by qualified name.
type api map[string]types.Object

// load returns the API of some packages of the module in dir. It type-checks their declarations from
// source, which takes seconds, where compiling them for their export data takes a minute.
func load(dir string, patterns []string) (api, error) {
	roots, err := packages.Load(&packages.Config{
		Dir: dir, Env: append(os.Environ(), "CGO_ENABLED=0"),
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports | packages.NeedDeps,
	}, patterns...)
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(roots) > 0 || len(roots) == 0 {
		return nil, fmt.Errorf("cannot list the packages of %s", dir)
	}
	objects := api{}
	for _, p := range roots {
		declared, err := typeCheck(p)
		if err != nil {
			return nil, err
		}
		for _, name := range declared.Scope().Names() {
			if o := declared.Scope().Lookup(name); o.Exported() {
				objects[p.PkgPath+"."+name] = o
			}
		}
	}
	return objects, nil
}

var files = token.NewFileSet()

// checked has the packages that were type-checked, by their files and their checked imports. The
// two versions share their libraries.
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
