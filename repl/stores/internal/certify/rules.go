package certify

import "conclave-stores/internal/rpc"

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
}

var (
	prepareOK, prepareFails   = step{rpc.Prepare, true}, step{rpc.Prepare, false}
	commitOK, commitFails     = step{rpc.Commit, true}, step{rpc.Commit, false}
	rollbackOK, rollbackFails = step{rpc.Rollback, true}, step{rpc.Rollback, false}
	restart                   = step{}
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
	}},
	{"Commit after Rollback fails", [][]step{
		{prepareOK, rollbackOK, commitFails},
	}},
	{"a yes vote survives SIGKILL and a restart", [][]step{
		{prepareOK, restart, commitOK},
	}},
	// A participant that breaks this rule has acknowledged an outcome, and then forgotten it.
	{"an acknowledged Commit or Rollback survives SIGKILL and a restart", [][]step{
		{prepareOK, commitOK, restart, rollbackFails, commitOK},
		{rollbackOK, restart, prepareFails},
	}},
}
