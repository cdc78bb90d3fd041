package lang

// timeRows are what lets events happen, and takes them back.
var timeRows = []Row{
	{Form: "AUTO ON | OFF", Stmt: Auto{}, Does: Orders,
		Text: "With ON, the default, a statement runs until it ends or waits. With OFF it waits " +
			"for STEP and RUN.",
		Example: "AUTO OFF; PUT bob 10 => WAITING"},
	{Form: "STEP [n]\nSTEP node [timer txn | ELECTION range]", Stmt: Step{}, Does: Orders,
		Text: "Carries out the next event, or the next n: a message, a sync, or the timer that " +
			"is due. With a node: a refusal that comes back to it, or else the end of its sync. " +
			"With a timer (vote-timeout, inquiry or lock-lease): the one that the node has set " +
			"for that transaction runs out. With ELECTION: the timer of its copy of that range.",
		Example: "AUTO OFF; PUT bob 10; STEP 2"},
	{Form: "STEP TIMER", Stmt: StepTimer{}, Does: Orders,
		Text: "Carries out the next event. If nothing is under way, time moves to the next timer, " +
			"even if no statement waits for it: so an election begins.",
		Example: "CLUSTER REPLICAS 3; KILL n1; AUTO OFF; STEP TIMER; MESSAGES"},
	{Form: "RUN [duration]", Stmt: Run{}, Does: Orders | Steps,
		Text: "Lets the cluster run until every statement that waits for STEP or at a BREAK has " +
			"ended or waits for something else; with a duration, for so much virtual time.",
		Example: "BREAK onephase.logged; PUT bob 10 => WAITING; RUN"},
	{Form: "ADVANCE duration", Stmt: Advance{}, Does: Orders,
		Text:    "Lets virtual time pass. Every timer that is due in it runs out.",
		Example: "ADVANCE 5s"},
	{Form: "LOAD workload [CLIENTS n] [KEYS n] [FOR duration] [RETRY n] [BACKOFF duration] " +
		"[BREAKER n] [THINK duration] [TO file]",
		Stmt: Load{}, Does: Disks,
		Text: "Runs traffic in virtual time, and draws commits and latency with a mark for each AFTER. " +
			"The workloads are transfer, update, read, mix, scan, hot and orders. By default 8 clients " +
			"use 100 keys of their own for 10s, and THINK for about 20ms between transactions. SET " +
			"latency and SET sync decide what is slow. RETRY tries again up to n times, after a BACKOFF " +
			"that doubles. With BREAKER a client leaves a node alone for a second after n failures in a " +
			"row. TO writes the chart to an .svg or a .txt. To read a file, see SOURCE and IMPORT.",
		Example: "SET latency 1ms; AFTER 1s KILL n2; LOAD transfer FOR 2s"},
	{Form: "BREAK [node] point", Stmt: Break{}, Does: Orders,
		Text: "Holds the cluster when that node, or any, reaches a point, until RUN. HELP " +
			"POINTS lists the points.",
		Example: "BREAK onephase.logged; PUT bob 10 => WAITING; WAL n1"},
	{Form: "BREAK CLEAR", Stmt: BreakClear{}, Does: Orders,
		Text:    "Removes all breaks.",
		Example: "BREAK onephase.logged; BREAK CLEAR"},
	{Form: "BACK [n|COMMIT]", Stmt: Back{}, Does: Orders,
		Text: "Undoes the last statement that could change the cluster, or the last n, and all " +
			"after them; then it says what comes next. BACK COMMIT goes to before the last " +
			"COMMIT. Statements that only look, EXPECT, SAY, PAUSE, USE and CHECK do not " +
			"count.",
		Example: "PUT bob 1; PUT bob 2; BACK; GET bob => 1"},
	{Form: "AFTER duration statement", Stmt: After{}, Does: Orders,
		Text: "Runs a statement when so much virtual time has passed, in this session or in that " +
			"of its prefix; if that session waits, when it stops waiting. Its result is printed, " +
			"its error fails no script, and EXPECT does not see it.",
		Example: "PUT seat ann; AFTER 30s timer: CPUT seat ann free\nADVANCE 1m; GET seat => free"},
	{Form: "AFTER", Stmt: AfterList{}, Does: Looks,
		Text:    "Shows the statements that are still to run.",
		Example: "AFTER 3s KILL n2; AFTER => ROWS 1"},
	{Form: "AFTER CLEAR", Stmt: AfterClear{}, Does: Orders,
		Text:    "Forgets the statements that are still to run.",
		Example: "AFTER 3s KILL n2; AFTER CLEAR"},
}

