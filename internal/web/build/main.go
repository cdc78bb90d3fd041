// Build writes a static web site that runs conclave in a browser. It needs Go, and Node.js with npm.
//
//	go run ./internal/web/build -o DIR [--serve] [--url URL] [--program URL]
//
// The site consists of the files in ../page, the program in ../wasm, and xterm.js:
//
//	boot.js    is copied into index.html, and explains why the page does not load
//	page.js    gets the program (loader.js), reads the link (link.js), shows the output (terminal.js,
//	           panel.js, welcome.js, exercise.js), and keeps the work (storage.js, earlier.js)
//	   ▴▾      messages; types.d.ts lists them
//	worker.js  runs the program in a Web Worker, on files in memory (files.js)
//	   ▴▾      the global objects fs and conclave
//	../wasm    with the *_js.go files of repl/terminal and util/osfile/signals
//
// The build also draws a still of the first page, and turns docs/ into manual.html (about.go).
//
// The name of each file that the page loads has a hash of the whole build, as in page.1f3a9c07d2.js.
// So no cache can mix the files of two builds.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"conclave/internal/release/notices"
	"conclave/repl/course/lesson"
	"conclave/repl/course/syllabus"
	"conclave/repl/grade"
	"conclave/scripts"
)

// programFile is the WebAssembly module, compressed with gzip, which browsers decode natively.
// With the suffix .gz, some hosts would have it decompressed on arrival, and others would not.
const programFile = "conclave.bin"

var pageFiles = []string{
	"index.html", "style.css", "boot.js", "page.js", "dom.js", "link.js", "menu.js", "notices.js",
	"storage.js", "earlier.js", "panel.js", "exercise.js", "terminal.js", "downloads.js",
	"program.js", "fetch.js", "loader.js", "worker.js", "files.js", "welcome.js", "icon.svg", demoFile,
}

// demoFile is a script that any link can name.
const demoFile = "coordinator-crash.kv"

// xtermFile is the module xterm.js, compressed like the program.
const xtermFile = "xterm.bin"

// npmFiles lists the other files that the site takes from each package in ../page/package.json.
var npmFiles = map[string][]string{
	"@xterm/xterm":           {"css/xterm.css"},
	"@xterm/addon-fit":       {"lib/addon-fit.mjs"},
	"@xterm/addon-unicode11": {"lib/addon-unicode11.mjs"},
}

// site holds the contents of the site's files by name.
type site map[string][]byte

func main() {
	dir := flag.String("o", "", "write the site to `DIR`")
	serves := flag.Bool("serve", false, "then serve it on a free port of this machine")
	var links addresses
	flag.StringVar(&links.site, "url", "", "the `URL` at which the site will be, for the picture in the preview of a link")
	flag.StringVar(&links.program, "program", "", "the `URL` from which visitors get conclave")
	flag.Parse()
	if *dir == "" || flag.NArg() > 0 {
		fmt.Fprintln(os.Stderr, "usage: go run ./internal/web/build -o DIR [--serve] [--url URL] [--program URL]")
		os.Exit(2)
	}
	err := build(*dir, links)
	if err == nil && *serves {
		err = serve(*dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "build:", err)
		os.Exit(1)
	}
}

func build(dir string, links addresses) error {
	if err := links.check(); err != nil {
		return err
	}
	if err := checkOutput(dir); err != nil {
		return err
	}
	root, err := run(exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "conclave"))
	if err != nil {
		return err
	}
	temp, err := os.MkdirTemp("", "conclave-site")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	s := site{}
	fmt.Fprintln(os.Stderr, "installing xterm.js")
	if err := s.addPage(filepath.Join(root, "internal", "web", "page"), temp); err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, "drawing the pictures, and formatting the manual")
	if err := errors.Join(s.addPictures(root), s.addManual(root, temp)); err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, "compiling conclave to WebAssembly; the first time takes a minute or two")
	if err := s.addProgram(root, temp); err != nil {
		return err
	}
	s.addIndex()
	size := len(s[programFile])
	s = s.withHashedNames()
	s["index.html"] = links.insertInto(s["index.html"])
	if err := s.replace(dir); err != nil {
		return err
	}
	fmt.Printf("wrote %d files to %s; the program has %.2f MB\n",
		len(s), dir, float64(size)/1e6)
	return nil
}

