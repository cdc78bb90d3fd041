package grade

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/operation"
	"conclave/engine/protocol/nodename"
	"conclave/repl/course/exercise"
	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/lang/saveformat"
	"conclave/repl/lang/trait"
	"conclave/repl/session"
	"conclave/util/text/textfile"
)

// The grader runs the set-up itself, but a submission can repeat it, so that the file also runs alone:
//
//	CLUSTER ...; the set-up      SAVE writes this first. It is always skipped. In an exercise, SAVE marks its end
//	                             with exercise.SetupMark. Without that mark, it must equal the rubric's set-up,
//	                             under today's rules or those of the file's format.
//	[RESET;] the set-up          The student's own copy. It may also be meant as part of the answer, as
//	                             INCR a 1 can be, so the submission is graded with and without it.
//	the answer

// variants returns the script, migrated, without the set-up that SAVE has written. If the student's copy of the set-up
// follows, it returns a second script that also lacks this copy. Both keep their line numbers.
func (s parsedSubmission) variants() [][]byte {
	variants := [][]byte{s.without(s.numSaved)}
	if s.numCopied > 0 {
		variants = append(variants, s.without(s.numSaved+s.numCopied))
	}
	return variants
}

// withoutSetup returns the variant of src that SOURCE runs during the exercise, and its parsedSubmission.note. A saved
// run continues as it was. Of any other file, it is the variant that the grader would count.
func (r *Rubric) withoutSetup(config session.Config, src []byte) (script []byte, note string) {
	s := r.parseSubmission(config, textfile.Decode(src))
	isSavedRun := s.hasMark || s.numSaved > 0
	if !isSavedRun && s.numCopied > 0 {
		if _, counted, err := r.grade(config, "SOURCE", src, session.ReadScript); err == nil {
			return counted, s.note
		}
	}
	return s.without(s.numSaved), s.note
}

// parsedSubmission is a submission up to its first syntax error.
type parsedSubmission struct {
	lines []string
	units []input.Unit // those that have statements
	// hasMark means that the script marks the end of its set-up. The statements above the mark are blank in lines.
	hasMark bool
	// The first numSaved statements are the set-up that SAVE has written, and the next numCopied the student's copy.
	numSaved, numCopied int
	// note says how the set-up that SAVE has written differs from the rubric's, or is "".
	note string
}

func (r *Rubric) parseSubmission(config session.Config, src []byte) parsedSubmission {
	s := parsedSubmission{lines: strings.Split(lang.Migrate(string(src)), "\n")}
	above := exercise.SetupLines(s.lines)
	s.hasMark = exercise.BlankSetup(s.lines)
	s.units = readUnits(s.lines, cmp.Or(r.Tasks[0].stmts[0].Names(), config.Names))
	stmts := statementsOf(s.units)
	setups := [][]lang.Statement{r.setup}
	startsWithCluster := len(stmts) > 0 && isCluster(stmts[0])
	if s.hasMark || startsWithCluster {
		setups = [][]lang.Statement{r.savedSetup(config, 0), r.setup}
	}
	if s.hasMark {
		s.note = r.compareMarkedSetup(config, statementsOf(readUnits(above, "")), setups)
	}
	if startsWithCluster {
		for _, setup := range setups {
			s.numSaved = cmp.Or(s.numSaved, countRepeated(stmts, setup, isIncidental))
		}
	}
	mayBeOfOldSetup := startsWithCluster && !s.hasMark && s.numSaved == 0 && stmts[0].IsSaved
	if mayBeOfOldSetup {
		format := stmts[0].Format
		if s.numSaved = countRepeated(stmts, r.savedSetup(config, format), isIncidental); s.numSaved > 0 {
			s.note = noteOnFormat(format)
		}
	}
	isOptional := func(st lang.Statement) bool {
		return isIncidental(st) || lang.RowOf(st.Node).Does.Has(trait.ReplacesCluster)
	}
	for _, setup := range setups {
		s.numCopied = cmp.Or(s.numCopied, countRepeated(stmts[s.numSaved:], setup, isOptional))
	}
	hasSetup := slices.ContainsFunc(r.setup, func(st lang.Statement) bool { return !isIncidental(st) })
	if mayBeOfOldSetup && hasSetup && s.numSaved+s.numCopied == 0 {
		s.note = noteOnUnknownSetup
	}
	return s
}

// readUnits returns the units of lines that have statements, up to the first syntax error.
func readUnits(lines []string, names nodename.Table) (units []input.Unit) {
	var reader input.Reader
	reader.SetNames(names)
	for unit := range reader.Read(lines) {
		if unit.FirstError() != nil {
			break
		}
		if len(unit.Stmts) > 0 {
			unit.Stmts = slices.Clone(unit.Stmts) // the reader reuses them
			units = append(units, unit)
		}
	}
	return units
}

func statementsOf(units []input.Unit) (stmts []lang.Statement) {
	for _, unit := range units {
		stmts = append(stmts, unit.Stmts...)
	}
	return stmts
}

