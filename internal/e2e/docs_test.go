package e2e

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"conclave/engine/enginetest"
	"conclave/util/testutil/testsize"
)

// These tests run the shell commands and the Go program of the README and of docs/, and check their
// links and rule numbers. TestPages runs their transcripts, and package lang checks the tables
// of the language reference.

// pages returns the text of each page, by path.
func pages(t *testing.T) map[string]string {
	t.Helper()
	paths, err := filepath.Glob("docs/*/*.md")
	if err != nil || len(paths) < 5 {
		t.Fatalf("%d pages: %v", len(paths), err)
	}
	texts := map[string]string{}
	for _, path := range append(paths, "README.md", "docs/README.md") {
		src, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		texts[filepath.ToSlash(path)] = string(src)
	}
	return texts
}

// blocks returns the fenced code blocks of a page that are in the given language.
func blocks(page, language string) (out []string) {
	for _, rest := range strings.Split(page, "```"+language+"\n")[1:] {
		block, _, _ := strings.Cut(rest, "```\n")
		out = append(out, block)
	}
	return out
}

// testedElsewhere lists the commands of the pages that need a terminal (TestReadmeOnTerminal), that
// install the program (TestInstall), or that would run these tests again.
var testedElsewhere = []string{
	"conclave", "conclave dash", "conclave dash in-doubt", "go install .", "go test ./...",
	"go test -v engine_test.go",
}

// slowCommand matches the commands of the pages that only the full tests and -update run.
var slowCommand = regexp.MustCompile(`^conclave (load|bench|fuzz|explore|compare|test) `)

