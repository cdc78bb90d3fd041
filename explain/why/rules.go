package why

import (
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// This file has the rules with which an account ends. A rule without a premise holds in every configuration.

// The sets of protocols in premises.
var (
	coordinatorDecides = []protocol.ID{protocol.TwoPhase, protocol.Basic, protocol.PresumedNothing}
	threePhase         = []protocol.ID{protocol.ThreePhase}
	twoPhases          = slices.Concat(coordinatorDecides, []protocol.ID{protocol.Anchored, protocol.Percolator})
	voting             = slices.Concat(twoPhases, threePhase)
	askPeers           = slices.Concat(coordinatorDecides, threePhase)
)

// The sets of modes, levels, policies and timestamp sources in premises.
var (
	multiversion = []string{view.ModeOptimistic, view.ModePessimistic}
	locking      = []string{view.ModeLocking}

	readCommitted = []engine.Isolation{engine.ReadCommitted}
	oneSnapshot   = []engine.Isolation{engine.Snapshot, engine.Serializable}
	serializable  = []engine.Isolation{engine.Serializable}

	waitDie   = []engine.DeadlockPolicy{engine.WaitDie}
	woundWait = []engine.DeadlockPolicy{engine.WoundWait}

	clocks = []engine.TimestampSource{engine.LocalClocks, engine.HybridClocks, engine.TrueTime}
	// Under a causal source, a timestamp exceeds those of the nodes from which a message has arrived (rule K4).
	causal = []engine.TimestampSource{engine.Oracle, engine.HybridClocks, engine.TrueTime}
)

// The rules of two-phase commit.
var (
	ruleTwoPhase = &rule{
		text:    "A transaction commits only if every participant votes yes (two-phase commit).",
		lesson:  "two-phase",
		premise: premise{protocols: voting},
	}
	ruleNoVote = &rule{
		text:    "One no vote aborts the transaction on every site (unilateral abort).",
		lesson:  "two-phase",
		premise: premise{protocols: voting},
	}
	ruleTimeout = &rule{
		text:    "Until it has decided, a coordinator may abort if a reply is missing (timeout action).",
		lesson:  "lost-messages",
		premise: premise{protocols: twoPhases},
		otherwise: &rule{
			text:    "Until it has sent PRECOMMIT, a coordinator may abort if a reply is missing (timeout action).",
			lesson:  "lost-messages",
			premise: premise{protocols: threePhase},
		},
	}
	ruleUnreachable = &rule{
		text:    "Until it has decided, a coordinator may abort if a node that it needs is down (unilateral abort).",
		lesson:  "lost-messages",
		premise: premise{protocols: twoPhases},
		otherwise: &rule{
			text:    "Until it has sent PRECOMMIT, a coordinator may abort if a node that it needs is down (unilateral abort).",
			lesson:  "lost-messages",
			premise: premise{protocols: threePhase},
		},
	}
	ruleUnilateralAbort = &rule{
		text:    "Until it has decided, a coordinator may abort, even if every vote is yes (unilateral abort).",
		lesson:  "two-phase",
		premise: premise{protocols: twoPhases},
		otherwise: &rule{
			text:    "Until it has sent PRECOMMIT, a coordinator may abort, even if every vote is yes (unilateral abort).",
			lesson:  "two-phase",
			premise: premise{protocols: threePhase},
		},
	}
	ruleRetransmission = &rule{
		text:    "A logged decision is final, and is resent until every participant has acknowledged it (commit point).",
		lesson:  "lost-messages",
		premise: premise{protocols: twoPhases},
		otherwise: &rule{
			text:    "A coordinator resends its logged decision until every participant has acknowledged it (commit point).",
			lesson:  "lost-messages",
			premise: premise{protocols: threePhase},
		},
	}
	ruleBlocking = &rule{
		text:    "A site that has voted yes may neither commit nor abort alone (the blocking problem).",
		lesson:  "in-doubt",
		premise: premise{protocols: coordinatorDecides},
	}
	ruleLoneAbort = &rule{
		text:   "Without the rule wait-before-abort, a site that has voted yes aborts alone once it is blocked (unilateral decision).",
		lesson: lessonOfMissingRules,
	}
	ruleLoneCommit = &rule{
		text:   "Without the rule wait-before-commit, a site that has voted yes commits alone once it is blocked (unilateral decision).",
		lesson: lessonOfMissingRules,
	}
	rulePresumedAbort = &rule{
		text:    "A transaction without a COMMIT record at its coordinator counts as aborted (presumed abort).",
		lesson:  "crash-table",
		premise: premise{protocols: []protocol.ID{protocol.TwoPhase}, unless: preparedByName},
		otherwise: &rule{
			text:    "A transaction with neither a COMMIT nor a PROMISED record at its coordinator counts as aborted (presumed abort).",
			lesson:  "crash-table",
			premise: premise{protocols: []protocol.ID{protocol.TwoPhase}},
			otherwise: &rule{
				text:    "A coordinator that finds no record of a transaction answers abort (the no-information case).",
				lesson:  "crash-table",
				premise: premise{protocols: []protocol.ID{protocol.PresumedNothing}},
			},
		},
	}
	ruleCoordinatorRecovery = &rule{
		text:    "A coordinator that restarts sends the decision in its log, and aborts if there is none (coordinator recovery).",
		lesson:  "crash-table",
		premise: premise{protocols: coordinatorDecides, unless: preparedByName},
		otherwise: &rule{
			text: "A coordinator that restarts sends the decision in its log, " +
				"and leaves it to the sites if there is none (coordinator recovery).",
			lesson:  "crash-table",
			premise: premise{protocols: threePhase},
			otherwise: &rule{
				text: "A coordinator that restarts sends the decision in its log; with only PROMISED there, " +
					"it waits for a client (coordinator recovery).",
				lesson:  "crash-table",
				premise: premise{protocols: coordinatorDecides},
			},
		},
	}
	ruleParticipantRecovery = &rule{
		text:    "A site that restarts in doubt must learn the outcome from another (participant recovery).",
		lesson:  "crash-table",
		premise: premise{protocols: voting},
	}
	ruleUnvotedPeer = &rule{
		text:    "A site that has not voted may abort, and then no site can commit (cooperative termination).",
		lesson:  "crash-table",
		premise: premise{protocols: askPeers},
	}
	ruleUnaskedPeer = &rule{
		text:      "Sites in doubt ask the others; one that has not voted aborts, and tells them (cooperative termination).",
		lesson:    "crash-table",
		premise:   premise{protocols: askPeers, unless: peersNotAsked},
		otherwise: ruleBlocking,
	}
	ruleInformedPeer = &rule{
		text:    "A site with no answer from the coordinator may learn the outcome from another site (cooperative termination).",
		lesson:  "crash-table",
		premise: premise{protocols: askPeers},
	}
	ruleIdempotence = &rule{
		text:   "A site that gets a message twice does the work only once (idempotence).",
		lesson: "lost-messages",
	}
	ruleHeuristic = &rule{
		text:   "An operator may decide for a site in doubt, and a wrong decision is not undone (heuristic decision).",
		lesson: "in-doubt",
	}
	ruleStableStorage = &rule{
		text:   "Every commit protocol assumes that a synced record is never lost (stable storage).",
		lesson: "torn-log",
	}
	rulePrepared = &rule{
		text:   "No timeout or restart ends a prepared transaction; only a client does (XA).",
		lesson: "promise",
	}
)

// The rules of the other protocols.
var (
	ruleOnePhase = &rule{
		text:    "A single participant needs no vote, and decides alone (one-phase commit).",
		lesson:  "one-phase",
		premise: premise{protocols: voting},
	}
	ruleUnknownOutcome = &rule{
		text:   "Without a reply, the sender of a request cannot tell whether it was carried out (unknown outcome).",
		lesson: "one-phase",
	}
	ruleNoProtocol = &rule{
		text:    "Without a vote, a part that has committed stays even if another fails (the atomic commit problem).",
		lesson:  "no-protocol",
		premise: premise{protocols: []protocol.ID{protocol.None}},
	}
	ruleNoVoting = &rule{
		text:    "Without a commit protocol, each participant decides for itself (the atomic commit problem).",
		lesson:  "no-protocol",
		premise: premise{protocols: []protocol.ID{protocol.None}},
	}
	ruleThreePhase = &rule{
		text:    "PRECOMMIT needs every yes vote; after it, a missing reply does not stop the commit (three-phase commit).",
		lesson:  "three-phase",
		premise: premise{protocols: threePhase},
	}
	ruleTermination = &rule{
		text:    "Sites without a coordinator commit if they reach a PRECOMMITTED one, and else abort (termination protocol).",
		lesson:  "three-phase",
		premise: premise{protocols: threePhase, unless: precommitIgnored},
		otherwise: &rule{
			text: "Sites without a coordinator commit if they reach a PRECOMMITTED one; " +
				"a site that has crashed counts only if all have (termination protocol).",
			lesson:  "three-phase",
			premise: premise{protocols: threePhase},
		},
	}
	ruleRestartedSite = &rule{
		text: "A site that crashed in doubt may not decide without the others and the coordinator: " +
			"any may have decided (termination protocol).",
		lesson:  "three-phase",
		premise: premise{protocols: threePhase},
	}
	ruleSplitBrain = &rule{
		text:    "Three-phase commit takes a silent site for crashed, so two sides can decide differently (split brain).",
		lesson:  "three-phase",
		premise: premise{protocols: threePhase},
	}
	rulePrimary = &rule{
		text:    "One lock is the primary: only its commit commits the transaction, and the other locks follow it (Percolator).",
		lesson:  "percolator",
		premise: premise{protocols: []protocol.ID{protocol.Percolator}},
	}
	ruleAnchor = &rule{
		text:    "The anchor range $anchor logs the decision in Raft, so it outlives the coordinator (transaction record).",
		lesson:  "replicas",
		premise: premise{protocols: []protocol.ID{protocol.Anchored}},
	}
	ruleUndecidedAnchor = &rule{
		text:    "The anchor range $anchor logs the decision, and may abort until it has one (transaction record).",
		lesson:  "replicas",
		premise: premise{protocols: []protocol.ID{protocol.Anchored}},
	}
	ruleQuorum = &rule{
		text:   "A range keeps working, and loses no committed entry, while most of its replicas are connected (quorum).",
		lesson: "replicas",
	}
	ruleNoQuorum = &rule{
		text:   "A range commits nothing without a majority of its replicas (quorum).",
		lesson: "minority",
	}
	ruleNoQuorumToRead = &rule{
		text:   "Unless it has a lease, a replica serves no read or lock without a majority, which may have newer data (quorum).",
		lesson: "minority",
	}
	ruleCommitWait = &rule{
		text: "No one learns of a commit until its coordinator is sure " +
			"that its timestamp has passed in true time (commit wait).",
		lesson:  "spanner",
		premise: premise{sources: []engine.TimestampSource{engine.TrueTime}},
	}
)

// The rules of concurrency control.
var (
	ruleFirstCommitter = &rule{
		text:    "Of two concurrent writers of a key, the first to commit succeeds and the other aborts (first committer wins).",
		lesson:  "conflict",
		premise: premise{modes: multiversion, levels: oneSnapshot},
	}
	ruleValidation = &rule{
		text:    "A serializable transaction that writes commits only if what it read is unchanged (read validation).",
		lesson:  "write-skew",
		premise: premise{levels: serializable},
	}
	rulePhantom = &rule{
		text: "A serializable transaction that writes commits only if the spans that it scanned are unchanged, " +
			"and have no new key (phantom).",
		lesson:  "write-skew",
		premise: premise{levels: serializable},
	}
	ruleUnlockedGap = &rule{
		text: "A scan locks the keys that it finds, but not the gaps; " +
			"only under SERIALIZABLE does COMMIT check those (phantom).",
		lesson:  "locking",
		premise: premise{modes: locking},
	}
	ruleSnapshot = &rule{
		text:   "A read returns the newest version at or below its snapshot (multiversion concurrency control).",
		lesson: "snapshot",
	}
	ruleNoDirtyRead = &rule{
		text:   "Until a write is committed, only its own transaction sees it (no dirty reads).",
		lesson: "snapshot",
	}
	ruleSavepoint = &rule{
		text: "ROLLBACK TO undoes the writes after its savepoint, and keeps those before it (partial rollback).",
	}
	ruleConditionalWrite = &rule{
		text:    "Only a write that depends on a read, such as INCR or CPUT, must find its key unchanged (read committed).",
		lesson:  "isolation",
		premise: premise{modes: multiversion, levels: readCommitted, sources: causal},
		otherwise: &rule{
			text: "A write that depends on a read, such as INCR or CPUT, must find its key unchanged; " +
				"any other is checked only against the clock (read committed).",
			lesson:  "isolation",
			premise: premise{modes: multiversion, levels: readCommitted},
		},
	}
	ruleDeadlock = &rule{
		text:    "A wait-for cycle never ends by itself, so one transaction in it is aborted (deadlock detection).",
		lesson:  "deadlock",
		premise: premise{policies: []engine.DeadlockPolicy{engine.DetectDeadlocks}},
	}
	rulePhantomDeadlock = &rule{
		text:    "Probes take time, so they can report a wait-for cycle that has ended meanwhile (phantom deadlock).",
		lesson:  "deadlock",
		premise: premise{policies: []engine.DeadlockPolicy{engine.DetectDeadlocks}},
	}
	ruleWaitDie = &rule{
		text: "A transaction that holds or needs a lock waits for a younger holder, " +
			"and aborts whenever it meets an older one; BEGIN RETRY keeps its age (wait-die).",
		lesson:  "locking",
		premise: premise{policies: waitDie},
	}
	ruleWoundWait = &rule{
		text: "A transaction that needs a lock aborts a younger holder, and waits for an older or a prepared one; " +
			"BEGIN RETRY keeps its age (wound-wait).",
		lesson:  "locking",
		premise: premise{policies: woundWait},
	}
	ruleLocking = &rule{
		text:    "A transaction keeps its locks until it ends, and conflicting requests wait (strict two-phase locking).",
		lesson:  "locking",
		premise: premise{modes: locking, unless: savepointUnlocks | lockTakenAway},
		otherwise: &rule{
			text:   "A request waits while another transaction has a conflicting lock or a prepared write on its key (lock conflict).",
			lesson: "locking",
		},
	}
	ruleLostLock = &rule{
		text: "Here a lock is only in one node's memory until the commit. " +
			"A transaction commits only if it still holds all its locks (two-phase locking).",
		lesson:  "locking",
		premise: premise{modes: locking},
		otherwise: &rule{
			text: "Here a lock is only in one node's memory until the commit. " +
				"A transaction that writes commits only if it still holds all its locks (lock validation).",
			lesson: "locking",
		},
	}
	ruleUncertainty = &rule{
		text:    "A version within max-offset of the snapshot may be older than the reader (uncertainty interval).",
		lesson:  "hlc",
		premise: premise{sources: []engine.TimestampSource{engine.HybridClocks}},
	}
	ruleClockSkew = &rule{
		text:    "A snapshot from a slow clock can be older than a commit that has already finished (clock skew).",
		lesson:  "skew",
		premise: premise{sources: clocks},
	}
	ruleReadAgain = &rule{
		text:    "After a wait a statement reads the newest version, on which SQL checks its WHERE again (read committed).",
		lesson:  "isolation",
		premise: premise{levels: readCommitted, sources: causal},
		otherwise: &rule{
			text:    "After a wait a statement reads at a new snapshot, on which SQL checks its WHERE again (read committed).",
			lesson:  "isolation",
			premise: premise{levels: readCommitted},
		},
	}
	ruleLockTimeout = &rule{
		text:   "A statement stops waiting for a lock after a set time (lock timeout).",
		lesson: "locking",
	}
	ruleLostCoordinator = &rule{
		text:    "Until its coordinator has asked for votes, a transaction exists only in memory (atomicity).",
		lesson:  "crash",
		premise: premise{protocols: []protocol.ID{protocol.TwoPhase, protocol.ThreePhase, protocol.Anchored, protocol.Percolator}},
		otherwise: &rule{
			text:   "Until its coordinator has begun to commit it, a transaction exists only in memory (atomicity).",
			lesson: "crash",
		},
	}
	ruleAvailability = &rule{
		text:   "A statement fails if it cannot reach a node that it needs (unavailability).",
		lesson: "partition",
	}
	ruleAtomicity = &rule{
		text:    "Writes are buffered until COMMIT, so an abort leaves nothing behind (atomicity).",
		lesson:  "transfer",
		premise: premise{protocols: voting},
		otherwise: &rule{
			text:   "Writes are buffered until COMMIT, so an abort before COMMIT leaves nothing behind (atomicity).",
			lesson: "transfer",
		},
	}
	ruleSkipLocked = &rule{
		text:   "With SKIP LOCKED, a read leaves out each key that it cannot lock at once (non-blocking read).",
		lesson: "locking",
	}
	ruleSharedLockCheck = &rule{
		text:    "A transaction with one snapshot can lock a key only if that key has not changed since (snapshot isolation).",
		lesson:  "conflict",
		premise: premise{modes: multiversion, levels: oneSnapshot},
	}
	ruleVersionOrder = &rule{
		text:    "A commit fails if a key has a version from a clock that is ahead of the coordinator's (clock skew).",
		lesson:  "skew",
		premise: premise{sources: clocks},
	}
	ruleLateCommit = &rule{
		text:    "A commit from a slow clock can get a timestamp below a snapshot that has already been read (clock skew).",
		lesson:  "skew",
		premise: premise{sources: clocks},
	}
	ruleLease = &rule{
		text: "A leader serves reads alone until its lease ends by its own clock, " +
			"so a slow clock allows a stale read (leader lease).",
		lesson: "stale-read",
	}
	ruleReadCommitted = &rule{
		text:    "Each statement reads the newest committed data, and COMMIT does not check a plain read again (read committed).",
		lesson:  "isolation",
		premise: premise{modes: multiversion, levels: readCommitted, sources: []engine.TimestampSource{engine.Oracle}},
		otherwise: &rule{
			text:    "Each statement reads at a new snapshot, and COMMIT does not check a plain read again (read committed).",
			lesson:  "isolation",
			premise: premise{modes: multiversion, levels: readCommitted},
		},
	}
	ruleSnapshotIsolation = &rule{
		text: "COMMIT checks only the keys that were written; " +
			"SERIALIZABLE also checks those that were read (snapshot isolation).",
		lesson:  "write-skew",
		premise: premise{modes: multiversion, levels: []engine.Isolation{engine.Snapshot}},
	}
	rulePhantomProblem = &rule{
		text: "A scan locks the keys that it finds, but not the gaps; " +
			"only under SERIALIZABLE does the mode LOCKING check those at COMMIT (phantom problem).",
		lesson:  "locking",
		premise: premise{modes: locking},
	}
)
