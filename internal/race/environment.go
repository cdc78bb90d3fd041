package race

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/internal/race/backend"
	"conclave/internal/race/gate"
	"conclave/internal/race/search"
	"conclave/internal/server/child"
	"conclave/internal/server/initfile"
	"conclave/repl/session"
	"conclave/sql/sqlerr"
	"conclave/util/text/phrase"
	"conclave/util/text/progress"
)

// environment is the database, the gate in front of it, and the application server.
type environment struct {
	opts      *Options
	db        *backend.Backend
	gate      *gate.Gate
	shared    child.Endpoint   // for --setup and --app
	endpoints []child.Endpoint // for each command
	app       *process         // or nil
	progress  *progress.Line
	timing

	polls       []*gate.Statement // that the application server runs by itself
	hasAllPolls bool              // a long watch has found no more

	holding gate.Holding // in the present search

	// initNotes names the commands of psql that the files of --init have skipped.
	initNotes []string
}

// openEnvironment opens the database, runs --init, and starts the gate.
func openEnvironment(ctx context.Context, opts *Options, config session.Config, progress *progress.Line) (
	e *environment, err error) {
	e = &environment{opts: opts, progress: progress, timing: timing{
		repeats: map[string]int{}, byCommand: map[string]*commandTiming{}, parallel: map[place]int{},
		endings: map[string]bool{},
	}}
	files, err := initfile.Read(opts.Init, opts.Upstream != nil)
	if err != nil {
		return nil, err
	}
	if opts.Upstream != nil {
		e.db, err = backend.OpenUpstream(ctx, *opts.Upstream, files)
	} else {
		e.db, err = backend.OpenEmbedded(ctx, config, files)
	}
	if err != nil {
		return nil, err
	}
	e.initNotes = files.Notes()
	e.db.InitLimits = append(files.Limits(), e.db.InitLimits...)
	e.gate = gate.New(e.db.Endpoint.Database, e.db.Handle)
	e.gate.IsMalformed = e.db.IsMalformed
	return e, nil
}

// prepare runs --setup, starts --app, and saves the state that they leave.
func (e *environment) prepare(ctx context.Context) error {
	for owner := gate.Shared; owner < search.MaxCommands; owner++ {
		port, err := e.gate.Listen(owner)
		if err != nil {
			return err
		}
		e.endpoints = append(e.endpoints, e.db.Endpoint.At("127.0.0.1", port))
	}
	e.shared, e.endpoints = e.endpoints[0], e.endpoints[1:]
	for _, line := range e.opts.Setup {
		e.progress.Show("running --setup")
		if err := e.runSetup(ctx, line); err != nil {
			return err
		}
	}
	if e.opts.App != "" {
		e.progress.Show("starting --app")
		if err := e.startApp(ctx); err != nil {
			return err
		}
		e.gate.Watch()
		e.watchPolls(ctx, firstWatch)
	}
	e.gate.Cleanup()
	if err := e.db.Save(ctx); err != nil {
		return err
	}
	for _, poll := range e.polls { // they have arrived before the catalog was known
		e.db.Catalog().Resolve(poll, poll.Parts[0].Text)
	}
	return nil
}

// runShared runs a command on the shared port, until it ends or ctx does.
func (e *environment) runShared(ctx context.Context, line string) (*process, error) {
	p, err := e.start(line, e.shared, true)
	if err == nil {
		defer context.AfterFunc(ctx, p.tree.Kill)()
		<-p.done
	}
	return p, err
}

func (e *environment) runSetup(ctx context.Context, line string) error {
	p, err := e.runShared(ctx, line)
	if err == nil && p.code != 0 {
		return fmt.Errorf("the command of --setup failed with exit code %d%s%s", p.code, p.lastLines(),
			e.lastRefusal())
	}
	return err
}

// describeRefusal returns the error of a refused statement, that statement, and advice.
func (e *environment) describeRefusal(st *gate.Statement) string {
	text := fmt.Sprintf("%s (SQLSTATE %s)\n  %s", st.Err.Message, st.Err.Code, excerpt(st.Text, 76))
	if e.opts.Upstream == nil {
		text += "\nIf the embedded cluster lacks a feature, use your PostgreSQL with --upstream URL."
	} else if st.Err.Code == sqlerr.UndefinedTable {
		text += "\nThe commands run in a new, empty database: nothing is copied from the one in --upstream. " +
			"Create the tables with --setup, or start from a dump:\n" +
			"  pg_dump --no-owner --no-privileges URL > dump.sql\n  conclave race --upstream URL --init dump.sql ..."
	}
	return text
}

