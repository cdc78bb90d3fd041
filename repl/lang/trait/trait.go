// Package trait names the static properties of a statement: what it can change, when it may run,
// and how BACK, SAVE and EXPLORE treat it. The constants are the bits of lang.Traits, which exports
// some of them under the names of its supported API.
package trait

// The traits. The session journal stores the low byte with each statement.
const (
	Inspects        = 1 << iota // changes neither cluster nor sessions, so BACK does not count it
	KeepsLastResult             // leaves the session's last result, which EXPECT tests, unchanged
	External                    // uses files or the terminal, so BACK does not replay it
	Expects                     // tests a result that is already known, so BACK does not replay it
	ReplacesCluster             // also discards all sessions
	OutsideEffect               // writes a file, or lets a later COMMIT call another process

	_ // two bits reserved for the journal
	_

	Begins        // begins a transaction; rejected in a waiting session or failed transaction
	Transactional // runs in a transaction or with autocommit; rejected like Begins
	Writes        // modifies data or tables
	Ends          // ends a transaction; rejected in a waiting session
	AdminOp       // waits for messages between nodes, outside any transaction
	Unsaved       // omitted by SAVE, because it has no effect or its effect is saved separately
	ChangesDisk   // can change the disk of a node that is down
	OrdersEvents  // chooses the next event; EXPLORE skips it and tries every order
	Configures    // configures the cluster; EXPLORE accepts it only at the start of a script
	Steps         // emits events that can be run one at a time
	Portable      // also runs on PostgreSQL and etcd, where all others fail with UNSUPPORTED
	ClosesTxn     // ends its session's transaction, unlike COMMIT PREPARED and a saga step; see lang.Boundary
	Replays       // rebuilds the cluster from the statements that have run

	// The kinds of fault.
	CrashesNode      // at once, or at a crash point
	CrashesClient    // or stops a service
	Partitions       // cuts links until HEAL
	DamagesDisk      // or, as DISK OK, ends such a fault
	DisturbsMessages // loses, duplicates or delays messages
	ReordersMessages // delivers a message ahead of the others
	SkewsClock       // sets a node's clock wrong
	ForcesOutcome    // replaces a node's vote or decision
	TruncatesLog     // changes what a later recovery reads
	Repairs          // ends a fault, or disarms one
)

// Faults has the traits of all statements that inject a fault or repair one.
const Faults = CrashesNode | CrashesClient | Partitions | DamagesDisk | DisturbsMessages | ReordersMessages |
	SkewsClock | ForcesOutcome | TruncatesLog | Repairs
