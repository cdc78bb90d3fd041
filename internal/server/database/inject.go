package database

import (
	"slices"
	"time"

	"conclave/engine/view"
	"conclave/internal/server/fault"
	"conclave/sql/conn"
	"conclave/sql/sqlerr"
)

// Package fault decides which transactions a fault hits. Only a crash fault makes the cluster fail
// for real. For the others, the server commits or rolls back the transaction itself, and makes up
// the error that the client sees.

// downtime is how long a node stays down after a crash fault.
const downtime = time.Second

// Faults returns the injector.
func (db *DB) Faults() *fault.Injector { return db.faults }

// commitWithFault commits the transaction, or ends it as the fault that hits it prescribes.
func (c *Conn) commitWithFault() *sqlerr.Error {
	kind := c.log.AtCommit(c.db.crashed == "")
	switch {
	case kind == fault.None:
		return c.commit()
	case kind == fault.Crash:
		return c.commitWithCrash()
	case !kind.Commits():
		return c.rollbackAfter(c.inject(kind))
	default:
		if err := c.commit(); outcomeOf(err) != fault.Committed {
			return err
		}
	}
	return kind.ClientError()
}

// The crash points that a commit reaches. A crash point is a named place in the commit protocol at
// which a node can be made to crash.
var (
	onePhasePoints    = []string{"onephase.received", "onephase.logged", "onephase.answered"}
	participantPoints = []string{
		"prepare.received", "prepare.logged", "vote.sent", "decision.received", "decision.applied",
	}
	coordinatorPoints = []string{
		"prepare.send", "prepare.sent", "votes.in", "decision.appended", "decision.logged",
		"client.told", "decision.sent.first",
	}
	onePhaseCoordinatorPoints = []string{"prepare.send", "prepare.sent"}
)

// pickCrash chooses a node and a crash point on the path of a transaction's commit.
func (db *DB) pickCrash(txn uint64, coordinator string) (node, point string) {
	// The participants are the nodes on which the transaction holds locks.
	var participants []string
	locks, _ := db.cluster().LockViews("")
	for _, l := range locks {
		if l.Txn == txn && !slices.Contains(participants, l.Node) {
			participants = append(participants, l.Node)
		}
	}
	pick := func(list []string) string { return list[db.faults.IntN(len(list))] }
	atCoordinator := len(participants) == 0 || db.faults.IntN(2) == 0
	switch {
	case len(participants) > 1 && atCoordinator:
		return coordinator, pick(coordinatorPoints)
	case len(participants) > 1:
		return pick(participants), pick(participantPoints)
	case atCoordinator:
		// Without a second participant there are no votes, and the coordinator does not decide.
		return coordinator, pick(onePhaseCoordinatorPoints)
	}
	return participants[0], pick(onePhasePoints)
}

// commitWithCrash commits while a node crashes.
func (c *Conn) commitWithCrash() *sqlerr.Error {
	db, cluster := c.db, c.db.cluster()
	name, point := db.pickCrash(c.txn.ID(), c.txn.Node())
	db.crashed, db.recoverAt = name, cluster.Now()+int64(downtime)
	_ = cluster.KillAt(name, point, 1)  // the node and the point exist
	armed := cluster.ArmedCrashPoints() // the earlier ones are those of KILL ... AT
	own := armed[len(armed)-1].Number
	err := c.commit()
	// An armed crash point is removed when it fires. If it is still set, the commit failed early or
	// used another protocol, and the node is crashed now instead. A RESET during the commit
	// replaces the cluster, and then nothing is left to do.
	if cluster == db.cluster() && cluster.DisarmCrashPoint(own) && db.crashed != "" {
		db.console.Kill(db.crashed)
	}
	return err
}

// recoverCrashed restarts the node that a crash fault took down.
func (db *DB) recoverCrashed() {
	node := db.crashed
	db.crashed = ""
	db.console.Recover(node)
	db.resolveOutcomes()
}

// resolveOutcomes asks the cluster about the transactions whose commit had no known outcome. It
// reports whether all are known now.
func (db *DB) resolveOutcomes() bool {
	cluster := db.cluster()
	return db.faults.Resolve(func(id uint64) fault.Outcome {
		switch outcome := cluster.Outcome(id); {
		case outcome == view.OutcomeCommitted,
			// A retry would repeat some of its writes.
			outcome == view.OutcomePartial:
			return fault.Committed
		case outcome == view.OutcomeAborted,
			// No node has a record of it, so it is presumed aborted.
			outcome == view.OutcomeUnknown && cluster.Counters().AllUp:
			return fault.Aborted
		}
		return fault.Unknown
	})
}

// runFaultCommand runs a command of package fault. FAULTS first lets a crashed node recover, if an
// outcome depends on that.
func (c *Conn) runFaultCommand(cmd *fault.Command) (conn.Result, *sqlerr.Error) {
	db := c.db
	for cmd.Word == "FAULTS" && !db.resolveOutcomes() && db.crashed != "" && !db.isPaused() {
		db.unlock()
		err := c.Sleep(tickInterval)
		db.lock()
		if err != nil {
			return conn.Result{}, err
		}
	}
	rows, err := db.faults.Run(cmd)
	return TextTable(cmd.Columns(), rows), err
}
