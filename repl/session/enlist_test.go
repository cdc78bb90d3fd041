package session

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
)

// fakeCoordinator logs the calls to its participants. The participant "no" votes no.
type fakeCoordinator struct {
	isDryRun bool
	log      []string
}

func (*fakeCoordinator) KeyPrefix() string                      { return "~" }
func (*fakeCoordinator) Advance(Store) []string                 { return nil }
func (*fakeCoordinator) Close(Store) []string                   { return nil }
func (*fakeCoordinator) Unacknowledged() (*result.Table, error) { return result.NewTable("txn"), nil }
func (*fakeCoordinator) Discard(replace func() error) error     { return replace() }
func (*fakeCoordinator) DryRun() Coordinator                    { return &fakeCoordinator{isDryRun: true} }

func (*fakeCoordinator) Check(st lang.Enlist) error {
	if st.Participant == "unknown" {
		return errs.New(errcode.NoSuchNode, "there is no such participant.")
	}
	return nil
}

func (c *fakeCoordinator) NewCommit(enlisted []lang.Enlist) ExternalCommit {
	commit := fakeCommit{coordinator: c}
	for _, st := range enlisted {
		commit.names = append(commit.names, st.Participant)
	}
	return commit
}

type fakeCommit struct {
	coordinator *fakeCoordinator
	names       []string
}

func (fakeCommit) Decide() engine.Op {
	return engine.Op{Kind: engine.OpPut, Key: "~decision", Value: "x"}
}
func (fakeCommit) Record() engine.Op {
	return engine.Op{Kind: engine.OpPut, Key: "~record", Value: "x"}
}

func (f fakeCommit) Prepare(func() bool) error {
	f.coordinator.log = append(f.coordinator.log, f.names...)
	if slices.Contains(f.names, "no") && !f.coordinator.isDryRun {
		return errs.New(errcode.TxnAborted, "a participant has voted no.")
	}
	return nil
}

func (f fakeCommit) End(err error) error {
	outcome := "COMMITTED"
	if err != nil {
		outcome = errs.From(err).Code
	}
	f.coordinator.log = append(f.coordinator.log, outcome)
	return err
}

