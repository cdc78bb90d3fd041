package session

import (
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/retry"
	"conclave/repl/session/internal/errs"
	"conclave/util/text/phrase"
)

// enlistedCommit is the program of a COMMIT with external participants. A chain runs its two writes
// and then commits the transaction, or rolls it back after an error.
type enlistedCommit struct {
	s        *Sessions
	commit   ExternalCommit
	enlisted []lang.Enlist

	isRecording bool // the second write has begun
}

// errCancelled is what the coordinator is told of a COMMIT that was cancelled in time.
var errCancelled = errs.New(errcode.TxnAborted, "the COMMIT was cancelled.")

// commitEnlisted runs the COMMIT of a transaction that has participants.
func (s *Sessions) commitEnlisted(call *callState, enlisted []lang.Enlist) *Error {
	p := &enlistedCommit{s: s, commit: s.enlisted.coordinator.NewCommit(enlisted), enlisted: enlisted}
	sqlTxn := call.client.conn.Txn // the catalog may keep it longer than the session does
	ch := &chain{sessions: s, client: call.client, txn: call.client.Txn, sqlTxn: &sqlTxn, program: p}
	ch.loop.Program = p
	ch.loop.Start(ch)
	ch.advance()
	return s.submit(call, ch)
}

// Start does nothing: the user's transaction is never retried.
func (p *enlistedCommit) Start() {}

func (p *enlistedCommit) Next(last *engine.Result) (*engine.Op, error) {
	var op engine.Op
	switch {
	case last == nil:
		op = p.commit.Decide()
	case last.Err != nil:
		return nil, describeLogError(last.Err)
	case !p.isRecording:
		p.isRecording, op = true, p.commit.Record()
	default:
		return nil, p.vote()
	}
	return &op, nil
}

// describeLogError explains an error of one of the two writes. Nobody has been called yet, and the
// transaction is rolled back, so the outcome is known even if that of the write is not.
func describeLogError(cause error) error {
	err := errs.From(cause)
	if err.Code == errcode.OutcomeUnknown || err.Code == errcode.Locked {
		err.Code = errcode.Unavailable
	}
	return errs.New(err.Code, "the participants could not be recorded: %s", err.Message)
}

// vote calls Prepare on the participants, and returns nil if all vote yes.
func (p *enlistedCommit) vote() error {
	s := p.s
	err := p.commit.Prepare(s.cancelled)
	if s.cancelled() {
		s.recordStop(false)
		return errs.New(errcode.Unavailable, "interrupted while the participants were voting.")
	}
	return s.enlisted.votes.next(err)
}

// endEnlisted reports the result of an enlistedCommit to the coordinator, and returns the error for
// the user. For any other program it returns err.
func (ch *chain) endEnlisted(err error) error {
	if p, is := ch.program.(*enlistedCommit); is {
		return p.commit.End(err)
	}
	return err
}

// isEnlistedCommit reports whether the chain is the COMMIT of a transaction with participants.
func (ch *chain) isEnlistedCommit() bool {
	_, is := ch.program.(*enlistedCommit)
	return is
}

// isRecording reports whether the chain's next operation is the record of the participants, which
// must commit before the user's transaction does.
func (ch *chain) isRecording() bool {
	p, is := ch.program.(*enlistedCommit)
	return is && p.isRecording && ch.loop.Stage == retry.Working
}

func (p *enlistedCommit) fill(r *Result) {
	var names []string
	for _, st := range p.enlisted {
		if !slices.Contains(names, st.Participant) {
			names = append(names, st.Participant)
		}
	}
	r.Notes = append(r.Notes, phrase.And(names)+" voted yes")
}

// votes remembers which COMMITs on the current cluster failed in their Prepare calls. SAVE replays
// the run without calling anybody, and takes the failures from here.
type votes struct {
	count    int           // of the COMMITs that have called Prepare
	failures map[int]error // by the value of count
}

// next takes the result of the next COMMIT's Prepare calls. It returns that, or during a replay the
// original failure.
func (v *votes) next(err error) error {
	v.count++
	if err != nil {
		if v.failures == nil {
			v.failures = map[int]error{}
		}
		v.failures[v.count] = err
	}
	return v.failures[v.count]
}

// dryRun returns the state for the scratch sessions of SAVE.
func (e *enlistState) dryRun() enlistState {
	if e.coordinator == nil {
		return enlistState{}
	}
	return enlistState{coordinator: e.coordinator.DryRun(), votes: votes{failures: e.votes.failures}}
}
