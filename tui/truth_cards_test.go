package tui

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/phrase"
)

// This file reads the cards back from their characters, and compares them with the rows of
// VERSIONS, LOCKS, TXNS and WAL, and with STATUS.

// txnName matches the name of a transaction, which may be cut after "of".
const txnName = `(?:txn )?T\d+(?: of ?\w*)?`

var (
	phaseRow = regexp.MustCompile(`^(` + txnName +
		`) (?:\w+ ){0,3}?(?:(coordinator|participant|replica), )?((?:` +
		`counting|voted|decided|chose|presumes|learned|has|votes|open|on disk|disk|[A-Z]{3}|no record|pre|commit|abort|outcome|unknown|not |done|only|active|waits|heuristic|half|` +
		`logs|asks|validating|one phase|no protocol|deciding|primary|secondary|buffered).*)`)
	keyRow           = regexp.MustCompile(`^([a-z]{3}|[A-Z])=(.*)`)
	intentRow        = regexp.MustCompile(`^([a-z]{3}|[A-Z]) uncommitted$`)
	lockRow          = regexp.MustCompile(`^([A-Za-z, ]+?)(?: \+(\d+))?(?: \(?([SX]|read)(?:-locked|\))| (held))? by (T\d+(?:, T\d+)*)(?: \+(\d+))?(.*)`)
	recordRow        = regexp.MustCompile(`^(?:(\d+) )?([●·○]) ([A-Z]+|overwritten)(?: +(` + txnName + `))?`)
	versionItem      = regexp.MustCompile(`([^\s=]+)(?: committed)? (@\d+)`)
	intentItem       = regexp.MustCompile(`^(\S+?)(?: by ` + txnName + `,)? uncommitted`)
	omittedRows      = regexp.MustCompile(`… (\d+) more`)
	briefRecordCount = regexp.MustCompile(`(\+\d+)(, \d+)? (newer|older|between)`)
	countedLocks     = regexp.MustCompile(`^… (\d+) locks?$`)
	newerRecords     = regexp.MustCompile(`(\d+) newer`)
	omittedItem      = regexp.MustCompile(
		`\+(\d+)(?: (?:older )?(phase|key|lock|record|replica|clock|note))?`)
)

// partOfLabel gives the part that each label of the margin begins.
var partOfLabel = map[string]string{
	"phase":    "phase",
	"versions": "versions",
	"data":     "versions",
	"locks":    "locks",
	"replicas": "replicas",
	"Raft":     "replicas",
	"clock":    "clock",
	"WAL":      "WAL",
	"disk WAL": "WAL",
	"notes":    "notes",
}

// cardReading is a card as the margin's labels divide it.
type cardReading struct {
	parts   map[string][]string // the rows that are not blank, without the border and the marks
	starts  map[string]int      // the first row of each part on the screen
	omitted map[string]int      // what its border counts, by noun; "" has a count without a noun
	border  string              // its last row
}

// readCard reads a node's card, and reports whether the screen has one.
func readCard(screen, node string) (card cardReading, ok bool) {
	lines, rows := strings.Split(screen, "\n"), strings.Split(cardOf(screen, node), "\n")
	if len(rows) < 3 {
		return card, false
	}
	card = cardReading{map[string][]string{}, map[string]int{}, map[string]int{}, rows[len(rows)-1]}
	top := slices.IndexFunc(lines, cardTitle.MatchString)
	margin := column(lines[top], cardTitle.FindStringIndex(lines[top])[0])
	part := ""
	for i, row := range rows[1 : len(rows)-1] {
		y := top + 1 + i
		if next := partOfLabel[strings.TrimSpace(string([]rune(lines[y])[:margin]))]; next != "" {
			part = next
			card.starts[part] = y
		}
		if text := strings.Trim(row, "│║┊╱▸◆ "); text != "" {
			card.parts[part] = append(card.parts[part], text)
		}
	}
	border := briefRecordCount.ReplaceAllString(card.border, "$1 records")
	for _, m := range omittedItem.FindAllStringSubmatch(border, -1) {
		card.omitted[m[2]] = number(m[1])
	}
	return card, true
}

