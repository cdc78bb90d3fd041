package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/explain/sequence"
	"conclave/repl/diagnosis"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// This file turns results and user text into the short texts of a scene. The answer is the few
// words after a statement's arrow, as in "COMMIT → committed @7". Its detail follows if there is
// room.

// maxTextLen limits a value or a result in a scene, in runes. Keys are whole, because the screen
// identifies them by their text.
const maxTextLen = 60

// maxDetailLen limits an explanation, which may take several rows, and maxErrorLen one that
// includes advice.
const (
	maxDetailLen = 3 * maxTextLen
	maxErrorLen  = 2 * maxDetailLen
)

// sanitize escapes user text and truncates it to maxTextLen.
func sanitize(s string) string { return sanitizeTo(s, maxTextLen) }

// sanitizeTo escapes user text and truncates it to n runes.
func sanitizeTo(s string, n int) string {
	// One more rune tells whether s is too long.
	s = lang.Escape(firstRunes(s, n+1))
	if r := []rune(s); len(r) > n {
		return string(r[:n-1]) + "…"
	}
	return s
}

// firstRunes returns at most n runes of s, so that a large value is not formatted whole.
func firstRunes(s string, n int) string {
	for i := range s {
		if n == 0 {
			return s[:i]
		}
		n--
	}
	return s
}

// sanitizeSentence is like sanitizeTo for a statement or a sentence, whose keys must stay whole. A
// word that may be a long key is never cut, and counts only as much as the screen may leave of it.
func sanitizeSentence(s string, n int) string {
	const maxLongWords, cellsOfLongWord = 16, 12
	// The quotes and the signs around a key have a few bytes.
	const maxLongWordLen = kvtext.MaxKey + keyfit.MaxShort
	if len(s) <= n {
		return sanitizeTo(kvtext.Requote(s), n)
	}
	s = kvtext.Requote(firstRunes(s, n+1+maxLongWords*maxLongWordLen))
	limit := n
	var length, numLongWords int
	for word := range kvtext.Words(s) {
		if length >= limit || numLongWords == maxLongWords {
			break
		}
		wordLen := utf8.RuneCountInString(word)
		length += wordLen + len(" ")
		if wordLen > keyfit.MaxShort && len(word) <= maxLongWordLen {
			numLongWords++
			limit = max(limit+wordLen-cellsOfLongWord, length+1)
		}
	}
	return sanitizeTo(s, limit)
}

// isSentenceCut reports whether sanitizeSentence omits a part of s.
func isSentenceCut(s string, n int) bool {
	return sanitizeSentence(s, n) != lang.Escape(kvtext.Requote(s))
}

// formatData formats a whole key or value. It quotes NIL, which would mean no value.
func formatData(s string) string { return kvtext.Readable(lang.Quote(s, "NIL")) }

// formatDataTo formats a value in at most n runes.
func formatDataTo(s string, n int) string {
	return sanitizeTo(formatData(firstRunes(s, n+1)), n)
}

// Answer summarises a result in a few words.
func Answer(r *session.Result) (text string, tone diagram.Tone) {
	text, status := answerOf(r)
	return text, status.Tone()
}

// answerOf is like describeResult, but its text is never empty.
func answerOf(r *session.Result) (text string, status scene.Status) {
	text, status = describeResult(r)
	return cmp.Or(text, "ok"), status
}

// isPlainSuccess reports whether a result says only that its statement has succeeded.
func isPlainSuccess(r *session.Result) bool {
	text, _ := describeResult(r)
	return text == ""
}

// describeLocks says whether the lock operations that are written in a SCHEDULE are legal,
// well-formed and two-phase.
func describeLocks(r *session.Result) string {
	var words []string
	// GivenLocks has these three verdicts first, and then "strict" and "rigorous".
	const numShown = 3
	for _, v := range r.GivenLocks[:numShown] {
		if v.Holds == "no" {
			v.Property = "not " + v.Property
		}
		words = append(words, v.Property)
	}
	return "locks: " + strings.Join(words, ", ")
}

// isScheduleAnalysis reports whether r is the result of a SCHEDULE, which judges a schedule without
// running it.
func isScheduleAnalysis(r *session.Result) bool { return r.Precedence != nil }

// isSQL reports whether r is the result of a SQL statement. r.Became has the key operations that it
// ran.
func isSQL(r *session.Result) bool { return r.Became != nil }

// isIndirect reports whether PLAY, AFTER or a service has run the statement of r, and not the user
// or the script.
func isIndirect(r *session.Result) bool { return r.By != "" }

