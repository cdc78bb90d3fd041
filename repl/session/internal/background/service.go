package background

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/internal/service"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/retry"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// consumer is a running service: a change feed consumer with a session of its own.
type consumer struct {
	*service.Service
	client     *stmt.Client
	place      stmt.Place // of its WHEN
	stopped    bool
	wasBlocked bool // at the end of the previous statement

	declaredTS        uint64 // the latest timestamp at its WHEN
	isStarting        bool   // its WHEN is still running
	needsOffset       bool   // it has not yet read or stored its offset
	hasCheckedBacklog bool

	reaction *service.Reaction // in progress, or nil
	job      *job              // runs the reaction, or loads the offset
}

// activity describes the job of the service.
func (c *consumer) activity() string {
	if c.reaction == nil {
		return "access to its offset"
	}
	return "reaction to " + c.reaction.Doing()
}

// searchConsumers returns the index of the named service, or the index at which to insert it.
func (r *Runner) searchConsumers(name string) (int, bool) {
	return slices.BinarySearchFunc(r.consumers, name, func(c *consumer, name string) int {
		return strings.Compare(c.Name, name)
	})
}

// consumer returns the named service, or nil.
func (r *Runner) consumer(name string) *consumer {
	if i, found := r.searchConsumers(name); found {
		return r.consumers[i]
	}
	return nil
}

// When starts a service, or with OFF removes it.
func (r *Runner) When(x *stmt.Call, st lang.When) *result.Error {
	i, found := r.searchConsumers(st.Name)
	switch session, _ := r.Host.Session(st.Name); {
	case st.Off && !found:
		return errs.New(errcode.NoSuchSession, "there is no service %s.", st.Name).
			Advise("WHENS lists them.")
	case st.Off:
		r.keepUnstoredOffset(r.consumers[i])
		r.removeConsumer(x, r.consumers[i])
		x.Tell(st.Name + " has ended")
		return nil
	case found:
		return errs.New(errcode.Limit, "service %s already exists.", st.Name).
			Advise("WHEN %s OFF ends it.", st.Name)
	case session != nil && !session.IsService:
		return errs.New(errcode.Limit, "%s is a session, and a service needs its own.", st.Name).
			Advise("Choose another name.")
	case !lang.IsClient(st.Name):
		return errs.New(errcode.Limit, "%s is reserved by KILL and RECOVER.", st.Name).
			Advise("Choose another name.")
	}
	if source, _ := r.cluster.Clocks(); source != engine.Oracle {
		_, err := r.cluster.Changes(st.Prefix, 0) // it says why a change feed needs the oracle
		return errs.From(err)
	}
	now := r.cluster.LastTS()
	c := &consumer{Service: service.New(st, r.cluster, now), place: x.Place, declaredTS: now}
	c.client = r.Host.AddSession(st.Name)
	c.client.IsService = true
	r.consumers = slices.Insert(r.consumers, i, c)
	r.Host.SetAlarm()
	begin := r.resumeIfStored
	if st.Resume {
		begin = r.resume
	}
	if err := begin(x, c); err != nil {
		return err
	}
	x.Warn(r.checkBacklog(c))
	r.pinOldestOffset()
	return nil
}

func (r *Runner) removeConsumer(x *stmt.Call, c *consumer) {
	i := slices.Index(r.consumers, c)
	if i < 0 { // an AFTER has removed it while its WHEN was running
		return
	}
	r.consumers = slices.Delete(r.consumers, i, i+1)
	r.retainBacklogOf(c)
	c.Feed.Close()
	if c.job != nil {
		r.jobs.remove(c.job)
		if c.job.cancelAttempt() != nil {
			x.Note("its " + c.activity() + " may still commit")
		}
	}
	r.Host.SetAlarm()
	r.Host.Settle(nil)
}

// KillService crashes the named service. It returns false if there is none.
func (r *Runner) KillService(name string) (found bool, err *result.Error) {
	c := r.consumer(name)
	switch {
	case c == nil:
		return false, nil
	case c.stopped:
		return true, errs.New(errcode.NodeDown, "%s is already stopped.", name).
			Advise("RECOVER %s starts it.", name)
	}
	r.crash(c)
	return true, nil
}

// crash stops a service and discards its volatile state.
func (r *Runner) crash(c *consumer) {
	if j := c.job; j != nil {
		r.jobs.remove(j)
		if j.ticket != nil && j.loop.Stage == retry.Working {
			r.Host.Lease(c.Name, j.txn)
		}
	}
	c.stopped, c.reaction, c.job = true, nil, nil
	c.Feed.Forget()
}