// cardCheck compares one card with its node.
type cardCheck struct {
	cardReading
	subject func() *txntrace.Txn

	c      *engine.Cluster
	node   string
	title  string
	names  func(txn string) string
	idOf   func(name string) uint64
	hidden map[string]int // by noun, the rows of the statements that the card does not have
	faults []string
}

func (k *cardCheck) failf(format string, args ...any) {
	k.faults = append(k.faults, k.node+": "+fmt.Sprintf(format, args...))
}

// find returns the matches among the rows of a part.
func (k *cardCheck) find(part string, row *regexp.Regexp) (matches [][]string) {
	for _, text := range k.parts[part] {
		if m := row.FindStringSubmatch(text); m != nil {
			matches = append(matches, m)
		}
	}
	return matches
}

// nameInGraph returns the session of a transaction if that is named like one and has begun no other
// since, and otherwise the ID.
func (s *harness) nameInGraph(txn string) string {
	for _, c := range s.m.driver.Sessions().Clients() {
		if txnID.MatchString(c.Name) && cmp.Or(c.Txn, phrase.Txn(c.LastTxn)) == txn {
			return c.Name
		}
	}
	return txn
}

// idOfName returns the transaction that a name on the screen stands for.
func (s *harness) idOfName(name string) uint64 {
	id := txnID.FindString(name)
	for _, c := range s.m.driver.Sessions().Clients() {
		if c.Name == name {
			id = cmp.Or(c.Txn, phrase.Txn(c.LastTxn))
		}
	}
	txn, _ := phrase.ParseTxn(id)
	return txn
}

// subjectModel returns a function that reads the model of the scene's subject from the cluster, at
// most once.
func (s *harness) subjectModel() func() *txntrace.Txn {
	return sync.OnceValue(func() *txntrace.Txn {
		return txntrace.Of(s.m.driver.Sessions().Cluster(), s.m.scene.Step.Subject)
	})
}

// cardContentFaults compares the cards of a screen with their nodes.
func (s *harness) cardContentFaults(screen string, subject func() *txntrace.Txn) (faults []string) {
	c := s.m.driver.Sessions().Cluster()
	for _, node := range c.NodeNames() {
		card, hasCard := readCard(screen, node)
		if !hasCard {
			continue
		}
		title, _, _ := strings.Cut(cardOf(screen, node), "\n")
		k := &cardCheck{
			cardReading: card,
			c:           c,
			node:        node,
			title:       title,
			names:       s.nameInGraph,
			idOf:        s.idOfName,
			subject:     subject,
			hidden:      map[string]int{},
		}
		k.checkVersions()
		k.checkLocks()
		if subject := s.m.displayedScene().Step.Subject; s.m.displayedScene().Raft == nil {
			k.checkPhases(subject)
		}
		k.checkLog()
		k.checkOutcomes()
		sides, _ := c.Network()
		k.checkCounts(c.Replicas() == 1 && len(c.TxnViews()) <= 1 && sides == nil &&
			len(c.ArmedCrashPoints()) == 0 &&
			len(c.LiveNodes()) == len(c.NodeNames()) && s.m.hasLineInFlight())
		faults = append(faults, k.faults...)
	}
	return faults
}

// checkCounts compares the counts on the border with what the card omits. Unless isExact is set,
// they may also cover replicas, notes on faults, and the roles in other transactions.
func (k *cardCheck) checkCounts(isExact bool) {
	hidden := k.hidden
	if _, hasTotal := k.omitted[""]; hasTotal {
		hidden = map[string]int{
			"": hidden["phase"] + hidden["key"] + hidden["lock"] + hidden["record"],
		}
	}
	for _, noun := range []string{"", "phase", "key", "lock", "record"} {
		if counted := k.omitted[noun]; counted < hidden[noun] ||
			(isExact && counted != hidden[noun]) {
			k.failf("it counts %v as omitted, and omits %v", k.omitted, k.hidden)
		}
	}
}