func TestEnlist(t *testing.T) {
	const (
		begin    = "BEGIN; ENLIST a op; "
		blocked  = "b: BEGIN; LOCK k; main: " + begin + "PUT k 1; COMMIT => WAITING; "
		deferred = "CREATE TABLE t (id INT PRIMARY KEY, p INT REFERENCES t DEFERRABLE INITIALLY DEFERRED)\n" +
			begin + "INSERT INTO t VALUES (1, 2); "
	)
	for _, c := range []struct{ rule, script, wantLog string }{
		{"ROLLBACK TO drops the participants after the latest savepoint of that name",
			begin + "SAVEPOINT s; ENLIST b op; SAVEPOINT s; ROLLBACK TO s; ENLIST c op; ROLLBACK TO s; COMMIT",
			"a b COMMITTED"},
		{"a savepoint can precede all participants", "BEGIN; SAVEPOINT s; ENLIST a op; ROLLBACK TO s; COMMIT", ""},
		{"RELEASE keeps the participants", begin + "SAVEPOINT s; ENLIST b op; RELEASE s; COMMIT", "a b COMMITTED"},
		{"RELEASE uncovers an older savepoint",
			begin + "SAVEPOINT s; ENLIST b op; SAVEPOINT s; RELEASE s; ROLLBACK TO s; COMMIT", "a COMMITTED"},
		{"the postgres dialect ignores the case of a savepoint",
			"SET dialect postgres; " + begin + "SAVEPOINT Sp; ENLIST b op; ROLLBACK TO sP; COMMIT", "a COMMITTED"},
		{"a failed ROLLBACK TO drops nothing", begin + "ROLLBACK TO s => NO_SUCH_SAVEPOINT; COMMIT", "a COMMITTED"},
		{"participants end with their transaction",
			begin + "ROLLBACK AND CHAIN; ENLIST b op; COMMIT AND CHAIN; COMMIT", "b COMMITTED"},
		{"a no vote aborts all but the record",
			"BEGIN; ENLIST no op; PUT k 1; COMMIT => TXN_ABORTED; GET k => NIL; SCAN PREFIX ~ => ~record=x; " +
				begin + "COMMIT", "no TXN_ABORTED a COMMITTED"},
		{"no participant is called without a record", begin + "KILL n3; COMMIT => UNAVAILABLE", "UNAVAILABLE"},
		{"the coordinator's keys are hidden",
			begin + "COMMIT; PUT k 1; SCAN => k=1; SCAN a ~~ => k=1; SCAN a b => EMPTY; " +
				"CHANGES LIMIT 1 => key=k; INVARIANT i SUM = 1", "a COMMITTED"},
		{"ROLLBACK cancels a waiting COMMIT", blocked + "ROLLBACK", "a TXN_ABORTED"},
		{"the lock timeout does not apply", "SET lock-timeout 1s; " + blocked + "b: ADVANCE 2s; COMMIT", "a COMMITTED"},
		{"a COMMIT outlasts its client", begin + "AUTO OFF; COMMIT; KILL main; RUN", "a COMMITTED"},
		{"PREPARE and BACK are refused", begin + "PREPARE p => UNSUPPORTED; BACK => UNSUPPORTED; COMMIT", "a COMMITTED"},
		{"a read-only transaction cannot enlist",
			"BEGIN READ ONLY; ENLIST a op => READ_ONLY; b: BEGIN AS OF 1; ENLIST a op => READ_ONLY", ""},
		{"the transaction's protocol must be atomic",
			"SET protocol none; BEGIN; SET protocol basic; ENLIST a op => UNSUPPORTED", ""},
		{"a refused ENLIST adds nothing, and still allows BACK",
			"ENLIST a op => NO_TXN; BEGIN; ENLIST unknown op => NO_SUCH_NODE; COMMIT; BACK; UNACKNOWLEDGED => EMPTY", ""},
		{"the conclave dialect tells savepoints apart by case",
			begin + "SAVEPOINT s; ENLIST b op; SAVEPOINT S; ROLLBACK TO s; COMMIT", "a COMMITTED"},
		{"each no vote is saved with its own COMMIT",
			strings.Repeat(begin+"COMMIT; BEGIN; ENLIST no op; COMMIT => TXN_ABORTED; ", 2),
			"a COMMITTED no TXN_ABORTED a COMMITTED no TXN_ABORTED"},
		{"the outcome is known although that of the record is not",
			"KILL n3 AT onephase.logged; " + begin + "COMMIT => UNAVAILABLE", "UNAVAILABLE"},
		{"the participants learn of a conflict, which is not retried",
			begin + "PUT k 1; b: PUT k 2; main: COMMIT => CONFLICT", "a CONFLICT"},
		{"the record does not conflict with a scan, and CHANGES lists it on request",
			"BEGIN SERIALIZABLE; SCAN; ENLIST a op; COMMIT; CHANGES => EMPTY; CHANGES PREFIX ~ => ROWS 2", "a COMMITTED"},
		{"the participants learn that a cancelled COMMIT has an unknown outcome",
			begin + "AUTO OFF; COMMIT; STEP 2; ROLLBACK => OUTCOME_UNKNOWN", "a OUTCOME_UNKNOWN"},
		{"hidden changes do not count towards a limit",
			begin + "COMMIT; MSET k 1 l 1 m 1; CHANGES LIMIT 2 => ROWS 2; CHANGES => ROWS 3", "a COMMITTED"},
		{"an unchecked constraint prevents the commit", deferred + "COMMIT => UNSUPPORTED", "a UNSUPPORTED"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			disk := files{}
			for _, script := range []string{c.script + "\nSAVE saved.kv", "SOURCE saved.kv"} {
				coordinator := new(fakeCoordinator)
				s := newOnEngine(t, Config{
					Policy: Stop, ReadFile: disk.read, WriteFile: disk.write,
					NewCoordinator: func(bool) Coordinator { return coordinator },
				})
				exec(t, s, script)
				s.End()
				if got := strings.Join(coordinator.log, " "); got != c.wantLog || s.Failures() != nil {
					t.Fatalf("%s: got %q, want %q; failures: %v", script, got, c.wantLog, s.Failures())
				}
			}
		})
	}
}

func TestVotesAndTurnsOfTheCoordinator(t *testing.T) {
	s := newOnEngine(t, Config{Policy: KeepGoing, NewCoordinator: func(bool) Coordinator { return new(fakeCoordinator) }})
	checkRule(t, s, nil, "BEGIN; ENLIST no op; COMMIT => TXN_ABORTED; RESET\n"+
		"BEGIN; ENLIST a op; ENLIST b op; ENLIST a other; COMMIT\n+ [a and b voted yes]")
	if s.Tooling().CanReturn() {
		t.Error("Return is available after ENLIST")
	}
	for script, want := range map[string]bool{"NODES": true, "AUTO OFF": false, "BREAK votes.in; MSET a 1 z 1": false} {
		if got := newAfter(t, script).lendCluster() != nil; got != want {
			t.Errorf("%s: the coordinator can run transactions: %t", script, got)
		}
	}
}

// turnCounter is a coordinator whose notes number its turns.
type turnCounter struct {
	fakeCoordinator
	turns int
}

func (c *turnCounter) Advance(Store) []string {
	c.turns++
	return []string{fmt.Sprint("turn ", c.turns)}
}

func (*turnCounter) Close(Store) []string { return []string{"closed"} }

func TestCoordinatorHasATurnAtTheStartAndAfterEachChange(t *testing.T) {
	dir := t.TempDir()
	for _, isNew := range []bool{true, false} {
		s := newOnEngine(t, Config{Dir: dir, NewCoordinator: func(isEmpty bool) Coordinator {
			if isEmpty != isNew {
				t.Errorf("isEmpty = %t, want %t", isEmpty, isNew)
			}
			return new(turnCounter)
		}})
		checkRule(t, s, nil, "NODES\n- turn\nPUT a 1\n+ [turn 2]\n<end>\n= closed")
	}
}
