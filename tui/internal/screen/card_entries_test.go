package screen

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/engine/view"
	"conclave/repl/diagram"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// cardWith returns the card of a node n1 with w columns of text. T1 is the subject; T2, r1, k and
// t/1 are in focus.
func cardWith(w int, n scene.Node) (*painter, *card) {
	n.Name = "n1"
	p := painterOf(&scene.Scene{Nodes: []scene.Node{n}}, new(UI))
	p.s.Step.Subject = 1
	p.s.Step.Focus.Txns = []uint64{9, 2}
	p.s.Step.Focus.Keys = []string{"z", "k", "t/1"}
	p.s.Step.Focus.Ranges = []string{"r9", "r1"}
	p.cards = []*card{{node: &p.s.Nodes[0], w: w + 3, textX: 1, textWidth: w}}
	return p, p.cards[0]
}

// partOf returns what a part of the only card shows in h rows, and the count of what it omits.
func partOf(p *painter, pt part, h int) string {
	c, omitted := p.cards[0], 0
	p.addEntries(c)
	var t tableRows
	t[pt] = h
	rows := drawn(c.w, h, func(a canvas.Area) { omitted = c.drawParts(a, t, 0).counts[pt] })
	return strings.TrimRight(strings.Join(rows, "|"), "|") + textIf(omitted > 0, fmt.Sprintf(" (%d)", omitted))
}

// levelsOf returns the level of each entry of a part, from 1, or 0 if it is marked.
func levelsOf(p *painter, pt part) string {
	p.addEntries(p.cards[0])
	return joinEach(p.cards[0].parts[pt], " ", func(e *entry) any { return int(e.level()) + 1 })
}

func markOf(kind scene.MarkKind, name string) scene.Mark {
	return scene.Mark{Kind: kind, Node: "n1", Name: name}
}

var threeVersions = []scene.Version{{Value: "300", TS: 6}, {Value: "200", TS: 4}, {Value: "100", TS: 2}}

func TestLevelsOfKeys(t *testing.T) {
	p, c := cardWith(30, scene.Node{Keys: []scene.Key{
		{Name: "a"}, {Name: "b", Changed: true}, {Name: "c", Intent: &scene.Intent{Txn: 5}},
		{Name: "d", Intent: &scene.Intent{Txn: 1}}, {Name: "e", Intent: &scene.Intent{Txn: 5, InDoubt: true}},
		{Name: "k"}, {Name: "l"}, {Name: "m", Older: 1}, {Name: "w"},
	}})
	for i := range c.node.Keys {
		c.node.Keys[i].Versions = threeVersions
	}
	p.s.Step.Marks = []scene.Mark{
		markOf(scene.MarkKey, "l"), markOf(scene.MarkKey, "m"), markOf(scene.MarkLock, "a"), {Node: "n2", Name: "a"},
	}
	c.facts.Writes = []scene.Write{{Key: "w"}, {Key: "x"}}
	// A table that replaces the marks lists the entries again.
	for range 2 {
		checkRule(t, "levels", levelsOf(p, versionsPart), "2 2 2 1 1 1 0 2 1")
	}
}

func TestKeyShowsTheVersionsThatFit(t *testing.T) {
	for _, c := range []struct {
		rule, key, has string
		w, h           int
		want           string
	}{
		{"all fit", "a", "", 40, 3, "a=300 committed @6, was 200 @4, 100 @2"},
		{"two rows", "a", "", 21, 3, "a=300 @6, was 200 @4,|100 @2"},
		{"an ellipsis stands for the oldest", "a", "", 18, 2, "a=300 @6,|was 200 @4…"},
		{"one row", "a", "", 21, 1, "a=300 @6, was 200 @4…"},
		{"an intent", "k", "intent", 40, 3, "k=7 uncommitted|k=300 committed @6, was 200 @4, 100 @2"},
		{"in two rows", "k", "intent", 21, 2, "k=7 uncommitted|k=300 @6, was 200 @4…"},
		{"in one row", "k", "intent", 21, 1, "k=7 uncommitted…"},
		{"on a narrow card", "k", "intent", 14, 3, "k=7|uncommitted|k=300 @6…"},
		{"a narrow row omits the value", "k", "intent", 14, 1, "k uncommitted"},
		{"the read version stays", "k", "read", 20, 2, "k=300 @6,|…, 100 @2 (read)"},
		{"a marked key has all", "a", "mark", 15, 3, "▶a=300 @6,|was 200 @4,|100 @2"},
		{"a row keeps the end of its key", "bank/all/accounts/17", "", 20, 1, "…counts/17=300 @6…"},
	} {
		key := scene.Key{Name: c.key, Versions: slices.Clone(threeVersions)}
		if c.has == "intent" {
			key.Intent = &scene.Intent{Txn: 5, Value: "7"}
		}
		p, card := cardWith(c.w, scene.Node{Keys: []scene.Key{key}})
		if c.has == "read" {
			card.Reads = map[string]scene.Read{c.key: scene.Read(threeVersions[2])}
		}
		p.s.Step.Marks = []scene.Mark{markOf(scene.MarkKey, textIf(c.has == "mark", c.key))}
		checkRule(t, c.rule, partOf(p, versionsPart, c.h), c.want)
		checkRule(t, "painting leaves the scene alone", key.Versions, threeVersions)
	}
	p, _ := cardWith(20, scene.Node{State: view.NodeDown, Story: []string{"memory lost"}, Keys: []scene.Key{{Name: "a"}}})
	checkRule(t, "a node that is down", partOf(p, versionsPart, 2), "memory lost|a unavailable")
	for _, key := range []string{"users/1234", "a-key-without-a-path"} {
		checkRule(t, "of the short keys, only a long path is shortened", new(card).briefKey(key, 0), key)
	}
}

