package session

import (
	"cmp"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/nodename"
	"conclave/repl/course/exercise"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/settings"
	"conclave/sql/sqlerr"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
)

// SAVE writes the run as a script. An interactive run may contain things that a script cannot:
// syntax errors, sourced files, interrupted statements, command-line flags. SAVE replaces these
// with equivalent statements, runs the script on a scratch cluster, and writes each result after
// its statement. If nothing was interrupted these are the original results, because runs are
// deterministic.

// handleSave writes the run, or its history, to a file.
func handleSave(s *Sessions, call *callState, st lang.Save) *Error {
	if st.History {
		return s.inspector().SaveHistory(call.shared(), st.File)
	}
	w, err := s.scriptForUser()
	if err != nil {
		return err
	}
	// What the user appends to the file follows today's rules.
	w.useFormat(saveformat.Latest)
	for _, a := range w.attachments {
		path := filepath.Join(filepath.Dir(st.File), a.name)
		if err := s.config.writeFile(call.shared(), userfile.File{Path: path, Data: []byte(a.content)}); err != nil {
			return err
		}
		call.Note("the script imports " + path + ", which is too large for a line: keep them together")
	}
	// Each new cluster, and each start of an exercise, begins other work.
	script := userfile.File{Path: st.File, Data: []byte(w.text.String())}
	script.Subject = fmt.Sprintf("run from entry %d", s.origin.entryID)
	if p := s.practiceAt(-1); p != nil {
		script.Subject = fmt.Sprintf("exercise %s from entry %d", p.Name, p.lastID)
	}
	if err := s.config.writeFile(call.shared(), script); err != nil {
		return err
	}
	s.savedEntryID = s.lastEntryID
	call.Tell(fmt.Sprintf("%s in %s", phrase.Count(w.statements, "statement"), st.File))
	call.Note(w.notes...)
	if w.numBusy > 0 {
		call.Note("it leaves out " + phrase.Count(w.numBusy, "statement") + " that a waiting session refused (BUSY)")
	}
	return nil
}

// savedScript returns the script of the run, with the dashboard's steps.
func (s *Sessions) savedScript() (*scriptWriter, *Error) { return s.scriptWithSteps(false) }

// scriptWithSteps is savedScript. If isObserved, the result also has what a rewriting needs.
func (s *Sessions) scriptWithSteps(isObserved bool) (*scriptWriter, *Error) {
	if err := s.journal.CheckKept(s.settings.Journal, "the run cannot be saved"); err != nil {
		return nil, err
	}
	w := &scriptWriter{names: s.names(), source: s, isObserved: isObserved}
	err := w.writeScript()
	// Expanding an IMPORT into other statements can change the run. If it has, write the script
	// again with the imported data inline.
	if err == nil && w.hasExpanded && w.hasDiverged() {
		w = &scriptWriter{names: s.names(), source: s, isObserved: isObserved, prefersData: true}
		err = w.writeScript()
	}
	if err == nil && w.hasDiverged() {
		w.notes = append(w.notes, describeDivergence(progressOf(w.scratch.cluster), progressOf(s.cluster)))
	}
	return w, err
}

// hasDiverged reports whether the script has ended at another point than the run. An interrupted run is
// expected to, and has a note of its own.
func (w *scriptWriter) hasDiverged() bool {
	if w.source.external != nil || w.wasInterrupted {
		return false
	}
	return progressOf(w.scratch.cluster) != progressOf(w.source.cluster)
}

// describeDivergence returns the note on a script whose replay has ended at another point than the run.
func describeDivergence(replay, run progress) string {
	var differences []string
	if replay.lastTS != run.lastTS {
		differences = append(differences, fmt.Sprintf("its last timestamp is @%d, not @%d", replay.lastTS, run.lastTS))
	}
	if replay.events != run.events {
		differences = append(differences, fmt.Sprintf("it runs %s, not %s",
			phrase.Count(int(replay.events), "event"), phrase.Number(int(run.events))))
	}
	if replay.now != run.now {
		differences = append(differences, fmt.Sprintf("it ends at %s, not at %s",
			time.Duration(replay.now), time.Duration(run.now)))
	}
	return "the script does not repeat the run exactly (" + strings.Join(differences, "; ") +
		"): check its results, which can differ from those you saw"
}

