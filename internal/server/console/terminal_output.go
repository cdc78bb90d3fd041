package console

import (
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/repl/session/prompt"
	"conclave/repl/session/remote"
	"conclave/sql/conn"
	"conclave/sql/sqlerr"
	"conclave/util/draw/palette"
	"conclave/util/text/kvtext"
)

// maxWidth bounds the padding that a client can ask for.
const maxWidth = 1000

// terminalOutput turns results into replies. It formats each result at once, because the session reuses it.
type terminalOutput struct {
	printer repl.Text
	display remote.Display
	// isTyped is Request.IsTyped of the current request.
	isTyped bool
	unsent  []remote.Reply
	// fix is what Tab types on an empty line, or "".
	fix string
}

// prepare adapts the output to a request.
func (o *terminalOutput) prepare(request *remote.Request) {
	o.isTyped = request.IsTyped
	d := request.Display
	if d == o.display {
		return
	}
	o.display = d
	o.printer.IsLinear = d.IsLinear
	o.printer.IsASCII = d.IsASCII
	o.printer.Width = nil
	if d.Width > 0 {
		o.printer.Width = func() int { return min(d.Width, maxWidth) }
	}
	var colours *palette.Palette
	if d.HasColour {
		environment := map[string]string{"TERM": d.Term, "COLORTERM": d.ColorTerm}
		colours = palette.For(func(name string) (string, bool) { return environment[name], true })
	}
	o.printer.Style.Palette = colours
}

// show adds the reply for a result of t.
func (o *terminalOutput) show(t *terminal, r session.Result) {
	adaptSet(&r)
	t.list(r)
	if auto, isAuto := r.Stmt.(lang.Auto); isAuto && !auto.On && r.Error == nil {
		r.Notes = append(slices.Clip(r.Notes), "every terminal and connection now waits for STEP or RUN, until AUTO ON")
	}
	dropFixes(&r, t.mayType)
	o.fix = prompt.FixAfter(o.fix, &r)
	help, isHelp := r.Stmt.(lang.HelpOn)
	if isHelp && help.Word == "" && r.Error == nil {
		r.Text = overview(t.session.names(), t.mayType)
	}
	if r.Statement == "" && r.Status != session.Waiting {
		t.showLine(r)
	}
	reply := remote.Reply{IsHelp: isHelp, EndsStatement: r.Status != session.Waiting}
	if r.Error != nil {
		reply.Failure = &remote.Failure{Code: r.Error.Code, Message: lang.Escape(r.Error.Message)}
	}
	if !o.isTyped {
		for _, w := range r.Warnings {
			reply.Warnings = append(reply.Warnings, remote.Warning{Message: lang.Escape(w.Message), Fix: kvtext.EscapeUnsafe(w.Fix)})
		}
		r.Warnings = nil
	}
	reply.Text = string(o.printer.Append(nil, &r))
	o.unsent = append(o.unsent, reply)
}

// showLine makes the dashboard show the current line beside a result that has no statement's text, such as that
// of a typo or a refusal.
func (t *terminal) showLine(r session.Result) {
	if r.Stmt == nil {
		r.Stmt = lang.Invalid{Err: new(lang.Error)}
	}
	r.Session = t.session.name
	r.Statement = t.line
	t.session.sessions.Tooling().SetLastResult(t.session.name, &r)
}

// note adds a reply with a note. With "", it only makes sure that there is a reply.
func (o *terminalOutput) note(text string) {
	if text != "" || !o.hasUnsent() {
		o.unsent = append(o.unsent, remote.Reply{Note: lang.Escape(text)})
	}
}

func (o *terminalOutput) hasUnsent() bool { return len(o.unsent) > 0 }
func (o *terminalOutput) dropUnsent()     { o.unsent = nil }