// lookRows are what shows the cluster and changes nothing.
var lookRows = []Row{
	{Form: "NODES", Stmt: Nodes{}, Does: Looks,
		Text: "Shows the nodes: up or down, their ranges, what is in doubt there, and which " +
			"kills are armed.",
		Example: "NODES => ROWS 3"},
	{Form: "TXNS", Stmt: Txns{}, Does: Looks,
		Text:    "Shows the transactions that have not ended at every node.",
		Example: "alice: BEGIN; TXNS => ROWS 1"},
	{Form: "LOCKS [node]", Stmt: Locks{}, Does: Looks,
		Text:    "Shows the locks and intents, of one node or all, and who waits for them.",
		Example: "BEGIN; LOCK bob; LOCKS n1 => ROWS 1"},
	{Form: "VERSIONS [key]", Stmt: Versions{}, Does: Looks,
		Text:    "Shows the committed versions of a key, or of all, oldest first.",
		Example: "PUT bob 1; PUT bob 2; VERSIONS bob => ROWS 2"},
	{Form: "WAL [node] [n]", Stmt: Wal{}, Does: Looks,
		Text:    "Shows the records of the logs, of one node or all; with n the last n.",
		Example: "PUT bob 1; WAL n1 5 => ROWS 1"},
	{Form: "RANGES", Stmt: Ranges{}, Does: Looks,
		Text:    "Shows which node holds which range of keys.",
		Example: "RANGES => ROWS 3"},
	{Form: "REPLICAS [key]", Stmt: Replicas{}, Does: Looks,
		Text: "Shows each copy of each range, or of the key's range: its role, its term, its last " +
			"entry, and the last one that it knows to be committed. CLUSTER REPLICAS 3 gives each " +
			"range three copies.",
		Example: "CLUSTER REPLICAS 3; PUT bob 1; REPLICAS bob => ROWS 3"},
	{Form: "MESSAGES", Stmt: Messages{}, Does: Looks,
		Text:    "Shows the messages under way, with the numbers that DROP, DUP and DELIVER take.",
		Example: "AUTO OFF; PUT bob 10; MESSAGES => ROWS 1"},
	{Form: "STATS", Stmt: Stats{}, Does: Looks,
		Text:    "Shows the counters of the run.",
		Example: "PUT bob 1; STATS"},
	{Form: "TRACE [n]", Stmt: Trace{}, Does: Looks,
		Text:    "Shows what has happened, event by event; with n the last n.",
		Example: "PUT bob 1; TRACE 20"},
	{Form: "STATUS [txn]", Stmt: Status{}, Does: Looks | Portable,
		Text: "Tells the outcome of a transaction (without one: this session's last), and what " +
			"each node's log holds of it.",
		Example: "PUT bob 1; STATUS T1 => COMMITTED"},
	{Form: "DIAGRAM [txn] [TO file]", Stmt: Diagram{}, Does: Looks,
		Text: "Draws the messages of a transaction (without one: this session's last) as a " +
			"space-time diagram; TO writes it to a file.",
		Example: "PUT bob 1; DIAGRAM; DIAGRAM T1 TO t1.svg"},
	{Form: "WHY [session|txn]", Stmt: Why{}, Does: Looks,
		Text:    "Says in sentences who waits for what, why, and what would end it.",
		Example: "alice: BEGIN; LOCK bob; carol: PUT bob 1; WHY carol"},
	{Form: "SHOW [setting]", Stmt: Show{}, Does: Looks | Portable,
		Text:    "Shows the settings, or one. HELP SETTINGS explains them.",
		Example: "SHOW isolation"},
}

