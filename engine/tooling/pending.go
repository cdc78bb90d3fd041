package tooling

// Pending is the work that a cluster has left. Its times are virtual, in nanoseconds.
type Pending struct {
	// IsMidEvent means that STEP POINT has stopped within an event. Node and Point say where, unless
	// that node has restarted since. Point is "" between two messages of a decision.
	IsMidEvent  bool
	Node, Point string

	HasEvents   bool    // a message or a sync is in flight, or IsMidEvent
	IsTimerNext bool    // Timers[0] fires before any of those
	Timers      []Timer // in the order in which they fire
}

// Timer is a running timer.
type Timer struct {
	TimerID
	Deadline int64
	// IsNeeded means that the timer reacts to a fault or ends a wait. Any other timer will be stopped
	// by a reply, or only checks that its peer is alive.
	IsNeeded bool
}

// TimerID identifies a timer across its restarts.
type TimerID struct {
	Node    string // "" for the timeout of LEAD, MOVE or SPLIT
	Purpose string // one of the constants below
	Txn     uint64
	Range   string // of a Raft timer, which has no Txn
}

// The purposes of timers, as the screen shows them.
const (
	AdminTimeout = "timeout"
	VoteTimeout  = "vote timeout"
	Resend       = "resend"
	CommitWait   = "commit wait"
	Inquiry      = "inquiry"
	ReplyTimeout = "reply timeout"
	PeerTimeout  = "peer timeout"
	LockLease    = "lock lease"
	LockTimeout  = "lock timeout"
	LockTTL      = "lock ttl"
	Election     = "election"
	Heartbeat    = "heartbeat"
	LeaderLease  = "leader lease"
	Keepalive    = "keepalive"
)
