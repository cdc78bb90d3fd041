package repl

import (
	"cmp"
	"slices"
	"strings"

	"conclave/explain/why"
	"conclave/repl/course/lesson"
	"conclave/repl/course/quiz"
	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// pageLesson is a lesson that runs at the prompt in a browser. The terminal has its statements and
// their results, and the page's panel has its captions and questions. A step ends at a blank line, a
// PAUSE or an ASK.
type pageLesson struct {
	runner *runner
	file   string
	starts map[lang.Pos]bool // the first statement of each step
	resume int               // the steps before this one do not wait

	lesson  webpage.Lesson
	view    webpage.View
	results []webpage.Sentence // of the current step
	score   quiz.Score
	hasRead bool // the student has already asked for the next step

	hasDiverged bool // the student's own statements have changed the run, so its account replaces the captions
}

// hasPage reports whether the terminal is that of the web page.
func (r *runner) hasPage() bool { return webpage.Current != nil && r.tty != nil && r.text != nil }

// newPageLesson returns the pageLesson for a line that is a LESSON statement in a browser, or nil.
func newPageLesson(r *runner, line []lang.Statement) *pageLesson {
	if !r.hasPage() || len(line) != 1 || !isA[lang.Lesson](line[0]) {
		return nil
	}
	l, err := lesson.Open(r.opts.Lessons, line[0].Node.(lang.Lesson).Name, session.ReadScript)
	if err != nil {
		return nil // the statement reports it
	}
	place := webpage.Current.TakePlace()
	p := &pageLesson{runner: r, file: l.File(), starts: map[lang.Pos]bool{}, resume: place.Step, hasRead: true}
	stmts, _ := lang.ParseFile(l.File(), l.Source)
	lines := strings.Split(string(l.Source), "\n")
	for i, st := range stmts {
		if i == 0 || pauseRows(stmts[i-1]) > 0 || hasBlankLine(lines, stmts[i-1].Pos.Line, st.Pos.Line) {
			p.starts[st.Pos] = true
		}
	}
	p.lesson = webpage.Lesson{Number: l.Number, Title: cmp.Or(l.Title, l.Name), Steps: len(p.starts)}
	p.lesson.Answers = place.Answers
	return p
}

// hasBlankLine reports whether a line between two line numbers is blank.
func hasBlankLine(lines []string, from, to int) bool {
	for i := from; i < min(to, len(lines)); i++ {
		if strings.TrimSpace(lines[i]) == "" {
			return true
		}
	}
	return false
}

func (p *pageLesson) show() {
	p.view.Lesson = &p.lesson
	p.view.Results = webpage.Texts(p.results)
	webpage.Current.Announce(p.results, false)
	p.view.Announcement = webpage.Current.Announcement()
	p.view.Nodes = webpage.Current.DescribeNodes()
	if p.hasDiverged {
		p.view.Account = latestAccount(p.runner.sess.Load())
	}
	if p.view.Account != nil && p.view.Question == nil { // a question needs its caption
		shown := p.lesson
		shown.Caption = webpage.Suggestions(shown.Caption)
		p.view.Lesson = &shown
	}
	webpage.Current.Show(p.view)
}

// latestAccount returns the account of the latest transaction that a fault has affected, among the last of
// each session, or else that of the latest of all. It returns nil if there is none.
func latestAccount(sess *session.Sessions) *webpage.Account {
	var txns []uint64
	for _, client := range sess.Clients() {
		if client.LastTxn != 0 {
			txns = append(txns, client.LastTxn)
		}
	}
	if txns == nil {
		return nil
	}
	slices.Sort(txns)
	names := sess.Tooling().TxnNamer()
	for _, txn := range slices.Backward(txns) {
		if a := why.Of(sess.Cluster(), txn, names); len(a.Faults) > 0 {
			return webpage.AccountOf(a)
		}
	}
	return webpage.AccountOf(why.Of(sess.Cluster(), slices.Max(txns), names))
}

// beforeWait shows the step, and reports whether to wait for the student.
func (p *pageLesson) beforeWait() bool {
	p.hasRead = true
	if p.lesson.Step < p.resume {
		return false
	}
	p.show()
	return true
}

// beforeStatement waits for the student if st starts a step.
func (p *pageLesson) beforeStatement(st lang.Statement) {
	if !p.starts[st.Pos] {
		return
	}
	if !p.hasRead {
		p.runner.pause()
	}
	p.lesson.Step++
	p.lesson.Caption = nil
	p.view = webpage.View{}
	p.results = nil
	p.hasRead = false
}

// handleResult adds a result to the panel, and reports whether the terminal should leave it out.
func (p *pageLesson) handleResult(res *session.Result) bool {
	_, isLesson := res.Stmt.(lang.Lesson)
	if isLesson && res.Status == session.OK && res.Text == "" {
		p.lesson.HasEnded = true
	}
	if res.File == "-" && !isLesson && changesRun(res.Stmt) {
		p.hasDiverged = true
	}
	if res.File != p.file {
		return false
	}
	switch st := res.Stmt.(type) {
	case lang.Say:
		p.lesson.AddCaption(st.Text)
	case lang.Ask:
		p.ask(st, res.Line)
	default:
		// The panel repeats the result for a screen reader.
		printer := new(Text)
		printer.IsLinear = true
		text := strings.TrimSpace(string(printer.Append(nil, res)))
		type position struct{ step, index int }
		p.results = append(p.results, webpage.Sentence{
			Text: res.Session + " ran " + res.Statement + ": " + text, Subject: position{p.lesson.Step, len(p.results)},
		})
		return false
	}
	return true
}

// changesRun reports whether st is more than an inspection or a read.
func changesRun(st lang.Stmt) bool {
	does := lang.RowOf(st).Does
	isRead := does.Has(lang.Transactional) && !does.Has(lang.Alters)
	return !isRead && !does.Has(lang.Inspects)
}

func (p *pageLesson) ask(q lang.Ask, line int) {
	answers := p.lesson.Answers
	p.view.Question = quiz.ForPage(q, "")
	if answers[line] == "" && p.beforeWait() {
		answers[line] = p.runner.readAnswer(q)
	}
	p.score.Add(q, answers[line])
	p.view.Question = nil
	if answers[line] != "" { // the feedback is still to be read
		p.view.Question, p.hasRead = quiz.ForPage(q, answers[line]), false
	}
}

// close shows the end of the lesson, or removes a lesson that was interrupted.
func (p *pageLesson) close() {
	p.runner.page = nil
	if !p.lesson.HasEnded {
		webpage.Current.Show(webpage.View{})
		return
	}
	if p.score != (quiz.Score{}) {
		p.lesson.Score = p.score.String()
	}
	p.show()
}
