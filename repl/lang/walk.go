package lang

import (
	"cmp"
	"iter"

	"conclave/repl/lang/play"
)

// Unscheduled returns the statement that an AFTER runs in the end, through any further AFTER. It returns
// any other statement as it is.
func Unscheduled(st Stmt) Stmt {
	if after, is := st.(After); is {
		return Unscheduled(after.Then)
	}
	return st
}

// SourceLoader returns the path and the statements of the file that a SOURCE in script calls name. It
// returns no statements if that file cannot run.
type SourceLoader func(script, name string) (path string, stmts []Statement)

// Walk yields each statement that a script can run, with its file, in the order of the text. An AFTER is
// followed by the statement that it schedules, and a PLAY by the statements of its steps, all at the
// position of the outer statement. A computed write has its expression for a value. A SOURCE is followed
// by the statements of its file, unless the walk has entered that file before, or load is nil.
func Walk(file string, script []Statement, load SourceLoader) iter.Seq2[string, Statement] {
	return func(yield func(string, Statement) bool) {
		w := walker{load: load, yield: yield, isEntered: map[string]bool{}}
		w.walk(file, script, 0)
	}
}

// MaxSourceDepth limits the nesting of SOURCE.
const MaxSourceDepth = 16

type walker struct {
	load      SourceLoader
	yield     func(string, Statement) bool
	isEntered map[string]bool // by path
}

// walk reports whether the walk goes on. depth is the number of SOURCEs around stmts.
func (w *walker) walk(file string, stmts []Statement, depth int) bool {
	for _, st := range stmts {
		if !w.yield(file, st) || !w.walk(file, nestedIn(st), depth) {
			return false
		}
		source, isSource := st.Node.(Source)
		if !isSource || w.load == nil || depth == MaxSourceDepth {
			continue
		}
		path, sourced := w.load(file, source.File)
		if w.isEntered[path] {
			continue
		}
		w.isEntered[path] = true
		if !w.walk(path, sourced, depth+1) {
			return false
		}
	}
	return true
}

// nestedIn returns the statements in the text of an AFTER or a PLAY.
func nestedIn(st Statement) (nested []Statement) {
	add := func(session string, node Stmt) {
		nested = append(nested, Statement{Pos: st.Pos, Session: session, Node: node, names: st.names})
	}
	switch node := st.Node.(type) {
	case After:
		add(cmp.Or(node.Session, st.Session), node.Then)
	case play.Stmt:
		for _, step := range node.Steps {
			if step.Kind != play.Assign {
				add(step.Session(), StatementOfStep(step))
			}
		}
	}
	return nested
}
