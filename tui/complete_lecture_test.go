package tui

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// This file generates the lectures of the test of completeness.

// lectureKeys has keys of 1 to 10 letters for each of three nodes.
var lectureKeys = [][]string{
	{"a", "b", "id", "bob", "cart", "alice", "carol", "balance", "checking", "department"},
	{"k", "m", "pi", "joe", "key1", "key2", "price", "orders", "quantity", "passengers"},
	{"x", "y", "up", "zoe", "seat", "stock", "wallet", "savings", "warehouse", "throughput"},
}

// lecturer writes the lines of a lecture. Each episode ends with all nodes up, and no open
// transaction.
type lecturer struct {
	r     *rand.Rand
	keys  []string
	lines []string
}

// generateLecture returns a lecture. Consecutive seeds cover the protocols, the modes,
// replication, and the numbers of nodes that have keys.
func generateLecture(seed int) []string {
	l := &lecturer{r: rand.New(rand.NewPCG(uint64(seed), 68))}
	if seed%4 == 3 {
		l.addf("cluster replicas 3")
	}
	nodes := l.r.Perm(len(lectureKeys))[:[]int{2, 3, 1, 2, 3}[seed%5]]
	for numKeys := 3 + l.r.IntN(3); len(l.keys) < numKeys; {
		key := oneOf(l.r, lectureKeys[nodes[len(l.keys)%len(nodes)]]...)
		if !slices.Contains(l.keys, key) {
			l.keys = append(l.keys, key)
			l.addf("put %s %s", key, l.value())
		}
	}
	protocols := []string{
		"two-phase", "three-phase", "two-phase", "percolator", "two-phase", "basic", "none",
	}
	l.addf("set protocol %s", protocols[seed%len(protocols)])
	l.addf("set mode %s", []string{"optimistic", "pessimistic", "locking"}[seed%3])
	l.addf("set isolation %s", oneOf(l.r, "snapshot", "snapshot", "serializable", "read committed"))
	episodes := []func(){l.update, l.readOldVersion, l.contend, l.commit, l.crashCommit, l.restart}
	for _, i := range l.r.Perm(len(episodes)) {
		episodes[i]()
	}
	l.crashCommit()
	l.partitionCommit()
	l.restartFromCheckpoint()
	l.runSaga()
	return l.lines
}

func (l *lecturer) addf(format string, args ...any) {
	l.lines = append(l.lines, fmt.Sprintf(format, args...))
}

func (l *lecturer) key() string  { return oneOf(l.r, l.keys...) }
func (l *lecturer) node() string { return oneOf(l.r, "n1", "n2", "n3") }

func (l *lecturer) value() string {
	word := oneOf(l.r, "red", "paid", "hello", "London", "shipped")
	return oneOf(l.r, word, fmt.Sprint(l.r.IntN(10)), fmt.Sprint(10*l.r.IntN(100)), "2100")
}

func (l *lecturer) update() {
	l.addf("put %s %s", l.key(), l.value())
	l.addf("%s %s", oneOf(l.r, "get", "get", "delete"), l.key())
}

func (l *lecturer) readOldVersion() {
	key := l.key()
	l.addf("ann: begin; get %s", key)
	l.addf("ben: put %s %s", key, l.value())
	l.addf("ann: get %s", key)
	l.addf("ann: put %s %s", oneOf(l.r, key, l.key()), l.value())
	l.addf("ann: commit")
}

func (l *lecturer) contend() {
	key := l.key()
	sessions := []string{"ann", "ben", "cleo", "main"}[:2+l.r.IntN(3)]
	for _, name := range sessions {
		access := oneOf(l.r, "get "+key, "put "+key+" "+l.value(), "put "+l.key()+" "+l.value())
		l.addf("%s: begin; %s", name, access)
	}
	for _, name := range sessions {
		l.addf("%s: %s", name, oneOf(l.r, "commit", "commit", "rollback"))
	}
}

// beginTransfer writes two or three keys, and returns the nodes of the coordinator and of one key.
func (l *lecturer) beginTransfer() (coordinator, participant string) {
	coordinator = oneOf(l.r, "n1", l.node())
	statements := []string{"begin on " + coordinator}
	for _, i := range l.r.Perm(len(l.keys))[:2+l.r.IntN(2)] {
		statements = append(statements, "put "+l.keys[i]+" "+l.value())
		hasKey := func(keys []string) bool { return slices.Contains(keys, l.keys[i]) }
		participant = fmt.Sprint("n", 1+slices.IndexFunc(lectureKeys, hasKey))
	}
	l.addf("%s", strings.Join(statements, "; "))
	return coordinator, participant
}

func (l *lecturer) commit() {
	_, participant := l.beginTransfer()
	if l.r.IntN(4) == 0 {
		l.addf("vote %s no", participant)
	}
	l.addf("commit")
}

func (l *lecturer) crashCommit() {
	node, participant := l.beginTransfer()
	point := oneOf(l.r, "prepare.sent", "votes.in", "decision.logged", "decision.sent.first")
	if l.r.IntN(3) == 0 {
		node = participant
		point = oneOf(l.r, "prepare.logged", "vote.sent", "decision.applied")
	}
	l.addf("kill %s at %s", node, point)
	l.addf("commit")
	if l.r.IntN(3) == 0 {
		l.addf("ann: get %s", l.key())
	}
	l.addf("recover all")
}

func (l *lecturer) restart() {
	node := l.node()
	l.addf("kill %s", node)
	l.addf("recover %s", node)
}

func (l *lecturer) restartFromCheckpoint() {
	l.addf("checkpoint; put %s %s", l.key(), l.value())
	l.update()
	l.restart()
}

// runSaga ends with a transaction, which replaces the saga's picture.
func (l *lecturer) runSaga() {
	l.addf("saga trip")
	for range 1 + l.r.IntN(3) {
		key := l.key()
		l.addf("do put %s %s undo put %s %s", key, l.value(), key, l.value())
	}
	l.addf("saga %s", oneOf(l.r, "end", "cancel"))
	l.addf("begin; rollback")
}

func (l *lecturer) partitionCommit() {
	coordinator, participant := l.beginTransfer()
	l.addf("break %s; commit", oneOf(l.r, "prepare.sent", "votes.in", "decision.logged"))
	l.addf("partition %s", oneOf(l.r, coordinator, participant))
	l.addf("break clear; run")
	l.addf("heal")
}
