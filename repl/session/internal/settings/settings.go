// Package settings holds the configuration of a cluster: the values of SET, and its topology.
package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/nodename"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
	"conclave/repl/lang"
)

// Settings holds the values that SET changes and SHOW lists. The user's survive CLUSTER and RESET.
type Settings struct {
	Isolation lang.Isolation
	Mode      lang.Mode
	Dialect   Dialect
	// These are true if the value is from a SET of that setting which the user has written.
	isIsolationChosen, isModeChosen bool

	// The engine's options have these names too. Each is true for the second of its setting's two
	// words: NoPeerInquiry for ask-peers off, and CollectAllVotes for votes all.
	orderedPrepare, noCheckpoint, KeepVersions bool
	noPeerInquiry, CollectAllVotes, paperRaft  bool

	onePhase, abortRecord sitesSwitch
	Protocol              engine.Protocol
	deadlock              engine.DeadlockPolicy
	Without               engine.Rule

	History Limit // transactions kept for CHECK
	Journal Limit // statements kept for BACK and SAVE
	Trace   int   // events kept for TRACE

	Sync, VoteTimeout, Inquiry, LockLease, LockTimeout time.Duration
	election                                           time.Duration
	Keepalive                                          time.Duration

	Timestamps                      engine.TimestampSource
	MaxOffset, LeaderLease, lockTTL time.Duration

	latency        Latency  // from SET latency
	ClusterLatency *Latency // from CLUSTER LATENCY; if not nil, it overrides latency
}

// sitesSwitch is an on/off setting that a cluster of sites overrides until the next SET or CLUSTER.
type sitesSwitch struct{ configured, effective bool }

// UseSites applies the overrides of a cluster of sites, or ends them.
func (s *Settings) UseSites(hasSites bool) {
	s.onePhase.effective = s.onePhase.configured && !hasSites
	s.abortRecord.effective = s.abortRecord.configured || hasSites
}

func (s sitesSwitch) String() string {
	if s.effective {
		return "on"
	}
	return "off"
}

// Dialect is the value of SET dialect.
type Dialect string

// The dialects of SQL.
const (
	Conclave Dialect = "conclave"
	Postgres Dialect = "postgres"
)

// Limit is a number of items to retain.
type Limit int

// The limits that SET writes as off and on.
const (
	KeepNone Limit = 0
	KeepAll  Limit = -1
)

// Max returns the limit in the engine's convention, where 0 is unlimited.
func (b Limit) Max() int { return int(max(b, 0)) }

func (b Limit) String() string {
	switch b {
	case KeepNone:
		return "off"
	case KeepAll:
		return "on"
	}
	return strconv.Itoa(int(b))
}

// limitOf returns the limit that a SET statement gives.
func limitOf(st lang.Set) Limit {
	switch {
	case st.HasN:
		return Limit(st.N.V)
	case st.Word == "on":
		return KeepAll
	}
	return KeepNone
}

// Latency is the range from which the delay of each message is drawn.
type Latency struct{ Min, Max time.Duration }

func (l Latency) String() string {
	if l.Min == l.Max {
		return l.Min.String()
	}
	return l.Min.String() + " " + l.Max.String()
}

// EffectiveLatency returns the latency of the current cluster.
func (s Settings) EffectiveLatency() Latency {
	if s.ClusterLatency != nil {
		return *s.ClusterLatency
	}
	return s.latency
}

// Default returns the default settings, which the rows of lang.Settings state.
func Default() Settings { return defaults() }

var defaults = sync.OnceValue(func() (s Settings) {
	for _, setting := range lang.Settings() {
		s.Apply(Statement(setting.Name, setting.Default)[0].Node.(lang.Set))
	}
	return s
})

