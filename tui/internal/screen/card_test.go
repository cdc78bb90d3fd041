package screen

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
)

// randomCard is a node in a scene, with the rows that the manual prescribes for it. Each item has a
// unique name.
type randomCard struct {
	*scene.Node
	r    *rand.Rand
	s    *scene.Scene
	rows []string
}

func (c *randomCard) expect(isChanged bool, format string, args ...any) {
	c.rows = append(c.rows, squeeze(textIf(isChanged, "▸ ")+fmt.Sprintf(format, args...)))
}

func (c *randomCard) sometimes() bool { return c.r.IntN(3) == 0 }

func randomCards(r *rand.Rand, numNodes int) (s *scene.Scene, cards []*randomCard) {
	s = sceneOf(numNodes)
	s.Step.TxnNames = map[uint64]string{1: "T7", 4: "T8"}
	for i := range s.Nodes {
		c := &randomCard{Node: &s.Nodes[i], r: r, s: s}
		s.Step.Cards[c.Name] = scene.Card{Reads: map[string]scene.Read{}, WaiterModes: map[scene.Waiter]string{}}
		c.addRoles()
		c.addKeys()
		c.addLocks()
		c.addLog()
		cards = append(cards, c)
	}
	return s, cards
}

func (c *randomCard) addKeys() {
	c.KeysHidden = c.r.IntN(3)
	for i := range c.r.IntN(6) {
		k := scene.Key{Name: fmt.Sprint("k", i), Older: c.r.IntN(2), Changed: c.sometimes()}
		var chain []string
		read := c.r.IntN(8)
		for age := range 1 + c.r.IntN(4) {
			v := scene.Version{Value: fmt.Sprint(c.r.IntN(200)), TS: uint64(90 - 10*age + i), Deleted: c.r.IntN(6) == 0}
			value := cmp.Or(textIf(v.Deleted, "(deleted)"), v.Value)
			chain = append(chain, fmt.Sprint(textIf(age == 1, "was "), value, textIf(age == 0, " committed"), " @", v.TS))
			if age == read {
				c.s.Step.Cards[c.Name].Reads[k.Name] = scene.Read(v)
				chain[age] += " (read)"
			}
			k.Versions = append(k.Versions, v)
		}
		write := pick(c.r, "", "", "", "5", "read", "(deleted)")
		if write != "" {
			k.Intent = &scene.Intent{Txn: 1, TxnName: "T7", Value: "5", Read: write == "read", Deleted: write == "(deleted)"}
		}
		isWritten := write != "" && write != "read"
		if isWritten {
			c.expect(k.Changed, "%s=%s uncommitted", k.Name, write)
		}
		c.Keys = slices.Insert(c.Keys, c.r.IntN(i+1), k)
		c.expect(k.Changed && !isWritten, "%s=%s%s", k.Name, strings.Join(chain, ", "), textIf(k.Older > 0, "…"))
	}
}

func (c *randomCard) addLocks() {
	c.LocksHidden = c.r.IntN(3)
	for i := range c.r.IntN(5) {
		l := scene.Lock{Key: fmt.Sprint("q", i), Mode: pick(c.r, view.LockShared, view.LockExclusive, view.LockIntent)}
		l.Waiters = pick(c.r, nil, nil, nil, []string{"T5"}, []string{"T6", "T4", "T5"})
		var requests, names []string
		for _, txn := range l.Waiters {
			mode := pick(c.r, "S", "X")
			c.s.Step.Cards[c.Name].WaiterModes[scene.Waiter{Txn: txn, Key: l.Key}] = mode
			requests = append(requests, strings.ReplaceAll(txn, "T4", "T8")+" ("+mode+")")
		}
		// Keys with the same holders would share a row.
		holders := []uint64{uint64(10 + i)}
		if l.Mode == view.LockShared {
			holders = append(holders, pick(c.r, nil, []uint64{3}, []uint64{9, 1})...)
		}
		isChanged := false
		for _, l.Holder = range holders {
			l.Changed = c.sometimes()
			isChanged = isChanged || l.Changed
			names = append(names, c.s.Step.TxnName(l.Holder))
			c.Locks = append(c.Locks, l)
		}
		verb := map[string]string{view.LockShared: "S-locked", view.LockExclusive: "X-locked", view.LockIntent: "held"}[l.Mode]
		queue := "; " + strings.Join(requests, ", ") + " wait" + textIf(len(requests) == 1, "s")
		c.expect(isChanged, "%s %s by %s%s", l.Key, verb, strings.Join(names, ", "), textIf(requests != nil, queue))
	}
}

