package lang

import "conclave/repl/lang/trait"

var sagaRows = []Row{
	{Form: "SAGA name [TIMEOUT duration]", Stmt: Saga{}, Does: Ends | Steps | Portable,
		Text: "Begins a saga in this session, or resumes the saga with that name, and returns the " +
			"number of completed steps. A saga that is stuck or undoing resumes its compensations. Its " +
			"state is stored in the key saga/NAME. With TIMEOUT, steps are retried through an outage " +
			"until that deadline, at which an unfinished saga expires: it is compensated, even if " +
			"its client has crashed, unless a step has no UNDO. Use TIMEOUT for a reservation. " +
			"See LESSON saga.",
		Example: "SAGA dinner => 0; DO PUT dish ann; SAGA END\n" +
			"SAGA trip TIMEOUT 30s; DO PUT seat ann UNDO DELETE seat\nADVANCE 30s; GET seat => NIL"},
	{Form: "SAGA END", Stmt: SagaEnd{}, Does: Ends | Steps | Portable,
		Text:    "Completes the saga and keeps all of its steps.",
		Example: "SAGA dinner; DO PUT dish ann; SAGA END => COMMITTED"},
	{Form: "SAGA CANCEL", Stmt: SagaCancel{}, Does: Ends | Steps | Portable,
		Text:    "Runs the compensations of the saga in reverse order and ends it.",
		Example: "SAGA dinner; DO PUT dish ann UNDO DELETE dish\nSAGA CANCEL => ROLLEDBACK"},
	{Form: "DO writes [UNDO writes]", Stmt: Do{}, Does: Ends | Steps | Portable,
		Text: "Runs one saga step as a transaction that commits immediately; UNDO is its " +
			"compensation. Writes of one key, such as PUT and INCR, are joined by &. If the step fails, " +
			"the earlier steps are compensated. After a step without UNDO the saga can only go forward.",
		Example: "SAGA pay; DO INCR ann -3 & INCR fee UNDO INCR ann 3 & INCR fee -1"},
	{Form: "SAGAS", Stmt: Sagas{}, Does: Inspects | Portable,
		Text: "Lists the sagas with their state (open, undoing, stuck, done or undone), number of " +
			"completed steps and owning session, and any deadline.",
		Example: "SAGA dinner; SAGAS => saga=dinner state=open"},
	{Form: "CHANGES [FROM ts] [PREFIX p] [LIMIT n]", Stmt: Changes{}, Does: Inspects,
		Text: "Shows the change feed: the committed writes in timestamp order, with old and new " +
			"values. It stops before the first undecided transaction.",
		Example: "PUT bob 1; PUT bob 2; CHANGES => old=1 new=2"},
	{Form: "WHEN name PREFIX p [RESUME | FROM NOW] DO writes [ELSE writes]\nWHEN name OFF", Stmt: When{},
		Text: "Starts a service that processes each later change under the prefix exactly once, " +
			"if commits are atomic. In the writes, {key} (without the prefix), {value} and {old} are replaced by those of the " +
			"change. If the writes fail, the ELSE writes run instead. The consumer offset is stored in " +
			"the key when/NAME, with the first reaction or, with RESUME or --data, at once. A service that is declared " +
			"again, after OFF or a restart with --data, continues where it ended, unless it has FROM NOW. " +
			"OFF removes the service.",
		Example: "WHEN copy PREFIX in/ DO PUT out/{key} {value}\nPUT in/a 1; GET out/a => 1"},
	{Form: "WHENS", Stmt: Whens{}, Does: Inspects,
		Text: "Lists the services with their state (running, " +
			"waiting or stopped) and consumer offset.",
		Example: "WHEN count PREFIX in/ DO INCR n; WHENS => name=count"},
	{Form: "KILL session", Stmt: KillClient{}, Does: trait.CrashesClient,
		Text: "Crashes the client of a session. Its open transaction keeps its locks until the " +
			"keepalive expires. The session's next statement comes from a new client. If the name is " +
			"that of a service, the service stops. On a server, it ends the terminal of that name, and rolls its " +
			"transaction back at once.",
		Example: "alice: BEGIN; LOCK bob; KILL alice; LOCKS => ROWS 1"},
	{Form: "RECOVER service", Stmt: RecoverService{}, Does: Steps | trait.Repairs,
		Text:    "Restarts a service from its consumer offset.",
		Example: "WHEN count PREFIX in/ DO INCR n; KILL count; RECOVER count"},
	{Form: "ENLIST participant operation [payload]", Stmt: Enlist{},
		Does: Transactional | trait.OutsideEffect | Portable,
		Text: "Adds a gRPC service to the open transaction. COMMIT then runs two-phase commit with " +
			"it: Prepare carries the operation and the payload, and a no vote fails the COMMIT. It " +
			"needs conclave-stores --participant NAME=ADDRESS; see docs/reference/participants.md.",
		Example: "BEGIN; PUT order 7; ENLIST stock reserve item-7; COMMIT"},
	{Form: "UNACKNOWLEDGED", Stmt: Unacknowledged{}, Does: Inspects | Unsaved | Portable,
		Text: "Lists the participants of ENLIST that have not acknowledged their Commit or Rollback " +
			"yet. The coordinator repeats those calls in the background.",
		Example: "BEGIN; ENLIST stock reserve item-7; COMMIT; UNACKNOWLEDGED"},
}