// checkVersions checks that a key has its newest versions in order, and that only the value of a
// prepared or unsynced write is called uncommitted. A follower may lag behind.
func (k *cardCheck) checkVersions() {
	served, all := map[string]bool{}, map[string][]string{}
	for _, v := range slices.Backward(k.c.VersionViews("")) {
		all[v.Key] = append(all[v.Key], v.Value+timestamp.Format(v.CommitTS))
		if v.Node == k.node {
			served[v.Key] = true
		}
	}
	summary, _ := k.c.NodeSummary(k.node, engine.SummaryLimits{Keys: 100, Versions: 1})
	intents := map[string]string{}
	for _, v := range summary.Keys {
		if v.Intent != 0 {
			served[v.Key] = true
			intents[v.Key] = cmp.Or(textIf(v.Deleted, "(deleted)"), v.Value)
		}
	}
	for key, rows := range k.rowsByKey() {
		intent, shown := "", []string(nil)
		if m := intentItem.FindStringSubmatch(rows[0]); m != nil {
			intent = m[1]
		} else if rows[0] == valueOmitted {
			intent = k.omittedValue(key, intents[key], all[key])
		}
		for _, row := range rows {
			chain, _, _ := strings.Cut(row, "…")
			for _, m := range versionItem.FindAllStringSubmatch(chain, -1) {
				shown = append(shown, regexp.QuoteMeta(strings.TrimPrefix(m[1], "(deleted)"))+m[2])
			}
		}
		chain, want := strings.Join(shown, " "), strings.Join(all[key], " ")
		at := regexp.MustCompile(chain).FindStringIndex(want)
		isUndurable := intent != "" && intents[key] == ""
		switch {
		case !served[key] && k.c.Replicas() == 1:
			k.failf("VERSIONS and LOCKS do not have %s", key)
		case intents[key] != "" && intents[key] != intent:
			k.failf("%s has the uncommitted value %s", key, intents[key])
		case isUndurable && k.c.Replicas() == 1 &&
			!strings.HasPrefix(want, strings.TrimPrefix(intent, "(deleted)")+"@"):
			k.failf("%s has no uncommitted value %s", key, intent)
		case want == "" && k.c.Replicas() > 1:
			// VERSIONS lacks a range whose leader is down.
		case want != "" && at == nil, served[key] && !isUndurable && (at == nil || at[0] > 0):
			k.failf("%s has the versions %s", key, want)
		}
		delete(served, key)
	}
	k.hidden["key"] = len(served)
}

// valueOmitted is the line of a key whose row, such as "bob uncommitted", has no room for the value.
const valueOmitted = "uncommitted"

// omittedValue returns the value that such a row stands for: the key's intent, or else its newest
// version. It checks that there is one, and that it does not fit.
func (k *cardCheck) omittedValue(key, intent string, versions []string) string {
	value := intent
	if value == "" && len(versions) > 0 {
		value, _, _ = strings.Cut(versions[0], "@")
	}
	const frameWidth = 3 // two borders, and the column of the marks
	if value == "" {
		k.failf("%s has no uncommitted value", key)
	} else if phrase.Width(key+"="+value+" uncommitted") <= phrase.Width(k.border)-frameWidth {
		k.failf("it omits the value %s of %s, which fits", value, key)
	}
	return value
}

// rowsByKey returns the unwrapped lines of each key, without the key's name.
func (k *cardCheck) rowsByKey() map[string][]string {
	rows, key := map[string][]string{}, ""
	for _, row := range k.parts["versions"] {
		if m := keyRow.FindStringSubmatch(row); m != nil {
			key = m[1]
			rows[key] = append(rows[key], m[2])
		} else if m := intentRow.FindStringSubmatch(row); m != nil {
			key = m[1]
			rows[key] = append(rows[key], valueOmitted)
		} else if key != "" {
			rows[key][len(rows[key])-1] += " " + row
		}
	}
	return rows
}

// lockWords gives the word that says how a key is locked.
var lockWords = map[string]string{
	view.LockShared:     "S",
	view.LockExclusive:  "X",
	view.LockReadIntent: "read",
	view.LockIntent:     "held",
}