// RecoverService restarts a stopped service at its consumer offset.
func (r *Runner) RecoverService(x *stmt.Call, st lang.RecoverService) *result.Error {
	c := r.consumer(st.Service)
	switch session, _ := r.Host.Session(st.Service); {
	case c == nil && r.hasStoredOffset(st.Service):
		return errs.New(errcode.NoSuchNode, "service %s has ended, by WHEN OFF or a restart.", st.Service).
			Advise("Repeat its WHEN, to continue from its stored offset.")
	case c == nil && session != nil:
		return errs.New(errcode.NoSuchNode, "%s is neither a node nor a service.", st.Service).
			Advise("A session needs no RECOVER: its next statement reconnects.")
	case c == nil:
		return errs.New(errcode.NoSuchNode, "there is no node or service %s.", st.Service).
			Advise("NODES and WHENS list them.")
	case !c.stopped:
		return errs.New(errcode.NodeUp, "%s is already running.", c.Name)
	}
	c.stopped, r.chains = false, service.Chains{}
	x.Tell(c.Name + " resumes from its position")
	return nil
}

// React starts the next reaction of the first service that has one, once all other work is idle. A
// blocked service does not hold up the others.
func (r *Runner) React() {
	r.checkBacklogsLate()
	noJobs := true
	for i := 0; i < len(r.consumers) && (i > 0 || r.Host.IsIdle()); i++ {
		c := r.consumers[i]
		if noJobs = noJobs && c.job == nil; c.stopped || c.job != nil || c.isStarting {
			continue
		}
		if c.needsOffset { // the offset was unreadable at its WHEN, or it has crashed while loading it
			r.loadOffset(c)
			continue
		}
		next := c.Next()
		if next == nil {
			if probe := c.Feed.Probe(); probe != "" {
				r.start(&job{program: probe, client: c.client})
			}
			continue
		}
		if cycle := r.chains.Loop(c.Name, next.Change.Txn); cycle != nil {
			r.stopCycle(cycle)
			continue
		}
		c.reaction, c.job = next, &job{program: next, owner: c, client: c.client, cause: next.Change.Txn}
		r.start(c.job)
		i = -1 // start again from the first service
	}
	if noJobs && len(r.consumers) > 0 && r.Host.IsIdle() {
		r.chains = service.Chains{}
	}
}

// isBlocked reports whether the service waits for a transaction or for a node.
func (c *consumer) isBlocked() bool {
	if c.job != nil {
		return !c.job.isRunnable()
	}
	return !c.stopped && (c.Feed.Err != nil || c.Feed.Undecided != 0)
}

// stopCycle stops services that trigger each other endlessly.
func (r *Runner) stopCycle(names []string) {
	cycle := phrase.And(names) + phrase.Form(len(names), " triggers itself", " trigger each other")
	for _, name := range names {
		if c := r.consumer(name); c != nil && !c.stopped {
			r.crash(c)
			r.Host.Report(name, c.When, c.place, func(*result.Result) *result.Error {
				return errs.New(errcode.Limit, "%s: %s is stopped after %s to one statement.", cycle, name,
					r.chains.Limit()).Advise("WHEN %s OFF ends it, RECOVER %s resumes it.", name, name)
			})
		}
	}
}

// jobDone reports a result for each branch (DO, ELSE) that the reaction tried.
func (c *consumer) jobDone() {
	reaction, j := c.reaction, c.job
	c.reaction, c.job = nil, nil
	j.runner.chains.AddWrites(reaction, max(1, j.runner.cluster.Replicas()))
	j.runner.chains.Add(c.Name, reaction.Change.Txn, j.commits)
	for i, branch := range reaction.Tries {
		fill := func(r *result.Result) *result.Error {
			r.Statement, r.Subject = strings.TrimPrefix(r.Statement, "DO "), reaction.Doing()
			j.notePartialCommit(r)
			switch {
			case branch.Err == nil:
				return j.fillCommit(r)
			case i+1 < len(reaction.Tries):
				return errs.From(branch.Err).Advise("ELSE runs instead.")
			}
			return errs.From(branch.Err).Advise("The change %s is skipped.", reaction.Doing())
		}
		j.runner.Host.Report(c.Name, lang.Do{Writes: branch.Writes}, c.place, fill)
	}
}
