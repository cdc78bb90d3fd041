package admin

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// KillClear disarms all crash points.
func (a *Admin) KillClear(call *stmt.Call, _ lang.KillClear) *result.Error {
	return a.act(call, func() error { a.cluster.KillClear(); return nil })
}

// Disk makes the disk of a node full, failing or healthy.
func (a *Admin) Disk(call *stmt.Call, st lang.Disk) *result.Error {
	modes := map[lang.DiskState]engine.DiskMode{
		lang.DiskOK: engine.DiskOK, lang.DiskFull: engine.DiskFull, lang.DiskFail: engine.DiskFail,
	}
	node := a.name(st.Node)
	err := a.act(call, func() error { return a.cluster.Disk(node, modes[st.State]) })
	switch {
	case err != nil, st.State != lang.DiskFull:
	case a.replicated:
		call.Tell("the disk of " + node + " is full: as a leader, it takes no new writes")
	case !a.commitProtocol().Atomic:
		call.Tell("the disk of " + node + " is full: it refuses new writes")
	}
	return err
}

// Vote arms or disarms the no vote of a node.
func (a *Admin) Vote(call *stmt.Call, st lang.Vote) *result.Error {
	node := a.name(st.Node)
	if !st.No {
		if err := a.cluster.Tooling().SetNoVote(node, false); err != nil {
			return errs.From(err)
		}
		call.Tell(node + " will vote yes if it can")
		return nil
	}
	if err := a.cluster.Tooling().ArmNoVote(node, st.Reason); err != nil {
		return errs.From(err)
	}
	a.noVoter = node
	if a.commitProtocol().Atomic {
		call.Tell(node + " will vote no on its next commit request")
	} else {
		call.Tell(node + " will refuse its next commit request")
	}
	isServed := func(r engine.RangeView) bool { return r.Node == node }
	if !slices.ContainsFunc(a.cluster.RangeViews(), isServed) {
		call.Note(node + " serves no range, so it is not asked; a coordinator aborts with ROLLBACK")
	}
	var prepared []string
	for _, d := range a.cluster.InDoubt() {
		if name := phrase.Txn(d.Txn); d.Node == node && !slices.Contains(prepared, name) {
			prepared = append(prepared, name)
		}
	}
	if prepared != nil {
		call.Note(node + " has voted yes on " + phrase.And(prepared) + ", and cannot change that")
	}
	return nil
}

// Corrupt flips a bit of a record in a node's log. The same statement flips it back.
func (a *Admin) Corrupt(call *stmt.Call, st lang.Corrupt) *result.Error {
	node := a.name(st.Node)
	lsn := uint64(st.LSN.V)
	if err := a.act(call, func() error { return a.cluster.Corrupt(node, lsn) }); err != nil {
		return err
	}
	records, _ := a.cluster.Records(node, 0)
	isValid := func(r engine.RecordView) bool { return r.LSN == lsn && r.Type != view.RecordDamaged }
	if slices.ContainsFunc(records, isValid) {
		call.Tell(fmt.Sprintf("the bit of LSN %d is flipped back: that record of %s is valid again", lsn, node))
	}
	return nil
}

// Resolve makes a heuristic decision for an in-doubt transaction on one node.
func (a *Admin) Resolve(call *stmt.Call, st lang.Resolve) *result.Error {
	if st.Commit {
		a.heuristicCommits[st.Txn.String()] = true
	}
	return a.act(call, func() error {
		return a.cluster.Resolve(uint64(st.Txn), st.Commit, a.name(st.Node))
	})
}

// Heal submits HEAL, which ends all network faults.
func (a *Admin) Heal(_ lang.Heal) *engine.Ticket {
	return a.cluster.SubmitHeal()
}

// Drop runs DROP, which loses messages.
func (a *Admin) Drop(call *stmt.Call, st lang.Drop) *result.Error {
	return a.dropOrDuplicate(call, st.Hit, a.cluster.Drop, a.cluster.DropMessage)
}