// without returns the script without its first n statements. A SET among them runs again, since it may be the
// student's, unless SAVE has written it with the set-up, or a submission may not run it.
func (s parsedSubmission) without(n int) []byte {
	lines := slices.Clone(s.lines)
	index := 0
	for _, unit := range s.units {
		if index >= n {
			break
		}
		// SAVE writes each statement with its result.
		isSaved := index < s.numSaved && isExpect(unit.Stmts[len(unit.Stmts)-1])
		var kept []string
		for _, st := range unit.Stmts {
			_, isSet := st.Node.(lang.Set)
			runsAgain := isSet && !isSaved && !session.IsRefusedInSandbox(st.Node)
			if index >= n || runsAgain {
				kept = append(kept, withSession(st))
			}
			index++
		}
		clear(lines[unit.First-1 : unit.Last])
		lines[unit.First-1] = strings.Join(kept, " ")
	}
	return []byte(strings.Join(lines, "\n"))
}

// withSession returns the text of a statement, with its session prefix and a semicolon.
func withSession(st lang.Statement) string {
	text := strings.TrimSuffix(st.Canonical(), ";") + ";"
	if st.Session == "" {
		return text
	}
	return st.Session + ": " + text
}

// savedSetup returns the script that SAVE writes right after the set-up, or nil if it cannot. format is as in runSetup.
func (r *Rubric) savedSetup(config session.Config, format saveformat.Number) (stmts []lang.Statement) {
	config.ReadFile = readRubricFile
	config.WriteFile = func(path string, text []byte) error {
		stmts, _ = lang.ParseFile(path, text) // the script is the last file that SAVE writes
		return nil
	}
	if sess, err := r.runSetup(config, format, nil); err == nil {
		sess.SetPolicy(session.Prompt)
		sess.Execute(lang.Statement{Node: lang.Save{File: "set-up.kv"}}, session.Place{File: r.File})
	}
	return stmts
}

// countRepeated returns the number of statements at the start of stmts that repeat the whole of setup, or 0. Either
// list may have further statements for which isOptional holds: a student who typed the set-up may have looked at
// the data in between.
func countRepeated(stmts, setup []lang.Statement, isOptional func(lang.Statement) bool) (n int) {
	setup = slices.DeleteFunc(slices.Clone(setup), isOptional)
	// A copy that is typed during the exercise can fail, as a second BEGIN does. The prompt then skips the rest of
	// the line, so SAVE does not write it.
	line, failedLine := 0, 0
	for len(setup) > 0 {
		if n == len(stmts) {
			return 0
		}
		st, want := stmts[n], setup[0]
		switch {
		case st.Session == want.Session && comparableText(st.Node) == comparableText(want.Node):
			line = want.Pos.Line
			setup = setup[1:]
			n++
		case want.Pos.Line == failedLine:
			setup = setup[1:]
		case isOptional(st), isQuery(st):
			if len(expectedErrors(st)) > 0 {
				failedLine = line
			}
			n++
		default:
			return 0
		}
	}
	// The copy can end with expectations, and with what only a set-up may run, such as SET without.
	for ; n < len(stmts); n++ {
		isOwnExpectation := n > 0 && isExpect(stmts[n])
		isSetupOnly := isOptional(stmts[n]) && session.IsRefusedInSandbox(stmts[n].Node)
		if !isOwnExpectation && !isSetupOnly {
			break
		}
	}
	return n
}

// comparableText returns the canonical text of st without the options that depend on the version of SAVE, if the
// set-up is an old saved run.
func comparableText(st lang.Stmt) string {
	if file, isImport := st.(lang.Import); isImport {
		file.IsCanonical = false
		st = file
	}
	return strings.Replace(lang.CanonicalFor(st, ""), " LAYOUT COLUMNS FORMAT4", " LAYOUT COLUMNS", 1)
}

func isCluster(st lang.Statement) bool {
	_, is := st.Node.(lang.Cluster)
	return is
}

// isIncidental reports whether st changes no data and no session.
func isIncidental(st lang.Statement) bool {
	switch st.Node.(type) {
	case lang.Set, lang.KillClear:
		return true
	case lang.Source, lang.Invalid, lang.Use:
		return false
	}
	return lang.RowOf(st.Node).Does.Has(trait.Inspects) || onlyReadsKeys(st.Node)
}

// onlyReadsKeys reports whether st is a key-value read, such as GET or EXISTS.
func onlyReadsKeys(st lang.Stmt) bool {
	if op, isOp := session.OpOf(st); isOp {
		return operation.Of(op.Kind).OnlyReads()
	}
	row := lang.RowOf(st)
	return row.Group == lang.GroupData && row.Does.Has(trait.Transactional) && !row.Does.Has(trait.Writes)
}

// isQuery reports whether st is a SELECT. In the set-up itself that is not incidental, because
// it may advance a sequence.
func isQuery(st lang.Statement) bool {
	_, isSelect := st.Node.(lang.Select)
	return isSelect
}
