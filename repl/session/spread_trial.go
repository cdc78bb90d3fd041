package session

import (
	"fmt"
	"maps"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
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
	// waiting has, by session, the statement on data that has no final answer yet.
	waiting map[string]*answer
	// lastEntryID is the entry of the last statement on data.
	lastEntryID uint64
	// numArmed is the number of armed crash points after the latest result.
	numArmed int
}

// answer is what a statement on data has returned.
type answer struct {
	session string
	// position is the index among the answers of the session.
	position int
	entryID  uint64
	// statement is as it was typed, and text is the answer as an expectation. rows has the rows of a query.
	statement, text, rows string
	// txn is the transaction of the statement, or "".
	txn       string
	isWaiting bool
	// numArmedBefore is the number of armed crash points when the statement began.
	numArmedBefore int
	// hasReachedPoint means that a crash point has fired during the statement, or that it waits at a breakpoint.
	hasReachedPoint bool

	// The remaining fields are set if the statement has committed a transaction.
	commit engine.CommitInfo
	// keys has the written keys in order, or only some if they are many. It is nil after a write of one key.
	keys []string
}

// runTrial replays log on a new cluster.
func (s *Sessions) runTrial(log journal.Journal) (*trial, *Error) {
	t := &trial{answers: map[string][]*answer{}, waiting: map[string]*answer{}}
	firstEntry := log.IndexAfter(s.origin.entryID)
	s.observeReplay = func(replay *Sessions, r *Result) {
		if replay.runningEntry >= firstEntry && usesTxn(r.Stmt) {
			t.add(replay, r)
		}
		t.numArmed, _ = replay.admin.NumTriggers()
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
	a := &answer{
		session: r.Session, position: len(t.answers[r.Session]), entryID: replay.journal.ID(replay.runningEntry),
		statement: r.Statement, text: r.Answer(), txn: r.Txn, commit: r.Auto,
		isWaiting: r.Status == Waiting, numArmedBefore: t.numArmed,
	}
	if start := t.waiting[r.Session]; r.Resumed && start != nil {
		a.entryID = start.entryID
		a.numArmedBefore = start.numArmedBefore
		delete(t.waiting, r.Session)
	}
	t.lastEntryID = max(t.lastEntryID, a.entryID)
	numArmed, _ := replay.admin.NumTriggers()
	a.hasReachedPoint = numArmed < a.numArmedBefore || (a.isWaiting && replay.cluster.Paused())
	if r.Session != mainSession {
		a.statement = r.Session + ": " + r.Statement
	}
	if a.isWaiting {
		t.waiting[r.Session] = a
		return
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

// counterpart returns the answer of t to the statement of a, which is from another trial. That answer may be a
// wait. It returns nil if t has none.
func (t *trial) counterpart(a *answer) *answer {
	answers := t.answers[a.session]
	switch {
	case a.position < len(answers):
		return answers[a.position]
	case a.position == len(answers):
		return t.waiting[a.session]
	}
	return nil
}

// describeDifference names the first answer, outcome or value that differs in the other trial, or returns "".
// exempt is nil, or the commit of t that may end otherwise.
func (t *trial) describeDifference(other *trial, exempt *answer) string {
	if difference := t.compareAnswers(other, exempt); difference != "" {
		return difference
	}
	if difference := t.compareOutcomes(other, exempt); difference != "" {
		return difference
	}
	return t.compareValues(other, exempt)
}

func (t *trial) compareAnswers(other *trial, exempt *answer) string {
	for _, a := range t.inOrder {
		statement, b := phrase.Clip(a.statement), other.counterpart(a)
		switch {
		case a == exempt:
		case b == nil || b.isWaiting:
			return statement + " would still be waiting"
		case a.text != b.text:
			return fmt.Sprintf("%s would get %s, and not %s", statement, phrase.Clip(b.text), phrase.Clip(a.text))
		case a.rows != b.rows:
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

// compareOutcomes compares how the transactions have ended. Equal answers do not imply that: a commit that gets
// OUTCOME_UNKNOWN in both trials may have committed in only one. The trials must have equal answers.
func (t *trial) compareOutcomes(other *trial, exempt *answer) string {
	isCompared := map[string]bool{"": true}
	if exempt != nil {
		isCompared[exempt.txn] = true
	}
	// Going backward names a transaction by its last statement.
	for _, a := range slices.Backward(t.inOrder) {
		if isCompared[a.txn] {
			continue
		}
		isCompared[a.txn] = true
		if was, would := t.outcomeOf(a), other.outcomeOf(other.counterpart(a)); was != would {
			return fmt.Sprintf("the outcome of %s (%s) would be %s, and not %s", a.txn, phrase.Clip(a.statement), would, was)
		}
	}
	return ""
}

// outcomeOf returns the outcome of the transaction of a, at the end of the trial.
func (t *trial) outcomeOf(a *answer) string {
	cluster := t.sessions.cluster
	id, _ := phrase.ParseTxn(a.txn)
	outcome := cluster.Outcome(id)
	if outcome == view.OutcomeUnknown {
		// Status is slower, but also reads the logs of the nodes that are down.
		if status, err := cluster.Status(id); err == nil {
			outcome = status.Outcome
		}
	}
	if outcome == view.OutcomeInDoubt {
		return "in doubt"
	}
	return outcome
}

// compareValues compares the committed values, as far as both trials know them. They can differ although all
// outcomes are equal: after a heuristic decision, a loss on a disk, or a checkpoint that has removed an outcome.
func (t *trial) compareValues(other *trial, exempt *answer) string {
	was, would := committedDataOf(t.sessions.cluster), committedDataOf(other.sessions.cluster)
	keys := slices.AppendSeq(slices.Collect(maps.Keys(was.values)), maps.Keys(would.values))
	slices.Sort(keys)
	for _, key := range keys {
		before, existed := was.values[key]
		after, exists := would.values[key]
		isEqual := before == after && existed == exists
		if isEqual || !was.knows(key) || !would.knows(key) {
			continue
		}
		if newest, _ := t.sessions.cluster.NewestVersion(key); exempt == nil || newest.CommitTS != exempt.commit.CommitTS {
			return phrase.Clip(lang.Quote(key)) + " would have another value"
		}
	}
	return ""
}

// committedData has the newest values on the running nodes of a cluster.
type committedData struct {
	values     map[string]string
	isPrepared map[string]bool
	ranges     []view.Range
	liveNodes  []string
}

func committedDataOf(cluster *engine.Cluster) committedData {
	data := committedData{
		values: map[string]string{}, isPrepared: map[string]bool{},
		ranges: cluster.RangeViews(), liveNodes: cluster.LiveNodes(),
	}
	cluster.EachValue(func(key, value string) { data.values[key] = value })
	cluster.EachPreparedWrite(func(_ uint64, key, _ string) { data.isPrepared[key] = true })
	return data
}

// knows reports whether the value of key is final: its node is up, and no prepared transaction has written it.
func (d committedData) knows(key string) bool {
	return !d.isPrepared[key] && slices.Contains(d.liveNodes, view.RangeOf(d.ranges, key).Node)
}