// checkRows are what is right, and what ought to be.
var checkRows = []Row{
	{Form: "EXPECT ...", Words: expectOptions,
		Stmt: Expect{}, Does: Looks | Aside | Compares | Unsaved | Portable,
		Text: "Compares the last result of this session; `statement => expectation` does so at " +
			"once. Alternatives are separated by | with white space around it. They are: OK, " +
			"COMMITTED, ABORTED, ROLLEDBACK, INDOUBT, ACTIVE, UNKNOWN, WAITING, NIL, EMPTY; " +
			"PHASES n; ROWS n; a value (quoted if it is one of these words, or has an = in it); " +
			"the pairs of a SCAN, k=v k=v ...; column=value ..., which one row of a table must all " +
			"have; ERROR CODE; CHECK PASS; CHECK ANOMALY name.",
		Example: `PUT ann 5; PUT "bob b" "1 2"; SCAN a c => ann=5 "bob b"="1 2"`},
	{Form: "CHECK [SNAPSHOT | SERIALIZABLE]", Stmt: Check{}, Does: Looks | Portable,
		Text: "Judges the history of the run by what clients saw: each transaction by its own " +
			"isolation level, or all by the level given here; and all by atomicity and " +
			"durability. An anomaly is shown with the shortest cycle that proves it; HELP " +
			"ANOMALIES names them.",
		Example: "PUT bob 1; CHECK SERIALIZABLE => CHECK PASS"},
	{Form: "INVARIANT name SUM [from [to] | PREFIX p | KEYS k ...] = n",
		Stmt: Invariant{}, Does: Sets | Portable,
		Text: "Says what the values of these keys must add up to. It is judged now, and at " +
			"every commit from now on that writes one of them: one that breaks it is committed " +
			"all the same, and says INVARIANT. The = needs white space around it.",
		Example: "PUT ann 10; PUT bob 20; INVARIANT money SUM KEYS ann bob = 30"},
	{Form: "EXPLORE file [CRASHES n] [DROPS n] [DUPS n]", Stmt: Explore{}, Does: Looks | Unsaved,
		Text: "Runs a small script in every order of events that can happen, with up to so many " +
			"crashes, lost and doubled messages.",
		Example: "EXPLORE transfer.kv CRASHES 1"},
	{Form: "COMPARE file [UNDER name ...]", Stmt: Compare{}, Does: Looks | Unsaved,
		Text: "Runs a script or a lesson once under each name, each time on a fresh cluster, and puts " +
			"the results side by side. A name is " + list(UnderNames()) + "; without UNDER, the first " +
			"four. It acts like a SET before the first line. Expectations are not judged, no file is " +
			"written, and the present cluster stays as it is.",
		Example: "COMPARE transfer.kv UNDER two-phase three-phase"},
	{Form: "SCHEDULE steps [TO file]", Stmt: Schedule{}, Does: Looks | Portable,
		Text: "Judges a schedule as textbooks write it: r1(A) is a read of A by T1, w a write, c a " +
			"commit, a an abort. Says whether it is serial, serializable, recoverable and strict, and " +
			"why. Then it shows the precedence graph, and plays the steps on a fresh cluster like this " +
			"one. TO writes the graph as SVG. The steps take their line up to =>.",
		Example: "SCHEDULE r1(A) w2(A) r2(B) c2 w1(B) c1"},
}

