package repl

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"conclave/engine/errcode"
	"conclave/engine/protocol/nodename"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/repl/session/prompt"
	"conclave/repl/session/remote"
	"conclave/sql/schema"
	"conclave/util/osfile/paths"
	"conclave/util/text/phrase"
	"conclave/util/text/version"
)

// This file is the prompt of `conclave connect`. It reads lines as the local prompt does, but a server runs
// them and formats their results.

// remoteSession is what the reading of lines and the handling of signals need to know of a remoteRunner. As an
// interface, it keeps that type out of the browser build.
type remoteSession interface {
	standing() session.Standing
	NodeNames() nodename.Table
	refusePaste(stmts []lang.Statement)
	// interruptLine ends the wait for the server, and reports whether there is such a wait.
	interruptLine() bool
}

// remoteRunner runs lines in a session of a server.
type remoteRunner struct {
	*runner
	conn      remote.Conn
	status    remote.Status
	isRunning atomic.Bool // a request is in flight
	isLost    bool        // the connection has ended

	// lineNo is the number of the running line. unfinished has those of its statements that may yet take
	// effect, and have no final result.
	lineNo     int
	unfinished []lang.Statement
	// hasLineSucceeded means that every statement of that line has its final result, and none has failed.
	hasLineSucceeded bool
	// lineNote is the server's note on the running line, or "".
	lineNote string
}

// runRemote runs the prompt, or standard input, on a server. It returns the exit code.
func runRemote(o *Options, conn remote.Conn) int {
	r := &remoteRunner{runner: newRunner(o), conn: conn}
	r.remote = r
	if o.hasKeyboard() && r.openTerminal() == nil {
		defer r.tty.Close()
		r.tty.Hold()
		r.tty.Complete = newCompleter(r)
	}
	defer r.handleSignals()()
	if r.tty != nil {
		r.serveKeyboard()
	} else {
		r.servePipe()
	}
	r.request(remote.End, "")
	return r.exitCode()
}

// greet gets the first status, and returns the notes on the server.
func (r *remoteRunner) greet() (notes []string) {
	r.exchange(remote.Greet, "", func(reply *remote.Reply) {
		if reply.Note != "" {
			notes = append(notes, reply.Note)
		}
	})
	return notes
}

// serveKeyboard reads and runs lines until the user quits or the connection ends.
func (r *remoteRunner) serveKeyboard() {
	p := newPromptLoop(r.runner)
	notes := r.greet()
	if r.isLost {
		return
	}
	head := fmt.Sprintf("conclave %s   terminal %s of %s   %s", version.Name, r.status.Session,
		lang.Escape(r.conn.Address()), phrase.Count(r.status.All, "node"))
	r.screen.line(r.text.Style.painted(bold, head))
	r.screen.line("Other terminals share this cluster. HELP conclave-connect explains.")
	r.screen.line("")
	for _, note := range notes {
		r.note(note)
	}
	p.openHistory()
	p.loop(func(entry input.Entry) bool {
		p.runInterruptibly(func() { r.runEntry(entry) })
		// A Ctrl-Z that was typed during a wait would stop the terminal now, with the lock that it has just got.
		r.tty.IgnoreTypedAheadSuspend()
		return r.canContinue()
	})
	r.interrupted.Store(false) // interrupting a line does not affect the exit code
	r.tty.Close()
}

// servePipe runs standard input line by line as it arrives, up to the first error.
func (r *remoteRunner) servePipe() {
	for _, note := range r.greet() {
		r.printError("conclave: " + note)
	}
	lines, reader := newLineReader(r.opts.Stdin, r.out.flush), input.NewPrompt()
	canContinue := func() bool { return r.canContinue() && r.verdict == verdict.Pass && !r.interrupted.Load() }
	for hasLine := true; hasLine && canContinue(); {
		var line []byte
		var entries []input.Entry
		line, hasLine = lines.next()
		switch {
		case hasLine:
			entries = reader.Add(string(line))
		case errors.Is(lines.err, io.EOF):
			entries = reader.ReadAll(nil)
		default:
			r.printError("conclave: cannot read standard input: " + paths.Cause(lines.err).Error())
			r.verdict = verdict.Fail
		}
		for _, entry := range entries {
			if canContinue() {
				r.runEntry(entry)
			}
		}
	}
	r.reportSummary()
	if r.verdict != verdict.Pass && r.lineNo > 0 && !r.interrupted.Load() {
		r.reportStop()
	}
}

// reportStop says where a pipe has stopped. A user who resumes it must not repeat a line that has succeeded.
func (r *remoteRunner) reportStop() {
	place := "at"
	if r.hasLineSucceeded {
		place = "after"
	}
	r.printError(fmt.Sprintf("conclave: stopped %s line %d. What has committed stays on the server.", place, r.lineNo))
}