func (c *randomCard) addRoles() {
	c.RolesHidden = c.r.IntN(3)
	for _, i := range c.r.Perm(c.r.IntN(4)) {
		role := scene.Role{
			Txn: uint64(20 + i), Part: pick(c.r, scene.Coordinator, scene.Participant), Phase: "PREPARED",
			Detail: pick(c.r, "", "asks n3"), InDoubt: c.sometimes(), Changed: c.sometimes(),
		}
		c.Roles = append(c.Roles, role)
		c.expect(role.Changed, "T%d %s, prepared%s", role.Txn, role.Part, textIf(role.Detail != "", ", asks n3"))
	}
}

func (c *randomCard) addLog() {
	c.LogBefore = c.r.IntN(9)
	for i := range c.r.IntN(8) {
		symbol := pick(c.r, "●", "●", "·", "○", "✗")
		record := scene.Record{
			LSN: uint64(c.LogBefore + i + 1), Type: pick(c.r, "END", "PREPARED"), Txn: 1, TxnName: "T7", Detail: "a=1",
			Synced: symbol == "●" || symbol == "·", Lost: symbol == "✗", Changed: c.sometimes(),
			Unforced: symbol == "·" || (symbol != "●" && c.sometimes()),
		}
		c.Log = append(c.Log, record)
		state := map[string]string{"·": "unforced", "○": "not on disk yet", "✗": "lost in the crash"}[symbol]
		c.expect(record.Changed, "%d %s %s T7 a=1 %s", record.LSN, symbol, record.Type, state)
	}
}

// cardRows returns the rows of the i-th card on a screen, without its left and right borders.
func cardRows(p *painter, i int) (rows []string) {
	for _, line := range strings.Split(p.c.Render(plainStyles), "\n")[p.at.cards.Y:p.at.cards.Bottom()] {
		rows = append(rows, squeeze(string([]rune(line)[p.cards[i].x+1:][:p.cards[i].w-2])))
	}
	return rows
}

func TestLargeCardHasExactlyItsItems(t *testing.T) {
	decoration := regexp.MustCompile(`^$|[╌─═]`)
	forSeeds(t, 40, func(t *testing.T, r *rand.Rand) {
		s, cards := randomCards(r, 3)
		ui := &UI{Focus: Focus{Item: r.IntN(3)}, State: State{isCardSelected: true, cards: cardView{size: fullScreen}}}
		got := slices.DeleteFunc(cardRows(painted(s, ui, 100, 100), 0), decoration.MatchString)
		want := cards[ui.Focus.Item].rows
		checkEqual(t, "rows", strings.Join(got, "\n"), strings.Join(want, "\n"))
	})
}

func TestSmallCardKeepsTheFocusAndCountsTheRest(t *testing.T) {
	forSeeds(t, 80, func(t *testing.T, r *rand.Rand) {
		s, cards := randomCards(r, 3)
		s.Step.Focus.Keys = []string{"zoe", fmt.Sprint("k", r.IntN(4))}
		p := painted(s, new(UI), 80+r.IntN(60), 24+r.IntN(20))
		for i, c := range cards {
			rows := cardRows(p, i)
			text := strings.Join(rows, "\n")
			t.Log("\n" + text)
			omitted := c.KeysHidden + c.LocksHidden + c.RolesHidden + c.LogBefore + c.checkKeys(t, text)
			for _, l := range c.Locks {
				omitted += countIf(!strings.Contains(text, l.Key))
			}
			for _, role := range c.Roles {
				omitted += countIf(!strings.Contains(text, fmt.Sprint("T", role.Txn)))
			}
			omitted += len(c.Log) - len(findAll(`([●·○✗]) [EP]`, text))
			for _, count := range findAll(`\+(\d+)`, rows[len(rows)-1]) {
				omitted -= findNumber(`(.*)`, count)
			}
			checkEqual(t, "items that are neither shown nor counted", omitted, 0)
			checkEqual(t, "in doubt", strings.Contains(text, "IN DOUBT"),
				slices.ContainsFunc(c.Roles, func(r scene.Role) bool { return r.InDoubt }))
		}
	})
}

// checkKeys checks that the keys with a row are the one in focus, then the active ones, and then
// the newest.
func (c *randomCard) checkKeys(t *testing.T, text string) (omitted int) {
	claim := func(k scene.Key) int {
		return max(2*countIf(k.Name == c.s.Step.Focus.Keys[1]), countIf(k.Changed || (k.Intent != nil && !k.Intent.Read)))
	}
	for _, k := range slices.SortedStableFunc(slices.Values(c.Keys), func(a, b scene.Key) int { return claim(b) - claim(a) }) {
		if !strings.Contains(text, k.Name) {
			omitted++
		} else if omitted > 0 {
			t.Errorf("%s has displaced a more important key", k.Name)
		}
	}
	return omitted
}