// progress is how far a simulated cluster has run. A statement that leaves it unchanged has run no
// event and begun no transaction.
type progress struct {
	now            int64
	events, lastTS uint64
}

func progressOf(cluster *engine.Cluster) progress {
	return progress{cluster.Now(), cluster.EventCount(), cluster.LastTS()}
}

// disarmComment introduces the last statement of a script whose run has armed crash points.
const disarmComment = "# Disarm the crash points that never fired:"

// scriptWriter builds the script of a run.
type scriptWriter struct {
	names      nodename.Table // of the nodes
	source     *Sessions      // the run being saved
	scratch    *Sessions      // runs the script to obtain its results
	running    lang.Statement // the statement that scratch is running, if any
	text       strings.Builder
	statements int
	numBusy    int // the statements that are omitted because their session was waiting
	notes      []string
	workStart  int // the offset in text after the preamble and an exercise's set-up, or 0
	// format is that of the latest lang.RulesComment in text, and workFormat that of the latest before workStart. Each
	// is 0 if there is none.
	format, workFormat saveformat.Number

	attachments    []attachment
	hasExpanded    bool // an IMPORT was written as other statements
	prefersData    bool // write IMPORT ... DATA, and expand no IMPORT that fits on a line
	hasLongLine    bool // a line was too long to be parsed, and is omitted
	wasInterrupted bool // the script can only approximate the run
	spansClusters  bool // the script has the statements that replace the cluster

	// observer records the replay if isObserved. edits is nil unless the script is rewritten (save_rewrite.go).
	isObserved bool
	observer   observer
	edits      map[int]edit
}

// scratchConfig returns the configuration for a copy of the run that has no effect outside memory.
func (s *Sessions) scratchConfig() Config {
	return Config{
		Seed: s.origin.Topology.Seed, Trace: s.config.Trace,
		WriteFile: func(string, []byte) error { return nil },
	}
}

func (w *scriptWriter) writeScript() *Error {
	if w.source.external != nil {
		return w.writeRecording(w.source.external.Name(), &w.source.external.recording)
	}
	log := &w.source.journal
	var err error
	w.scratch, err = New(w.source.scratchConfig())
	if err != nil {
		return errs.From(err)
	}
	w.line(lang.SaveHeader(""))
	for _, st := range w.preamble() {
		w.runAndWrite(st)
	}
	w.scratch.enlisted = w.source.enlisted.dryRun()
	first := log.IndexAfter(w.source.origin.entryID)
	if first > 0 && log.Entry(first-1).Named { // the prefix of the CLUSTER or RESET
		w.ensureSession(log.Session(first - 1))
	}
	if p := w.source.practiceAt(-1); p != nil {
		if err := w.writeEntries(first, p.entries); err != nil {
			return err
		}
		w.line(exercise.SetupMark)
		first = max(first, p.entries)
	}
	if err := w.writeEntries(first, log.Len()); err != nil {
		return err
	}
	if len(w.scratch.cluster.ArmedCrashPoints()) > 0 {
		w.line(disarmComment)
		w.line("KILL CLEAR")
	}
	return nil
}

