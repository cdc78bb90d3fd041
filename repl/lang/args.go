package lang

import "reflect"

// arg describes a kind of statement argument, such as a key or a duration. A form is a statement's
// syntax as HELP shows it (see grammar.go), and its lower-case words are the arguments.
type arg struct {
	description string // its description in error messages
	offer       Offer  // its completion class, or ""

	// matches reports whether a word is an argument of this kind. It is nil for free text, which
	// any word matches.
	matches func(word string) bool
	// read consumes an argument that is stored as a string.
	read func(c *cursor, k *arg) string
	// limit checks the size of a string argument; it may be nil.
	limit func(*limits, string)
	noun  string // what LIMIT errors call a numeric argument
	unit  string // what may follow the digits of a number
	// adviceOnWhiteSpace ends the error for a further word after the argument. It may be "".
	adviceOnWhiteSpace string
}

// Offer is a completion candidate: a keyword, or one of the classes below.
type Offer string

// Classes of completion candidates, which the caller expands.
const (
	OfferKey     Offer = "key"
	OfferNode    Offer = "node"
	OfferLive    Offer = "live node"
	OfferDead    Offer = "dead node"
	OfferSession Offer = "session"
	OfferTxn     Offer = "transaction"
	OfferPoint   Offer = "point"
	OfferTable   Offer = "table"
	OfferFile    Offer = "file"
	OfferSetting Offer = "setting"
	OfferTimer   Offer = "timer"
	OfferLoad    Offer = "workload"
	OfferUnder   Offer = "name to compare under"
	OfferLesson  Offer = "lesson"
	OfferTopic   Offer = "topic"
	OfferService Offer = "service"
	OfferSaga    Offer = "saga"
	OfferExpect  Offer = "expectation"
)

// Argument kinds that are determined by the Go type of their field.
var (
	aNode     = &arg{description: "a node (n1, n2, ...)", offer: OfferNode, matches: isID('n')}
	aLiveNode = &arg{description: aNode.description, offer: OfferLive, matches: aNode.matches}
	aDeadNode = &arg{description: aNode.description, offer: OfferDead, matches: aNode.matches}
	aTxn      = &arg{description: "a transaction (T1, T2, ...)", offer: OfferTxn, matches: isID('T')}
	aMessage  = &arg{description: "a message (m1, m2, ...)", matches: isID('m')}
	aNumber   = &arg{description: "an integer", matches: integerPattern().MatchString, noun: "number"}
	aDuration = &arg{description: "a duration with its unit, as in 5ms",
		matches: durationPattern().MatchString,
		noun:    "duration"}
	aValueOrNil   = &arg{description: "a value or NIL"}
	aTimestamp    = &arg{description: "a timestamp"}
	anExpectation = &arg{description: "an expectation", offer: OfferExpect}

	kindOfType = map[reflect.Type]*arg{
		reflect.TypeFor[NodeID](): aNode, reflect.TypeFor[TxnID](): aTxn,
		reflect.TypeFor[MsgID](): aMessage, reflect.TypeFor[Num](): aNumber,
		reflect.TypeFor[Dur](): aDuration, reflect.TypeFor[NilOr](): aValueOrNil,
		reflect.TypeFor[Sites](): anItem,
	}
)

// kindOfName holds the other argument kinds, keyed by their name in a form or in a field's `is`
// tag.
var kindOfName = map[string]*arg{
	"key": aKey, "from": aKey, "to": aKey, "k": aKey,
	"p": {description: "a prefix", offer: OfferKey, read: (*cursor).text,
		limit: (*limits).prefix},
	"value": {description: "a value", read: (*cursor).text, limit: (*limits).value},
	"data":  {description: "the content of the file, in quotes", read: (*cursor).text},
	"name":  {description: "a name", read: (*cursor).name},
	"dir":   {description: "a folder", offer: OfferFile, read: (*cursor).name},
	"file":  {description: "a file", offer: OfferFile, read: (*cursor).name},
	"table": {description: "a table", offer: OfferTable, read: (*cursor).name},
	"separator": {description: "comma, semicolon, tab or one character in quotes",
		read: (*cursor).name},
	"lesson":  {description: "the name of a lesson", offer: OfferLesson, read: (*cursor).name},
	"session": {description: "a session", offer: OfferSession, read: (*cursor).session},
	"exercise": {description: "the name of an exercise", offer: OfferExercise,
		read: (*cursor).name},
	"point": {description: "a crash point (HELP POINTS lists them)", offer: OfferPoint,
		read: (*cursor).point},
	"range": {description: "a range (r1, r2, ...)", offer: OfferRange, read: (*cursor).rangeName},
	"bare range": {description: "a range (r1, r2, ...)", offer: OfferRange, matches: isID('r'),
		read: (*cursor).rangeName},
	"under": {description: "a protocol, a mode, an isolation level or a timestamp source",
		offer: OfferUnder, read: (*cursor).compareConfig},
	"timer":    {description: "a timer", offer: OfferTimer, read: (*cursor).timer},
	"workload": {description: "a workload", offer: OfferLoad, read: (*cursor).workload},
	"setting":  {description: "a setting", offer: OfferSetting, read: (*cursor).settingName},
	"word":     {description: "a word", offer: OfferTopic, read: (*cursor).topic},
	"text":     {description: "text", read: (*cursor).rawText},
	"live":     aLiveNode,
	"percent":  aPercentage,
	"client":   aClient,
	"service":  aService,
	"saga":     aSaga,
	"dead":     aDeadNode,

	"reason": {description: "a reason, in quotes", read: (*cursor).text, limit: (*limits).reason,
		adviceOnWhiteSpace: `: put a reason of several words in quotes, as in "sold out"`},
	"new node": {description: "a name", read: (*cursor).name, limit: (*limits).nodeName,
		adviceOnWhiteSpace: ": " + oneWordName},
	"participant": {description: "a participant", read: (*cursor).name},
	"operation":   {description: "an operation", read: (*cursor).name, limit: (*limits).value},
	"payload": {description: "a payload", read: (*cursor).text, limit: (*limits).value,
		adviceOnWhiteSpace: ": put a payload that contains white space in quotes"},
}

var aKey = &arg{description: "a key", offer: OfferKey, read: (*cursor).text, limit: (*limits).key}

// kindOf returns an argument's kind from its field's tag, else its field's type, else its name.
func kindOf(name string, f *reflect.StructField) *arg {
	if is := f.Tag.Get("is"); is != "" {
		return kindOfName[is]
	}
	if k := kindOfType[f.Type]; k != nil {
		return k
	}
	return kindOfName[name]
}

// isID returns a matcher for names such as n1: the letter, in any case, followed by digits.
func isID(letter byte) func(string) bool {
	return func(word string) bool {
		_, ok := parseID(letter, word)
		return ok
	}
}
