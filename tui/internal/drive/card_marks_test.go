package drive

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
	"conclave/util/testutil/testsize"
)

// wholeNode is all that a node has, without the limits of a card. Two of them say what an action has
// changed, whatever the cards have listed. The values of the maps are formatted.
type wholeNode struct {
	keys    map[string]wholeKey
	locks   map[string]string
	records map[uint64]string
	roles   map[roleID]string
}

type wholeKey struct {
	newestTS, intent uint64
	content          string
}

type roleID struct {
	txn           uint64
	isCoordinator bool
}

// recordNodes records the state of every node at the latest scene.
func (run *randomRun) recordNodes() {
	c, nodes := run.d.sess.Cluster(), map[string]wholeNode{}
	for _, name := range c.NodeNames() {
		n := wholeNode{map[string]wholeKey{}, map[string]string{}, map[uint64]string{}, map[roleID]string{}}
		keys, _ := run.d.Keys(name)
		for _, k := range keys {
			var key wholeKey
			if k.Intent != nil {
				k.Intent.TxnName = ""
				key.intent = k.Intent.Txn
			}
			if k.Versions != nil {
				key.newestTS = k.Versions[0].TS
			}
			if k.Versions != nil || k.Intent != nil {
				key.content = fmt.Sprint(k.Versions, k.Intent)
			}
			n.keys[k.Name] = key
		}
		locks, _ := c.LockViews(name)
		for _, l := range locks {
			n.locks[fmt.Sprint(literal(l.Key), l.Txn, l.Mode)] = fmt.Sprint("queue ", l.Waiters)
		}
		log, _ := run.d.Log(name)
		for _, r := range log {
			n.records[r.LSN] = fmt.Sprint(r.Type, r.Synced)
		}
		summary, _ := c.NodeSummary(name, engine.SummaryLimits{})
		for _, p := range summary.Parts {
			n.roles[roleID{p.Txn, p.Coordinator}] += fmt.Sprint(p)
		}
		nodes[name] = n
	}
	if run.nodesAt == nil {
		run.nodesAt = map[*scene.Scene]map[string]wholeNode{}
	}
	run.nodesAt[run.last] = nodes
}

// checkCardMarks checks that an item of a card is marked if and only if the action has changed it. It
// returns the cards that are new or have a marked item.
func (in *inspection) checkCardMarks() (hasChanged map[string]bool) {
	hasChanged = map[string]bool{}
	before := in.d.action.before
	for _, n := range in.s.Nodes {
		var oldCard scene.Node
		if before != nil {
			oldCard = find(before.Nodes, func(old scene.Node) bool { return old.Name == n.Name })
			hasChanged[n.Name] = oldCard.Name == ""
		}
		now := in.nodesAt[in.s][n.Name]
		old, isRecorded := in.nodesAt[before][n.Name]
		// mayLackMark is for an item that the earlier card has omitted, and whose change has left no event.
		check := func(item any, isMarked, differs, mayLackMark bool) {
			hasChanged[n.Name] = hasChanged[n.Name] || isMarked
			what := fmt.Sprintf("the mark of %+v on %s", item, n.Name)
			if oldCard.Name == "" {
				in.equal(what, isMarked, false)
			} else if isRecorded && (isMarked || !mayLackMark) {
				in.equal(what, isMarked, differs)
			}
		}
		hasGoneBack := before != nil && in.s.Earlier+len(in.s.Events) < before.Earlier+len(before.Events)
		for _, k := range n.Keys {
			key, oldKey := now.keys[k.Name], old.keys[k.Name]
			// Garbage collection and the removal of an intent have no event for each key. Nor has the
			// restart of a follower, which returns to the last commit index that it has logged.
			hasNewIntent := k.Intent != nil && key.intent != oldKey.intent && key.newestTS >= oldKey.newestTS
			hasGained := (hasNewIntent || key.newestTS > oldKey.newestTS) && !hasGoneBack
			check(k, k.Changed, key != oldKey, !hasGained && oldCard.KeysHidden+n.KeysHidden > 0)
		}
		for _, l := range n.Locks {
			id := fmt.Sprint(l.Key, l.Holder, l.Mode)
			check(l, l.Changed, now.locks[id] != old.locks[id], hasGoneBack && oldCard.LocksHidden+oldCard.KeysHidden > 0)
		}
		for _, r := range n.Log {
			wasLost := slices.ContainsFunc(oldCard.Log, func(o scene.Record) bool { return o.LSN == r.LSN && o.Lost })
			wasOmitted := len(oldCard.Log) == 0 || r.LSN < oldCard.Log[0].LSN
			differs := now.records[r.LSN] != old.records[r.LSN]
			if r.Lost || wasLost {
				differs = r.Lost != wasLost
			}
			check(r, r.Changed, differs, wasOmitted && (hasGoneBack || old.records[r.LSN] != ""))
		}
		for i, r := range withoutMarks(n.Roles) {
			id, isMarked := roleID{r.Txn, r.Part == "coordinator"}, n.Roles[i].Changed
			isSameRole := func(o scene.Role) bool { return o.Txn == r.Txn && o.Part == r.Part }
			isInferred := now.roles[id] == "" && old.roles[id] == ""
			if slices.ContainsFunc(oldCard.Roles, isSameRole) || isInferred {
				// The words of a role also depend on the time and on other nodes.
				check(r, isMarked, !slices.Contains(withoutMarks(oldCard.Roles), r), isInferred)
			} else {
				check(r, isMarked, now.roles[id] != old.roles[id], false)
			}
		}
	}
	return hasChanged
}

