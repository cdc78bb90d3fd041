package session

import (
	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session/internal/admin"
	"conclave/repl/session/internal/background"
	"conclave/repl/session/internal/inspect"
	"conclave/repl/session/internal/stmt"
)

// handler runs a statement: it fills in call.Result, or returns an error. checkAllowed has already
// accepted the statement.
type handler func(s *Sessions, call *callState, st lang.Stmt) *Error

// binding pairs a kind of statement, given by its zero value, with its handler.
type binding struct {
	kind lang.Stmt
	run  handler
}

// handlers has the handler of every statement but the data statements of OpOf. It is filled by init
// because SOURCE and others dispatch statements themselves, which would be an initialization cycle.
var handlers = map[*lang.Row]handler{}

func init() {
	for _, row := range lang.Rows() {
		if row.Group == lang.GroupSQL {
			handlers[row] = handleSQL
		}
	}
	for _, b := range bindings() {
		handlers[lang.RowOf(b.kind)] = b.run
	}
}

// bindings lists the handlers. The adapters on, onAdmin and so on infer the kind of statement from
// a handler's parameter, and supply the receiver that its package needs.
func bindings() []binding {
	type (
		adm = admin.Admin
		ins = inspect.Inspector
		run = background.Runner
	)
	return []binding{
		// Transactions and data.
		on(handleBegin), on(handleCommit), on(handleRollback), on(handleSetTransaction),
		on(handlePrepare), on(handleCommitPrepared), on(handleRollbackPrepared),
		on(handleMGet), on(handleExists), on(handleMSet), on(handleImport), on(handlePlay),

		// External participants.
		on(handleEnlist), on(handleUnacknowledged),

		on(handleTables), // the other statements of SQL go to handleSQL

		// Sessions and scripts.
		on(handleUse), on(handleAwait), on(handleKillClient), on(handleExpect), on(handleSource),
		on(handleLesson), on(handleBack), on(handleSave), on(handleSay), on(handlePause),
		on(handleBackup),
		on(handleTiming), on(handleHelpOn), on(handleDashboard), on(handleQuit), on(handleAsk),
		on(handleExerciseList), on(handleExercise), on(handleExerciseOff),
		on(handleScore), onInspect((*ins).History),

		// Background work.
		on(handleAfter), on(handleAfterList), on(handleAfterClear), on(handleLoad),
		{lang.Saga{}, handleSaga}, {lang.Do{}, handleSaga},
		{lang.SagaEnd{}, handleSaga}, {lang.SagaCancel{}, handleSaga},
		onJobs((*run).When), onJobs((*run).RecoverService), onJobs((*run).StepSaga),
		onJobs((*run).ListSagas), onJobs((*run).ListServices),

		// The cluster and its settings.
		on(handleCluster), on(handleReset), on(handleSpread), on(handleSet), on(handleShow), on(handleLatency),
		onAdmin((*adm).Split), onAdmin((*adm).Checkpoint),
		onAdminOp((*adm).Lead), onAdminOp((*adm).Move), onAdmin((*adm).Logs),
		on(handleAddNode), onAdminOp((*adm).Rebalance), onAdminOp((*adm).RemoveNode),
		onAdmin((*adm).Place), onInspect((*ins).Routes),

		// Fault injection.
		on(handleKill), onAdmin((*adm).KillLeader), onAdmin((*adm).KillClear),
		onAdmin((*adm).Disk), onAdmin((*adm).Corrupt), onAdmin((*adm).Resolve),
		onAdmin((*adm).Partition), onAdmin((*adm).Drop), onAdmin((*adm).Dup),
		onAdmin((*adm).Deliver), onAdmin((*adm).Delay), onAdmin((*adm).Clock),
		onAdminOp((*adm).Recover), onAdminOp((*adm).Heal), onAdmin((*adm).Vote),

		// Virtual time.
		onAdmin((*adm).Auto), onAdmin((*adm).Break), onAdmin((*adm).BreakClear),
		orPlayStep(onAdmin((*adm).Step)), orPlayStep(onAdmin((*adm).StepPoint)),
		onAdmin((*adm).StepTimer),
		onAdmin((*adm).Run),
		onAdmin((*adm).Advance),

		// Inspection.
		onInspect((*ins).Nodes), onInspect((*ins).Txns), onInspect((*ins).Locks),
		on(handleVersions), onInspect((*ins).Wal), onInspect((*ins).Ranges),
		onInspect((*ins).Replicas), onInspect((*ins).Messages), onInspect((*ins).Stats),
		onInspect((*ins).Trace), onInspect((*ins).Prepared), onInspect((*ins).Status),
		onInspect((*ins).Changes), onInspect((*ins).Check), on(handleInvariant),
		onInspect((*ins).Diagram), onInspect((*ins).Raft), on(handleWhy),
		onInspect((*ins).Clocks), onInspect((*ins).Timeline),

		// Analyses on scratch clusters.
		onAnalyzer(analyzer.explore), onAnalyzer(analyzer.compare), onAnalyzer(analyzer.schedule),
	}
}