// describeResult summarises a result in a few words. It returns "" if the result has nothing to
// show. A result may match several cases, so the more specific ones come first.
func describeResult(r *session.Result) (text string, status scene.Status) {
	summary := r.Told
	switch {
	case r.Status == session.Waiting:
		return formatWait(r.WaitsFor, phrase.Txn), scene.Unresolved
	case r.Error != nil && r.Error.Code == errcode.OutcomeUnknown:
		return r.Error.Label(), scene.Unresolved
	case r.Error != nil:
		return r.Error.Label(), scene.Failed
	case isPlayResult(r) && r.Value.S == "":
		// The value of a PLAY lists the schedule's steps in the order in which they ran.
		return "no step has run", scene.Neutral
	case isPlayResult(r):
		return sanitizeTo("order "+r.Value.S, maxDetailLen), scene.Neutral
	case r.GivenLocks != nil:
		return describeLocks(r), scene.Neutral
	case isScheduleAnalysis(r) && r.Precedence.CycleLen > 0:
		// Two-phase locking allows no cycle of conflicts.
		return "conflict-serializable: no; 2pl: no", scene.Neutral
	case isScheduleAnalysis(r):
		return "conflict-serializable: yes; 2pl: " + r.TwoPhase.Holds, scene.Neutral
	case isSQL(r) && r.HasValue:
		// The value is the number of affected rows, and the summary has the words that follow it.
		return r.Value.S + " " + summary[0], scene.Neutral
	case isSQL(r) && r.Rows != nil && len(r.Rows.Rows) == 1:
		return sanitize(kvtext.Requote(r.Selected(1))), scene.Neutral
	case r.HasValue && r.Value.Null:
		return "NIL", scene.Neutral
	case r.HasValue:
		return formatDataTo(r.Value.S, maxTextLen), scene.Neutral
	case r.Pairs != nil:
		return sanitizeTo(formatPairs(r.Pairs), limitOfPairs(r.Pairs)), scene.Neutral
	case r.Outcome == view.OutcomeCommitted && r.CommitTS != 0:
		// A commit without writes has no timestamp.
		return "committed " + timestamp.Format(r.CommitTS), scene.Succeeded
	case r.Outcome != "":
		return cmp.Or(outcomeNames[r.Outcome], r.Outcome), outcomeStatus[r.Outcome]
	case isCheckResult(r):
		// A CHECK that finds an anomaly has an error.
		return "no anomaly", scene.Succeeded
	case r.Rows != nil && len(summary) > 0 && isRebalanceOrRemoveNode(r.Stmt):
		// The summary says more than a row count.
		return sanitize(summary[0]), scene.Neutral
	case r.Load != nil:
		return "ended", scene.Neutral
	case r.Rows != nil:
		return phrase.Count(len(r.Rows.Rows), "row"), scene.Neutral
	case r.Auto.CommitTS != 0 && !isA[lang.Spread](r.Stmt):
		// The statement is an autocommit write.
		return "committed " + timestamp.Format(r.Auto.CommitTS), scene.Succeeded
	case r.Begun != nil:
		return sanitize(r.Txn + " began"), scene.Neutral
	}
	return "", scene.Neutral
}

// isCheckResult reports whether r has the verdict of a CHECK, whose list of anomalies may be empty.
func isCheckResult(r *session.Result) bool { return r.Anomalies != nil }

// answerDetail returns the text shown beside an answer: the phases and cost of a commit, or the
// message of an error.
func answerDetail(r *session.Result) string {
	phases, ts := r.Phases, r.CommitTS
	if r.HasAuto {
		phases, ts = r.Auto.Phases, r.Auto.CommitTS
	}
	hasCommitted := ts != 0
	// "in 2 phases" continues the answer "committed @7". It cannot follow a value, as an autocommit
	// INCR returns.
	answerIsCommit := hasCommitted && !r.HasValue
	summary := r.Told
	switch {
	case r.Error == nil && (isA[lang.Step](r.Stmt) || isRebalanceOrRemoveNode(r.Stmt)):
		// The picture or the answer already says what the statement did.
		return ""
	case r.Error != nil:
		return sanitizeSentence(r.Error.Message, maxErrorLen)
	case r.Begun != nil:
		return r.Begun.Node + " coordinates"
	case isSQL(r) && hasCommitted:
		return sanitizeSentence(r.Became.String(), maxDetailLen) + ", in " + phrase.Phases(phases)
	case isSQL(r):
		return sanitizeSentence(r.Became.String(), maxDetailLen)
	case len(summary) > 0 && !answerIsCommit:
		return sanitizeSentence(summary[0], maxDetailLen)
	case !answerIsCommit || isA[lang.Status](r.Stmt):
		// STATUS only reports an earlier commit.
		return ""
	}
	text := "in " + phrase.Phases(phases)
	numParticipants := max(len(r.Participants), len(r.Auto.Participants))
	// Every commit protocol needs two phases for several participants.
	if phases == 1 && numParticipants > 1 {
		text = "with no commit protocol"
	}
	if c := r.Cost; c != (result.Cost{}) {
		text += ", " + phrase.Count(int(c.Messages), "message") + ", " +
			phrase.Count(int(c.Records), "log record")
	}
	return text
}

// outcomeNames has the words for those values of Result.Outcome that run two words together.
var outcomeNames = map[string]string{"rolledback": "rolled back", view.OutcomeInDoubt: "in doubt"}

// outcomeStatus has the status of each outcome of a result.
var outcomeStatus = map[string]scene.Status{
	view.OutcomeCommitted: scene.Succeeded, view.OutcomeAborted: scene.Failed, view.OutcomePartial: scene.Failed,
	view.OutcomeInDoubt: scene.Unresolved, view.OutcomeUnknown: scene.Unresolved,
}