// Dup runs DUP, which duplicates messages.
func (a *Admin) Dup(call *stmt.Call, st lang.Dup) *result.Error {
	return a.dropOrDuplicate(call, st.Hit, a.cluster.Duplicate, a.cluster.DuplicateMessage)
}

// Deliver delivers one message out of order.
func (a *Admin) Deliver(call *stmt.Call, st lang.Deliver) *result.Error {
	from := a.cluster.TraceTotal()
	err := a.act(call, func() error { return a.cluster.Deliver(uint64(st.Message)) })
	if err == nil {
		call.Tell(a.describeEvents(call, from)...)
	}
	return adviseRepeat(call, err)
}

// adviseRepeat tells the user to repeat the statement if a breakpoint stopped it before the chosen
// event.
func adviseRepeat(call *stmt.Call, err *result.Error) *result.Error {
	if err != nil && err.Code == errcode.Busy {
		return err.Advise("Type %s again.", call.Result.Statement)
	}
	return err
}

// Delay adds a delay to the link between two nodes.
func (a *Admin) Delay(call *stmt.Call, st lang.Delay) *result.Error {
	return a.act(call, func() error {
		return a.cluster.Delay(a.name(st.From), a.name(st.To), st.By.D)
	})
}

// Kill crashes nodes now, or the n-th time that each reaches a crash point.
func (a *Admin) Kill(call *stmt.Call, st lang.Kill) *result.Error {
	if st.Coordinator {
		if call.Client.LastTxn == 0 {
			if c := a.Host.FirstInTxn(); c != nil {
				return errs.New(errcode.NoTxn, "%s has had no transaction, but %s is open.",
					call.Client.Name, phrase.TxnOf(c.TxnName(), c.Name)).
					Advise("%s: KILL COORDINATOR kills its coordinator.", c.Name)
			}
			return errs.New(errcode.NoTxn, "%s has had no transaction, so it has no coordinator.",
				call.Client.Name).Advise("KILL %s names a node.", a.name(1))
		}
		return a.killNode(call, call.Client.LastNode, st.Point, st.N)
	}
	nodes := a.namesOf(st.Nodes())
	valid := a.cluster.NodeNames()
	if st.Point == "" {
		down := a.downNodes()
		valid = slices.DeleteFunc(valid, func(n string) bool { return slices.Contains(down, n) })
	}
	if st.All {
		nodes = valid
	}
	if len(nodes) == 0 {
		call.Tell("every node is down already")
		return nil
	}
	for _, node := range validOrFirstInvalid(nodes, valid) {
		if err := a.killNode(call, node, st.Point, st.N); err != nil {
			return err
		}
	}
	if st.Point == "" {
		call.Result.Told = []string{phrase.Who(nodes, "is", "are") + " down"}
	}
	return nil
}

func (a *Admin) namesOf(ids []lang.NodeID) (nodes []string) {
	for _, id := range ids {
		nodes = append(nodes, a.name(id))
	}
	return nodes
}

// validOrFirstInvalid returns nodes if all are valid, and otherwise only the first that is not. The
// engine then reports the error for that node, and no other node is affected.
func validOrFirstInvalid(nodes, valid []string) []string {
	for _, node := range nodes {
		if !slices.Contains(valid, node) {
			return []string{node}
		}
	}
	return nodes
}

// killNode crashes node now if point is "", or else arms the crash point.
func (a *Admin) killNode(call *stmt.Call, node, point string, n lang.Num) *result.Error {
	if point == "" {
		call.Tell(node + " is down")
		return a.act(call, func() error { return a.cluster.Kill(node) })
	}
	count := int(min(n.V, math.MaxInt32))
	err := a.act(call, func() error { return a.cluster.KillAt(node, point, count) })
	if err != nil {
		return suggestPoint(err, point)
	}
	a.crashPoints = append(a.crashPoints, crashPoint{
		at: call.Place, statement: call.Result.Statement, node: node, count: count,
	})
	call.Tell(fmt.Sprintf("%s will crash %stime it reaches %s", node, ordinal(n.V), point))
	return nil
}