// adaptSet makes the result of a SET say that it affects other terminals. For the defaults of transactions, that
// replaces the warning that was written for SQL clients.
func adaptSet(r *session.Result) {
	set, isSet := r.Stmt.(lang.Set)
	if !isSet || r.Error != nil {
		return
	}
	hasNoEffect := func(w result.Warning) bool { return w.Code == verdict.CodeNoEffect }
	switch {
	case set.Name == "isolation", set.Name == "mode", set.Name == "dialect":
		r.Warnings = slices.DeleteFunc(slices.Clone(r.Warnings), hasNoEffect)
		r.Notes = append(slices.Clip(r.Notes), "this affects the later transactions of every terminal, but no SQL connection")
	case !slices.ContainsFunc(r.Warnings, hasNoEffect):
		r.Notes = append(slices.Clip(r.Notes), "this affects every terminal")
	}
}

// dropFixes removes the fixes of r that the user cannot enter. It changes nothing that r points to.
func dropFixes(r *session.Result, mayType func(line string) bool) {
	if r.Error != nil && r.Error.Fix != "" && !mayType(r.Error.Fix) {
		err := *r.Error
		err.Fix = ""
		r.Error = &err
	}
	r.Warnings = slices.Clone(r.Warnings)
	for i, w := range r.Warnings {
		if w.Fix != "" && !mayType(w.Fix) {
			r.Warnings[i].Fix = ""
		}
	}
}

// flush sends the replies, and releases the mutex meanwhile. If that fails, it sets t.end.
func (t *terminal) flush() {
	// A small reply is always sent, because it may report a commit.
	const maxUncharged = 64 << 10
	for t.output.hasUnsent() && t.end == nil {
		reply := t.output.unsent[0]
		t.output.unsent = slices.Delete(t.output.unsent, 0, 1)
		if len(reply.Text) > maxUncharged {
			// The text is also in its JSON, and in the socket's buffer.
			if err := t.host.HoldOutput(3 * len(reply.Text)); err != nil {
				t.output.show(t, errorResult(nil, sessionError(err)))
				continue
			}
		}
		reply.Status = t.status()
		t.end = t.host.Send(&reply)
		_ = t.host.HoldOutput(0) // freeing cannot fail
	}
}

func (t *terminal) status() remote.Status {
	status := remote.Status{
		Standing: t.standing(), Fix: kvtext.EscapeUnsafe(t.output.fix), HasQuit: t.hasQuit, WasCancelled: t.wasCancelled,
	}
	if t.lost != nil {
		status.Txn = t.lost.name
		status.Failed = true
	}
	t.asCurrent(func(s *session.Sessions) {
		status.Names = s.Tooling().Names()
		status.Nodes = slices.Clone(s.NodeNames())
		status.LiveNodes = slices.Clone(s.LiveNodes())
		status.HasPasteStopped = s.Tooling().HasPasteStopped()
	})
	return status
}

// errorResult returns the result of a statement, which may be nil, that fails without reaching the session.
func errorResult(st lang.Stmt, err *session.Error) session.Result {
	return session.Result{Stmt: st, Status: session.Failed, Error: err}
}

// sessionError converts an error of the server.
func sessionError(err *sqlerr.Error) *session.Error {
	converted := &session.Error{Code: err.Code, Message: err.What}
	switch err.State {
	case sqlerr.InsufficientPrivilege:
		converted.Code = errcode.Unsupported
	case sqlerr.OutOfMemory:
		converted.Code = errcode.Limit
	}
	if err.Fix != "" {
		converted.Advise("%s", err.Fix)
	}
	return converted
}

// resultOfRows converts the answer of a command of the server, whose columns are all text.
func resultOfRows(answer conn.Result) session.Result {
	var lines []string
	for _, row := range answer.Rows {
		var fields []string
		for _, value := range row {
			fields = append(fields, value.S)
		}
		lines = append(lines, strings.Join(fields, "  "))
	}
	if len(lines) == 0 {
		lines = []string{"(no rows)"}
	}
	return session.Result{Status: session.OK, Text: strings.Join(lines, "\n")}
}