func (r *remoteRunner) canContinue() bool { return !r.isLost && !r.status.HasQuit && !r.out.failed() }

// runEntry runs a typed or piped line, and prints its results.
func (r *remoteRunner) runEntry(entry input.Entry) {
	if len(entry.Stmts) == 0 || r.skipsAnswer(entry.Stmts) {
		return
	}
	if r.tty == nil && r.out.isTerminal {
		r.out.line(r.text.Style.painted(dim, prompt.Text(r.standing())+lang.Escape(entry.Text)))
	}
	r.lineNo = entry.Stmts[0].Pos.Line
	r.unfinished = entry.Stmts
	r.hasLineSucceeded = false
	r.lineNote = ""
	r.exchange(remote.Run, entry.Text, r.receiveForLine)
	r.unfinished = nil
	if r.interrupted.Load() && r.tty != nil {
		r.tty.DiscardTypeahead()
	}
	wasCancelled := r.status.WasCancelled || r.interrupted.Load()
	if wasCancelled && !r.interrupted.Load() && r.tty != nil { // only Ctrl-C discards what has been typed ahead
		r.exchange(remote.KeepFailed, "", r.receiveForLine)
	}
	if r.paste.reader != nil && r.status.HasPasteStopped {
		// The server only adds these statements to its note.
		r.exchange(remote.Run, lang.InOneLine(r.takeRestOfPaste()), r.receiveForLine)
	}
	if r.lineNote != "" {
		r.note(r.lineNote)
	}
	// A cancel may have ended the transaction, so the writes in the rest of a pipe or a paste would commit one by one.
	if wasCancelled && !r.interrupted.Load() {
		r.recordFailure(remote.Failure{Code: errcode.Unavailable, Message: "another connection has cancelled this line."})
	}
	if wasCancelled && r.paste.reader != nil {
		if rest := r.takeRestOfPaste(); len(rest) > 0 {
			r.note("the paste stopped, and did not run " + phrase.Clip(lang.InOneLine(rest)))
		}
	}
}

// receiveForLine prints a reply to the running line. It holds back the note, which a later one may replace.
func (r *remoteRunner) receiveForLine(reply *remote.Reply) {
	r.lineNote = cmp.Or(reply.Note, r.lineNote)
	if reply.IsHelp && r.tty != nil && r.out.isTerminal {
		r.printPages([]byte(reply.Text), true)
	} else if reply.Text != "" {
		r.out.lines(func(dst []byte) []byte { return append(dst, reply.Text...) })
	}
	if !reply.EndsStatement { // the statement may wait for long
		r.out.flush()
	} else if len(r.unfinished) > 0 {
		r.unfinished = r.unfinished[1:]
		r.hasLineSucceeded = len(r.unfinished) == 0 && !reply.Status.WasCancelled
	}
	for _, w := range reply.Warnings {
		r.printError(placedWarning{result.Warning{Message: w.Message, Fix: w.Fix}, "-", r.lineNo}.text())
	}
	if reply.Failure != nil {
		r.unfinished = nil
		r.hasLineSucceeded = false
		r.recordFailure(*reply.Failure)
	}
}

// recordFailure reports the printed error of a piped line on standard error. A typed line fails nothing.
func (r *remoteRunner) recordFailure(f remote.Failure) {
	if r.tty != nil {
		return
	}
	r.verdict = max(r.verdict, verdict.OfError(f.Code))
	r.shown.add(&session.Result{File: "-", Line: r.lineNo, Error: &session.Error{Code: f.Code, Message: f.Message}})
	if !r.shown.summarize(session.Failure{File: "-", Line: r.lineNo, Code: f.Code, Message: f.Message}) {
		r.printError(fmt.Sprintf("-:%d: %s: %s", r.lineNo, f.Code, f.Message))
	}
}

// request sends a request that is answered only by notes, and prints those.
func (r *remoteRunner) request(kind remote.Kind, line string) {
	r.exchange(kind, line, func(reply *remote.Reply) {
		if reply.Note != "" {
			r.note(reply.Note)
		}
	})
}