// writeEntries writes the entries of the journal from first up to, but not including, end.
func (w *scriptWriter) writeEntries(first, end int) *Error {
	defer w.source.interrupt.forwardTo(&w.scratch.interrupt)()
	firstOwn := max(first, w.source.setupEntries())
	for i := first; i < end && !w.source.cancelled(); i++ {
		if i == firstOwn {
			w.workStart, w.workFormat = w.text.Len(), w.format
			// A rubric can ask for the statement IMPORT, and SCORE grades this script.
			w.prefersData = w.prefersData || w.source.practiceAt(-1) != nil
		}
		if w.spansClusters {
			w.names = w.scratch.names()
		}
		e := w.source.journal.Entry(i)
		w.writeEntry(i, &e)
		if !e.Steered {
			w.ensureSession(e.Statement.Session)
		}
		if w.hasLongLine {
			return errs.New(errcode.Limit, "%s is too long for a line of a script.",
				lang.Keyword(e.Statement.Node))
		}
	}
	if w.source.cancelled() {
		return errs.New(errcode.Unavailable, "interrupted: nothing is written.")
	}
	return nil
}

// ensureSession creates a session whose only statements so far were omitted. A later AWAIT, KILL or
// WHY may name it.
func (w *scriptWriter) ensureSession(name string) {
	if w.scratch.clients.find(name) == nil {
		w.runAndWrite(sessionOpening(name))
	}
}

// sessionOpening returns a statement whose only effect is to create a session.
func sessionOpening(name string) lang.Statement {
	return lang.Statement{Session: name, Node: lang.Say{Text: "New session " + name + "."}}
}

// line appends a line, or sets hasLongLine.
func (w *scriptWriter) line(s string) {
	if len(s) > lang.MaxLine {
		w.hasLongLine = true
		return
	}
	w.text.WriteString(s)
	w.text.WriteByte('\n')
}

// preamble returns the statements that reproduce the start of the run anywhere: its CLUSTER,
// the settings that differ from the defaults or that the run changes, and the invariants that RESET has kept.
func (w *scriptWriter) preamble() []lang.Statement {
	set, topology := w.source.origin.Settings, w.source.origin.Topology
	st := lang.Cluster{HasNodes: true, Nodes: lang.N(int64(topology.Nodes)), Split: topology.Splits}
	if topology.Sites != nil {
		st = lang.Cluster{Sites: topology.Sites}
	}
	st.Names = topology.Names
	if topology.Replicas > 1 {
		st.HasReplicas, st.Replicas = true, lang.N(int64(topology.Replicas))
	}
	if topology.OneRange {
		st.HasRanges, st.Ranges = true, lang.N(1)
	}
	if topology.Seed > math.MaxInt64 {
		w.notes = append(w.notes, fmt.Sprintf("it needs --seed %d: the seed is too large for CLUSTER",
			topology.Seed))
	} else {
		st.HasSeed, st.Seed = true, lang.N(int64(topology.Seed))
	}
	if own := set.ClusterLatency; own != nil {
		st.HasLatency = true
		st.Latency = lang.Latency{
			Min: lang.D(own.Min), HasMax: own.Min != own.Max, Max: lang.D(own.Max),
		}
	}
	opening := []lang.Statement{{Node: st}}
	initial, now := w.source.config.defaultSettings(), w.source.settings
	initial.UseSites(topology.Sites != nil)
	sources := lang.ImplyingNames()
	for _, name := range sources {
		if value := set.Value(name); value != initial.Value(name) || value != now.Value(name) {
			change := settings.Statement(name, value)
			opening = append(opening, change...)
			initial.Apply(change[0].Node.(lang.Set))
		}
	}
	for _, name := range lang.SettingNames() {
		value := set.Configured(name)
		switch {
		case slices.Contains(sources, name): // written above
		case name == "journal": // does not affect results
		case name == "latency" && set.ClusterLatency != nil: // SET would cancel CLUSTER LATENCY
		case value != initial.Configured(name) || value != now.Configured(name):
			opening = append(opening, settings.Statement(name, value)...)
		}
	}
	for _, invariant := range w.source.origin.Invariants {
		opening = append(opening, lang.Statement{Node: invariant})
	}
	for i := range opening {
		opening[i].IsOfLesson = w.source.origin.Own != nil
	}
	return opening
}