func TestStripHasTheNodesWithoutCards(t *testing.T) {
	forSeeds(t, 30, func(t *testing.T, r *rand.Rand) {
		s := sceneOf(9)
		byClaim := r.Perm(9)
		node := func(i int) *scene.Node { return &s.Nodes[byClaim[i]] }
		ui := &UI{Focus: Focus{Item: byClaim[0]}, State: State{isCardSelected: true}}
		s.Step.Cards[node(1).Name] = scene.Card{Phase: scene.Phase{Role: scene.Coordinator}}
		s.Step.Focus.Nodes = []string{node(2).Name, node(3).Name}
		node(4).State = view.NodeDown
		node(5).Keys = []scene.Key{{Name: "a", Versions: []scene.Version{{Value: "7", TS: 4}, {Value: "6", TS: 2}}}}
		node(5).KeysHidden = 2
		numCards := 3 + r.IntN(4)
		w := 24*numCards + 20
		p := painted(s, ui, w, 24)
		var strip string
		for _, i := range slices.Sorted(slices.Values(byClaim[numCards:])) {
			state := map[int]string{byClaim[4]: "DOWN", byClaim[5]: "up; a=7 @4…"}[i]
			strip += " n" + strconv.Itoa(i+1) + " " + state + textIf(state == "", "up")
		}
		checkEqual(t, "strip", rowsOf(p.c)[1], squeeze(strip))
		k := r.IntN(numCards)
		edge := p.cards[k].x + pick(r, 0, p.cards[k].w-1)
		checkEqual(t, "clicked card", CardAt(s, ui, w, 24, edge, 2, plainStyles), slices.Sorted(slices.Values(byClaim[:numCards]))[k])
		checkEqual(t, "click outside", CardAt(s, ui, w, 24, edge, pick(r, 1, p.at.picture.Y), plainStyles), -1)
	})
}

func TestCardHasItsOwnClockReplicasAndTimer(t *testing.T) {
	const ms = time.Millisecond
	s := sceneOf(2)
	s.Now = 400 * ms
	s.Nodes[0].Clock = scene.Clock{Shown: true, Physical: 995 * ms, Offset: -5 * ms, Rate: 90, Jumped: 1007 * ms}
	s.Nodes[1].Clock = scene.Clock{Shown: true, Physical: 1003 * ms, Offset: 3 * ms, Rate: 100, Error: 4 * ms}
	s.Groups = []scene.Group{
		{Name: "r1", Term: 3, Copies: []scene.Copy{{Node: "n2", Role: scene.StaleLeader, Term: 2, Committed: 5, Ahead: 1}}},
		{Name: "r2", Term: 4, Copies: []scene.Copy{
			{Node: "n2", Role: view.RoleFollower, Term: 4, Committed: 6},
			{Node: "n1", Role: view.RoleLeader, Term: 4, Committed: 7, Ahead: 2, Changed: true},
		}},
	}
	s.Step.Timers = []scene.Timer{
		{Node: "n2", Label: "inquiry", Started: 100 * ms, Deadline: 500 * ms},
		{Node: "n1", Label: "timeout", Started: 200 * ms, Deadline: 600 * ms},
		{Node: "n2", Label: "election", Deadline: 700 * ms},
	}
	s.Nodes[0].Services = []string{"oracle", "directory"}
	s.Nodes[0].Draining = true
	s.Nodes[1].Armed = []string{"votes.in", "vote.sent"}
	s.Nodes[1].StaleRoutes = 1
	s.Step.Cards["n2"] = scene.Card{WillVoteNo: true}
	s.Step.Cards["n1"] = scene.Card{Checkpoint: 12}
	// A timer's bar has 24 cells.
	p := painted(s, new(UI), 92, 50)
	for i, want := range [][]string{
		{"DRAINING", "▸ r2 LEADER term 4 #7+2", "995.000 -5ms rate 90%", "jumped to 1007.000", "checkpoint up to LSN 12",
			"ORACLE, DIRECTORY", "timeout ━━━━━━━━━━━━──────────── 200ms"},
		{"r1 STALE term 2 #5+1", "r2 follower term 4 #6\n", "1003.000 +3ms\n", "earliest 999.000, latest 1007.000",
			"inquiry ━━━━━━────────────────── 100ms", "will crash at votes.in, vote.sent", "will vote no", "1 stale route"},
	} {
		checkInOrder(t, cardRows(p, i), want...)
	}
}

func TestLongWordBreaksBetweenItsParts(t *testing.T) {
	for word, want := range map[string]string{
		"decision.sent.first": "decision.sent",
		// A break at the dot would waste the row.
		"a.bcdefghijklmnopqr": "a.bcdefghijklmno",
		// The dot is a decimal point.
		"value=1234.5,abcdef": "value=1234.5,abc",
		"department=shipping": "department=",
		"accounts/row/123456": "accounts/row/",
	} {
		lines := spans{{Text: word}}.wrap(16, 0, 2)
		checkEqual(t, "first row", textOf(lines[0]), want)
		checkEqual(t, "both rows", textOf(slices.Concat(lines...)), word)
	}
}