// formatPairs lists keys with their values. The text is cut at limitOfPairs later, so it needs no
// more pairs.
func formatPairs(list []session.Pair) string {
	var pairs []string
	for _, p := range firstN(list, maxTextLen) {
		pairs = append(pairs, formatData(p.Key)+"="+formatDataTo(p.Value, maxTextLen))
	}
	return cmp.Or(strings.Join(pairs, " "), "EMPTY")
}

// limitOfPairs returns the length at which a list of pairs is cut. A long key before that place stays
// whole, and counts only as a short one.
func limitOfPairs(list []session.Pair) int {
	limit, length := maxTextLen, 0
	for i := 0; i < len(list) && length < limit; i++ {
		limit += max(utf8.RuneCountInString(formatData(list[i].Key))-keyfit.MaxShort, 0)
		length += utf8.RuneCountInString(formatPairs(list[i:i+1]) + " ")
	}
	return limit
}

// formatWait describes what a statement is waiting for.
func formatWait(on *result.WaitsFor, name func(uint64) string) string {
	switch on.Reason {
	case view.WaitStep:
		return "in progress"
	case view.WaitBreakpoint:
		return "at a breakpoint"
	}
	text := diagnosis.Wait(*on)
	// The sentence has cut a long key.
	if key := lang.Quote(on.Key); on.Key != "" {
		text = strings.Replace(text, "for "+keyfit.Alone(key), "for "+formatData(on.Key), 1)
	}
	// These waits get a shorter wording, because the answer column is narrow.
	switch {
	case on.Reason == view.WaitRetry:
		text = "to retry: " + cmp.Or(on.DownNode, "a node") + " is unavailable"
	case on.Reason == view.WaitTTL:
		text = fmt.Sprintf("for %s: ttl of %s", formatData(on.Key), name(on.Txn))
	case on.Reason == view.WaitInDoubt && on.Key != "" && on.Txn != 0:
		text = fmt.Sprintf("for %s: %s in doubt", formatData(on.Key), name(on.Txn))
	}
	return "waits " + text
}

// formatEvent describes a trace event without its time, node and transaction.
func formatEvent(v *engine.TraceView) string { return sanitizeSentence(eventText(v), maxTextLen) }

// eventText is formatEvent before the text is escaped and cut.
func eventText(v *engine.TraceView) string {
	if v.EventKind() == engine.TraceAppend && v.EntryIndex() != 0 {
		// The record is a Raft entry, which is not committed yet.
		action := recordtext.WithWholeKeys(v.Raft, &v.Payload)
		return fmt.Sprintf("appends %s #%d: %s", v.Range, v.EntryIndex(), action)
	}
	label := ""
	if isOfMessage := v.Message != 0; isOfMessage {
		// The first label is the fullest.
		label = sequence.ShortLabels(v, phrase.Txn)[0]
	}
	text := diagnosis.Short(v, label)
	if v.EventKind() == engine.TraceAppend {
		text = recordtext.WithWholeKeys(text, &v.Payload)
	}
	return text
}

// formatSpan describes the keys from from up to, but not including, to: "keys j to r", or for short
// "keys j–r".
func formatSpan(from, to string) (long, short string) {
	first, end := formatData(from), formatData(to)
	followsLetter := len(to) == 1 && to > "a" && to <= "z"
	switch {
	case from == "" && to == "":
		return "all keys", "all keys"
	case from == "":
		return "keys before " + end, "keys < " + end
	case to == "":
		return "keys from " + first, "keys ≥ " + first
	case followsLetter && len(from) == 1:
		// Name the last letter that the range includes.
		last := string(to[0] - 1)
		return "keys " + first + " to " + last, "keys " + first + "–" + last
	}
	return "keys from " + first + ", before " + end, first + " ≤ key < " + end
}

// formatStored formats a value of a key in at most n runes. Unlike GET and WAL, it decodes a saga's
// record.
func formatStored(key, value string, n int) string {
	return cmp.Or(describeSaga(key, value), formatValue(value, n))
}

// deletionMark is what a card shows in place of the value of a deleted key.
const deletionMark = "(deleted)"

// formatValue formats a value for a card in at most n runes. An SQL row quotes its own columns, and
// so is not quoted again.
func formatValue(value string, n int) string {
	if looksLikeDeletion := value == "deleted" || value == deletionMark; looksLikeDeletion {
		return sanitizeTo(kvtext.Quoted(value), n)
	}
	if !scene.IsRow(value) {
		return formatDataTo(value, n)
	}
	return sanitizeTo(kvtext.Requote(scene.FirstColumns(value, n)), n)
}

// shortStatement formats a statement that a message names, in maxTextLen runes. Its long keys are
// told from those of the latest results.
func (d *Driver) shortStatement(statement string) string {
	keys := keyfit.Lazy(func() []string {
		words := slices.Collect(keyfit.LongWords(statement))
		for _, r := range d.recentResults {
			words = slices.AppendSeq(words, keyfit.LongWords(r.Statement))
		}
		return words
	})
	return sanitize(kvtext.Requote(keys.FitText(statement, maxTextLen)))
}
