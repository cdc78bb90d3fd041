package retry

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
)

// fake is a program of one read, and a client that logs every call. The call named failAt fails in
// the first attempt, and the policy retries every error.
type fake struct {
	failAt   string
	detached bool // rollbacks are not awaited
	log      []string
}

func (f *fake) call(name string) error {
	if f.log = append(f.log, name); name != f.failAt {
		return nil
	}
	f.failAt = ""
	return errors.New(name)
}

func (f *fake) Start() {}

func (f *fake) Next(last *engine.Result) (*engine.Op, error) {
	if last == nil {
		return &engine.Op{Key: "get"}, nil
	}
	return nil, last.Err
}

func (f *fake) Begin() error                 { return f.call("begin") }
func (f *fake) CommitOp() (engine.Op, error) { return engine.Op{Key: "commit"}, f.call("check") }
func (f *fake) Submit(op engine.Op)          { f.log = append(f.log, op.Key) }

func (f *fake) Rollback() bool {
	f.log = append(f.log, "rollback")
	return !f.detached
}

func (f *fake) Retry(stage Stage, err error) bool {
	name := [...]string{Committing: "committing", RollingBack: "rollingBack", Beginning: "beginning"}
	f.log = append(f.log, fmt.Sprintf("(%s %v)", name[stage], err))
	return err != nil
}

func TestLoop(t *testing.T) {
	const success = "begin get check commit (committing <nil>)"
	const rolledBack = "begin get rollback (rollingBack get) "
	for _, c := range []struct {
		client    fake
		leaveOpen bool
		want      string
		results   int
	}{
		{fake{}, false, success, 2},
		{fake{failAt: "begin"}, false, "begin (beginning begin) " + success, 2},
		{fake{failAt: "get"}, false, rolledBack + success, 4},
		{fake{failAt: "get", detached: true}, false, rolledBack + success, 3},
		{fake{failAt: "check"}, false, "begin get check rollback (rollingBack check) " + success, 4},
		{fake{failAt: "commit"}, false, "begin get check commit (committing commit) " + success, 4},
		{fake{failAt: "get"}, true, "begin get", 1},
	} {
		f, results := &c.client, 0
		loop := Loop{Program: f, LeaveOpen: c.leaveOpen}
		for loop.Start(f); !loop.Done; results++ {
			// The last log entry is the submitted operation. call logs it again and decides its
			// result.
			op := f.log[len(f.log)-1]
			f.log = f.log[:len(f.log)-1]
			loop.Receive(f, &engine.Result{Err: f.call(op)})
		}
		if got := strings.Join(f.log, " "); got != c.want || results != c.results {
			t.Errorf("got %q after %d results, want %q after %d", got, results, c.want, c.results)
		}
		if (loop.Err != nil) != c.leaveOpen {
			t.Errorf("%s: Err = %v", c.want, loop.Err)
		}
	}
}