// crowdedLines change little or nothing on nodes whose cards omit most of their keys, locks and roles.
var crowdedLines = []string{
	"GET $K", "SCAN $K {n / t / zz}", "MGET $K $K", "VERSIONS $K", "PUT $K $v", "DELETE $K",
	"MSET $K $v $K $v $K $v", "play MSET $K $v $K $v", "play PUT $K $v",
	"CHECKPOINT $a", "BACK", "MOVE $K TO $a", "SPLIT $K", "ADD NODE", "ADVANCE 5ms",
	"h$v: BEGIN ON $a; [14 LOCK {a / k / t}$v_#]", "h$v: BEGIN ON n1; LOCK $K {SHARED / }",
	"h$v: BEGIN ON $a; [9 PUT {a / k / t}# $v]; PREPARE", "h$v: BEGIN ON n1",
	"end", "end", "end", "resize", "resize", "KILL $a; RECOVER $a", "PARTITION $a; PUT $K $v", "HEAL",
}

func TestMarksOnCrowdedCards(t *testing.T) {
	t.Parallel()
	setups := []string{
		"SET sync 0s", "CLUSTER REPLICAS 3", "SET sync 1ms; SET protocol percolator",
		"SET timestamps hlc; CLOCK n2 OFFSET 3ms", "CLUSTER NODES 4 REPLICAS 3; SET sync 1ms",
	}
	for seed := range testsize.Seeds(t, testsize.Scale(5, 15, 200)) {
		t.Run(fmt.Sprint("seed_", seed), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(seed), 3))
			run := &randomRun{t: t, r: r, d: New(newSessions(t), nil), isSet: fieldSet{}, room: Room{Rows: 6}}
			run.runAndCheckMarks(setups[seed%len(setups)])
			run.runAndCheckMarks(randomLine(r, []string{
				"BEGIN; [30 MSET a# 0 k# 0 t# 0]; COMMIT; [13 MSET a1 # k1 # t1 #]; [9 INCR k#]",
			}))
			run.runAndCheckMarks(randomLine(r, []string{"[9 open#: BEGIN ON n1]"}))
			for i := range 40 {
				line := randomLine(r, []string{run.crowdedLine(i)})
				run.runAndCheckMarks(line)
			}
		})
	}
}

// crowdedLine returns one of crowdedLines, and may change the size of the cards. "$K" is one of the 90 keys.
func (run *randomRun) crowdedLine(number int) string {
	line := pick(run.r, crowdedLines...)
	switch line {
	case "resize":
		run.room.Rows = []int{3, 6, 20}[run.r.IntN(3)]
		return "SAY Look."
	case "end":
		open := where(run.d.sess.Clients(), func(c session.ClientView) bool { return c.Txn != "" && c.Waits == nil })
		if open == nil {
			return "LOCKS"
		}
		return "{play  / }" + open[run.r.IntN(len(open))].Name + ": {COMMIT / ROLLBACK}"
	}
	for strings.Contains(line, "$K") {
		line = strings.Replace(line, "$K", fmt.Sprint(pick(run.r, "a", "k", "t"), 1+run.r.IntN(30)), 1)
	}
	if !strings.HasPrefix(line, "h") {
		// An earlier statement may still wait for a lock.
		verb, rest, _ := strings.Cut(line, " ")
		if verb == "play" {
			return fmt.Sprintf("play s%d: %s", number, rest)
		}
		return fmt.Sprintf("s%d: %s", number, line)
	}
	return strings.Replace(line, "PREPARE", fmt.Sprint("PREPARE p", number), 1)
}

func (run *randomRun) runAndCheckMarks(line string) {
	run.script = append(run.script, fmt.Sprintf("%s # %d rows", line, run.room.Rows))
	check := func() {
		run.last = run.d.Scene(run.room)
		run.recordNodes()
		in := inspection{randomRun: run, s: run.last}
		in.checkCardMarks()
	}
	if played, plays := strings.CutPrefix(line, "play "); plays {
		typeAtPrompt(run.t, run.d, played)
		const maxSteps = 60
		for step := 0; step < maxSteps && run.d.Player().InFlight(); step++ {
			check()
			run.d.Player().Step()
		}
		run.d.Player().Finish()
	} else {
		enter(run.t, run.d, line)
	}
	check()
}

// typeAtPrompt starts a line as the prompt does. If another is in flight, it runs in the middle of that one.
func typeAtPrompt(t *testing.T, d *Driver, line string) {
	stmts, errs := lang.ParseLine(line, 1)
	if errs != nil {
		t.Fatal(line, errs[0])
	}
	d.Player().Enter(Line{Text: line, Stmts: stmts, Intervenes: d.Player().InFlight()})
}