// equivalent returns the statements to write for a journal entry. Usually that is the entry's own
// statement.
func (w *scriptWriter) equivalent(e *journal.Entry) []lang.Statement {
	st := e.Original()
	st.IsOfLesson = e.At.IsLesson && isDeclaration(st.Node)
	traits := lang.RowOf(st.Node).Does
	_, isInvalid := st.Node.(lang.Invalid)
	switch {
	case isInvalid:
		return w.failingEquivalent(e)
	// A statement that uses a file is omitted too, because the file may not exist elsewhere.
	case traits.Has(lang.Unsaved), journal.IsExternal(st.Node) && !journal.KeepsLastResult(st.Node):
		return nil
	// This CLUSTER or RESET failed, since the script starts after the last that succeeded.
	case traits.Has(lang.Renews) && !w.spansClusters:
		return nil
	// This statement failed because the data is real. In memory it would have an effect.
	case w.source.isRefusedForRealData(st.Node):
		return nil
	}
	if _, is := st.Node.(lang.Import); is && !e.IsCutShort() {
		return w.importEquivalent(e, st)
	}
	if w.source.dir != nil {
		st.Node = asInDataFolder(st.Node)
	}
	if load, is := st.Node.(lang.Load); is {
		// It fails again, and like any statement it lets the services take their next step.
		if e.Load == nil && load.File == "" && w.scratch.cluster.Paused() {
			return []lang.Statement{st}
		}
		return savedLoad(st, e.Load)
	}
	if !e.IsCutShort() {
		return []lang.Statement{st}
	}
	return w.interruptedEquivalent(e)
}

// asInDataFolder returns a statement that runs in memory as st does in a data folder, where a WHEN may run a transaction.
func asInDataFolder(st lang.Stmt) lang.Stmt {
	switch st := st.(type) {
	case lang.When:
		st.IsDurable = !st.Off && !st.Resume
		return st
	case lang.After:
		st.Then = asInDataFolder(st.Then)
		return st
	}
	return st
}

// interruptedEquivalent returns statements that approximate the part of an entry that ran.
func (w *scriptWriter) interruptedEquivalent(e *journal.Entry) []lang.Statement {
	st := e.Original()
	if !w.wasInterrupted {
		w.notes = append(w.notes, "the script only approximates the interrupted "+lang.Keyword(st.Node)+
			": later results in it, such as SERIAL values and timestamps, can differ from those you saw")
	}
	w.wasInterrupted = true
	w.line("# " + lang.CanonicalFor(st.Node, w.names) + ", which was interrupted:")
	elapsed := lang.D(e.Elapsed.Time)
	switch st.Node.(type) {
	case lang.Run:
		st.Node = lang.Run{HasFor: true, For: elapsed}
	case lang.Advance, lang.Await:
		st.Node = lang.Advance{By: elapsed}
	case lang.Step:
		st.Node = lang.Step{HasN: true, N: lang.N(max(1, int64(e.Elapsed.Events)))}
	case lang.Commit, lang.Prepare:
		st.Node = lang.Rollback{}
	default:
		c := w.scratch.clients.find(e.Statement.Session)
		switch {
		case !lang.RowOf(st.Node).Does.Has(lang.Transactional):
		case c != nil && c.Txn != nil:
			st.Node = lang.Rollback{}
		default: // an autocommit statement, which had no effect
			begin := st
			begin.Node, st.Node = lang.Begin{}, lang.Rollback{}
			return []lang.Statement{begin, st}
		}
	}
	return []lang.Statement{st}
}

// failingEquivalent returns what to write for a statement that has failed, and that a script cannot
// repeat. That is nothing, unless its error has aborted a transaction of the postgres dialect.
func (w *scriptWriter) failingEquivalent(e *journal.Entry) []lang.Statement {
	st, c := e.Original(), w.scratch.clients.find(e.Statement.Session)
	isInTxn := c != nil && c.Txn != nil && c.waiting() == nil
	if !isInTxn || !isSQLOrData(st.Node) || !w.scratch.isPostgres() {
		return nil
	}
	w.line("# In place of a statement that aborted the transaction:")
	failing, _ := lang.ParseLine(lang.StandIn, 0)
	st.Node = failing[0].Node
	return []lang.Statement{st}
}

