package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

const released = `
type Job struct{ Name string; Kind Kind }
type Kind int
type Other int
const First Kind = 1
func (Job) Run(Kind) {}
func Start(j []Job) {}
`

// moved declares the released names as aliases of those of an internal package.
const moved = `
import "conclave/internal/q"
type (Job = q.Job; Kind = q.Kind; Other = q.Other)
const First = q.First
func Start(j []Job) {}
`

func loadSources(t *testing.T, public, internal string) api {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":          {Data: []byte("module conclave\ngo 1.27\n")},
		"p/p.go":          {Data: []byte("package p\n" + public)},
		"internal/q/q.go": {Data: []byte("package q\n" + internal)},
	}); err != nil {
		t.Fatal(err)
	}
	m, err := load(dir, []string{"./p"})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestChangesBehindAliases(t *testing.T) {
	old := loadSources(t, released, "")
	for _, test := range []struct{ from, to, want string }{
		{"", "", ""},
		{"Name string", "Name string; Added int", ""},
		{"Name string", "Name string; Plans func()", "p.Job (==): no longer comparable"},
		{"Name string;", "", "p.Job.Name: no longer field string"},
		{"Kind Kind", "Kind Other", "p.Job.Kind: was field conclave/p.Kind, is field conclave/p.Other"},
		{"(Job) Run", "(*Job) Run", "p.Job.Run: no longer method"},
		{"Run(Kind)", "Run(...Kind)", "p.Job.Run: was method"},
		{"= 1", "= 2", "p.First (constant): was of value 1"},
		{"Other int", "Other uint", "p.Other (underlying type): was int, is uint"},
		{"Other int", "Other = Kind", "p.Other: was type conclave/p.Other"},
		{"func Start(j []Job) {}", "", "p.Start: no longer func"},
		{"[]Job", "[]*Job", "p.Start: was func"},
	} {
		change := func(source string) string { return strings.Replace(source, test.from, test.to, 1) }
		got := strings.Join(breakingChanges(old, loadSources(t, change(moved), change(released))), "\n")
		if !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%q to %q: got %q, want %q", test.from, test.to, got, test.want)
		}
	}
}

func TestChangesOfInternalTypesThatCallersReach(t *testing.T) {
	const public = `
import "conclave/internal/q"
type Node struct{ Clock q.Clock }
func Watch(func([]*q.Event)) {}
func Take(*q.Input) {}
`
	const internal = `
type Clock struct{ Logical int; Next *Clock; Zones map[string]Zone; hidden bool }
type Zone struct{ Name string }
func (Zone) Offset() int { return 0 }
type Event struct{ At uint }
type Input struct{ Size int8 }
`
	old := loadSources(t, public, internal)
	for _, test := range []struct{ from, to, want string }{
		{"Zone", "Area", "p.Node.Clock.Zones: no longer field"},
		{"Event", "Renamed", ""},
		{"hidden bool", "Added bool", ""},
		{"Size int8", "", ""},
		{"Logical int;", "", "p.Node.Clock.Logical: no longer field int"},
		{"Name string", "Name []byte", "p.Node.Clock.Zones.Name: was field string"},
		{"Offset()", "Offset(bool)", "p.Node.Clock.Zones.Offset: was method"},
		{"Next *Clock", "Next *Zone", "p.Node.Clock.Next.Logical: no longer field int"},
		{"At uint", "", "p.Watch.At: no longer field uint"},
	} {
		change := strings.NewReplacer(test.from, test.to).Replace
		got := strings.Join(breakingChanges(old, loadSources(t, change(public), change(internal))), "\n")
		if !strings.Contains(got, test.want) || test.want == "" && got != "" {
			t.Errorf("%q to %q: got %q, want %q", test.from, test.to, got, test.want)
		}
	}
}

func TestOnlyToolingMayLoseMethods(t *testing.T) {
	const public = `
type Cluster struct{}
type Tooling struct{}
func (Cluster) Tooling() Tooling { return Tooling{} }
func (Cluster) Now() {}
func (Tooling) Now() {}
`
	current := loadSources(t, strings.ReplaceAll(public, "Now", "Time"), "")
	got := strings.Join(breakingChanges(loadSources(t, public, ""), current), "\n")
	if !strings.Contains(got, "p.Cluster.Now: no longer") || strings.Contains(got, "Tooling") {
		t.Errorf("got %q", got)
	}
}