// newPageDir returns a directory with the program and the scripts. The program is the test binary: see
// TestMain. If CONCLAVE_TEST_ARCHIVE names the files of a download, the directory has only those.
func newPageDir(t *testing.T) string {
	dir := t.TempDir()
	sources := map[string]string{"scripts": "scripts", "examples": "examples"}
	if archive := os.Getenv("CONCLAVE_TEST_ARCHIVE"); archive != "" {
		sources = map[string]string{".": archive}
	}
	for to, from := range sources {
		if err := os.CopyFS(filepath.Join(dir, to), os.DirFS(from)); err != nil {
			t.Fatal(err)
		}
	}
	program, err := os.Executable()
	if err == nil {
		err = os.Symlink(program, filepath.Join(dir, "conclave"))
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestPageCommands runs every shell command of the pages, in order.
func TestPageCommands(t *testing.T) {
	testsize.NeedShell(t)
	t.Setenv("CONCLAVE_HISTORY", "") // the list of lessons must not show the user's progress
	dir := newPageDir(t)
	runsAll := testsize.IsFull() || *update
	typed, all := map[string]bool{}, pages(t)
	for _, script := range blocks(all["README.md"], "kv") {
		name := strings.Fields(script)[1] // the first line is "# examples/NAME.kv"
		if src, err := os.ReadFile(name); string(src) != script {
			t.Errorf("the README's script differs from %s: %v", name, err)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(all)) {
		for line := range strings.Lines(strings.Join(blocks(all[path], "sh"), "")) {
			command, _, _ := strings.Cut(line, "  #")
			command = strings.Replace(strings.TrimSpace(command), "go run .", "conclave", 1)
			if typed[command] || slices.Contains(testedElsewhere, command) ||
				!runsAll && slowCommand.MatchString(command) {
				continue
			}
			typed[command] = true
			cmd := exec.Command("sh", "-c", command)
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "PATH="+dir+string(os.PathListSeparator)+os.Getenv("PATH"))
			out, err := cmd.CombinedOutput()
			if quiet := strings.Contains(line, " -o "); err != nil || quiet == (len(out) > 0) {
				t.Errorf("%s: %s: %v\n%s", path, command, err, out)
			}
		}
	}
	if len(typed) < 10 {
		t.Errorf("%d commands were typed", len(typed))
	}
	if runsAll {
		checkCharts(t, dir)
	}
	const course = coursePage
	page := pages(t)[course]
	list, err := exec.Command(filepath.Join(dir, "conclave"), "lesson", "all").Output()
	switch shown := blocks(page, "text")[0]; {
	case err == nil && shown != string(list) && *update:
		page = strings.Replace(page, shown, string(list), 1)
		if err := os.WriteFile(course, []byte(page), 0o666); err != nil {
			t.Error(err)
		}
	case err != nil || shown != string(list):
		t.Errorf("the lesson list in %s is stale (-update rewrites it)\n%s%v", course, list, err)
	}
}

// checkCharts compares the charts of the pages with those that their commands wrote to dir.
func checkCharts(t *testing.T, dir string) {
	charts, _ := filepath.Glob("docs/charts/*.svg")
	for _, path := range charts {
		made, err := os.ReadFile(filepath.Join(dir, filepath.Base(path)))
		if err == nil && *update {
			err = os.WriteFile(path, made, 0o666)
		}
		if shown, _ := os.ReadFile(path); err != nil || string(shown) != string(made) {
			t.Errorf("%s is stale (-update rewrites it): %v", path, err)
		}
	}
}

// pagingTest tests the function page of docs/reference/go.md.
const pagingTest = `
func TestPage(t *testing.T) {
	c, err := engine.New(engine.Options{})
	must(t, err)
	must(t, c.Update(t.Context(), func(txn *engine.Txn) error {
		return errors.Join(txn.Put("a", "1"), txn.Put("k", "1"), txn.Put("k\x00", "1"))
	}))
	txn, err := c.Begin(engine.TxnOptions{})
	must(t, err)
	from := ""
	for _, want := range []int{2, 1, 0} {
		keys, next, err := page(txn, from, 2)
		if err != nil || len(keys) != want {
			t.Fatalf("from %q: got %q, %v, want %d keys", from, keys, err, want)
		}
		from = next
	}
}
`

// TestGoExample runs the tests of docs/reference/go.md in a new module, as the page describes.
func TestGoExample(t *testing.T) {
	testsize.NeedFull(t)
	page := pages(t)["docs/reference/go.md"]
	dir := t.TempDir()
	// A block without a package clause continues the file of the previous block.
	const clause = "package bank\n"
	files := strings.Split(strings.Join(blocks(page, "go"), "\n"), clause)[1:]
	files[0] += pagingTest
	for i, code := range files {
		path := filepath.Join(dir, fmt.Sprintf("bank%d_test.go", i))
		if err := os.WriteFile(path, []byte(clause+code), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	in := func(command string) string { return runIn(t, dir, command, "PATH", here) }
	in("go mod init example.com/own")
	for _, m := range regexp.MustCompile("`(go\\s(?:mod|get)[^`]+)`").FindAllStringSubmatch(page, -1) {
		in(m[1])
	}
	if out := in("go test -v ."); !strings.Contains(out, "--- PASS") {
		t.Errorf("it prints\n%s", out)
	}
}

// TestInstall runs the commands of docs/reference/install.md on a clone of this directory. It uses -n,
// because other tests already build every package.
func TestInstall(t *testing.T) {
	testsize.NeedFull(t)
	if _, err := os.Stat(".git"); err != nil {
		t.Skip("not a git clone")
	}
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	page, dir := pages(t)["docs/reference/install.md"], t.TempDir()
	clone := regexp.MustCompile("`(git clone URL conclave)`").FindStringSubmatch(page)[1]
	install := regexp.MustCompile("run `(go install [^`]+)`").FindStringSubmatch(page)[1]
	runIn(t, dir, clone, "URL", here)
	t.Setenv("GOBIN", filepath.Join(dir, "bin"))
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOFLAGS", "-n -buildvcs=false")
	out := runIn(t, filepath.Join(dir, "conclave"), install)
	if !strings.Contains(out, filepath.Join(dir, "bin", "conclave")) {
		t.Errorf("%.2000s", out)
	}
}

// runIn runs a command of a page in dir, without a shell, and returns its output. placeholders has
// pairs of a name in the command and its value.
func runIn(t *testing.T, dir, command string, placeholders ...string) string {
	t.Helper()
	words := strings.Fields(command)
	for i, word := range words {
		words[i] = strings.NewReplacer(placeholders...).Replace(word)
	}
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%.2000s", command, err, out)
	}
	return string(out)
}

// TestPageReferences checks that linked and named files exist, that the index links every page,
// that the maps of the folders list every package, and that the count of mutants is right.
func TestPageReferences(t *testing.T) {
	all := pages(t)
	link := regexp.MustCompile(`\]\(([^):#]+)(?:#[^)]*)?\)`) // a link to a file, not a URL
	file := regexp.MustCompile("`((?:[a-z]+|\\.ci)/[a-z_./]*|main\\.go|demo\\.tape)`")
	links, files := 0, 0
	for path, page := range all {
		if filepath.Base(path) != "README.md" && !strings.Contains(all["docs/README.md"], "]("+strings.TrimPrefix(path, "docs/")+")") {
			t.Errorf("the index does not link %s", path)
		}
		for _, m := range link.FindAllStringSubmatch(page, -1) {
			links++
			if _, err := os.Stat(filepath.Join(filepath.Dir(path), m[1])); err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
		for _, m := range file.FindAllStringSubmatch(page, -1) {
			if strings.HasPrefix(m[1], "t/") || m[1] == "when/" {
				continue // key prefixes, not paths
			}
			files++
			if _, err := os.Stat(strings.TrimPrefix(m[1], "conclave/")); err != nil {
				t.Errorf("%s: %v", path, err)
			}
		}
	}
	if links < 20 || files < 10 {
		t.Errorf("%d links, %d files", links, files)
	}
	for parent, path := range map[string]string{
		"repl":            "repl/README.md",
		"engine/internal": "engine/README.md",
		"internal":        "internal/README.md",
		"explain":         "explain/README.md",
		"sql":             "sql/README.md",
		"util":            "util/README.md",
	} {
		entries, _ := os.ReadDir(parent)
		doc, _ := os.ReadFile(path)
		for _, e := range entries {
			isListed := regexp.MustCompile(`\b` + e.Name() + `\b`).Match(doc)
			if e.IsDir() && e.Name() != "testdata" && e.Name() != "internal" && !isListed {
				t.Errorf("%s does not list %s", path, e.Name())
			}
		}
	}
	mutants, _ := filepath.Glob("internal/fuzz/testdata/mutations/*.kv")
	for _, name := range mutants {
		if src, err := os.ReadFile(name); !strings.Contains(string(src), "# found by fuzz") {
			t.Errorf("%s was not found by a simulation test: %v", name, err)
		}
	}
	claim := strconv.Itoa(len(mutants)) + " mutants, all of which the simulation tests catch"
	if !strings.Contains(strings.Join(strings.Fields(all["docs/internals/testing.md"]), " "), claim) {
		t.Errorf("docs/internals/testing.md does not say %q", claim)
	}
}

// TestRuleNumbers checks that docs/internals/protocol.md defines exactly the rules that are cited elsewhere.
func TestRuleNumbers(t *testing.T) {
	const path = "docs/internals/protocol.md"
	page := pages(t)[path]
	cited := map[string]int{"C0": 1, "G0": 1} // C0 controls and the anomaly G0 are not rules
	for _, m := range regexp.MustCompile(`(?m)^(?:\*\*|\| )([A-Z]\d+)(?:\.\*\*| \|)`).FindAllStringSubmatch(page, -1) {
		cited[m[1]] = 0
	}
	for _, m := range regexp.MustCompile(`(?m)^(\d)\. `).FindAllStringSubmatch(page, -1) {
		cited["P2."+m[1]] = 1
	}
	for _, m := range enginetest.All() {
		cited[fmt.Sprint(m)] = 1 // the number of a mutant, such as M7
	}
	number := regexp.MustCompile(`\b[BCDEGHKLMNOPQRSUWXZ]\d\d?(?:\.\d)?\b`)
	notRule := regexp.MustCompile(`\bB\d\d\b|-Z0-9`) // an encoded number in a row key, or a class of characters
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, d fs.DirEntry, err error) error {
		if ext := filepath.Ext(name); err != nil || name == path || ext != ".go" && ext != ".kv" && ext != ".md" {
			return err
		}
		src, err := os.ReadFile(name)
		for _, rule := range number.FindAllString(notRule.ReplaceAllString(linesWithNumberedNames(src), ""), -1) {
			if _, known := cited[rule]; !known {
				t.Errorf("%s cites %s, which %s does not have", name, rule, path)
			}
			cited[rule]++
		}
		return err
	})
	if err != nil || len(cited) < 60 {
		t.Fatalf("%d rules: %v", len(cited), err)
	}
	for rule, times := range cited {
		if times == 0 {
			t.Errorf("nothing cites %s", rule)
		}
	}
}

// linesWithNumberedNames returns the lines in which a digit follows a capital. It spares the regular
// expressions most of the source.
func linesWithNumberedNames(src []byte) string {
	var kept strings.Builder
	for line := range bytes.Lines(src) {
		for i := 1; i < len(line); i++ {
			if unicode.IsDigit(rune(line[i])) && unicode.IsUpper(rune(line[i-1])) {
				kept.Write(line)
				break
			}
		}
	}
	return kept.String()
}

// TestReadmeSubjects runs the command of each row of the README's table of subjects. It runs a
// lesson as a script, because the dashboard needs a terminal.
func TestReadmeSubjects(t *testing.T) {
	testsize.NeedShell(t)
	t.Setenv("CONCLAVE_HISTORY", "")
	program := filepath.Join(newPageDir(t), "conclave")
	rows := regexp.MustCompile("(?m)^\\|.*\\| `go run \\. (.+)` \\|$").FindAllStringSubmatch(pages(t)["README.md"], -1)
	if len(rows) < 9 {
		t.Fatalf("the table has %d rows", len(rows))
	}
	for _, row := range rows {
		args := strings.Replace(row[1], "dash ", "lesson ", 1)
		if out, err := exec.Command("sh", "-c", `"$0" `+args, program).CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", args, err, out)
		}
	}
}
