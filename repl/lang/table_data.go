package lang

import "conclave/repl/lang/trait"

// dataRows are the statements for data and transactions.
var dataRows = []Row{
	{Form: "BEGIN [options]", Stmt: Begin{}, Does: Begins | Portable, Words: beginOptions,
		Text: "Begins a transaction in this session. Options, in any order: OPTIMISTIC (conflicts " +
			"are detected at COMMIT), PESSIMISTIC (each write locks its key) or LOCKING (each read does " +
			"too: two-phase locking that is rigorous, and so also strict); READ ONLY; ON node, to " +
			"choose the coordinator; AS OF ts, to read at a past timestamp; [ISOLATION] READ " +
			"COMMITTED, SNAPSHOT or SERIALIZABLE; PRIORITY HIGH, NORMAL or LOW, for lock queues and " +
			"deadlocks; RETRY, to keep the options and the age of this session's last aborted " +
			"transaction; other options, such as READ WRITE, override the kept ones. SET isolation and SET mode change the defaults.",
		Example: "BEGIN SERIALIZABLE ON n2; GET bob; COMMIT"},
	{Form: "GET key" + lockingForm, Stmt: Get{}, Does: Transactional | Steps | Portable, keys: ownKeys,
		Text: "Returns the value of a key, or reports that it has none. Outside a transaction it " +
			"runs in its own (autocommit). Inside one, FOR UPDATE first takes an exclusive lock on the " +
			"key and FOR SHARE a shared lock. Instead of waiting for the lock, NOWAIT fails with " +
			"LOCKED and SKIP LOCKED returns no value.",
		Example: "PUT bob 10; GET bob => 10"},
	{Form: "PUT key value", Stmt: Put{}, Does: Transactional | Alters | Steps | Portable, keys: ownKeys,
		Text: "Writes a value. Inside a transaction the write becomes visible to others at " +
			"COMMIT; outside one it commits immediately. Quote a value that contains white space.",
		Example: `PUT bob "10 coins"`},
	{Form: "DELETE key", Also: "DEL", Stmt: Delete{}, Does: Transactional | Alters | Steps | Portable, keys: ownKeys,
		Text:    "Deletes a key. DEL is a synonym.",
		Example: "PUT bob 10; DELETE bob; GET bob => NIL"},
	{Form: "SCAN [from [to]] [LIMIT n]" + lockingForm + "\nSCAN PREFIX p [LIMIT n]" + lockingForm,
		Stmt: Scan{}, Does: Transactional | Steps | Portable, keys: ownKeys,
		Text: "Returns, in key order, the pairs with from <= key < to, or those whose key starts " +
			"with p. LIMIT returns only the first n. FOR UPDATE and FOR SHARE lock each returned key, " +
			"as in GET. SKIP LOCKED skips keys that are locked; with LIMIT 1 under READ COMMITTED this " +
			"implements a job queue.",
		Example: "PUT ann 5; PUT bob 10; SCAN a j LIMIT 10 => ann=5 bob=10"},
	{Form: "CPUT key expected new", Stmt: CPut{}, Does: Transactional | Alters | Steps | Portable, keys: ownKeys,
		Text: "Conditional put (compare-and-swap): writes the new value only if the key has the " +
			"expected value, and otherwise fails with CONDITION_FAILED. NIL in either position means " +
			"no value. Returns the new value.",
		Example: "CPUT bob NIL 10 => 10"},
	{Form: "INCR key [by]", Stmt: Incr{}, Does: Transactional | Alters | Steps | Portable, keys: ownKeys,
		Text: "Adds `by` (default 1) to a 64-bit integer and returns the sum. A missing key " +
			"counts as 0.",
		Example: "INCR bob -3 => -3"},
	{Form: "LOCK key [SHARED] [NOWAIT]", Stmt: Lock{}, Does: Transactional | Steps | Portable, keys: ownKeys,
		Text: "Takes an exclusive lock on a key, waiting if another transaction holds it. The " +
			"lock is held until the transaction ends. A SHARED lock can have many holders and blocks " +
			"writers. NOWAIT fails with LOCKED instead of waiting.",
		Example: "BEGIN; LOCK bob; LOCKS => ROWS 1"},
	{Form: "COMMIT [AND CHAIN]", Stmt: Commit{}, Does: Ends | Steps | Portable | trait.ClosesTxn,
		Text: "Commits the transaction atomically: all of its writes take effect on every node, " +
			"or none do. By default it uses one phase if all keys are in one range, two phases otherwise, and " +
			"none if nothing was written. There is no one-phase commit with SET one-phase off, timestamps local " +
			"or truetime, or a placed oracle. SET protocol selects another commit protocol: none is not atomic, " +
			"nor is three-phase in a partition. " +
			"AND CHAIN then begins a transaction with the same options. An error such as NOT_INTEGER undoes " +
			"only its own statement, so COMMIT commits the others, and warns of a write that has failed. In the " +
			"postgres dialect, every error aborts the transaction instead.",
		Example: "BEGIN; PUT bob 3; PUT zoe 9; COMMIT => COMMITTED"},
	{Form: "ROLLBACK [AND CHAIN]", Also: "ABORT", Stmt: Rollback{}, Does: Steps | Portable | trait.ClosesTxn,
		Text: "Ends the transaction and discards its writes. It also cancels a waiting statement. " +
			"ABORT is a synonym.",
		Example: "BEGIN; PUT bob 3; ROLLBACK; GET bob => NIL"},
	{Form: "USE session [ON node]", Stmt: Use{}, Does: Inspects | trait.KeepsLastResult | Portable,
		Text: "Makes a session the current one, which runs all lines without a prefix. ON sets " +
			"the node that coordinates its transactions. `alice:` alone means USE alice; `alice: GET " +
			"bob` runs one line in that session.",
		Example: "USE alice ON n2; PUT bob 10"},
	{Form: "AWAIT session", Stmt: Await{}, Does: trait.KeepsLastResult | trait.OrdersEvents | Portable,
		Text: "Advances virtual time until the session stops waiting, or until a minute passes " +
			"without progress.",
		Example: "alice: BEGIN; LOCK bob; carol: PUT bob 1; AWAIT carol => WAITING"},
	{Form: "SAVEPOINT name", Stmt: Savepoint{}, Does: Transactional | Portable, keys: ownKeys,
		Text: "Marks the current state of the transaction's writes for ROLLBACK TO. Reusing a " +
			"name hides the older savepoint. No message is sent.",
		Example: "BEGIN; PUT bob 1; SAVEPOINT s; PUT bob 2; ROLLBACK TO s\nGET bob => 1"},
	{Form: "ROLLBACK TO [SAVEPOINT] name", Stmt: RollbackTo{}, Does: Transactional | Portable, keys: ownKeys,
		Text: "Undoes the writes made since the savepoint and discards later savepoints. The " +
			"transaction stays open and keeps the savepoint and its read set. It also keeps its locks, " +
			"except that the postgres dialect releases those taken since the savepoint. A transaction " +
			"that an error has aborted stays aborted, except that the postgres dialect recovers from errors " +
			"such as NOT_INTEGER.",
		Example: "BEGIN; SAVEPOINT s; PUT bob 2; ROLLBACK TO s; GET bob => NIL"},
	{Form: "RELEASE [SAVEPOINT] name", Stmt: Release{}, Does: Transactional | Portable, keys: ownKeys,
		Text:    "Discards a savepoint and all later ones. The writes are kept.",
		Example: "BEGIN; SAVEPOINT s; PUT bob 2; RELEASE s; GET bob => 2"},
	{Form: "PREPARE name", Stmt: Prepare{}, Does: Ends | Steps | trait.ClosesTxn,
		Text: "Runs the first phase of two-phase commit and detaches the transaction from the " +
			"session, like a prepared transaction in XA and PostgreSQL. It holds its keys, across " +
			"crashes, until COMMIT PREPARED or ROLLBACK PREPARED. A single no vote aborts it, " +
			"as in COMMIT.",
		Example: "BEGIN; PUT bob 3; PREPARE pay; STATUS => INDOUBT; WHY"},
	{Form: "COMMIT PREPARED name", Stmt: CommitPrepared{}, Does: Ends | Steps,
		Text: "Commits a prepared transaction. Any session can run it while the transaction's " +
			"coordinator is up.",
		Example: "BEGIN; PUT bob 3; PREPARE pay; admin: COMMIT PREPARED pay"},
	{Form: "ROLLBACK PREPARED name", Stmt: RollbackPrepared{}, Does: Ends | Steps,
		Text:    "Rolls back a prepared transaction and releases its keys. Any session can run it.",
		Example: "BEGIN; PUT bob 3; PREPARE pay; admin: ROLLBACK PREPARED pay"},
	{Form: "PREPARED", Stmt: Prepared{}, Does: Inspects,
		Text:    "Lists the prepared transactions of all coordinators that are up.",
		Example: "BEGIN; PUT bob 3; PREPARE pay; PREPARED => name=pay txn=T1"},
	{Form: "MGET key ...", Stmt: MGet{}, Does: Transactional | Steps | Portable, keys: ownKeys,
		Text: "Reads several keys in one transaction. Returns the pairs that exist, " +
			"in argument order.",
		Example: "PUT ann 5; PUT zoe 9; MGET zoe bob ann => zoe=9 ann=5"},
	{Form: "MSET key value [key value ...]", Stmt: MSet{},
		Does: Transactional | Alters | Steps | Portable, keys: ownKeys,
		Text:    "Writes several keys atomically, except under protocol none.",
		Example: "MSET ann 5 zoe 9; SCAN => ann=5 zoe=9"},
	{Form: "EXISTS key ...", Stmt: Exists{}, Does: Transactional | Steps | Portable, keys: ownKeys,
		Text:    "Returns how many of the given keys have a value.",
		Example: "PUT bob 10; EXISTS bob => 1"},
}

