package view

// TransitionKind is the kind of a model checker's transition.
type TransitionKind uint8

// The kinds of transition, each with the statement that performs it.
const (
	TransitionDeliver TransitionKind = iota + 1 // DELIVER Message
	TransitionDrop                              // DROP Message
	TransitionDup                               // DUP Message
	TransitionStep                              // STEP Node: a sync ends, or a message returns
	TransitionTimer                             // STEP Node Timer Txn: the timer fires
	TransitionKill                              // KILL Node
	TransitionRecover                           // RECOVER Node
)

// Transition is an event that the model checker can run next.
type Transition struct {
	Kind    TransitionKind
	Node    string
	Message uint64
	Timer   string // "vote-timeout", "inquiry" or "lock-lease"
	Txn     uint64
}

// PendingInput describes the pending input of a cluster under the model checker: what clients and
// injected faults may still do.
type PendingInput struct {
	Victim string      // the only node that may still crash; "" for none
	Claims []KeyAccess // the keys that future statements will read and write
	Draws  bool        // one of those statements will allocate a timestamp
	Lossy  bool        // messages may still be dropped or duplicated
	Fickle bool        // a client may cancel a waiting statement
	// Compound has the transactions whose clients may submit another operation in the event that
	// completes the current one. Claims and Draws include those operations.
	Compound []uint64
}

// KeyAccess is an access that a future statement will make to the keys [From, To), where an empty
// To is unbounded. Txn is 0 if the statement's transaction has not begun.
type KeyAccess struct {
	Txn      uint64
	Client   int // the client that will issue the statement
	From, To string
	Writes   bool
}

// Fingerprint identifies a state: it is a hash of everything that can affect a cluster's future.
type Fingerprint [16]byte

// ClientState is the state of a cluster's clients, as far as it belongs in a Fingerprint.
type ClientState struct {
	Text string   // an encoding of each client's position in its script and its results so far
	Txns []uint64 // each client's transaction; 0 for none
	AsOf []uint64 // the timestamps that they will use in AS OF
}