// runAndWrite runs a statement on the scratch cluster, and writes it with its result and those of
// the statements that it resumed. It omits a statement that was rejected because its session was
// waiting. Any other BUSY is written, since the statement may have run events before it failed.
func (w *scriptWriter) runAndWrite(st lang.Statement) {
	s := w.scratch
	c, before := s.clients.find(cmp.Or(st.Session, s.clients.current.Name)), progressOf(s.cluster)
	isWaiting := c != nil && c.waiting() != nil &&
		needsUnblockedSession(st.Node)
	w.running = st
	results := s.Execute(st, Place{File: "-"})
	w.running = lang.Statement{}
	w.names = s.names() // without those that a later ADD NODE gives
	if !isWaiting || !isOnlyBusy(results) || progressOf(s.cluster) != before {
		if w.isObserved {
			w.observer.addResults(results)
		}
		w.write(st, results)
	} else {
		w.numBusy++
	}
}

// isOnlyBusy reports whether a statement returned BUSY and nothing else.
func isOnlyBusy(results []Result) bool {
	return len(results) == 1 && results[0].Error != nil && results[0].Error.Code == errcode.Busy
}

// useFormat makes the following lines follow the rules of a format.
func (w *scriptWriter) useFormat(format saveformat.Number) {
	if format != cmp.Or(w.format, saveformat.Latest) {
		w.format = format
		w.line(lang.RulesComment(format))
	}
}

// write appends a statement, and an expectation for each of its results.
func (w *scriptWriter) write(st lang.Statement, results []Result) {
	results = slices.DeleteFunc(results, func(r Result) bool { return isBackground(&r) })
	if st.Format != 0 {
		w.useFormat(st.Format)
	}
	st = w.detachData(st)
	text := lang.CanonicalFor(st.Node, w.names)
	if st.Session != "" {
		text = st.Session + ": " + text
	}
	var expects []string
	var comment string
	for i := range results {
		r := &results[i]
		needsMatch := r.Error != nil && !isPlayedVictim(r)
		if !needsMatch && (journal.KeepsLastResult(r.Stmt) || isSuperseded(results[i+1:], r.Session)) {
			continue
		}
		// A SAY in an AFTER consumes the rest of its line.
		_, isAfter := r.Stmt.(lang.After)
		endsInSay := isAfter && strings.Contains(text, " SAY")
		if r.Resumed || isPlayedStep(r) || endsInSay {
			expects = append(expects, r.Session+": "+r.Expectation("EXPECT")+refusalComment(r))
		} else {
			text += " " + r.Expectation("=>")
			comment = refusalComment(r)
		}
	}
	if st.IsOfLesson && comment == "" {
		comment = " " + lang.LessonComment
	}
	w.statements++
	w.line(lang.Ended(text) + comment)
	for _, s := range expects {
		w.line(s)
	}
}

// refusalComment returns the end of the saved line of r: a comment if r is a refusal that its error
// code does not identify as one, or else "".
func refusalComment(r *Result) string {
	if r.Error == nil || r.Error.Code != errcode.Type {
		return ""
	}
	switch r.Error.State {
	case sqlerr.FeatureNotSupported, sqlerr.UndefinedFunction:
		return " " + lang.RefusalComment
	}
	return ""
}

// isSuperseded reports whether a later result of the same session follows. EXPECT compares only the
// last result, although it can still match an earlier error.
func isSuperseded(later []Result, session string) bool {
	return slices.ContainsFunc(later, func(r Result) bool {
		return r.Session == session && (r.Error != nil || !journal.KeepsLastResult(r.Stmt))
	})
}
