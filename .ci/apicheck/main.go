// Apicheck prints the changes of the supported packages that break a program written against OLD-DIR,
// and exits with 1 if there are any.
//
//	apicheck OLD-DIR NEW-DIR PACKAGE...
//
// It compares declarations, and not definitions, so a type may move behind an alias of its name. The
// fields and methods of an internal type count if an exported name leads to that type.
package main

import (
	"fmt"
	"log"
	"os"
)

func main() {
	if len(os.Args) < 4 {
		log.Fatal("usage: apicheck OLD-DIR NEW-DIR PACKAGE...")
	}
	patterns := os.Args[3:]
	old, err := load(os.Args[1], patterns)
	if err != nil {
		log.Fatal(err)
	}
	current, err := load(os.Args[2], patterns)
	if err != nil {
		log.Fatal(err)
	}
	changes := breakingChanges(old, current)
	for _, change := range changes {
		fmt.Println(change)
	}
	if len(changes) > 0 {
		os.Exit(1)
	}
}

// breakingChanges describes each incompatible change from old to current.
func breakingChanges(old, current api) []string {
	names := typeNames(old)
	return differences(declarations(old, names), declarations(current, names))
}