// ordinal returns "the next " for 1, and otherwise a phrase such as "the 3rd ".
func ordinal(n int64) string {
	if n == 1 {
		return "the next "
	}
	suffix := "th"
	if tens := n / 10 % 10; tens != 1 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}
	return fmt.Sprintf("the %d%s ", n, suffix)
}

// Checkpoint checkpoints one node, or all live nodes.
func (a *Admin) Checkpoint(call *stmt.Call, st lang.Checkpoint) *result.Error {
	node := stmt.OptionalNode(st.HasNode, st.Node, a.names())
	err := a.act(call, func() error { return a.cluster.Checkpoint(node) })
	if err != nil {
		return err
	}
	nodes := a.cluster.LiveNodes()
	if node != "" {
		nodes = []string{node}
	}
	var done, begun, full []string
	for _, n := range nodes {
		switch summary, _ := a.cluster.NodeSummary(n, engine.SummaryLimits{}); {
		case a.cluster.IsCheckpointing(n):
			begun = append(begun, n)
		case summary.Disk == view.DiskIsFull:
			full = append(full, n)
		default:
			done = append(done, n)
		}
	}
	if len(done) > 0 {
		call.Tell(phrase.And(done) + ": the log is truncated up to the checkpoint")
	}
	if len(begun) > 0 {
		call.Tell(phrase.And(begun) + ": checkpoint in progress; STEP or RUN continues it")
	}
	if len(full) > 0 {
		call.Tell(phrase.And(full) + ": the disk is full, and nothing was written")
	}
	return nil
}

// Partition splits the network into the named groups and one more group of all other nodes.
func (a *Admin) Partition(call *stmt.Call, st lang.Partition) *result.Error {
	var groups [][]string
	var labels []string
	rest := a.cluster.NodeNames()
	for _, ids := range st.Groups {
		var group []string
		for _, id := range ids {
			name, err := stmt.NodeName(a.cluster, a.names(), id)
			if err != nil {
				return err
			}
			group = append(group, name)
			if i := slices.Index(rest, name); i >= 0 {
				rest = append(rest[:i:i], rest[i+1:]...)
			}
		}
		groups = append(groups, group)
		labels = append(labels, strings.Join(group, " "))
	}
	if len(rest) > 0 {
		labels = append(labels, strings.Join(rest, " "))
	}
	if len(labels) > 1 {
		call.Tell("the network is partitioned: " + strings.Join(labels, " | "))
	} else {
		call.Tell("all nodes are in one group: there is no partition")
	}
	return a.act(call, func() error { return a.cluster.Partition(groups) })
}

// dropOrDuplicate runs DROP or DUP, on the next messages of a link or on one message in flight.
func (a *Admin) dropOrDuplicate(call *stmt.Call, st lang.Hit,
	next func(from, to string, n int) error, one func(uint64) error) *result.Error {
	_, drops := call.Result.Stmt.(lang.Drop)
	if !st.IsMessage {
		if st.From == st.To {
			call.Note("a node's message to itself bypasses the network: it always arrives")
		}
		return a.act(call, func() error {
			return next(a.name(st.From), a.name(st.To), int(min(st.N.V, math.MaxInt32)))
		})
	}
	for _, m := range a.cluster.Messages() {
		if m.Message != st.Message.String() {
			continue
		}
		what := fmt.Sprintf("%s %s, %s to %s, ", m.Message, m.Text, m.From, m.To)
		switch {
		case drops && m.From == m.To:
			return errs.New(errcode.NoSuchMessage, "%s is a message from %s to itself, which cannot be lost.",
				m.Message, m.From)
		case drops:
			call.Tell(what + "is lost")
		default:
			call.Tell(what + "arrives twice")
		}
	}
	return a.act(call, func() error { return one(uint64(st.Message)) })
}