// exchange sends a request, and calls receive with each reply. It reports a loss of the connection, after which it
// does nothing: a new connection would continue a transaction with statements that commit one by one.
func (r *remoteRunner) exchange(kind remote.Kind, line string, receive func(*remote.Reply)) {
	if r.isLost {
		return
	}
	request := &remote.Request{
		Kind: kind, Line: []byte(line), IsTyped: r.tty != nil, Paste: r.paste.id, Display: r.display(),
	}
	request.Quits = kind == remote.End || (len(r.unfinished) > 0 && isA[lang.Quit](r.unfinished[0]))
	if r.tty != nil {
		request.OnSilence = r.noteSilence
	}
	r.isRunning.Store(true)
	loss := r.conn.Exchange(request, func(reply *remote.Reply) {
		r.status = reply.Status
		r.fix = reply.Status.Fix
		receive(reply)
	})
	r.isRunning.Store(false)
	r.isLost = loss != nil
	hasNothingToLose := kind == remote.End && r.status.Txn == ""
	switch {
	case !r.isLost, hasNothingToLose:
	case request.Quits && loss.HasGivenUp:
		if txn := r.status.Txn; txn != "" {
			r.note(fmt.Sprintf("%s has not answered: it rolls %s back when it notices that this terminal has ended",
				r.conn.Address(), txn))
		}
	default:
		r.reportLoss(loss)
	}
}

// noteSilence tells the user of a statement that has had no reply.
func (r *remoteRunner) noteSilence() {
	r.note(fmt.Sprintf("no answer from %s for %s: still waiting, and Ctrl-C gives up",
		r.conn.Address(), remote.SilenceTimeout))
	r.out.flush()
}

func (r *remoteRunner) display() remote.Display {
	d := remote.Display{HasColour: r.text.Style.hasColour(), IsLinear: r.text.IsLinear, IsASCII: r.text.IsASCII}
	d.Term, _ = r.opts.LookupEnv("TERM")
	d.ColorTerm, _ = r.opts.LookupEnv("COLORTERM")
	if r.text.Width != nil {
		d.Width = r.text.Width()
	}
	return d
}

// reportLoss says that the connection has ended, and what has become of the user's work.
func (r *remoteRunner) reportLoss(loss *remote.Loss) {
	e := &session.Error{Code: errcode.Unavailable, Message: "the connection to " + r.conn.Address() + " was lost"}
	if loss.Reason != "" {
		e.Message += " (" + loss.Reason + ")"
	}
	txn := r.status.Txn
	switch {
	case loss.WasSent && mayCommit(r.unfinished, txn != ""):
		e.Code = errcode.OutcomeUnknown
		e.Message += ", so " + cmp.Or(txn, "the write") + " may or may not have committed."
		// The server frees a terminal's name when it will run no more of that terminal's requests.
		e.Advise("It can still commit while the server has the terminal %s, so until then a read proves nothing. "+
			"Connect again with --as %[1]s. Once you get that name, read the keys before you retry.", r.status.Session)
	case txn != "" && loss.HasGivenUp:
		e.Message += ", so " + txn + " is rolled back when the server notices that. Until then it keeps its locks."
	case txn != "":
		e.Message += ", so " + txn + " is rolled back."
	case !loss.WasSent && len(r.unfinished) > 0:
		e.Message += ", and this line was not run."
	case r.hasLineSucceeded && r.tty == nil:
		e.Message += " after this line had run."
	default:
		e.Message += "."
	}
	r.out.lines(func(dst []byte) []byte {
		return r.text.Append(dst, &session.Result{Status: session.Failed, Error: e})
	})
	r.recordFailure(remote.Failure{Code: e.Code, Message: lang.Escape(e.Message)})
	r.verdict = verdict.Fail
}

// mayCommit reports whether stmts have a COMMIT, or a write outside a transaction. isInTxn is the state before them.
func mayCommit(stmts []lang.Statement, isInTxn bool) bool {
	for _, st := range stmts {
		switch node := st.Node.(type) {
		case lang.Begin:
			isInTxn = true
		case lang.Rollback:
			isInTxn = node.Chain
		case lang.Commit:
			return isInTxn
		default:
			if !isInTxn && lang.RowOf(node).Does.Has(lang.Alters) {
				return true
			}
		}
	}
	return false
}

func (r *remoteRunner) standing() session.Standing { return r.status.Standing }

func (r *remoteRunner) refusePaste(stmts []lang.Statement) {
	r.request(remote.RefusePaste, lang.InOneLine(stmts))
}

func (r *remoteRunner) interruptLine() bool {
	isRunning := r.isRunning.Load()
	if isRunning {
		r.conn.Interrupt()
	}
	return isRunning
}

// Names implements catalog. A terminal knows only the names of the nodes.
func (r *remoteRunner) Names(class lang.Offer, _ string) []string {
	switch class {
	case lang.OfferNode:
		return r.status.Nodes
	case lang.OfferLive:
		return r.status.LiveNodes
	case lang.OfferDead:
		isLive := func(node string) bool { return slices.Contains(r.status.LiveNodes, node) }
		return slices.DeleteFunc(slices.Clone(r.status.Nodes), isLive)
	}
	return nil
}

// NodeNames implements catalog.
func (r *remoteRunner) NodeNames() nodename.Table { return r.status.Names }

// Tables implements catalog.
func (r *remoteRunner) Tables() []*schema.Table { return nil }
