package session

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/session/internal/journal"
	"conclave/sql/catalog"
	"conclave/util/text/phrase"
)

// trial is a replay of a journal for SPREAD, with the answers to the statements on data of its last cluster.
type trial struct {
	sessions *Sessions
	// answers has the final answers of each session, in order. The order between sessions may depend on the
	// ranges, since a waiting statement may be resumed earlier or later.
	answers map[string][]*answer
	// inOrder has the answers of all sessions.
	inOrder []*answer
	// latestEntryID has, by session, the entry of its latest statement on data, which may still be waiting.
	latestEntryID map[string]uint64
}

// answer is what a statement on data has returned.
type answer struct {
	session string
	// position is the index among the answers of the session.
	position int
	entryID  uint64
	// statement is as it was typed, and text is the answer as an expectation. rows has the rows of a query.
	statement, text, rows string

	// The remaining fields are set if the statement has committed a transaction.
	txn    string
	commit engine.CommitInfo
	// keys has the written keys in order, or only some if they are many. It is nil after a write of one key.
	keys []string
}

// runTrial replays log on a new cluster.
func (s *Sessions) runTrial(log journal.Journal) (*trial, *Error) {
	t := &trial{answers: map[string][]*answer{}, latestEntryID: map[string]uint64{}}
	firstEntry := log.IndexAfter(s.origin.entryID)
	s.observeReplay = func(replay *Sessions, r *Result) {
		if replay.runningEntry >= firstEntry && usesTxn(r.Stmt) {
			t.add(replay, r)
		}
	}
	defer func() { s.observeReplay = nil }()
	var err *Error
	t.sessions, err = s.replayFromStart(log)
	if err != nil {
		err.Message = "interrupted: nothing is changed."
	}
	return t, err
}

func (t *trial) add(replay *Sessions, r *Result) {
	if !r.Resumed {
		t.latestEntryID[r.Session] = replay.journal.ID(replay.runningEntry)
	}
	if r.Status == Waiting {
		return
	}
	a := &answer{
		session: r.Session, position: len(t.answers[r.Session]), entryID: t.latestEntryID[r.Session],
		statement: r.Statement, text: r.Answer(), txn: r.Txn, commit: r.Auto,
	}
	if r.Session != mainSession {
		a.statement = r.Session + ": " + r.Statement
	}
	if r.Rows != nil {
		a.rows = fmt.Sprint(r.Rows.Rows)
	}
	if r.CommitTS != 0 {
		a.commit = engine.CommitInfo{CommitTS: r.CommitTS, Phases: r.Phases, Participants: r.Participants}
	}
	if _, isOfOneKey := OpOf(r.Stmt); !isOfOneKey && r.Error == nil {
		a.keys = replay.usersKeysOf(a.commit)
	}
	t.answers[r.Session] = append(t.answers[r.Session], a)
	t.inOrder = append(t.inOrder, a)
}

// usersKeysOf returns the keys that a commit has just written. A row counts as one key, without its index
// entries and its table's descriptor.
func (s *Sessions) usersKeysOf(commit view.Commit) []string {
	keys := slices.DeleteFunc(s.admin.KeysOf(commit), func(key string) bool {
		table := s.tableOfKey(new(catalog.Txn), key)
		return table != nil && !table.IsRowKey(key)
	})
	slices.Sort(keys)
	return slices.Compact(keys)
}

// latestOnePhase returns the latest one-phase commit of several keys, or nil. others has the keys of the
// other recent commits of several keys, newest first.
func (t *trial) latestOnePhase() (latest *answer, others [][]string) {
	const maxOthers = 100
	for _, a := range slices.Backward(t.inOrder) {
		switch {
		case len(a.keys) < 2:
		case latest == nil && a.commit.Phases == 1 && len(a.commit.Participants) == 1:
			latest = a
		case len(others) < maxOthers:
			others = append(others, a.keys)
		}
	}
	return latest, others
}

// describeDifference names the first statement that has another answer in the other trial, or returns "".
func (t *trial) describeDifference(other *trial) string {
	for _, a := range t.inOrder {
		statement := phrase.Clip(a.statement)
		counterparts := other.answers[a.session]
		if a.position >= len(counterparts) {
			return statement + " would still be waiting"
		}
		b := counterparts[a.position]
		if a.text != b.text {
			return fmt.Sprintf("%s would get %s, and not %s", statement, phrase.Clip(b.text), phrase.Clip(a.text))
		}
		if a.rows != b.rows {
			return statement + " would get other rows"
		}
	}
	for _, b := range other.inOrder {
		if b.position >= len(t.answers[b.session]) {
			return fmt.Sprintf("%s would get %s, and not wait", phrase.Clip(b.statement), phrase.Clip(b.text))
		}
	}
	return ""
}
