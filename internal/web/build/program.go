package main

import (
	"errors"
	"os"
	"os/exec"
	"path"
	"path/filepath"

	"conclave/internal/release/notices"
	"conclave/util/text/version"
)

// patches lists the libraries that have no code for a browser's terminal. Each is compiled from a
// temporary copy, to which its file in _stubs is written under the given name. An overlay cannot do
// that, because the go command refuses one for the module cache.
var patches = map[string]string{
	"github.com/charmbracelet/x/term": "term_other.go", // replaces a file that finds no terminal
	"github.com/chzyer/readline":      "term_js.go",
}

// inlined has the packages in which long statements spend their time. The others are compiled
// without inlining, which makes the download an eighth smaller, and the start quicker.
var inlined = []string{"runtime", "internal/...", "github.com/tidwall/..."}

// inlinedInEngine has the small packages below engine/internal that every transaction runs through. The large
// ones, such as node and participant, are left out to keep the download small.
var inlinedInEngine = []string{"base", "codec", "mvcc", "sim"}

// experiments turns off a part of Go that is quicker but larger than what it replaces. A first visit may
// transfer at most 11 MB.
const experiments = "GOEXPERIMENT=nosizespecializedmalloc"

const mainPackage = "conclave/internal/web/wasm"

// addProgram adds the WebAssembly module, Go's loader for it, and the notices of its libraries. addPage must have
// installed the npm packages in temp.
func (s site) addProgram(root, temp string) error {
	modfile, err := patchModules(root, temp)
	if err != nil {
		return err
	}
	target, wasm := []string{"GOOS=js", "GOARCH=wasm", experiments}, filepath.Join(temp, "conclave.wasm")
	compile := exec.Command("go", "build", "-modfile", modfile, "-trimpath", "-buildvcs=false",
		"-ldflags=-s -w "+version.LinkerFlag(), "-o", wasm, "-gcflags=all=-l -dwarf=false")
	for _, pattern := range inlined {
		compile.Args = append(compile.Args, "-gcflags="+pattern+"=-dwarf=false")
	}
	for _, name := range inlinedInEngine {
		compile.Args = append(compile.Args, "-gcflags=conclave/engine/internal/"+name+"=-dwarf=false")
	}
	compile.Args = append(compile.Args, mainPackage)
	compile.Env = append(os.Environ(), target...)
	if _, err := run(compile); err != nil {
		return err
	}
	packed, packErr := compress(temp, wasm)
	libraries, noticeErr := notices.OfProgram(mainPackage, target)
	goroot, envErr := run(exec.Command("go", "env", "GOROOT"))
	if err := errors.Join(packErr, noticeErr, envErr); err != nil {
		return err
	}
	s[notices.File] = append(s[notices.File], libraries...)
	s[programFile] = packed
	return s.copy(filepath.Join(goroot, "lib", "wasm"), "wasm_exec.js")
}

// patchModules writes the patched libraries to temp, and returns a go.mod file that uses them.
func patchModules(root, temp string) (modfile string, err error) {
	manifest := site{}
	if err := errors.Join(manifest.copy(root, "go.mod", "go.sum"), manifest.write(temp)); err != nil {
		return "", err
	}
	modfile = filepath.Join(temp, "go.mod")
	edit := exec.Command("go", "mod", "edit", "-modfile", modfile)
	for module, file := range patches {
		name := path.Base(module)
		source, err := run(exec.Command("go", "list", "-f", "{{.Dir}}", module)) // downloads it
		if err != nil {
			return "", err
		}
		stub, err := os.ReadFile(filepath.Join(root, "internal", "web", "build", "_stubs", name+".go"))
		if err != nil {
			return "", err
		}
		dir := filepath.Join(temp, name)
		if err := errors.Join(os.CopyFS(dir, os.DirFS(source)), site{file: stub}.write(dir)); err != nil {
			return "", err
		}
		edit.Args = append(edit.Args, "-replace", module+"="+dir)
	}
	_, err = run(edit)
	return modfile, err
}