// Engine returns the subset of the settings that the engine uses.
func (s Settings) Engine() engine.Settings {
	return engine.Settings{
		TwoPhaseAlways: !s.onePhase.effective, AbortRecord: s.abortRecord.effective,
		OrderedPrepare: s.orderedPrepare, NoCheckpoint: s.noCheckpoint,
		NoPeerInquiry: s.noPeerInquiry, CollectAllVotes: s.CollectAllVotes,
		Protocol: s.Protocol, Election: s.election, PaperRaft: s.paperRaft,
		Sync: s.Sync, LatencyMin: s.EffectiveLatency().Min, LatencyMax: s.EffectiveLatency().Max,
		VoteTimeout: s.VoteTimeout, Inquiry: s.Inquiry, LockLease: s.LockLease,
		LockTimeout: s.LockTimeout, Deadlock: s.deadlock, Without: s.Without,
		Timestamps: s.Timestamps, LeaderLease: s.LeaderLease, LockTTL: s.lockTTL,
		// For the engine 0 is the default, and clocks do not resolve a nanosecond.
		MaxOffset: cmp.Or(s.MaxOffset, time.Nanosecond),
	}
}

// Apply runs a SET statement. The parser has validated its name and value.
func (s *Settings) Apply(st lang.Set) {
	switch f := s.field(st.Name).(type) {
	case *lang.Isolation:
		*f = lang.Isolation(st.Word)
	case *lang.Mode:
		*f = lang.Mode(st.Word)
	case *Dialect:
		*f = Dialect(st.Word)
	case *bool:
		*f = st.Word == lang.SettingValues(st.Name)[1]
	case *sitesSwitch:
		f.configured, f.effective = st.Word == "on", st.Word == "on"
	case *engine.Protocol:
		id, _ := protocol.Lookup(st.Word)
		*f = engine.Protocol(id)
	case *engine.TimestampSource:
		source, _ := timestamp.Lookup(st.Word)
		*f = engine.TimestampSource(source)
	case *engine.Rule:
		*f, _ = safety.Lookup(st.Word)
	case *engine.DeadlockPolicy: // the values are listed in the order of the policies
		*f = engine.DeadlockPolicy(slices.Index(lang.SettingValues(st.Name), st.Word))
	case *Limit:
		*f = limitOf(st)
	case *int:
		*f = int(st.N.V)
	case *time.Duration:
		*f = st.Min.D
	case *Latency:
		*f, s.ClusterLatency = Latency{st.Min.D, st.Max.D}, nil
	}
	for _, other := range lang.ImpliedSets(st) {
		s.Apply(other)
	}
}

// TrackChoice records a SET for IsChosen. isByUser is false for a generated statement.
func (s *Settings) TrackChoice(st lang.Set, isByUser bool) {
	switch st.Name {
	case "isolation":
		s.isIsolationChosen = isByUser
	case "mode":
		s.isModeChosen = isByUser
	}
	for _, other := range lang.ImpliedSets(st) {
		s.TrackChoice(other, false)
	}
}

// IsChosen reports whether the user has set the value of a setting that another can imply.
func (s Settings) IsChosen(name string) bool {
	return (name == "isolation" && s.isIsolationChosen) || (name == "mode" && s.isModeChosen)
}

// field returns a pointer to the named setting. Its type decides how the setting is parsed and
// printed. A bool is true for the second of the setting's two words.
func (s *Settings) field(name string) any {
	return map[string]any{
		"dialect": &s.Dialect, "abort-record": &s.abortRecord,
		"isolation": &s.Isolation, "mode": &s.Mode, "one-phase": &s.onePhase,
		"protocol": &s.Protocol, "prepare": &s.orderedPrepare,
		"gc": &s.KeepVersions, "checkpoint": &s.noCheckpoint,
		"history": &s.History, "journal": &s.Journal, "trace": &s.Trace,
		"sync": &s.Sync, "latency": &s.latency, "keepalive": &s.Keepalive, "election": &s.election,
		"vote-timeout": &s.VoteTimeout, "inquiry": &s.Inquiry, "lock-lease": &s.LockLease,
		"lock-timeout": &s.LockTimeout, "lock-ttl": &s.lockTTL, "leader-lease": &s.LeaderLease,
		"timestamps": &s.Timestamps, "max-offset": &s.MaxOffset, "deadlock": &s.deadlock,
		"without": &s.Without, "ask-peers": &s.noPeerInquiry, "votes": &s.CollectAllVotes, "raft": &s.paperRaft,
	}[name]
}