// lockRows returns the rows of the locks, each joined with the rows that continue it.
func (k *cardCheck) lockRows() (matches [][]string) {
	var rows []string
	for _, row := range k.parts["locks"] {
		if last := len(rows) - 1; last >= 0 &&
			(strings.HasPrefix(strings.TrimPrefix(row, "txn "), "T") ||
				strings.HasPrefix(row, "wait") || !lockRow.MatchString(rows[last])) {
			rows[last] += " " + row
		} else {
			rows = append(rows, row)
		}
	}
	for _, row := range rows {
		if m := lockRow.FindStringSubmatch(strings.ReplaceAll(row, "txn ", "")); m != nil {
			matches = append(matches, m)
		} else if !countedLocks.MatchString(row) {
			k.failf("%q is no lock", row)
		}
	}
	return matches
}

func (k *cardCheck) checkLocks() {
	locks, _ := k.c.LockViews(k.node)
	shown := 0
	for _, m := range k.lockRows() {
		keys, mode, holders := strings.Split(m[1], ", "), m[3]+m[4], strings.Split(m[5], ", ")
		waiters := txnID.FindAllString(m[7], -1)
		isCut := strings.Contains(m[7], "+") || strings.HasSuffix(m[7], "…")
		shown += (len(keys)+number(m[2]))*(len(holders)+number(m[6])) - len(keys)*len(holders)
		for _, holder := range holders {
			for _, key := range keys {
				held := slices.DeleteFunc(slices.Clone(locks), func(l engine.LockView) bool {
					return l.Key != key || k.names(phrase.Txn(l.Txn)) != holder
				})
				shown += len(held)
				first := slices.IndexFunc(locks, func(l engine.LockView) bool {
					return l.Key == key
				})
				if len(held) == 0 || (mode != "" && lockWords[locks[first].Mode] != mode) {
					k.failf("LOCKS does not have %q", m[0])
					continue
				}
				var queue []string
				for _, waiter := range held[0].Waiters {
					queue = append(queue, strings.TrimPrefix(k.names(waiter), "txn "))
				}
				if isCut {
					queue = queue[:min(len(queue), len(waiters))]
				}
				if !slices.Equal(waiters, queue) {
					k.failf("the queue of %s is %v", key, held[0].Waiters)
				}
			}
		}
	}
	// A cell in which no lock fits must count them all.
	numCounted := 0
	for _, m := range k.find("locks", countedLocks) {
		numCounted += number(m[1])
	}
	_, hasPart := k.starts["locks"]
	if shown > len(locks) || (shown == 0 && numCounted != len(locks) && hasPart) {
		k.failf("it shows %d locks of %d", shown, len(locks))
	}
	k.hidden["lock"] = len(locks) - shown
}

func (k *cardCheck) isInDoubt(txn uint64) bool {
	return slices.ContainsFunc(k.c.InDoubt(), func(d engine.InDoubtView) bool {
		return d.Node == k.node && d.Txn == txn
	})
}

// statesOfWords gives the state for which the first words of a phase stand.
var statesOfWords = [][2]string{
	{"voted yes", "PREPARED"},
	{"prewritten", "PREPARED"},
	{"decided: commit", "COMMITTED"},
	{"decided: abort", "ABORTED"},
	{"presumes abort", "ABORTED"},
	{"learned: abort", "ABORTED"},
	{"commits", "COMMITTED"},
	{"aborts", "ABORTED"},
	{"chose commit", "COMMITTED"},
	{"chose abort", "ABORTED"},
	{"only read", "COMMITTED"},
	{"outcome unknown", "UNKNOWN"},
	{"done, only read", "COMMITTED"},
	{"committed", "COMMITTED"},
	{"aborted", "ABORTED"},
}

var coordinatorWords = regexp.MustCompile(
	`^(decided|chose|presumes|learned|commits|aborts|counting|votes|precommit\b)`)

