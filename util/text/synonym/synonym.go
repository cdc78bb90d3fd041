// Package synonym holds the one table of other names for conclave's terms, statements and commands.
// HELP, the values of SET and COMPARE, the names of lessons and the command line all read it, so a
// name that works in one of them works in the others.
package synonym

import (
	_ "embed"
	"slices"
	"strings"
	"sync"
)

//go:embed synonyms.txt
var table string

// Kind says what an Entry names.
type Kind string

// The kinds of entries, as synonyms.txt tags them.
const (
	Topic     Kind = ""          // a topic of HELP, which may also be a value or a lesson
	Statement Kind = "statement" // the other names are statements of other systems
	Command   Kind = "command"   // a command of the program
)

// Entry is one line of the table.
type Entry struct {
	Name   string
	Kind   Kind
	Others []string
}

var entries = sync.OnceValue(func() (list []Entry) {
	for line := range strings.Lines(table) {
		head, others, isEntry := strings.Cut(line, ": ")
		if !isEntry || strings.HasPrefix(line, "#") {
			continue
		}
		name, kind, _ := strings.Cut(strings.TrimSuffix(head, "]"), " [")
		list = append(list, Entry{name, Kind(kind), strings.Fields(others)})
	}
	return list
})

// Entries returns the entries of a kind, in the order of the table.
func Entries(kind Kind) []Entry {
	return slices.DeleteFunc(slices.Clone(entries()), func(e Entry) bool { return e.Kind != kind })
}

// Names returns the names of a kind for which word is another name. It ignores case.
func Names(kind Kind, word string) (names []string) {
	for _, e := range entries() {
		if e.Kind == kind && find(e.Others, word) != "" {
			names = append(names, e.Name)
		}
	}
	return names
}

// CommandFor returns the element of commands that does what word asks for, or else "". For example,
// tui is another name for the statement DASHBOARD, whose command is dash.
func CommandFor(word string, commands []string) string {
	for _, statement := range Names(Statement, word) {
		for _, name := range append(Names(Command, statement), statement) {
			if command := find(commands, name); command != "" {
				return command
			}
		}
	}
	return ""
}

// Resolve returns the element of choices that word is, or is another name for, or else "". It
// ignores case.
func Resolve(word string, choices []string) string {
	for _, name := range append([]string{word}, Names(Topic, word)...) {
		if choice := find(choices, name); choice != "" {
			return choice
		}
	}
	return ""
}

// find returns the element of a list of ASCII words that equals word apart from case, or "". The
// lengths are compared because strings.EqualFold also matches the Kelvin sign with K.
func find(list []string, word string) string {
	for _, each := range list {
		if len(each) == len(word) && strings.EqualFold(each, word) {
			return each
		}
	}
	return ""
}
