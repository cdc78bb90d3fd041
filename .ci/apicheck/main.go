// Apicheck prints the names of a module that are new since the last OLD-DIR. On standard error it prints
// the changes that break programs written against any OLD-DIR, and exits with 1 if there are any.
//
//	apicheck NEW-DIR OLD-DIR...
//
// It runs apidiff, which has two faults when a type moves behind an alias of its old name: it
// reports every use of the type as changed, and it no longer compares the type's members. Types are
// therefore compared by their declarations (declarations.go), and apidiff checks all the rest.
// That includes the fields and methods of internal types that an exported name leads to.
package main

import (
	"fmt"
	"go/types"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

// growing lists the constants whose value is documented to change between versions.
var growing = []string{"engine/enginetest.Last"}

// superseded lists the members that 7c0c2eb3 changed. To restore one would break programs written
// against that release, so only the earlier releases are excused.
var superseded = []string{
	"repl/sql.Job.Env.Functions: was field map",                                // now a function
	"repl/sql.Job.Env.IsClient: no longer method",                              // now a field
	"tui/internal/scene.Scene.Timeline.Page.Lines (underlying type).Style: no", // the spans are now diagram.Span
	"tui/internal/scene.Scene.Timeline.Page.Lines (underlying type){Style}: no",
}

func main() {
	if len(os.Args) < 3 {
		log.Fatal("usage: apicheck NEW-DIR OLD-DIR...")
	}
	current, err := load(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	code := 0
	for _, dir := range os.Args[2:] {
		old, err := load(dir)
		if err != nil {
			log.Fatal(err)
		}
		for _, change := range breakingChanges(old, current) {
			fmt.Fprintf(os.Stderr, "%s: %s\n", filepath.ToSlash(dir), change)
			code = 1
		}
		if dir == os.Args[len(os.Args)-1] {
			for _, name := range addedNames(old, current) {
				fmt.Println(name)
			}
		}
	}
	os.Exit(code)
}

// breakingChanges describes each incompatible change from old to current.
func breakingChanges(old, current *apidiff.Module) (changes []string) {
	for _, c := range apidiff.ModuleChanges(old, current).Changes {
		if !c.Compatible && !strings.Contains(c.Message, ": changed from ") && !concernsHook(c.Message) {
			changes = append(changes, c.Message)
		}
	}
	names := typeNames(old)
	before, after := declarations(old, names), declarations(current, names)
	changes = append(changes, differences(before, after)...)
	slices.Sort(changes)
	return slices.DeleteFunc(changes, func(change string) bool {
		name, rest, _ := strings.Cut(change, ": ")
		isGrowing := slices.ContainsFunc(growing, func(g string) bool { return strings.Contains(name, g) })
		isSuperseded := slices.ContainsFunc(superseded, func(s string) bool { return strings.Contains(change, s) })
		return isGrowing && strings.Contains(rest, "value") || isSuperseded
	})
}

// exported returns the exported package-level objects of m, by qualified name.
func exported(m *apidiff.Module) map[string]types.Object {
	objects := map[string]types.Object{}
	for _, p := range m.Packages {
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				objects[p.Path()+"."+name] = o
			}
		}
	}
	return objects
}