// checkPhases checks the phases in the subject. It also checks that the card lists no other
// transaction that has finished, and all that the node coordinates or is in doubt about, unless a
// lock names them as waiters.
func (k *cardCheck) checkPhases(subject uint64) {
	txns, isUp := k.c.TxnViews(), slices.Contains(k.c.LiveNodes(), k.node)
	waits := func(txn uint64) bool {
		return slices.ContainsFunc(k.c.Waits(), func(w engine.WaitView) bool {
			return w.Txn == txn
		})
	}
	var shown []uint64
	phases := k.find("phase", phaseRow)
	for i, m := range phases {
		txn := k.idOf(m[1])
		shown = append(shown, txn)
		isListed := slices.ContainsFunc(txns, func(t engine.TxnView) bool {
			return t.Txn == txn
		}) || waits(txn)
		isLast := i == len(phases)-1 || phases[i+1][1] != m[1]
		isCoordinator := (strings.Contains(k.title, "coord") && !k.hasOtherOpenTxn(subject)) ||
			slices.Contains(k.parts["phase"], "as coordinator")
		if txn == subject {
			k.checkPhase(txn, cmp.Or(m[2],
				textIf(coordinatorWords.MatchString(m[3]), "coordinator"),
				textIf(isCoordinator && isLast, "coordinator"), k.roleInSubject(isLast)), m[3])
		} else if !isListed || !isUp {
			k.failf("it has no transaction %s", phrase.Txn(txn))
		}
	}
	if !slices.Contains(shown, subject) && k.omitted["phase"]+k.omitted[""] == 0 && subject != 0 {
		k.checkNoRole(subject)
	}
	for _, t := range txns {
		// Without a start_ts, all that is left of it is a request in the queue of a lock.
		coordinates := isUp && t.Coordinator == k.node && t.StartTS != 0 &&
			(t.State == view.TxnActive || t.State == view.TxnCommitting)
		if ((coordinates && !waits(t.Txn)) || k.isInDoubt(t.Txn)) &&
			!slices.Contains(shown, t.Txn) {
			k.hidden["phase"]++
		}
	}
}

// hasOtherOpenTxn reports whether the node coordinates an open transaction other than txn, which its
// title may be about.
func (k *cardCheck) hasOtherOpenTxn(txn uint64) bool {
	return slices.ContainsFunc(k.c.TxnViews(), func(t engine.TxnView) bool {
		return t.Txn != txn && t.Coordinator == k.node && t.State == view.TxnActive
	})
}

// roleInSubject returns the role of a phase for which the card has no room to name it. A
// coordinator's comes last.
func (k *cardCheck) roleInSubject(isLast bool) string {
	if isLast && k.omitted["phase"]+k.omitted[""] == 0 && k.subject().Coordinator.Node == k.node {
		return "coordinator"
	}
	return "participant"
}