// on binds a handler to the statement type S.
func on[S lang.Stmt](run func(*Sessions, *callState, S) *Error) binding {
	var kind S
	return binding{kind, func(s *Sessions, call *callState,
		st lang.Stmt) *Error {
		return run(s, call, st.(S))
	}}
}

func onAdmin[S lang.Stmt](run func(*admin.Admin, *stmt.Call, S) *Error) binding {
	return on(func(s *Sessions, call *callState, st S) *Error {
		return run(&s.admin, call.shared(), st)
	})
}

// onAdminOp binds a method that submits an admin operation. The statement waits for its ticket.
func onAdminOp[S lang.Stmt](submit func(*admin.Admin, S) *engine.Ticket) binding {
	return on(func(s *Sessions, call *callState, st S) *Error {
		before := s.admin.Nodes()
		ticket := clusterTicket{submit(&s.admin, st)}
		err := s.submit(call, ticket)
		if w := s.waiting[ticket]; w != nil {
			w.nodesBefore = before
		} else {
			s.admin.ReportChanges(&call.Result, err, before)
		}
		return err
	})
}

func onInspect[S lang.Stmt](run func(*inspect.Inspector, *stmt.Call, S) *Error) binding {
	return on(func(s *Sessions, call *callState, st S) *Error {
		return run(s.inspector(), call.shared(), st)
	})
}

func onJobs[S lang.Stmt](run func(*background.Runner, *stmt.Call, S) *Error) binding {
	return on(func(s *Sessions, call *callState, st S) *Error {
		return run(s.jobs, call.shared(), st)
	})
}

func onAnalyzer[S lang.Stmt](run func(analyzer, *stmt.Call, S) *Error) binding {
	return on(func(s *Sessions, call *callState, st S) *Error {
		invariants, _ := s.usersInvariants()
		an := analyzer{
			config: s.config, settings: s.chosenSettings(), topology: s.origin.Topology, invariants: invariants,
			cancelled: s.cancelled, savedScript: s.savedScript, counterexample: &s.counterexample,
		}
		return run(an, call.shared(), st)
	})
}

// shared returns the call as the handlers of other packages take it.
func (call *callState) shared() *stmt.Call {
	call.Client = &call.client.Client
	return &call.Call
}

// inspector returns the receiver for the inspection statements, such as NODES and CHECK.
func (s *Sessions) inspector() *inspect.Inspector {
	return &inspect.Inspector{
		Cancelled: func() bool { return s.cancelled() && s.interrupt.running.Load() }, // not for Look
		Cluster:   s.cluster, Store: s.store, Records: s.records(), Journal: &s.journal,
		Owner: s.Owner, TxnNames: s.txnName, WriteFile: s.config.writeFile, HiddenPrefix: s.enlisted.keyPrefix(),
		LatestTxn: s.owners.latest(), UseGCPolicy: s.config.Tooling.UseGCPolicy,
	}
}
