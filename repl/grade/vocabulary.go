package grade

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/util/text/lazy"
	"conclave/util/text/phrase"
)

// Most columns of an event, and some of a table, have a fixed set of values. A constant for such a column is read as
// the language reads it, so statement=del means DELETE. Any other constant is a mistake in the rubric: its NO EVENT or
// NO ROW would pass every submission.

// vocabulary is the set of values that a column can have.
type vocabulary struct {
	noun string
	// values lists them, unless they are too many, as the names of nodes are.
	values []string
	// read returns the value for which the language takes a word, or "". It may be nil.
	read func(word string) string
	// readPrefix returns the start of the values that are not listed, given that start in any case, or "". It may be nil.
	readPrefix func(prefix string) string
	// advice is for a constant that resembles no value.
	advice string
}

var hyphens = strings.NewReplacer(" ", "-", "_", "-")

// foldWord removes the differences between "READ COMMITTED" and "read-committed".
func foldWord(word string) string { return hyphens.Replace(strings.ToLower(word)) }

// spell returns a word as the column has it, or "".
func (v *vocabulary) spell(word string) string {
	if slices.Contains(v.values, word) {
		return word
	}
	for _, value := range v.values {
		if foldWord(value) == foldWord(word) {
			return value
		}
	}
	if v.read != nil {
		return v.read(word)
	}
	return ""
}

// spellPattern is spell for the constant of an event, which may be empty or a prefix.
func (v *vocabulary) spellPattern(constant string) (spelled string, isValid bool) {
	prefix, isPrefix := strings.CutSuffix(constant, "*")
	hasPrefix := func(value string) bool { return strings.HasPrefix(value, prefix) }
	switch {
	case prefix == "", isPrefix && slices.ContainsFunc(v.values, hasPrefix):
		return constant, true
	case !isPrefix:
		spelled = v.spell(constant)
		return spelled, spelled != ""
	}
	for _, value := range v.values {
		if len(value) >= len(prefix) && foldWord(value[:len(prefix)]) == foldWord(prefix) {
			return value[:len(prefix)] + "*", true
		}
	}
	if v.readPrefix != nil {
		spelled = v.readPrefix(prefix)
	} else {
		spelled = v.spell(prefix)
	}
	return spelled + "*", spelled != ""
}

// refuse returns the error for a constant that the column never has. subject is "event" or "row".
func (v *vocabulary) refuse(subject, column, constant string) error {
	return fmt.Errorf("no %s has the %s %s: %s", subject, v.noun, lang.Quote(constant), v.advise(column, constant))
}

func (v *vocabulary) advise(column, constant string) string {
	const maxListed = 6
	var alternatives []string
	for word := range strings.FieldsFuncSeq(constant, func(r rune) bool { return r == ',' || r == '|' }) {
		if spelled := v.spell(strings.TrimSpace(word)); spelled != "" {
			alternatives = append(alternatives, column+"="+lang.Quote(spelled))
		}
	}
	nearest := lang.Nearest(constant, v.values)
	switch {
	case len(alternatives) > 1:
		return "write each alternative in full, as in " + strings.Join(alternatives, " | ")
	case v == keywords() && beginsStatement(constant):
		return "match its text, as in op=statement value=" + lang.Quote(canonicalPrefix(constant, "")+"*")
	case nearest != "":
		return "did you mean " + lang.Quote(nearest) + "?"
	case v.advice == "" && len(v.values) <= maxListed:
		return "use " + phrase.Or(v.values)
	case v.advice == "":
		return "--events lists the events of a script"
	}
	return v.advice
}

// clientOps has the values of the column op that do not come from the names in the trace.
var clientOps = []string{"begin", "commit", "rollback", "abort", "read", "read-own", "scan", "write", "overwritten",
	"undo", "statement", "error", "unreachable"}

// messageOps has the values of the column op that a message can have.
var messageOps = []string{"send", "deliver", "refused", "lost"}

// withCrashPoints adds the crash points to some names of trace events.
func withCrashPoints(names []string) []string {
	for _, point := range crashpoint.All() {
		names = append(names, point.Name)
	}
	return names
}

// The vocabularies that take some work to list.
var (
	eventOps = sync.OnceValue(func() *vocabulary {
		traced := engine.TraceEventNames(engine.TraceSync, engine.TraceTimestamp, engine.TraceSubmit, engine.TraceReply)
		ops := slices.Concat(clientOps, withCrashPoints(traced), []string{opVoteRefused, opEntryDiscarded})
		return &vocabulary{noun: "op", values: ops}
	})
	keywords = sync.OnceValue(func() *vocabulary {
		v := &vocabulary{noun: "statement", advice: "HELP lists the keywords"}
		for _, row := range lang.Rows() {
			if _, isExpect := row.Stmt.(lang.Expect); !isExpect && !slices.Contains(v.values, row.Word) {
				v.values = append(v.values, row.Word)
			}
		}
		v.read = func(word string) string {
			if keyword := lang.KeywordOf(word); slices.Contains(v.values, keyword) {
				return keyword
			}
			return ""
		}
		return v
	})
	messageKinds = sync.OnceValue(func() *vocabulary {
		v := &vocabulary{noun: "message", values: lang.MessageKinds(), advice: "HELP MESSAGE-KINDS lists them"}
		for _, m := range protocol.RaftMessages {
			v.values = append(v.values, m.Name)
		}
		return v
	})
	recordTypes = sync.OnceValue(func() *vocabulary {
		return &vocabulary{noun: "record", values: lang.RecordTypes(), advice: "HELP RECORD-TYPES lists them"}
	})
)

