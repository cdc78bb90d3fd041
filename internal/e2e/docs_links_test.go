package e2e

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	fencedBlock   = regexp.MustCompile("(?ms)^```.*?^```")
	heading       = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor   = regexp.MustCompile(`[^\pL\pN_ -]`)
	linkWithHash  = regexp.MustCompile(`\]\(([^):#]*#[^)]+)\)`)
	pathInProgram = regexp.MustCompile(`(?:^|[^\w/.-])(docs/[\w/.-]+\.(?:md|svg)(?:#[\w-]+)?)`)
)

// anchors returns the anchors that GitHub gives to the headings of a page.
func anchors(page string) (list []string) {
	seen := map[string]int{}
	for _, m := range heading.FindAllStringSubmatch(fencedBlock.ReplaceAllString(page, ""), -1) {
		title := notInAnchor.ReplaceAllString(strings.ToLower(strings.TrimSpace(m[1])), "")
		anchor := strings.ReplaceAll(title, " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor += "-" + strconv.Itoa(seen[anchor]-1)
		}
		list = append(list, anchor)
	}
	return list
}

// exists reports whether target, a path with an optional #anchor, exists.
func exists(target string) bool {
	path, anchor, hasAnchor := strings.Cut(target, "#")
	page, err := os.ReadFile(path)
	return err == nil && (!hasAnchor || slices.Contains(anchors(string(page)), anchor))
}

func TestPageAnchors(t *testing.T) {
	got := anchors("# A `b-c`, d\n```sh\n# comment\n```\n## Locks\n### Locks\n")
	if want := []string{"a-b-c-d", "locks", "locks-1"}; !slices.Equal(got, want) {
		t.Errorf("the anchors are %q, want %q", got, want)
	}
	links := 0
	for path, page := range pages(t) {
		for _, m := range linkWithHash.FindAllStringSubmatch(page, -1) {
			target := filepath.Join(filepath.Dir(path), m[1])
			if m[1][0] == '#' {
				target = path + m[1]
			}
			if links++; !exists(target) {
				t.Errorf("%s links to %s, which does not exist", path, m[1])
			}
		}
	}
	if links < 5 {
		t.Errorf("%d links with an anchor", links)
	}
}

// TestPagesNamedByProgram checks the pages that HELP, --help, error messages, lessons and comments
// name. It reads the source files, because no test can provoke every message.
func TestPagesNamedByProgram(t *testing.T) {
	found := map[string]int{} // by file extension
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && (d.Name() == ".git" || d.Name() == "testdata") && d.IsDir() {
			return fs.SkipDir
		}
		ext := filepath.Ext(name)
		if err != nil || !slices.Contains([]string{".go", ".txt", ".kv", ".html", ".proto"}, ext) ||
			strings.HasSuffix(name, "_test.go") {
			return err
		}
		src, err := os.ReadFile(name)
		for line := range strings.Lines(string(src)) {
			if !strings.Contains(line, "docs/") {
				continue
			}
			for _, m := range pathInProgram.FindAllStringSubmatch(line, -1) {
				if found[ext]++; !exists(m[1]) {
					t.Errorf("%s names %s, which does not exist", name, m[1])
				}
			}
		}
		return err
	})
	if err != nil || found[".go"] < 10 || found[".txt"] == 0 {
		t.Errorf("found %v: %v", found, err)
	}
}
