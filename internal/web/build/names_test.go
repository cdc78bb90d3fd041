package main

import (
	"maps"
	"os"
	"slices"
	"testing"

	"conclave/internal/release/notices"
)

// A change to one file renames all, and only the files of the latest build stay in the folder.
func TestNewBuildSharesNoNameWithOldOne(t *testing.T) {
	dir := t.TempDir()
	foreign := site{"syllabus.pdf": nil}
	if err := foreign.write(dir); err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, loader := range []string{"old", "new"} {
		s := site{
			"index.html": []byte(`<script src="page.js">`), "page.js": []byte(`import "./wasm_exec.js"`),
			"wasm_exec.js": []byte(loader), "boot.js": nil, programFile: nil, notices.File: nil,
			manualFile: nil,
		}.withHashedNames()
		if err := s.replace(dir); err != nil {
			t.Fatal(err)
		}
		build := hashInName.Find(s["index.html"])
		if got := string(s["page"+string(build)+"js"]); got != `import "./wasm_exec`+string(build)+`js"` ||
			seen[string(build)] {
			t.Errorf("build %s has the page %q", build, got)
		}
		seen[string(build)] = true
		var names []string
		files, _ := os.ReadDir(dir)
		for _, f := range files {
			names = append(names, f.Name())
		}
		s["syllabus.pdf"] = nil
		if want := slices.Sorted(maps.Keys(s)); !slices.Equal(names, want) {
			t.Errorf("the folder has %v, want %v", names, want)
		}
	}
}

func TestAddressesAreInserted(t *testing.T) {
	page := []byte(`<a href="{{program}}">` + "\n" + `<meta content="preview.png">`)
	for links, want := range map[addresses]string{
		{}: `<meta content="preview.png">`,
		{site: "https://example.org/db", program: `https://example.org/?a"b`}: `<a href=` +
			`"https://example.org/?a&#34;b">` + "\n" + `<meta content="https://example.org/db/preview.png">`,
	} {
		if got := string(links.insertInto(page)); got != want || links.check() != nil {
			t.Errorf("%+v gives %s, and %v", links, got, links.check())
		}
	}
	if (addresses{program: "example.org"}).check() == nil {
		t.Error("an address without a scheme is accepted")
	}
}