var (
	modes = &vocabulary{noun: "mode",
		values: []string{view.ModeOptimistic, view.ModePessimistic, view.ModeLocking, "as-of", "saga", "autocommit"}}
	levels = &vocabulary{noun: "isolation level",
		values: []string{"read-committed", "snapshot", "serializable", "repeatable-read"},
		read:   aliases(map[string]string{"read-uncommitted": "read-committed"})}
	outcomes    = &vocabulary{noun: "outcome", values: []string{"committed", "aborted", "unknown", "open"}}
	errorCodes  = &vocabulary{noun: "error code", values: lang.Codes()}
	settings    = &vocabulary{noun: "setting", values: lang.SettingNames(), advice: "SHOW lists them"}
	voteReasons = &vocabulary{noun: "reason",
		values: []string{view.ReasonStaleLog, view.ReasonAlreadyVoted, view.ReasonHasLeader, view.ReasonStaleTerm}}
	// messageStatuses are not listed anywhere, but all are in lower case.
	messageStatuses = &vocabulary{noun: "value", read: strings.ToLower}

	nodes = &vocabulary{noun: "node", read: readNode, readPrefix: readName,
		advice: "write the name of one node"}
	txns = &vocabulary{noun: "transaction", read: numbered("T"), readPrefix: readTxnPrefix,
		advice: "write a variable such as $t, or a name such as T4"}
	txnsAndNodes = &vocabulary{noun: "transaction or node", read: readTxnOrNode, readPrefix: readName,
		advice: "write a variable such as $t, a name such as T4, or the name of one node"}
	sessions = &vocabulary{noun: "session", read: readName, advice: "write a name such as alice"}
	numbers  = &vocabulary{noun: "number", read: numbered(""), advice: "write digits"}
)

// vocabularyOf returns the vocabulary that a column has in every event, or nil.
func vocabularyOf(column int) *vocabulary {
	switch column {
	case colAt:
		return numbers
	case colOp:
		return eventOps()
	case colTxn:
		return txns
	case colSession:
		return sessions
	case colNode, colFrom, colTo:
		return nodes
	case colBy:
		return txnsAndNodes
	case colStatement:
		return keywords()
	case colMessage:
		return messageKinds()
	case colMode:
		return modes
	case colIsolation:
		return levels
	case colOutcome:
		return outcomes
	}
	return nil
}

// vocabularyIn returns the vocabulary that a column has only in the events with an op, or nil.
func vocabularyIn(op string, column int) *vocabulary {
	switch {
	case column == colKey && op == "statement":
		return settings
	case column == colOutcome && op == "commit":
		return oneOf("outcome", "committed", "unknown", "open")
	case column == colOutcome && (op == "abort" || op == "rollback"):
		return oneOf("outcome", "aborted", "unknown", "open")
	case column != colValue:
		return nil
	case op == "error":
		return errorCodes
	case op == "append":
		return recordTypes()
	case op == opVoteRefused:
		return voteReasons
	case slices.Contains(messageOps, op):
		return messageStatuses
	}
	return nil
}

// aliases returns a function for vocabulary.read. The keys of values are the results of foldWord.
func aliases(values map[string]string) func(string) string {
	return func(word string) string { return values[foldWord(word)] }
}

// numbered returns a function for vocabulary.read that accepts a prefix and a number, as in T4.
func numbered(prefix string) func(string) string {
	return func(word string) string {
		digits, hasPrefix := strings.CutPrefix(strings.ToLower(word), strings.ToLower(prefix))
		n, err := strconv.ParseUint(digits, 10, 64)
		if !hasPrefix || err != nil {
			return ""
		}
		return prefix + strconv.FormatUint(n, 10)
	}
}

var txnPrefix = lazy.Regexp(`^[Tt]\d*$`)

func readTxnPrefix(prefix string) string { return strings.ToUpper(txnPrefix().FindString(prefix)) }

func readName(word string) string {
	if !lang.ValidName(word) {
		return ""
	}
	return word
}

// readNode returns the node that a word names. That may be one which only a student adds. The case of a chosen name
// stays as it is, because patterns compare nodes without case.
func readNode(word string) string {
	st := parseStatement("RECOVER "+lang.Quote(word), "")
	if recovery, isNumbered := st.(lang.Recover); isNumbered {
		if recovery.Others != "" || recovery.Node < 1 || recovery.Node > lang.MaxNodes {
			return ""
		}
		return recovery.Node.Name("")
	}
	if added, _ := parseStatement("ADD NODE "+lang.Quote(word), "").(lang.AddNode); added.Name == word {
		return word
	}
	return ""
}

func readTxnOrNode(word string) string {
	if txn := txns.read(word); txn != "" {
		return txn
	}
	return readNode(word)
}
