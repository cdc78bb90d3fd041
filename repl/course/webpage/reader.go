package webpage

// The page reads the sessions in a goroutine of its own, to store, grade or save the work. That replays
// the run, and a long replay pauses so that the browser can deliver keys. The worker holds back input
// meanwhile, but a timer of the dashboard can still start a job, which would change the run under the
// replay. So the terminal calls AwaitReader before each change.
//
// WebAssembly has one thread and no preemption, so Page.reader needs no lock.

// reader is a read of the sessions that is in progress.
type reader struct {
	cancel func()        // nil if the read must complete
	done   chan struct{} // closed at its end
}

// ReadSessions calls read, during which the terminal does not change the sessions. If cancel is not nil,
// CancelReader calls it to end the read early.
func (p *Page) ReadSessions(read, cancel func()) {
	r := &reader{cancel: cancel, done: make(chan struct{})}
	p.reader = r
	defer func() {
		p.reader = nil
		close(r.done)
	}()
	read()
}

// CancelReader asks the read in progress to end, if there is one that can be cancelled.
func (p *Page) CancelReader() {
	if r := p.reader; r != nil && r.cancel != nil {
		r.cancel()
	}
}

// AwaitReader cancels the read in progress, and returns when it has ended. p may be nil.
func (p *Page) AwaitReader() {
	for p != nil && p.reader != nil {
		done := p.reader.done
		p.CancelReader()
		<-done
	}
}