// checkPhase compares the words of a phase with STATUS and the log.
func (k *cardCheck) checkPhase(txn uint64, role, words string) {
	words, isPrimary := strings.CutPrefix(words, "primary ")
	if isPrimary {
		if anchor := k.subject().Anchor; anchor == nil || anchor.Node != k.node {
			k.failf("it does not have the primary of %s", phrase.Txn(txn))
		}
	}
	state := strings.NewReplacer("on disk: ", "", "disk: ", "", "PREWRITE", "PREPARED").
		Replace(words)
	if i := slices.IndexFunc(statesOfWords, func(w [2]string) bool {
		return strings.HasPrefix(words, w[0])
	}); i >= 0 {
		state = statesOfWords[i][1]
	} else if state != "no record" {
		state = strings.ToUpper(state)
	}
	status, _ := k.c.Status(txn)
	hasRecord := func(typ string) bool {
		return slices.Contains(status.Records, view.NodeRecord{Node: k.node, Record: typ})
	}
	var prepares []engine.TraceView
	for _, v := range k.subject().Trace {
		if v.Txn == txn && v.MessageType() == view.MsgPrepare {
			prepares = append(prepares, v)
		}
	}
	isAtomic := !status.Split && len(prepares) > 0
	endsWithoutCoordinator := slices.ContainsFunc(prepares, func(v engine.TraceView) bool {
		id := protocol.ID(v.Payload.Protocol)
		return id == protocol.ThreePhase || id.Describe().UsesAnchor || k.c.Replicas() > 1
	})
	isTrue := true
	switch isPrepared := strings.HasPrefix(state, "PRE"); {
	case !slices.Contains(k.c.LiveNodes(), k.node):
		isTrue = hasRecord(state) || k.isInCheckpoint(txn, state) || state == "ENTRY" ||
			state == "no record" && !hasRecord(view.RecordPrepared) &&
				!hasRecord(view.RecordCommit) &&
				!hasRecord(view.RecordCommitted)
	case role == "participant" && k.isInDoubt(txn):
		isTrue = isPrepared
	case role == "participant" && isPrepared:
		// With replication, this can be true of a follower.
		isTrue = k.c.Replicas() > 1
	case role == "coordinator" && k.isIsolatedSinceBeforeOutcome(txn):
		// The state is unknown, whatever the majority has decided.
		isTrue = state == "UNKNOWN"
	case state == "COMMITTED":
		isTrue = status.Outcome == view.OutcomeCommitted || !isAtomic
	case state == "ABORTED":
		isTrue = status.Outcome != view.OutcomeCommitted || !isAtomic
	case role == "coordinator" && state == "UNKNOWN" && endsWithoutCoordinator:
		// The coordinator is not notified (rules H6, Q8).
		hasOutcome := slices.ContainsFunc([]string{
			view.RecordCommit, view.RecordCommitted, view.RecordAborted,
		}, hasRecord)
		mayBeUnapplied := k.c.Replicas() > 1 &&
			(len(k.c.TxnViews()) > 0 || status.Outcome == view.OutcomeUnknown)
		isTrue = !hasOutcome || mayBeUnapplied
	case role == "coordinator" && isAtomic && len(k.c.TxnViews()) == 0:
		isTrue = status.Outcome == view.OutcomeUnknown
	}
	if !isTrue {
		k.failf("%q as %s contradicts %+v", words, role, status)
	}
}

// isInCheckpoint reports whether a checkpoint has dropped a record of a transaction from the node's
// log.
func (k *cardCheck) isInCheckpoint(txn uint64, typ string) bool {
	isWritten := false
	for _, v := range k.c.Trace(0) {
		switch {
		case v.Node != k.node:
		case v.EventKind() == engine.TraceAppend && v.Txn == txn && v.RecordType() == typ:
			isWritten = true
		case v.EventKind() == engine.TraceCheckpoint && isWritten:
			return true
		}
	}
	return false
}

// checkNoRole checks a card that has no phase in a transaction.
func (k *cardCheck) checkNoRole(txn uint64) {
	status, _ := k.c.Status(txn)
	hasRecord := slices.ContainsFunc(status.Records, func(r view.NodeRecord) bool {
		return r.Node == k.node
	})
	if hasRecord || k.isInDoubt(txn) {
		k.failf("its blank phase contradicts %+v", status)
	}
	if strings.Contains(k.title, "PARTIAL COMMIT") {
		k.failf("it has no role in the partial commit")
	}
}

// isIsolatedSinceBeforeOutcome reports whether a replica's node has told its client that the
// outcome is unknown, reaches no other node, and has received nothing since.
func (k *cardCheck) isIsolatedSinceBeforeOutcome(txn uint64) bool {
	isReached := func(other string) bool { return other != k.node && k.c.Reaches(k.node, other) }
	if k.c.Replicas() == 1 || slices.ContainsFunc(k.c.NodeNames(), isReached) {
		return false
	}
	for _, v := range slices.Backward(k.c.Trace(0)) {
		switch {
		case v.Node != k.node:
		case v.EventKind() == engine.TraceDeliver:
			return false
		case v.EventKind() == engine.TraceReply && v.Txn == txn:
			return v.ReplyType() == view.ReplyUnknown
		}
	}
	return false
}
