package certify

import (
	"fmt"

	"conclave-stores/internal/rpc"
)

// A rule is tested by scenarios. Each scenario is a sequence of steps on a new tx_id, and stops at
// its first wrong answer.
type rule struct {
	text      string
	scenarios [][]step
}

// step is a call and the answer that it must get, or a restart of the participant.
type step struct {
	method      rpc.Method // "" for a restart
	mustSucceed bool
	// anyAnswer means that the rules allow both answers. The call is made for its side effects.
	anyAnswer bool
	isOther   bool // the call is for a second tx_id
}

func call(m rpc.Method, mustSucceed bool) step { return step{method: m, mustSucceed: mustSucceed} }

func (s step) allows(success bool) bool { return s.anyAnswer || success == s.mustSucceed }

// expected describes the answers that the step allows.
func (s step) expected() string {
	if s.anyAnswer {
		return "an answer"
	}
	return fmt.Sprintf("success=%t", s.mustSucceed)
}

var (
	prepareOK, prepareFails   = call(rpc.Prepare, true), call(rpc.Prepare, false)
	commitOK, commitFails     = call(rpc.Commit, true), call(rpc.Commit, false)
	rollbackOK, rollbackFails = call(rpc.Rollback, true), call(rpc.Rollback, false)
	restart                   = step{}

	// A late Prepare may repeat the first vote or be a no, but it must not undo the outcome.
	latePrepare = step{method: rpc.Prepare, anyAnswer: true}
	// A second transaction must not displace the first, whatever its own vote is.
	prepareOther  = step{method: rpc.Prepare, anyAnswer: true, isOther: true}
	rollbackOther = step{method: rpc.Rollback, mustSucceed: true, isOther: true}
)

// basicRule is assumed by all the others, which are therefore tested only if it holds.
var basicRule = rule{"a prepared transaction can commit, or roll back", [][]step{
	{prepareOK, commitOK},
	{prepareOK, rollbackOK},
}}

var rules = []rule{
	{"a repeated call gets the same answer", [][]step{
		{prepareOK, prepareOK, commitOK, commitOK, prepareOK},
		{prepareOK, rollbackOK, rollbackOK},
	}},
	{"Rollback of an unknown id succeeds, and its later Prepare fails", [][]step{
		{rollbackOK, prepareFails, prepareFails, rollbackOK},
	}},
	{"Commit without Prepare fails", [][]step{
		{commitFails, commitFails},
	}},
	{"Rollback after Commit fails", [][]step{
		{prepareOK, commitOK, rollbackFails, rollbackFails},
		{prepareOK, commitOK, latePrepare, rollbackFails},
	}},
	{"Commit after Rollback fails", [][]step{
		{prepareOK, rollbackOK, commitFails},
		{prepareOK, rollbackOK, latePrepare, commitFails},
	}},
	{"a yes vote survives SIGKILL and a restart", [][]step{
		{prepareOK, restart, commitOK},
		{prepareOK, restart, rollbackOK},
		{prepareOK, prepareOther, restart, commitOK, rollbackOther},
	}},
	// A participant that breaks this rule has acknowledged an outcome, and then forgotten it.
	{"an acknowledged Commit or Rollback survives SIGKILL and a restart", [][]step{
		{prepareOK, commitOK, restart, rollbackFails, commitOK},
		{rollbackOK, restart, prepareFails},
	}},
}
