//go:build unix

package race

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/internal/race/report"
	"conclave/internal/testutil/testsize"
)

func TestFaultsSpareAPoll(t *testing.T) {
	e := newEnvironment(t)
	conn, err := pgconn.Connect(t.Context(), e.shared.URL())
	check(t, err)
	e.gate.Watch()
	check(t, send(conn, "UPDATE u SET s = 'first';"))
	check(t, send(conn, "SELECT * FROM t"))
	seen, _ := e.gate.Sightings()
	for _, s := range seen {
		e.db.Catalog().Resolve(s.Statement, s.Text)
		e.polls = append(e.polls, s.Statement)
	}
	e.sparePolls()
	newExplorer(e, new(report.Report)).runner.faultCommand("FAULT conflict EVERY 2")
	check(t, send(conn, "UPDATE t SET n = 1"))
	check(t, send(conn, "UPDATE u SET s = 'second';"))
	if send(conn, "SELECT * FROM t; UPDATE t SET n = 2") == nil {
		t.Error("the fault has missed the second commit that is no poll")
	}
}

func TestPollIsFoundAlthoughRunsAgree(t *testing.T) {
	testsize.NeedFull(t)
	e := newEnvironment(t)
	conn, err := pgconn.Connect(t.Context(), e.shared.URL())
	check(t, err)
	r := newExplorer(e, new(report.Report)).runner
	r.watched = []string{"true"}
	r.longestRun = 5 * time.Second
	e.gate.Watch()
	ctx, cancel := context.WithCancel(t.Context())
	isFound := make(chan bool, 1)
	go func() {
		defer cancel()
		isFound <- r.findsPollInEveryRun(ctx)
	}()
	for ctx.Err() == nil {
		check(t, send(conn, "SELECT * FROM u"))
	}
	if !<-isFound || len(e.polls) != 1 {
		t.Errorf("the polls are %v", e.polls)
	}
}
