package lang

// dataRows are a transaction, and what is done in it.
var dataRows = []Row{
	{Form: "BEGIN [options]", Stmt: Begin{}, Does: Begins | Portable, Words: beginOptions,
		Text: "Begins a transaction in this session. The options, in any order: OPTIMISTIC " +
			"(conflicts are found at COMMIT) or PESSIMISTIC (writes lock at once); READ ONLY; " +
			"ON node, which then coordinates; AS OF ts, to read the past; [ISOLATION] READ " +
			"COMMITTED, SNAPSHOT or SERIALIZABLE. SET isolation and SET mode change what is " +
			"taken if nothing is said.",
		Example: "BEGIN SERIALIZABLE ON n2; GET bob; COMMIT"},
	{Form: "GET key" + lockingForm, Stmt: Get{}, Does: Works | Steps | Portable,
		Text: "Answers the value of a key, or that it has none. Outside a transaction it is a " +
			"transaction by itself. In one, FOR UPDATE first takes the exclusive lock of the key, and " +
			"FOR SHARE the shared one. Where that would wait, NOWAIT answers LOCKED, and SKIP LOCKED " +
			"no value.",
		Example: "PUT bob 10; GET bob => 10"},
	{Form: "PUT key value", Stmt: Put{}, Does: Works | Alters | Steps | Portable,
		Text: "Writes a value. In a transaction others see it after COMMIT; outside one it " +
			"commits at once. A value with white space needs quotes.",
		Example: `PUT bob "10 coins"`},
	{Form: "DELETE key", Also: "DEL", Stmt: Delete{}, Does: Works | Alters | Steps | Portable,
		Text:    "Removes the value of a key. DEL is the same.",
		Example: "PUT bob 10; DELETE bob; GET bob => NIL"},
	{Form: "SCAN [from [to]] [LIMIT n]" + lockingForm + "\nSCAN PREFIX p [LIMIT n]" + lockingForm,
		Stmt: Scan{}, Does: Works | Steps | Portable,
		Text: "Answers all pairs with from <= key < to, or those whose key begins with p, in " +
			"key order; with LIMIT the first n of them. FOR UPDATE and FOR SHARE lock each key that is " +
			"returned, as in GET. SKIP LOCKED leaves out the keys that it would wait for: with LIMIT 1, " +
			"under READ COMMITTED, that is a job queue.",
		Example: "PUT ann 5; PUT bob 10; SCAN a j LIMIT 10 => ann=5 bob=10"},
	{Form: "CPUT key expected new", Stmt: CPut{}, Does: Works | Alters | Steps | Portable,
		Text: "Writes the new value only if the key has the expected one; if not, the error is " +
			"CONDITION_FAILED. NIL on either side stands for no value. Answers the new value.",
		Example: "CPUT bob NIL 10 => 10"},
	{Form: "INCR key [by]", Stmt: Incr{}, Does: Works | Alters | Steps | Portable,
		Text: "Adds to a 64-bit whole number, writes the sum and answers it. No value counts as " +
			"0; if `by` is left out, 1 is added.",
		Example: "INCR bob -3 => -3"},
	{Form: "LOCK key [SHARED] [NOWAIT]", Stmt: Lock{}, Does: Works | Steps | Portable,
		Text: "Takes the exclusive lock on a key now, and waits for it if another transaction " +
			"has it. It is held until the transaction ends. Many can have a SHARED lock at once; it " +
			"keeps writers out. NOWAIT answers LOCKED instead of waiting.",
		Example: "BEGIN; LOCK bob; LOCKS => ROWS 1"},
	{Form: "COMMIT", Stmt: Commit{}, Does: Ends | Steps | Portable,
		Text: "Ends the transaction: all of its writes happen, on every node, or none. It takes " +
			"one phase if all keys are in one range, two otherwise, none if nothing was written. " +
			"SET protocol chooses another way.",
		Example: "BEGIN; PUT bob 3; PUT zoe 9; COMMIT => COMMITTED"},
	{Form: "ROLLBACK", Also: "ABORT", Stmt: Rollback{}, Does: Steps | Portable,
		Text: "Ends the transaction, which has changed nothing. Also ends a wait. ABORT is the " +
			"same.",
		Example: "BEGIN; PUT bob 3; ROLLBACK; GET bob => NIL"},
	{Form: "USE session [ON node]", Stmt: Use{}, Does: Looks | Aside | Portable,
		Text: "Makes a session the current one, which runs all lines without a prefix; ON says " +
			"which node coordinates for it. `alice:` alone is USE alice, and `alice: GET bob` " +
			"runs one line there.",
		Example: "USE alice ON n2; PUT bob 10"},
	{Form: "AWAIT session", Stmt: Await{}, Does: Aside | Orders | Portable,
		Text: "Lets time run until that session no longer waits, or a virtual minute changed " +
			"nothing.",
		Example: "alice: BEGIN; LOCK bob; carol: PUT bob 1; AWAIT carol => WAITING"},
	{Form: "SAVEPOINT name", Stmt: Savepoint{}, Does: Works | Portable,
		Text: "Gives a name to the writes of the transaction as they stand, for ROLLBACK TO. A name " +
			"used again hides the older one. It costs no message.",
		Example: "BEGIN; PUT bob 1; SAVEPOINT s; PUT bob 2; ROLLBACK TO s\nGET bob => 1"},
	{Form: "ROLLBACK TO [SAVEPOINT] name", Stmt: RollbackTo{}, Does: Works | Portable,
		Text: "Undoes the writes since that savepoint, and forgets later savepoints. The transaction " +
			"goes on, with the savepoint, all its locks, and what it has read. One that an error has " +
			"aborted stays aborted.",
		Example: "BEGIN; SAVEPOINT s; PUT bob 2; ROLLBACK TO s; GET bob => NIL"},
	{Form: "RELEASE [SAVEPOINT] name", Stmt: Release{}, Does: Works | Portable,
		Text:    "Forgets a savepoint and all later ones. The writes stay.",
		Example: "BEGIN; SAVEPOINT s; PUT bob 2; RELEASE s; GET bob => 2"},
	{Form: "PREPARE name", Stmt: Prepare{}, Does: Ends | Steps,
		Text: "Runs the first phase of two-phase commit, and frees the session: what XA and PostgreSQL " +
			"call a prepared transaction. It holds its keys, through all crashes, until somebody says " +
			"COMMIT PREPARED or ROLLBACK PREPARED. One no vote aborts it, as in COMMIT.",
		Example: "BEGIN; PUT bob 3; PREPARE pay; STATUS => INDOUBT; WHY"},
	{Form: "COMMIT PREPARED name", Stmt: CommitPrepared{}, Does: Ends | Steps,
		Text: "Commits a prepared transaction. Any session may say it, while the coordinator of that " +
			"transaction is up.",
		Example: "BEGIN; PUT bob 3; PREPARE pay; boss: COMMIT PREPARED pay"},
	{Form: "ROLLBACK PREPARED name", Stmt: RollbackPrepared{}, Does: Ends | Steps,
		Text:    "Rolls a prepared transaction back, and frees its keys. Any session may say it.",
		Example: "BEGIN; PUT bob 3; PREPARE pay; boss: ROLLBACK PREPARED pay"},
	{Form: "PREPARED", Stmt: Prepared{}, Does: Looks,
		Text:    "Shows the prepared transactions that live coordinators hold.",
		Example: "BEGIN; PUT bob 3; PREPARE pay; PREPARED => name=pay txn=T1"},
	{Form: "MGET key ...", Stmt: MGet{}, Does: Works | Steps | Portable,
		Text: "Reads several keys in one transaction, and answers the pairs of those that have a " +
			"value, in the order in which they were named.",
		Example: "PUT ann 5; PUT zoe 9; MGET zoe bob ann => zoe=9 ann=5"},
	{Form: "MSET key value [key value ...]", Stmt: MSet{}, Does: Works | Alters | Steps | Portable,
		Text:    "Writes several keys in one transaction: all of them, or none.",
		Example: "MSET ann 5 zoe 9; SCAN => ann=5 zoe=9"},
	{Form: "EXISTS key ...", Stmt: Exists{}, Does: Works | Steps | Portable,
		Text:    "Answers 1 if the key has a value, else 0; of several keys, how many have one.",
		Example: "PUT bob 10; EXISTS bob => 1"},
}

