package link

import (
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"

	"conclave/engine/errcode"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
)

// inputChecker finds a file that a link's script reads, and that the link lacks.
type inputChecker struct {
	files   []file
	lessons fs.FS
	// isKnown has the names of the scripts that have been checked, and of the files that they save.
	isKnown map[string]bool
}

// checkInputs returns an error if stmts, the statements of the first file, need a file that is not among
// files, or a script that does not parse.
func checkInputs(files []file, stmts []lang.Statement, lessons fs.FS) error {
	return inputChecker{files: files, lessons: lessons, isKnown: map[string]bool{}}.check(files[0].name, stmts)
}

func (c inputChecker) check(script string, stmts []lang.Statement) error {
	c.isKnown[script] = true
	resolve := func(name string) string { return path.Join(path.Dir(script), filepath.ToSlash(name)) }
	for i, st := range stmts {
		node := lang.Unscheduled(st.Node)
		if save, isSave := node.(lang.Save); isSave {
			c.isKnown[resolve(save.File)] = true
		}
		in := inputOf(node)
		if in.name == "" || c.isKnown[resolve(in.name)] || expectsError(stmts[i+1:], errcode.IO) {
			continue
		}
		at := slices.IndexFunc(c.files, func(f file) bool { return f.name == resolve(in.name) })
		if at < 0 && in.mayBeLesson && c.isLesson(in.name) {
			continue
		}
		if at < 0 {
			return fmt.Errorf("%s:%d: %s reads %s, which is not in the link: list it after %s",
				script, st.Pos.Line, lang.Keyword(node), in.name, c.files[0].name)
		}
		if !in.isScript {
			continue
		}
		sourced := c.files[at]
		inner, syntaxErrs := lang.ParseFileForAny(sourced.name, sourced.text)
		if len(syntaxErrs) > 0 && !expectsError(stmts[i+1:], syntaxErrs[0].Code) {
			return syntaxErrs[0]
		}
		if err := c.check(sourced.name, inner); err != nil {
			return err
		}
	}
	return nil
}

// input is a file that a statement reads.
type input struct {
	name     string
	isScript bool
	// mayBeLesson means that the statement reads the lesson of that name if there is no such file.
	mayBeLesson bool
}

// inputOf returns the file that st reads. Its name is "" if there is none.
func inputOf(st lang.Stmt) input {
	switch st := st.(type) {
	case lang.Source:
		return input{name: st.File, isScript: true}
	case lang.Explore:
		return input{name: st.File, isScript: true, mayBeLesson: true}
	case lang.Compare:
		return input{name: st.File, isScript: true, mayBeLesson: true}
	case lang.Import:
		if !st.HasData {
			return input{name: st.File}
		}
	}
	return input{}
}

func (c inputChecker) isLesson(name string) bool {
	_, err := lesson.Find(lesson.Course(c.lessons), name)
	return err == nil
}

// expectsError reports whether the first of stmts expects an error with the given code.
func expectsError(stmts []lang.Statement, code string) bool {
	if len(stmts) == 0 {
		return false
	}
	expect, isExpect := stmts[0].Node.(lang.Expect)
	return isExpect && expect.Names(code)
}
