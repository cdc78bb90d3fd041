package twopc

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"conclave-stores/internal/rpc"
	"conclave/repl/compare"
	"conclave/repl/explore"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// harness is sessions on the simulated cluster, with the participants stock and pay in the test's
// process. They vote no for the operation fail, and otherwise succeed unless intercept answers.
type harness struct {
	t *testing.T
	*session.Sessions
	coordinator *Coordinator
	files       map[string]string

	mu        sync.Mutex
	requests  []rpc.Request
	intercept func(context.Context, rpc.Request) (*rpc.Reply, error)
}

// noTimeout is a deadline that only a failing test reaches.
const noTimeout = time.Minute

func newHarness(t *testing.T, timeout time.Duration) *harness {
	h := &harness{t: t, files: map[string]string{}}
	var err error
	h.Sessions, err = session.New(session.Config{
		Policy: session.Stop, Explore: explore.Statement, Compare: compare.Scripts,
		ReadFile: func(name string) ([]byte, error) { return []byte(h.files[name]), nil },
		WriteFile: func(name string, text []byte) error {
			h.files[name] = string(text)
			return nil
		},
		NewCoordinator: func(isEmpty bool) session.Coordinator {
			h.coordinator = New(Config{
				Participants: map[string]Participant{"stock": h, "pay": h}, Timeout: timeout,
				IsEmpty: isEmpty, IsVolatile: true,
			})
			return h.coordinator
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.coordinator.cancel)
	return h
}

func (h *harness) Call(ctx context.Context, r rpc.Request) (rpc.Reply, error) {
	h.mu.Lock()
	h.requests = append(h.requests, r)
	intercept := h.intercept
	h.mu.Unlock()
	if intercept != nil {
		if reply, err := intercept(ctx, r); err != nil {
			return rpc.Reply{}, err
		} else if reply != nil {
			return *reply, nil
		}
	}
	if r.Operation == "fail" {
		return rpc.Reply{Message: "out of " + r.Payload}, nil
	}
	return rpc.Reply{Success: true}, nil
}

// on lets answer handle the calls of one method at one participant, in place of any earlier one. If
// it returns nil and nil, the participant answers as usual.
func (h *harness) on(method rpc.Method, name string,
	answer func(context.Context) (*rpc.Reply, error)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.intercept = func(ctx context.Context, r rpc.Request) (*rpc.Reply, error) {
		if r.Method != method || r.ParticipantID != name {
			return nil, nil
		}
		return answer(ctx)
	}
}

// run runs a script that must not fail, and returns the errors and notes of its results.
func (h *harness) run(script string) (text string) {
	h.t.Helper()
	stmts, errs := lang.ParseFile("-", []byte(script))
	if len(errs) > 0 {
		h.t.Fatal(errs[0])
	}
	for _, st := range stmts {
		for _, r := range h.Execute(st, session.Place{File: "-"}) {
			if text += strings.Join(r.Notes, "\n"); r.Error != nil {
				text += r.Error.Message + "\n"
			}
		}
	}
	for _, f := range append(h.Failures(), h.Pending()...) {
		h.t.Fatalf("line %d: %s: %s", f.Line, f.Code, f.Message)
	}
	return text
}

// awaitDeliveries waits until every decided transaction is acknowledged.
func (h *harness) awaitDeliveries() {
	c := h.coordinator
	c.waitAtMost(noTimeout,
		func() bool { return !slices.ContainsFunc(c.txns, (*transaction).isDelivering) })
}

// expectCalls waits for the deliveries, and compares the calls since the last expectCalls. want
// lists them by participant, as in "pay: Prepare(charge) Commit".
func (h *harness) expectCalls(want string) {
	h.t.Helper()
	h.awaitDeliveries()
	h.mu.Lock()
	defer h.mu.Unlock()
	var got []string
	for _, name := range []string{"stock", "pay"} {
		var calls []string
		for _, r := range h.requests {
			if r.ParticipantID == name {
				calls = append(calls, strings.TrimSuffix(fmt.Sprintf("%s(%s)", r.Method, r.Operation), "()"))
			}
		}
		if calls != nil {
			got = append(got, name+": "+strings.Join(calls, " "))
		}
	}
	if h.requests = nil; strings.Join(got, "; ") != want {
		h.t.Errorf("the calls are %q, want %q", got, want)
	}
}

// expectNoKeys checks that one more statement leaves none of the coordinator's keys.
func (h *harness) expectNoKeys() {
	h.t.Helper()
	h.awaitDeliveries()
	h.run("GET other; UNACKNOWLEDGED => ROWS 0")
	if keys := h.Cluster().Keys(binaryPrefix, 10); len(keys) > 0 {
		h.t.Errorf("the keys %q remain", keys)
	}
}

func expectText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in\n%s", part, text)
		}
	}
}
