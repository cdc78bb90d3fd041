package background

import (
	"fmt"
	"maps"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/internal/service"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/lang/warning"
	"conclave/repl/once"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// This file relates a new service to the consumer offset that an earlier one has stored. The changes
// between that offset and the WHEN are the backlog, which the service processes first.

// offsetLoader is the once.Program with which a service begins if it has RESUME, if it is new in a data
// folder, or if its offset cannot be read at its WHEN. It reads the stored offset, or stores the first one.
type offsetLoader struct {
	runner   *Runner
	consumer *consumer
	offset   service.Position
	err      *result.Error // the stored value is no offset
}

func (l *offsetLoader) Key() string   { return l.consumer.Key() }
func (l *offsetLoader) State() string { return l.offset.String() }

func (l *offsetLoader) Read(value string) lang.Writes {
	c := l.consumer
	if offset, found := l.runner.unstoredOffset(c.Name); found && !c.FromNow {
		l.offset = offset
		return once.With(nil, l.Key(), offset.String())
	}
	if value == "" || c.FromNow {
		l.offset = service.Position{TS: c.declaredTS}
		return once.With(nil, l.Key(), l.offset.String())
	}
	offset, ok := service.ParsePosition(value)
	if !ok || offset.TS > c.declaredTS {
		l.err = errs.New(errcode.ConditionFailed, "the value of %s is not an offset in the change feed.",
			lang.Quote(l.Key())).Advise("DELETE it to start from now, or choose another name.")
	}
	l.offset = offset
	return nil
}

func (l *offsetLoader) Ended(err error) once.Next {
	if err != nil {
		return once.Retry
	}
	return once.Over
}

// jobDone moves the service to the offset.
func (l *offsetLoader) jobDone() {
	c := l.consumer
	r := l.runner
	c.job = nil
	if l.err != nil {
		c.stopped = true
		if !c.isStarting {
			r.Host.Report(c.Name, c.When, c.place, func(*result.Result) *result.Error { return l.err })
		}
		return
	}
	r.stored[c.Name] = true
	r.seek(c, l.offset)
}

// seek makes a service continue after an offset.
func (r *Runner) seek(c *consumer, offset service.Position) {
	old := c.Feed
	c.Service = r.serviceAt(c.When, offset)
	old.Close()
	c.needsOffset = false
	r.pinOldestOffset()
}

// loadOffset starts the offsetLoader of a service.
func (r *Runner) loadOffset(c *consumer) *offsetLoader {
	loader := &offsetLoader{runner: r, consumer: c}
	c.job = &job{program: loader, owner: loader, client: c.client}
	r.start(c.job)
	return loader
}

// lastComplete returns the latest timestamp whose changes are all at or before an offset. The offset
// may be in the middle of the changes of one commit.
func lastComplete(offset service.Position) uint64 {
	if offset.Key == "" || offset.TS == 0 {
		return offset.TS
	}
	return offset.TS - 1
}

// serviceAt returns a service whose next change is the first after offset.
func (r *Runner) serviceAt(st lang.When, offset service.Position) *service.Service {
	s := service.New(st, r.cluster, lastComplete(offset))
	s.Position = offset
	return s
}

// resume completes a WHEN with a transaction that reads or stores the offset. If the offset is unavailable, the
// service waits. With RESUME, or if it must store its first offset, it is removed instead, and the statement fails.
func (r *Runner) resume(x *stmt.Call, c *consumer) *result.Error {
	mustStart := c.Resume || r.mustStoreFirstOffset(c)
	c.needsOffset = true
	c.isStarting = true
	loader := r.loadOffset(c)
	r.Host.SetAlarm()
	r.Host.Settle(nil)
	c.isStarting = false
	key, prefix := lang.Quote(c.Key()), lang.Quote(c.Prefix)
	j := c.job
	switch {
	case loader.err != nil:
		r.removeConsumer(x, c)
		return loader.err
	case mustStart && j != nil && j.retryAt != 0:
		r.removeConsumer(x, c)
		return errs.New(errcode.Unavailable, "%s has not started, because it needs its offset in %s: %s",
			c.Name, key, errs.From(j.err).Message)
	case c.needsOffset:
		x.Tell(fmt.Sprintf("%s starts once it can read or store its offset in %s", c.Name, key))
	case c.Position == service.Position{TS: c.declaredTS}:
		x.Tell(fmt.Sprintf("%s reacts to each change under %s from now on; its offset is stored in %s",
			c.Name, prefix, key))
	default:
		x.Tell(r.describeResumption(c))
	}
	return nil
}

// resumeIfStored completes a WHEN without RESUME. In memory it runs no transaction: a new service stores its offset
// with its first reaction. A data folder needs the offset at once, because the process may be killed before then.
func (r *Runner) resumeIfStored(x *stmt.Call, c *consumer) *result.Error {
	offset, isReadable := r.storedOffset(c)
	startsNow := c.FromNow || (isReadable && offset == c.Position)
	switch {
	case (startsNow && r.isDurable(c)) || (!isReadable && r.mustStoreFirstOffset(c)):
		return r.resume(x, c)
	case startsNow:
		x.Tell(fmt.Sprintf("%s reacts to each change under %s from now on", c.Name, lang.Quote(c.Prefix)))
	case isReadable:
		r.seek(c, offset)
		x.Tell(r.describeResumption(c))
	default:
		c.needsOffset = true
		x.Tell(fmt.Sprintf("%s starts once it can read or store its offset in %s", c.Name, lang.Quote(c.Key())))
	}
	return nil
}

// mustStoreFirstOffset reports whether the WHEN of c fails unless it stores the offset. Otherwise the changes that are
// committed while c waits would be lost when conclave exits. Under AUTO OFF, the user has yet to run the transaction.
func (r *Runner) mustStoreFirstOffset(c *consumer) bool {
	if !r.isDurable(c) || !r.cluster.Auto() || r.Host.Format().Has(saveformat.WhenWaitsForFirstOffset) {
		return false
	}
	return !r.stored[c.Name] && !r.hasStoredOffset(c.Name)
}

// isDurable reports whether the WHEN of c runs in a data folder, or did when its run was saved.
func (r *Runner) isDurable(c *consumer) bool { return c.IsDurable || r.hasDataFolder() }

func (r *Runner) hasDataFolder() bool {
	path, _ := r.cluster.Dir()
	return path != ""
}

// RecoverKey must be called for each key of a data folder that has been recovered.
func (r *Runner) RecoverKey(key string) {
	if name, isOffset := strings.CutPrefix(key, offsetKey("")); isOffset {
		r.stored[name] = true
	}
}

// forgetDeletedOffsets removes from r.stored the services that are certain to have no offset any more.
func (r *Runner) forgetDeletedOffsets() {
	maps.DeleteFunc(r.stored, func(name string, _ bool) bool {
		if r.hasStoredOffset(name) {
			return false
		}
		page, err := r.cluster.Changes(offsetKey(name), r.cluster.LastTS())
		return err == nil && page.Undecided == 0
	})
}

func (r *Runner) describeResumption(c *consumer) string {
	text := fmt.Sprintf("%s resumes from its offset @%d", c.Name, c.Position.TS)
	if b, isKnown := r.backlogAfter(c, c.Position); isKnown {
		text += fmt.Sprintf(", with %s under %s to process", phrase.Count(b.NumChanges, "change"), b.Prefix)
	}
	return text
}

// backlogAfter describes the changes from an offset to the WHEN of a service, and reports whether
// they can be read now.
func (r *Runner) backlogAfter(c *consumer, offset service.Position) (_ warning.Backlog, isKnown bool) {
	b := warning.Backlog{Service: c.Name, Prefix: lang.Quote(c.Prefix), Offset: offset.TS}
	page, err := r.cluster.FirstChanges(c.Prefix, c.declaredTS, 1)
	if err != nil {
		return b, false
	}
	b.CollectedUpTo = page.Cut
	reader := r.serviceAt(c.When, offset)
	defer reader.Feed.Close()
	for next := reader.Next(); next != nil && next.Change.TS <= c.declaredTS; next = reader.Next() {
		b.NumChanges++
		// Garbage collection drops a version only if a newer one is at or below its threshold.
		b.MayHaveLostWrites = b.MayHaveLostWrites || next.Change.TS <= page.Cut
		reader.Feed.Take()
	}
	// An undecided transaction hides the changes after it.
	return b, b.NumChanges > 0 || page.UpTo >= c.declaredTS
}

// checkBacklog returns the warning, if any, that a new service loses changes. It sets
// c.hasCheckedBacklog unless the offset or the feed cannot be read yet.
func (r *Runner) checkBacklog(c *consumer) (w warning.Warning) {
	if c.needsOffset {
		return w
	}
	if c.Position == (service.Position{TS: c.declaredTS}) {
		c.hasCheckedBacklog = true
		return w
	}
	b, isKnown := r.backlogAfter(c, c.Position)
	if !isKnown {
		return w
	}
	c.hasCheckedBacklog = true
	return r.checkCollected(c, b)
}

// storedOffset returns the offset of an earlier service of the same name without running events. If
// there is none, it returns the offset at which c has started.
func (r *Runner) storedOffset(c *consumer) (_ service.Position, isReadable bool) {
	page, err := r.cluster.Changes(c.Key(), c.declaredTS)
	if err != nil {
		return service.Position{}, false
	}
	if offset, found := r.unstoredOffset(c.Name); found {
		return offset, page.Undecided == 0
	}
	if offset, ok := service.ParsePosition(r.newest(c.Key())); ok && offset.TS <= c.declaredTS {
		return offset, true
	}
	// An undecided transaction may be storing the first offset.
	return service.Position{TS: c.declaredTS}, page.Undecided == 0
}

// hasStoredOffset reports whether a service of that name has run before.
func (r *Runner) hasStoredOffset(name string) bool { return r.newest(offsetKey(name)) != "" }

// checkBacklogsLate checks the backlogs that could not be read at their WHEN.
func (r *Runner) checkBacklogsLate() {
	for _, c := range r.consumers {
		if c.hasCheckedBacklog || c.isStarting {
			continue
		}
		if w := r.checkBacklog(c); w.Code != "" {
			r.warnings = append(r.warnings, w)
		}
	}
}

// TakeWarnings returns the warnings for the current statement.
func (r *Runner) TakeWarnings() []warning.Warning {
	warnings := r.warnings
	r.warnings = nil
	return warnings
}