// Effective returns the settings with the timeouts that the cluster really uses. The engine raises
// a timeout that is shorter than a reply can take.
func (s Settings) Effective(replicas int) Settings {
	now := s.Engine().EffectiveWith(replicas)
	s.election = now.Election
	s.VoteTimeout, s.Inquiry, s.LockLease = now.VoteTimeout, now.Inquiry, now.LockLease
	return s
}

// Value returns a setting of the current cluster, as SHOW prints it and SET parses it.
func (s Settings) Value(name string) string {
	s.latency = s.EffectiveLatency()
	switch f := s.field(name).(type) {
	case *lang.Isolation:
		return string(*f)
	case *lang.Mode:
		return string(*f)
	case *Dialect:
		return string(*f)
	case *bool:
		words := lang.SettingValues(name)
		if *f {
			return words[1]
		}
		return words[0]
	case *int:
		return strconv.Itoa(*f)
	case fmt.Stringer: // a switch, protocol, policy, limit, duration or latency
		return f.String()
	}
	return ""
}

// Configured is like Value, but ignores the override by CLUSTER LATENCY.
func (s Settings) Configured(name string) string {
	s.ClusterLatency = nil
	return s.Value(name)
}

// Statement returns the SET statement that assigns value to a setting.
func Statement(name, value string) []lang.Statement {
	line, _ := lang.ParseLine("SET "+name+" "+value, 0)
	return line
}

// Diff returns the SET statements that turn from into to.
func Diff(from, to Settings) (list []lang.Statement) {
	names := lang.SettingNames()
	for i := 0; i < len(names); i++ {
		value := to.Value(names[i])
		if value == from.Value(names[i]) {
			continue
		}
		for _, st := range Statement(names[i], value) {
			set := st.Node.(lang.Set)
			from.Apply(set)
			list = append(list, st)
			// The settings that the statement has replaced are compared again at the end.
			names = append(names, lang.ImpliedNames(set)...)
		}
	}
	return list
}

// isolations maps the language's isolation levels to the engine's.
var isolations = []struct {
	name  lang.Isolation
	level engine.Isolation
}{
	{lang.Snapshot, engine.Snapshot},
	{lang.ReadCommitted, engine.ReadCommitted},
	{lang.Serializable, engine.Serializable},
}

// EngineIsolation converts a level of the language to the engine's.
func EngineIsolation(name lang.Isolation) engine.Isolation {
	for _, i := range isolations {
		if i.name == name {
			return i.level
		}
	}
	return engine.Snapshot
}

// IsolationName converts the engine's name of a level to the one that SET and SHOW use.
func IsolationName(word string) string {
	for _, i := range isolations {
		if i.level.String() == word {
			return string(i.name)
		}
	}
	return word
}

// TxnOptions returns the default options of BEGIN and of autocommit statements.
func (s Settings) TxnOptions() engine.TxnOptions {
	o := engine.TxnOptions{Isolation: EngineIsolation(s.Isolation)}
	SetMode(&o, s.Mode)
	return o
}

// SetMode sets the concurrency control of o. Two-phase locking is pessimistic too.
func SetMode(o *engine.TxnOptions, mode lang.Mode) {
	o.Locking = mode == lang.TwoPhaseLocking
	o.Pessimistic = o.Locking || mode == lang.Pessimistic
}

// Topology is the configuration of a new cluster, apart from its settings.
type Topology struct {
	Nodes    int
	Seed     uint64
	Splits   []string // nil splits the alphabet evenly
	Replicas int      // 0 means 1
	OneRange bool
	Sites    lang.Sites // if not nil, Nodes, Splits and OneRange do not apply
	Names    nodename.Table
}

// With returns the topology with the arguments of a CLUSTER statement applied.
func (t Topology) With(st lang.Cluster) Topology {
	if st.HasLayout() {
		t.Sites, t.Names = st.Sites, st.Names
	}
	if st.HasNodes && int(st.Nodes.V) != t.Nodes {
		t.Nodes, t.Splits = int(st.Nodes.V), nil
	}
	if st.HasReplicas {
		t.Replicas = int(st.Replicas.V)
	}
	if st.HasSeed {
		t.Seed = uint64(st.Seed.V)
	}
	if st.Split != nil {
		t.Splits = st.Split
	}
	if st.HasRanges {
		t.OneRange, t.Splits = true, nil
	}
	return t
}
