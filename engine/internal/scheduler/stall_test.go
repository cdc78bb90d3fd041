package scheduler_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/enginetest"
	"conclave/engine/tooling"
)

// electingCluster returns a cluster in which a write of zoe starts elections that never end.
func electingCluster(t *testing.T, stallEvents uint64) *engine.Cluster {
	c := enginetest.Cluster(t, engine.Options{Replicas: 3, Settings: engine.Settings{Sync: 50 * time.Millisecond}})
	c.Tooling().Tune(tooling.Tuning{StallEvents: stallEvents})
	enginetest.Must(t, c.SetClock("n1", 0, 1000))
	enginetest.Must(t, c.Kill("n2"))
	return c
}

// pollHook is a context that calls a function whenever it is asked, so that a test can act at a
// certain event without a second goroutine.
type pollHook struct {
	context.Context
	onPoll func()
}

func (h pollHook) Err() error {
	h.onPoll()
	return h.Context.Err()
}

func TestUpdateReturnsDuringEndlessElections(t *testing.T) {
	const never = 1 << 62
	for _, test := range []struct {
		name        string
		stallEvents uint64
		stop        func(c *engine.Cluster, cancel func())
	}{
		{"at the limit", 5000, func(*engine.Cluster, func()) {}},
		{"when its context ends", never, func(_ *engine.Cluster, cancel func()) { cancel() }},
		{"after Interrupt", never, func(c *engine.Cluster, _ func()) { c.Interrupt() }},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := electingCluster(t, test.stallEvents)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			numPolls := 0
			hook := pollHook{ctx, func() {
				numPolls++
				if numPolls >= 50 {
					test.stop(c, cancel)
				}
				if numPolls > 5000 {
					t.Fatal("Update does not return")
				}
			}}
			numFailures := 0
			for _, key := range []string{"bob", "mia", "zoe"} {
				err := c.Update(hook, func(x *engine.Txn) error { return x.Put(key, "1") })
				isExpected := errors.Is(err, engine.ErrUnavailable) ||
					errors.Is(err, engine.ErrOutcomeUnknown) || errors.Is(err, engine.ErrCanceled)
				if isExpected {
					numFailures++
				} else if err != nil {
					t.Fatal(err)
				}
			}
			if _, hasStalled := c.Tooling().StallSince(0); !hasStalled || numFailures == 0 {
				t.Errorf("stalled: %v, with %d failures", hasStalled, numFailures)
			}
			enginetest.Must(t, c.SetClock("n1", 0, 100))
			enginetest.Must(t, c.Update(t.Context(), func(x *engine.Txn) error { return x.Put("zoe", "2") }))
		})
	}
}

// A request can wait for hours of virtual time before it times out.
func TestContextEndsAnOperationInFlight(t *testing.T) {
	c := electingCluster(t, 0)
	settings := engine.Settings{Sync: 50 * time.Millisecond, VoteTimeout: 24 * time.Hour}
	enginetest.Must(t, c.SetSettings(settings))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	numPolls := 0
	hook := pollHook{ctx, func() {
		if numPolls++; numPolls == 20 {
			cancel()
		}
	}}
	err := c.Update(hook, func(x *engine.Txn) error { return x.Put("mia", "1") })
	if !errors.Is(err, context.Canceled) || time.Duration(c.Now()) > time.Hour {
		t.Errorf("Update returns at %v with %v", time.Duration(c.Now()), err)
	}
}