// faultRows are the statements that inject faults and recover from them.
var faultRows = []Row{
	{Form: "KILL ALL|COORDINATOR|node ... [AT point [n]]", Stmt: Kill{}, Does: Steps | trait.CrashesNode,
		Text: "Crashes each node now, or the next (nth) time it reaches a crash point; HELP POINTS " +
			"lists them. COORDINATOR means the coordinator of this session's last transaction. NODES " +
			"shows the armed crash points, also for nodes that are down. Messages sent before the " +
			"crash are still delivered. Here and elsewhere, n2 can be written 2, node 2, node2 or " +
			"node-2, unless that means a count or a session.",
		Example: "KILL n3 AT vote.sent; BEGIN; PUT bob 1; PUT zoe 2; COMMIT; NODES"},
	{Form: "KILL LEADER [key | RANGE range] [AT point [n]]", Stmt: KillLeader{}, Does: Steps | trait.CrashesNode,
		Text:    "Crashes the node that is currently the leader of the key's range, or of the only range.",
		Example: "CLUSTER REPLICAS 3; PUT zoe 1; KILL LEADER zoe; GET zoe => 1"},
	{Form: "KILL CLEAR", Stmt: KillClear{}, Does: trait.Repairs,
		Text:    "Disarms all crash points.",
		Example: "KILL n3 AT vote.sent; KILL CLEAR"},
	{Form: "RECOVER node ... | ALL", Stmt: Recover{}, Does: trait.ChangesDisk | trait.AdminOp | Steps | trait.Repairs,
		Text: "Restarts crashed nodes. " +
			"Each replays its write-ahead log and tries to resolve its in-doubt transactions. The reply says " +
			"what each has found, and WHY node explains it.",
		Example: "KILL n3; RECOVER n3; NODES"},
	{Form: "PARTITION n1 [n2 ...] | ...", Stmt: Partition{}, Does: Steps | trait.Partitions,
		Text: "Partitions the network into the given groups; the nodes that are not listed form " +
			"one more group. Put white space around the |.",
		Example: "PARTITION n1 | n2 n3; PUT bob 10; HEAL"},
	{Form: "HEAL", Stmt: Heal{}, Does: trait.AdminOp | Steps | trait.Repairs,
		Text:    "Removes all network faults: partitions, drops, duplicates and delays.",
		Example: "DROP n1 n2 3; HEAL"},
	{Form: "DROP from to [n]\nDROP message", Stmt: Drop{}, Does: Steps | trait.DisturbsMessages,
		Text: "Drops the next n messages (default 1) from one node to another, or one message " +
			"listed by MESSAGES. The first transaction of the example loses a PREPARE. The second pauses " +
			"once its coordinator has decided, and loses the COMMIT message, so n3 stays in doubt.",
		Example: "DROP n1 n3; BEGIN; PUT bob 1; PUT zoe 2; COMMIT => ERROR UNAVAILABLE\n" +
			"BEGIN; PUT bob 1; PUT zoe 2\n" +
			"BREAK decision.logged; COMMIT => WAITING\n" +
			"DROP n1 n3; BREAK CLEAR; RUN\n" +
			"NODES => node=n3 indoubt=1"},
	{Form: "DUP from to [n]\nDUP message", Stmt: Dup{}, Does: Steps | trait.DisturbsMessages,
		Text: "Duplicates the next n messages (default 1) from one node to another, or one " +
			"message listed by MESSAGES.",
		Example: "DUP n1 n3; BEGIN; PUT bob 1; PUT zoe 2; COMMIT => COMMITTED"},
	{Form: "DELIVER message", Stmt: Deliver{}, Does: trait.OrdersEvents | Steps | trait.ReordersMessages,
		Text:    "Delivers a message listed by MESSAGES ahead of all others.",
		Example: "AUTO OFF; PUT bob 10; MESSAGES; DELIVER m1"},
	{Form: "DELAY from to duration", Stmt: Delay{}, Does: trait.OrdersEvents | trait.DisturbsMessages,
		Text:    "Adds a delay to every message from one node to another; 0 removes it.",
		Example: "DELAY n1 n3 50ms; PUT zoe 10"},
	{Form: "LATENCY min [max]", Stmt: Latency{}, Does: trait.OrdersEvents | trait.DisturbsMessages,
		Text: "Sets the message latency between all nodes. With max, each message takes a random " +
			"time between min and max, determined by the seed.",
		Example: "LATENCY 1ms 5ms; PUT zoe 10"},
	{Form: "CLOCK node [OFFSET duration] [RATE n%]", Stmt: Clock{}, Does: trait.OrdersEvents | trait.SkewsClock,
		Text: "Sets a node's clock wrong, until RESET. OFFSET, -1s or more, puts it ahead of true " +
			"time; that matters unless SET timestamps is oracle. RATE, from 1% to 1000%, is the speed " +
			"of its leader leases and Raft timers.",
		Example: "SET timestamps local; CLOCK n1 OFFSET 5ms\n" +
			"PUT bob 1; USE c ON n2; GET bob => NIL"},
	{Form: "VOTE node {NO [reason] | YES}", Stmt: Vote{}, Does: trait.ForcesOutcome,
		Text: "NO makes a node refuse its next commit request, whose client gets CONFLICT. A node " +
			"that has voted yes on a transaction keeps that vote. NODES shows an armed no vote, and " +
			"YES disarms it. The error, WHY and the diagrams show the reason, of at most 60 characters.",
		Example: "VOTE n3 NO \"sold out\"; MSET bob 1 zoe 2 => ERROR CONFLICT"},
	{Form: "DISK node FULL|FAIL|OK", Stmt: Disk{}, Does: trait.ChangesDisk | Steps | trait.DamagesDisk,
		Text: "Injects a disk fault: FULL rejects new writes but not decisions, FAIL makes syncs fail, and OK " +
			"clears the fault. With replicas, a leader whose disk is full hands over to another replica if it can.",
		Example: "DISK n2 FULL; PUT joe 1 => ERROR UNAVAILABLE"},
	{Form: "CORRUPT node lsn", Stmt: Corrupt{}, Does: trait.ChangesDisk | trait.DamagesDisk,
		Text: "Flips a bit in one record of a node's log; the next RECOVER detects it. WAL shows " +
			"the LSNs.",
		Example: "PUT bob 1; PUT bob 2\nKILL n1; CORRUPT n1 1; RECOVER n1 => ERROR CORRUPT"},
	{Form: "CHECKPOINT [node]", Stmt: Checkpoint{}, Does: Steps | trait.TruncatesLog,
		Text:    "Writes a checkpoint on one node, or on all, and truncates the log before it.",
		Example: "PUT bob 1; CHECKPOINT n1; WAL n1 => ROWS 0"},
	{Form: "RESOLVE txn COMMIT|ABORT ON node", Stmt: Resolve{}, Does: Steps | trait.ForcesOutcome,
		Text: "Makes a heuristic decision for a transaction that is in doubt on a node. CHECK " +
			"reports `heuristic` if the real decision differs.",
		Example: "BEGIN ON n3; PUT bob 3; PUT joe 9; KILL n3 AT votes.in\nCOMMIT => ERROR " +
			"OUTCOME_UNKNOWN; RESOLVE T1 ABORT ON n1"},
}