// restRows are the cluster, its settings, files, and the person.
var restRows = []Row{
	{Form: "CLUSTER [NODES n] [REPLICAS r] [SEED n] [LATENCY min [max]] [SPLIT key ...]",
		Stmt: Cluster{}, Does: Renews | Sets,
		Text: "Makes a fresh cluster of 1 to 99 nodes, without sessions. SPLIT gives the keys " +
			"at which it is cut, one fewer than nodes, and must come last; without it the " +
			"alphabet is cut evenly. With REPLICAS each range has so many copies, which agree by " +
			"Raft: an odd number, at most that of the nodes.",
		Example: "CLUSTER NODES 4 SEED 7; NODES => ROWS 4"},
	{Form: "RESET", Stmt: Reset{}, Does: Renews | Sets,
		Text:    "Makes a fresh cluster with the present options.",
		Example: "PUT bob 1; RESET; GET bob => NIL"},
	{Form: "SPLIT key [ON node]", Stmt: Split{}, Does: Steps,
		Text:    "Cuts a range at a key. ON moves the new range to a node; it must be empty then.",
		Example: "SPLIT m ON n3; RANGES => ROWS 4"},
	{Form: "LEAD key ON node", Stmt: Lead{}, Does: Asks | Steps,
		Text: "Hands the leadership of the key's range to the copy on that node. Locks end with the " +
			"old leader. If the node reaches no leader, its copy stands for election at once.",
		Example: "CLUSTER REPLICAS 3; LEAD bob ON n2; RANGES"},
	{Form: "MOVE key [FROM node] TO node", Stmt: Move{}, Does: Asks | Steps,
		Text: "Moves a copy of the key's range to a node that has none, while transactions go on. " +
			"FROM may be a dead node, and may be left out where there is one copy.",
		Example: "PUT bob 1; MOVE bob TO n3; GET bob => 1"},
	{Form: "SET name value", Stmt: Set{}, Does: Sets | Portable,
		Text:    "Changes a setting; HELP SETTINGS explains them, SHOW shows them.",
		Example: "SET isolation serializable; BEGIN; COMMIT"},
	{Form: "SAY text", Stmt: Say{}, Does: Looks | Aside | Portable,
		Text: "Tells the reader something: the rest of the line is text, and the dashboard " +
			"shows it as a caption.",
		Example: "SAY Now n3 dies, before it told anyone."},
	{Form: "PAUSE", Stmt: Pause{}, Does: Looks | Aside | Outside | Portable,
		Text: "Waits for a key if a person is there, and runs what they type instead; does nothing " +
			"in a pipe or a test.",
		Example: "PAUSE"},
	{Form: "SOURCE file", Stmt: Source{}, Does: Looks | Outside | Unsaved | Disks | Portable,
		Text: "Runs a script in the present cluster and sessions. Its path is relative to the " +
			"file that says SOURCE.",
		Example: "SOURCE accounts.kv"},
	{Form: "IMPORT file [INTO table] [PREFIX p] [HEADER ON|OFF] [SEPARATOR s] [ENCODING name]",
		Stmt: Import{}, Does: Works | Alters | Portable,
		Text: "Writes the keys and values of a table, as spreadsheets save it (CSV), in one " +
			"transaction: the open one, or one of its own. Of two columns the first has the keys. Of " +
			"more, the value of each cell gets the key row/column, by the first cell of its row and the " +
			"name of its column. PREFIX p puts p/ before all keys. With INTO the rows go into a " +
			"table of SQL, which is made from the header if there is none. The other options are for files " +
			"that can be read in more than one way: then the error names them.",
		Example: "IMPORT accounts.csv PREFIX account"},
	{Form: "SAVE [HISTORY] file", Stmt: Save{}, Does: Looks | Outside | Unsaved | Portable,
		Text: "Writes the run since its last CLUSTER or RESET as a script that runs anywhere, with " +
			"what each statement answered as its =>. With HISTORY it writes what CHECK judges: " +
			"for `conclave check`, or, where the name ends in .edn, for Jepsen's Elle, which " +
			"needs a value of its own for each write of a key.",
		Example: "PUT bob 1; SAVE run.kv"},
	{Form: "LESSON [name]", Stmt: Lesson{}, Does: Looks | Outside | Unsaved | Portable,
		Text: "Lists the lessons, or plays one: by its number, its name, or the beginning of " +
			"its name. It is played on a fresh cluster of three nodes, which you can then go on " +
			"using.",
		Example: "LESSON transfer"},
	{Form: "TIMING ON|OFF", Stmt: Timing{}, Does: Looks | Portable,
		Text:    "With ON the prompt shows the virtual time of each answer.",
		Example: "TIMING ON"},
	{Form: "HELP [word]", Stmt: HelpOn{}, Does: Looks | Unsaved | Portable,
		Text: "Shows what there is for what you want to do, or explains a word: a statement, a " +
			"setting, a point, an error code, a word of the field or of another system. HELP " +
			"INDEX lists them all, HELP STATEMENTS each statement's forms.",
		Example: "HELP BEGIN"},
	{Form: "DASHBOARD", Stmt: Dashboard{}, Does: Looks | Unsaved,
		Text:    "Opens the dashboard on this cluster; it needs a terminal.",
		Example: "DASHBOARD"},
	{Form: "QUIT", Stmt: Quit{}, Does: Looks | Outside | Unsaved | Portable,
		Text:    "Ends the program.",
		Example: "QUIT"},
	{Form: "SET TRANSACTION [ISOLATION LEVEL level] [READ ONLY]",
		Stmt: SetTransaction{}, Does: Works | Portable,
		Words: []string{"TRANSACTION", "LEVEL"},
		Text: "Changes the open transaction, before its first read or write; later the error is " +
			"TXN_OPEN. The levels are those of BEGIN.",
		Example: "BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE"},
}
