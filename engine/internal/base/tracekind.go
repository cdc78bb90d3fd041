package base

// TraceKind is the kind of a trace event. Package effect defines the values. The type is here so
// that package view need not import effect, which uses view's constants.
type TraceKind uint8

// TraceKindInfo is what package view must know of a kind of trace event.
type TraceKindInfo struct {
	Name  string // in TRACE
	Word  WordMeaning
	Count CountMeaning
}

// WordMeaning says what the field RawWord of a trace event holds.
type WordMeaning uint8

const (
	WordIsMessageType WordMeaning = iota // or it is empty
	WordIsRecordType
	WordIsStatement
	WordIsReplyType
)

// CountMeaning says what Facts.Count holds in a trace event.
type CountMeaning uint8

const (
	CountIsOther CountMeaning = iota
	CountIsTerm
	CountIsDuration
	CountIsLSN
	CountIsUncertaintyLimit
)

// TraceKinds describes each kind. Package effect fills it at initialization.
var TraceKinds [1 << 8]TraceKindInfo

// String returns the kind's name in TRACE. It is empty for a crash point, which has its own name.
func (k TraceKind) String() string { return TraceKinds[k].Name }

// Moves reports whether the event is about the movement of a message: effect.Sent, Delivered,
// Refused or Lost.
func (k TraceKind) Moves() bool {
	const sent, lost = 2, 5 // released values, which never change
	return sent <= k && k <= lost
}