// checkOutput creates dir, and refuses to overwrite the page of another site.
func checkOutput(dir string) error {
	_, pageErr := os.Stat(filepath.Join(dir, "index.html"))
	if programs, _ := fs.Glob(os.DirFS(dir), "conclave*.bin"); programs == nil && pageErr == nil {
		return fmt.Errorf("%s has another site's index.html: choose a new folder", dir)
	}
	return os.MkdirAll(dir, 0o777)
}

// addPage adds the page's own files and its npm packages, which it installs in temp.
func (s site) addPage(page, temp string) error {
	manifest := site{}
	err := errors.Join(
		manifest.copy(page, "package.json", "package-lock.json", "manual.js", "compress.js"),
		manifest.write(temp),
		s.copy(page, pageFiles...),
	)
	if err != nil {
		return err
	}
	npm := exec.Command("npm", "ci", "--omit=dev", "--ignore-scripts", "--no-audit", "--no-fund")
	npm.Dir = temp
	if _, err := run(npm); err != nil {
		return fmt.Errorf("xterm.js comes from npm, which is part of Node.js: %w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(npmFiles)) {
		dir := filepath.Join(temp, "node_modules", name)
		notice, err := notices.Of(name, dir)
		if err != nil {
			return err
		}
		s[notices.File] = append(s[notices.File], notice...)
		for _, file := range npmFiles[name] {
			// Some hosts do not know the type of an .mjs file, and a browser then refuses it.
			as := strings.Replace(path.Base(file), ".mjs", ".js", 1)
			if s[as], err = os.ReadFile(filepath.Join(dir, file)); err != nil {
				return err
			}
		}
	}
	s[xtermFile], err = compress(temp, filepath.Join(temp, "node_modules", "@xterm", "xterm", "lib", "xterm.mjs"))
	return err
}

// compress returns a file in the gzip format. addPage must have installed the npm packages in temp.
func compress(temp, file string) ([]byte, error) {
	return exec.Command("node", filepath.Join(temp, "compress.js"), file).Output()
}

// addIndex adds site.json, which describes the program and lists the lessons and exercises.
func (s site) addIndex() {
	courses := []any{}
	for _, c := range syllabus.Courses(lesson.Course(scripts.Lessons)) {
		var lessons []any
		for _, l := range c.Lessons {
			lessons = append(lessons, map[string]any{"number": l.Number, "name": l.Name, "title": l.Title})
		}
		courses = append(courses, map[string]any{"name": c.Name, "lessons": lessons})
	}
	s["site.json"], _ = json.Marshal(map[string]any{ // cannot fail on strings and numbers
		"size": len(s[programFile]), "courses": courses, "exercises": grade.BuiltIn{}.List(),
		"files": map[string]string{demoFile: string(s[demoFile])},
	})
	delete(s, demoFile)
}

// copy adds the named files of a directory.
func (s site) copy(dir string, names ...string) (err error) {
	for _, name := range names {
		if s[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

func (s site) write(dir string) error {
	for name, data := range s {
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o666); err != nil {
			return err
		}
	}
	return nil
}

func serve(dir string) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Printf("serving http://%s/ until Ctrl-C\n", listener.Addr())
	return http.Serve(listener, http.FileServer(http.Dir(dir)))
}

// run returns the trimmed output of a command, whose errors go to standard error.
func run(cmd *exec.Cmd) (string, error) {
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", strings.Join(cmd.Args[:2], " "), err)
	}
	return strings.TrimSpace(string(out)), nil
}