func TestLockCellIsBlankOnlyWithoutLocks(t *testing.T) {
	for key, want := range map[string]string{"checking": "che… held by T5", "a": "a held by T5"} {
		p, _ := cardWith(15, scene.Node{Locks: []scene.Lock{{Key: key, Holder: 5}}})
		checkRule(t, "one row", partOf(p, locksPart, 1), want)
	}
	readIntent := scene.Lock{Key: "bob", Holder: 5, Mode: view.LockReadIntent}
	p, _ := cardWith(15, scene.Node{Locks: []scene.Lock{readIntent}})
	checkRule(t, "no room for a key", partOf(p, locksPart, 1), "… 1 lock (1)")
}

func TestKeyKeepsEveryVersionThatWasRead(t *testing.T) {
	versions := append([]scene.Version{{Value: "400", TS: 8}}, threeVersions...)
	p, c := cardWith(34, scene.Node{Keys: []scene.Key{{Name: "k", Versions: versions}}})
	c.facts.Reads = map[string][]scene.Read{"k": {scene.Read(versions[3]), scene.Read(versions[2])}}
	checkRule(t, "one row", partOf(p, versionsPart, 1), "k=400 @8, …, 200 @4, 100 @2")
}

// logOf returns a record for each word. A word has the number of a transaction, and may begin with
// START, or with a card's symbol for a record that is new, not synced or lost.
func logOf(text string) (log []scene.Record) {
	for i, word := range strings.Fields(text) {
		log = append(log, scene.Record{
			LSN: uint64(i + 1), Type: "END", Txn: uint64(findNumber(`(\d)`, word)),
			Changed: strings.Contains(word, "▸"), Synced: !strings.ContainsAny(word, "○✗"), Lost: strings.Contains(word, "✗"),
		})
		if word == view.RecordStart {
			log[i].Type = word
		}
	}
	return log
}

func TestLevelsOfLogRecords(t *testing.T) {
	for log, want := range map[string]string{
		"1 2 5 0 5 5": "2 2 6 6 6 4",
		"▸5 ○5 ✗5 5":  "6 4 2 4",
		"5 START 5":   "6 6 4",
		"1 START 1 5": "2 6 2 4",
	} {
		p, _ := cardWith(30, scene.Node{Log: logOf(log)})
		checkRule(t, "levels of "+log, levelsOf(p, walPart), want)
	}
	p, _ := cardWith(30, scene.Node{Log: logOf("1 1 5 5")})
	checkRule(t, "the focus precedes newer records", partOf(p, walPart, 2), "● END T1|● END T1 (2)")

	p, c := cardWith(20, scene.Node{Log: logOf("5")})
	c.Checkpoint = 7
	checkRule(t, "a checkpoint", partOf(p, walPart, 2), "● checkpoint|● END T5")
	c.node.Log = logOf("5 5")
	checkRule(t, "it gives way, and is not counted", partOf(p, walPart, 2), "● END T5|● END T5")
	c.node.LogBefore = 1
	checkRule(t, "it is not shown above a gap", partOf(p, walPart, 3), "● END T5|● END T5 (1)")
	c.node.Log[1].Detail, c.node.Log[1].IsUnapplied = "was not applied", true
	checkRule(t, "an unapplied decision is wrapped", partOf(p, walPart, 3), "● END T5|● END T5|was not applied (1)")
	checkRule(t, "or says so first", partOf(p, walPart, 1), "● ignored: END T5 (2)")
	*c.node = scene.Node{Name: "n1", Log: logOf("5 5 ✗5")}
	p.s.Saga = new(scene.Saga)
	p.s.Step.Marks = []scene.Mark{markOf(scene.MarkRecord, "2"), markOf(scene.MarkRecord, "3")}
	checkRule(t, "WAL lists no lost record", partOf(p, walPart, 1), "▶2 ● END T5 (2)")
}