// faultRows are faults, and how they are mended.
var faultRows = []Row{
	{Form: "KILL node|COORDINATOR [AT point [n]]", Stmt: Kill{}, Does: Steps,
		Text: "Crashes a node now, or the next (nth) time it reaches a point of the protocol: " +
			"HELP POINTS lists them. COORDINATOR is that of this session's last transaction. " +
			"NODES shows the crashes that are planned, also for dead nodes. " +
			"What a node had sent before its crash is still delivered.",
		Example: "KILL n3 AT vote.sent; BEGIN; PUT bob 1; PUT zoe 2; COMMIT; NODES"},
	{Form: "KILL LEADER key [AT point [n]]", Stmt: KillLeader{}, Does: Steps,
		Text:    "With LEADER it is the node that leads the key's range now.",
		Example: "CLUSTER REPLICAS 3; PUT zoe 1; KILL LEADER zoe; GET zoe => 1"},
	{Form: "KILL CLEAR", Stmt: KillClear{},
		Text:    "Cancels all crashes that are planned.",
		Example: "KILL n3 AT vote.sent; KILL CLEAR"},
	{Form: "RECOVER node | ALL", Stmt: Recover{}, Does: Disks | Asks | Steps,
		Text:    "Starts a dead node again: it reads its log and settles what is in doubt.",
		Example: "KILL n3; RECOVER n3; NODES"},
	{Form: "PARTITION n1 [n2 ...] | ...", Stmt: Partition{}, Does: Steps,
		Text: "Cuts the network into these groups, and one more of all nodes that are not " +
			"named. The | needs white space around it.",
		Example: "PARTITION n1 | n2 n3; PUT bob 10; HEAL"},
	{Form: "HEAL", Stmt: Heal{}, Does: Asks | Steps,
		Text:    "Undoes every partition, drop, duplication and delay.",
		Example: "DROP n1 n2 3; HEAL"},
	{Form: "DROP from to [n]\nDROP message", Stmt: Drop{}, Does: Steps,
		Text: "Loses the next n messages (1) from one node to another, or one message that " +
			"MESSAGES shows.",
		Example: "DROP n1 n3; BEGIN; PUT bob 1; PUT zoe 2; COMMIT => ERROR UNAVAILABLE"},
	{Form: "DUP from to [n]\nDUP message", Stmt: Dup{}, Does: Steps,
		Text: "Delivers twice the next n messages (1) from one node to another, or one that " +
			"MESSAGES shows.",
		Example: "DUP n1 n3; BEGIN; PUT bob 1; PUT zoe 2; COMMIT => COMMITTED"},
	{Form: "DELIVER message", Stmt: Deliver{}, Does: Orders | Steps,
		Text:    "Delivers a message that MESSAGES shows next, before all others.",
		Example: "AUTO OFF; PUT bob 10; MESSAGES; DELIVER m1"},
	{Form: "DELAY from to duration", Stmt: Delay{}, Does: Orders,
		Text:    "Makes every message from one node to another take so much longer; 0 ends that.",
		Example: "DELAY n1 n3 50ms; PUT zoe 10"},
	{Form: "LATENCY min [max]", Stmt: Latency{}, Does: Orders,
		Text: "Sets how long a message takes between any two nodes; with max it is a random " +
			"time between the two, drawn from the seed.",
		Example: "LATENCY 1ms 5ms; PUT zoe 10"},
	{Form: "DISK node FULL|FAIL|OK", Stmt: Disk{}, Does: Disks | Steps,
		Text: "Makes a disk refuse new records (FULL) or fail to sync (FAIL); OK makes it work " +
			"again.",
		Example: "DISK n2 FULL; PUT joe 1 => ERROR UNAVAILABLE"},
	{Form: "CORRUPT node lsn", Stmt: Corrupt{}, Does: Disks,
		Text: "Flips a bit in that record of a node's log; the next RECOVER finds it. WAL shows " +
			"the LSNs.",
		Example: "PUT bob 1; PUT bob 2\nKILL n1; CORRUPT n1 1; RECOVER n1 => ERROR CORRUPT"},
	{Form: "CHECKPOINT [node]", Stmt: Checkpoint{}, Does: Steps,
		Text:    "Writes a checkpoint of a node, or of all, and drops the log before it.",
		Example: "PUT bob 1; CHECKPOINT n1; WAL n1 => ROWS 0"},
	{Form: "RESOLVE txn COMMIT|ABORT ON node", Stmt: Resolve{}, Does: Steps,
		Text: "An operator's decision for a transaction that is in doubt on a node. It is a " +
			"guess: CHECK says `heuristic` if the real decision was another.",
		Example: "BEGIN ON n3; PUT bob 3; PUT joe 9; KILL n3 AT votes.in\nCOMMIT => ERROR " +
			"OUTCOME_UNKNOWN; RESOLVE T1 ABORT ON n1"},
}