// excerpt returns the start of a text, on one line.
func excerpt(text string, width int) string {
	return phrase.Cut(strings.Join(strings.Fields(text), " "), width)
}

// lastRefusal describes the latest statement of --setup or --app that the database has refused, if any.
func (e *environment) lastRefusal() string {
	for _, st := range slices.Backward(e.gate.Activity(0).Failed) {
		if isRefusal(st.Err) {
			return "\nThe database has refused a statement: " + e.describeRefusal(st)
		}
	}
	return ""
}

// isRefusal reports whether an error says that a statement is wrong or unsupported, whatever the data.
func isRefusal(err *gate.Error) bool {
	return err.Code == "0A000" || strings.HasPrefix(err.Code, "42")
}

// startApp starts the application server, and waits until it is ready.
func (e *environment) startApp(ctx context.Context) (err error) {
	e.app, err = e.start(e.opts.App, e.shared, true)
	if err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, e.opts.Timeout)
	defer cancel()
	startedAt, lastOutput := time.Now(), ""
	e.gate.Watch()
	for pause := 10 * time.Millisecond; ; pause = min(pause*5/4, 250*time.Millisecond) {
		// Without --ready, the server gets a second, and then as long as it is sending new SQL.
		_, lastNew := e.gate.Sightings()
		isReady := time.Since(startedAt) > time.Second && time.Since(lastNew) > time.Second/2
		if e.opts.Ready != "" {
			isReady, lastOutput, err = e.probe(limited)
		}
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case e.hasAppFailed():
			return e.appError()
		case isReady, limited.Err() != nil && e.opts.Ready == "":
			return nil
		case limited.Err() != nil:
			return fmt.Errorf("the command of --ready has not succeeded within %v; --timeout allows more%s",
				e.opts.Timeout, lastOutput+e.app.lastLines()+e.lastRefusal())
		}
		time.Sleep(pause)
	}
}

// probe runs --ready once.
func (e *environment) probe(ctx context.Context) (isReady bool, output string, err error) {
	p, err := e.runShared(ctx, e.opts.Ready)
	if err != nil {
		return false, "", err
	}
	p.kill()
	return p.code == 0, p.lastLines(), nil
}

// hasAppFailed reports whether the application server has ended. Exit code 0 does not count, because a
// server that goes into the background ends so.
func (e *environment) hasAppFailed() bool { return e.app != nil && e.app.hasEnded() && e.app.code != 0 }

func (e *environment) appError() error {
	return fmt.Errorf("the command of --app has ended with exit code %d%s%s", e.app.code, e.app.lastLines(),
		e.lastRefusal())
}

// restartApp replaces the application server, and undoes what the new one does when it starts. What
// --ready writes is kept, since that can be the session of a login.
func (e *environment) restartApp(ctx context.Context) error {
	e.app.stop()
	if err := e.startApp(ctx); err != nil {
		return err
	}
	if err := e.restore(ctx); err != nil || e.opts.Ready == "" {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, e.opts.Timeout)
	defer cancel()
	if _, _, err := e.probe(limited); err != nil {
		return err
	}
	e.gate.Cleanup()
	if changes, err := e.db.Changes(ctx, true); err != nil || len(e.withoutPolled(changes)) == 0 {
		return err
	}
	return e.db.Save(ctx)
}

// reset returns to the initial state after a run that has no outcome.
func (e *environment) reset(ctx context.Context) error {
	if e.hasAppFailed() {
		return e.restartApp(ctx)
	}
	return e.restore(ctx)
}

func (e *environment) restore(ctx context.Context) error {
	hasOpenTxn := e.gate.Cleanup()
	if _, err := e.db.Changes(ctx, true); err != nil {
		return err
	}
	return e.db.Restore(ctx, hasOpenTxn)
}

// verifyRestored returns an error if the next run would not start from the initial state. readsAll makes
// it read even the large tables, whose changes are otherwise known from a log.
func (e *environment) verifyRestored(ctx context.Context, readsAll bool) error {
	changes, err := e.db.Unrestored(ctx, readsAll)
	if changes = e.withoutPolled(changes); err != nil || len(changes) == 0 {
		return err
	}
	return unrepeatableError{fmt.Errorf("cannot restore the initial rows of %s, so runs do not start from the "+
		"same state. If that is a materialized view, refresh it at the end of --setup. Otherwise turn off "+
		"background jobs", phrase.And(changes.TablesChangedSince(nil)))}
}

// close stops the application server, and discards the database.
func (e *environment) close() error {
	if e.app != nil {
		e.app.stop()
	}
	e.gate.Close()
	return e.db.Close()
}
