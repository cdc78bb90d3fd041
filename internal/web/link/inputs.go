package link

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"

	"conclave/engine/errcode"
	"conclave/repl/lang"
)

// inputChecker finds a file that a link's script reads with SOURCE or IMPORT, and that the link lacks.
type inputChecker struct {
	files []file
	// isKnown has the names of the scripts that have been checked, and of the files that they save.
	isKnown map[string]bool
}

// checkInputs returns an error if the first file needs one that is not among files.
func checkInputs(files []file) error {
	return inputChecker{files: files, isKnown: map[string]bool{}}.check(files[0])
}

func (c inputChecker) check(script file) error {
	c.isKnown[script.name] = true
	resolve := func(name string) string { return path.Join(path.Dir(script.name), filepath.ToSlash(name)) }
	stmts, _ := lang.ParseFileForAny(script.name, script.text) // the run reports the errors
	for i, st := range stmts {
		name, isScript := "", false
		switch node := st.Node.(type) {
		case lang.Save:
			c.isKnown[resolve(node.File)] = true
		case lang.Source:
			name, isScript = node.File, true
		case lang.Import:
			if !node.HasData {
				name = node.File
			}
		}
		if name == "" || c.isKnown[resolve(name)] || expectsIOError(stmts[i+1:]) {
			continue
		}
		at := slices.IndexFunc(c.files, func(f file) bool { return f.name == resolve(name) })
		if at < 0 {
			return fmt.Errorf("%s:%d: %s reads %s, which is not in the link: list it after %s",
				script.name, st.Pos.Line, lang.Keyword(st.Node), name, c.files[0].name)
		}
		if isScript {
			if err := c.check(c.files[at]); err != nil {
				return err
			}
		}
	}
	return nil
}

// expectsIOError reports whether the first of stmts expects that a file cannot be read.
func expectsIOError(stmts []lang.Statement) bool {
	if len(stmts) == 0 {
		return false
	}
	expect, isExpect := stmts[0].Node.(lang.Expect)
	return isExpect && expect.Names(errcode.IO)
}