func TestRecordIsCutWithoutChangingItsMeaning(t *testing.T) {
	write := view.ListOf("a=1")
	for _, c := range []struct {
		record scene.Record
		w      int
		want   string
	}{
		{scene.Record{Type: "COMMITTED", TxnName: "T1 of main", Detail: "@7", Synced: true}, 22, "● COMMITTED @7"},
		{scene.Record{Type: "COMMITTED", TxnName: "T1 of main", Detail: "@7", Synced: true}, 23, "● COMMITTED T1 of main…"},
		{scene.Record{Type: "COMMITTED", Detail: "a=1 @7", Writes: write, NumWrites: 1, Synced: true}, 18, "● COMMITTED T1 a=1"},
		{scene.Record{Type: "PREPARED", Detail: "a=1 r1", Writes: write, NumWrites: 1, Synced: true}, 18, "● PREPARED T1 a=1…"},
		{scene.Record{Type: "PREPARED", Detail: "a=1"}, 33, "○ PREPARED T1 a=1 not on disk yet"},
		{scene.Record{Type: "PREPARED", Detail: "a=1"}, 21, "○ PREPARED T1 a=1"},
		{scene.Record{Type: "COMMIT", Detail: "@2", Lost: true}, 21, "✗ COMMIT T1 @2 lost"},
		{scene.Record{Type: "ABORTED", Synced: true, Unforced: true}, 21, "· ABORTED T1 unforced"},
		{scene.Record{Type: "ABORTED", Synced: true, Unforced: true}, 15, "· ABORTED T1"},
		{scene.Record{Type: "DAMAGED"}, 30, "✗ DAMAGED T1"},
	} {
		c.record.Txn = 1
		p, _ := cardWith(c.w, scene.Node{Log: []scene.Record{c.record}})
		checkRule(t, fmt.Sprint(c.w, " cells"), partOf(p, walPart, 1), c.want)
	}
}

func TestCardListsItsLiveReplicas(t *testing.T) {
	p, c := cardWith(21, scene.Node{})
	for i, r := range []scene.Copy{
		{Role: view.RoleFollower}, {Role: view.RoleDown}, {Role: view.RoleLeader, Term: 1},
		{Role: view.RoleLeader, Term: 2, Committed: 5, Ahead: 1},
	} {
		r.Node = "n1"
		p.s.Groups = append(p.s.Groups, scene.Group{Name: fmt.Sprint("r", i+1), Term: 9, Copies: []scene.Copy{{Node: "n2"}, r}})
	}
	checkRule(t, "all", partOf(p, replicasPart, 3), "r1 follower term 0 #0|r3 LEADER term 1 #0|r4 LEADER term 2 #5+1")
	checkRule(t, "an elected leader comes first", partOf(p, replicasPart, 1), "r4 LEADER term 2 #5+1 (2)")
	checkRule(t, "role in the title", p.raftRole(c.node).Text, "")
	p.s.Raft = new(scene.Raft)
	p.s.Raft.Table.Range = "r4"
	checkRule(t, "beside the Raft table", partOf(p, replicasPart, 3), "r1 follower term 0 #0|r3 LEADER term 1 #0")
	checkRule(t, "role in the table's range", p.raftRole(c.node).Text, "LEADER")
}

func TestNotesOfACard(t *testing.T) {
	p, c := cardWith(12, scene.Node{State: scene.Isolated, Reason: "side A"})
	c.Unreachable = "unreachable"
	p.s.Network.Cuts = []scene.Cut{{Nodes: []string{"n1", "n2"}}}
	checkRule(t, "a node with peers", partOf(p, notesPart, 9), "side A")
	p.s.Network.Cuts = []scene.Cut{{Nodes: []string{"n2", "n3"}}, {Nodes: []string{"n1"}}}
	c.Reason = []string{strings.Repeat("too long ", 4), "waits for the coordinator", "waits"}
	checkRule(t, "the longest reason that fits", partOf(p, notesPart, 9), "unreachable|waits for|the|coordinator")

	p, _ = cardWith(20, scene.Node{})
	p.s.Step.Timers = []scene.Timer{{Node: "n1", Label: "inquiry", Deadline: time.Second}}
	p.ui.Ahead = &Ahead{Now: time.Second, Part: 0.9}
	checkRule(t, "a timer runs during an animation", partOf(p, notesPart, 1), "inquiry ━───── 100ms")
	p.s.Now = 2 * time.Second
	checkRule(t, "an overdue timer", strings.ContainsAny(partOf(p, notesPart, 1), "━-"), false)

	for want, clock := range map[string]scene.Clock{
		"":                        {Rate: 90},
		"rate 100%":               {Shown: true, Rate: 100},
		"▸rate 110%":              {Shown: true, Rate: 110, Changed: true},
		"7.000|5.000 ≤ t ≤ 9.000": {Shown: true, Rate: 100, Physical: 7e6, Logical: 8e6, Error: 2e6},
	} {
		p, _ := cardWith(20, scene.Node{Clock: clock})
		checkRule(t, "clock", partOf(p, clockPart, 9), want)
	}
}

func TestLocksShareARowOnlyIfTheyAreAlike(t *testing.T) {
	x := func(key string, holder uint64, waiters ...string) scene.Lock {
		return scene.Lock{Key: key, Holder: holder, Mode: view.LockExclusive, Waiters: waiters}
	}
	s := func(key string, holder uint64) scene.Lock {
		return scene.Lock{Key: key, Holder: holder, Mode: view.LockShared}
	}
	intent := func(key, mode string) scene.Lock { return scene.Lock{Key: key, Holder: 1, Mode: mode} }
	changed := x("b", 1)
	changed.Changed = true
	for _, c := range []struct {
		rule  string
		locks []scene.Lock
		h     int
		want  string
	}{
		{"one holder", []scene.Lock{x("a", 1), changed, x("c", 2), x("d", 1)}, 2, "▸a, b, d X-locked by T1|c X-locked by T2"},
		{"keys that do not fit", []scene.Lock{x("ann", 1), x("bruce", 1), x("carol", 1)}, 1, "ann +2 X-locked by T1"},
		{"other modes", []scene.Lock{x("a", 1), s("b", 1)}, 1, "a X-locked by T1 (1)"},
		{"other holders", []scene.Lock{s("a", 1), s("a", 2), s("b", 1), s("b", 3), s("c", 1), s("c", 3)}, 1, "a S-locked by T1, T2 (4)"},
		{"a contended lock shares no row", []scene.Lock{x("a", 1), x("b", 1, "T2"), x("c", 1)}, 3, "a, c X-locked by T1|b X-locked by T1|T2 waits"},
		{"a marked one shares no row", []scene.Lock{x("m", 1), x("n", 1)}, 1, "▶m X-locked by T1 (1)"},
		{"a holder is named once", []scene.Lock{s("a", 1), s("a", 2), intent("a", view.LockReadIntent)}, 2, "a S-locked by T1, T2"},
		{"prepared", []scene.Lock{intent("a", view.LockIntent), intent("b", view.LockReadIntent)}, 2, "a held by T1|b read-locked by T1"},
		{"a queue has its own row", []scene.Lock{x("q", 1, "T2", "T3", "T4")}, 2, "q X-locked by T1|T2, T3 (S), T4 wait"},
		{"or else an ellipsis", []scene.Lock{x("q", 1, "T2", "T3", "T4")}, 1, "q X-locked by T1…"},
		{"a row keeps the end of its key", []scene.Lock{intent("bank/all/accounts/17", view.LockIntent)}, 1, "…counts/17 held by T1"},
	} {
		p, card := cardWith(22, scene.Node{Locks: c.locks})
		p.s.Step.Marks = []scene.Mark{markOf(scene.MarkLock, "m")}
		card.WaiterModes = map[scene.Waiter]string{{Txn: "T3", Key: "q"}: "S"}
		checkRule(t, c.rule, partOf(p, locksPart, c.h), c.want)
	}
}

func TestLevelsOfOtherTransactions(t *testing.T) {
	for want, roles := range map[string][]scene.Role{
		"1 2 2 2": {{Txn: 9}, {Txn: 2}, {Txn: 5}, {Txn: 6, InDoubt: true}},
		"6":       {{Txn: 7}, {Txn: 7}, {Txn: 1}},
		"2":       {{Txn: 7, Unsent: "a=1"}},
	} {
		p, c := cardWith(30, scene.Node{Roles: roles, Locks: []scene.Lock{{Waiters: []string{"T7"}}}})
		c.facts.OpenTxns = []uint64{5, 7}
		checkRule(t, "levels", levelsOf(p, phasePart), want)
	}
}

func TestPhasesOfTheSubject(t *testing.T) {
	const coord, part = scene.Coordinator, scene.Participant
	voted := scene.RolePhase{Role: part, State: scene.StatePrepared, HasVoted: true}
	as := func(role, state string) scene.RolePhase { return scene.RolePhase{Role: role, State: state} }
	both := []scene.RolePhase{voted, as(coord, scene.StateCommitted)}
	blocked := scene.Role{Txn: 1, Part: part, InDoubt: true, Stage: "blocked", Detail: "in doubt 4ms, blocked"}
	open := scene.Role{Txn: 1, Part: coord, Phase: "open, snapshot @1", Unsent: "a=1 b=2 c=3"}
	for _, c := range []struct {
		phases []scene.RolePhase
		role   scene.Role
		w, h   int
		want   string
	}{
		{nil, scene.Role{}, 21, 2, ""},
		{both, scene.Role{}, 21, 2, "T1 voted yes|T1 decided: commit"},
		{both, scene.Role{}, 15, 2, "T1 voted yes|T1 chose commit"},
		{both, scene.Role{}, 32, 2, "T1 participant, voted yes|T1 coordinator, decided: commit"},
		{both[:1], scene.Role{}, 21, 2, "T1 voted yes|awaits the decision"},
		{both[:1], blocked, 21, 2, "T1 voted yes, blocked"},
		{both[:1], blocked, 32, 2, "T1 participant, voted yes|in doubt 4ms, blocked"},
		{both[:1], scene.Role{Txn: 1, Part: part, Phase: "primary lock", Detail: "ttl 3s", IsLock: true}, 21, 2, "T1 voted yes|primary lock, ttl 3s"},
		{[]scene.RolePhase{{Role: part, State: scene.StateCommitted, IsPrimary: true}}, scene.Role{}, 21, 2, "T1 primary committed"},
		{[]scene.RolePhase{{Role: part, State: scene.StateCommitted, IsPrimary: true}}, scene.Role{}, 15, 2, "T1 committed|as primary"},
		{[]scene.RolePhase{as(part, scene.StatePrepared)}, scene.Role{}, 21, 2, "T1 prepared"},
		{[]scene.RolePhase{as(part, scene.StateNoRecord)}, scene.Role{}, 21, 2, "T1 has not voted"},
		{[]scene.RolePhase{as(scene.Replica, scene.StateCommitted)}, scene.Role{}, 21, 2, "T1 replica, committed"},
		{[]scene.RolePhase{as(scene.OnDisk, "PRECOMMITTED")}, scene.Role{}, 21, 2, "T1 disk: PRECOMMITTED"},
		{[]scene.RolePhase{as(coord, "votes 1/2")}, scene.Role{Txn: 1, Part: coord, Phase: "votes 1/2", Detail: "waits for n3", IsVoting: true},
			21, 2, "T1 counting votes 1/2|waits for n3"},
		{[]scene.RolePhase{as(coord, scene.StateActive)}, open, 21, 2, "T1 open, snapshot @1|buffered a=1 b=2 c=3"},
		{[]scene.RolePhase{as(coord, scene.StateActive)}, open, 18, 2, "T1 buffered a=1|b=2 c=3"},
	} {
		p, card := cardWith(c.w, scene.Node{Roles: []scene.Role{c.role}[:min(c.role.Txn, 1)]})
		p.s.Step.Facts.HasVotingBegun = true
		card.facts.Phases = c.phases
		card.isWide = c.w > 30
		checkRule(t, fmt.Sprint(c.phases, c.w), partOf(p, phasePart, c.h), c.want)
	}
	p, c := cardWith(21, scene.Node{})
	c.Service = "read by"
	checkRule(t, "a service", partOf(p, phasePart, 2), "read by T1")
	c.facts.Phases = both[1:]
	checkRule(t, "a commit without votes", partOf(p, phasePart, 2), "T1 committed|as coordinator")
	for tone, want := range map[diagram.Tone]style.Ink{
		diagram.Good: style.BandGood, diagram.Doubt: style.BandDoubt, diagram.Bad: style.BandBad, diagram.Plain: style.BandAccent,
	} {
		checkRule(t, "colour of the band", p.bandInk(tone), want)
	}
}
