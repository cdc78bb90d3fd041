package session

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// No result of a transaction may depend on these statements.
var modelSetups = []string{
	"SET protocol two-phase", "SET protocol three-phase", "SET protocol percolator", "SET protocol basic",
	"SET one-phase off; SET prepare ordered", "CLUSTER REPLICAS 3", "CLUSTER NODES 1", "SET gc on",
	"SET sync 1ms; LATENCY 1ms", "PLACE DIRECTORY ON n2", "CLUSTER SITES a | k | z",
}

// Each result of interleaved transactions, and the lock table after it, must be that of the reference
// model, however a transaction has got its options.
func TestTransactionsAgreeWithModel(t *testing.T) {
	for seed := range len(modelSetups) * testsize.Scale(4, 20, 300) {
		r := &modelRun{
			generator: newGenerator(seed, false), t: t, s: newOnEngine(t, Config{}),
			db:       &model{open: map[string]*modelTxn{}},
			defaults: modelOptions{isolation: "snapshot", mode: "optimistic"},
			aborted:  map[string]modelOptions{}, hasBulkWrites: seed%4 == 0,
		}
		r.run("main", modelSetups[seed%len(modelSetups)]+"; SET lock-timeout 50ms")
		for range 250 {
			r.step()
			r.checkLocks()
		}
		r.expect("main", "CHECK", "CHECK PASS")
	}
}

// modelRun gives random statements both to the sessions and to the model.
type modelRun struct {
	*generator
	t             *testing.T
	s             *Sessions
	db            *model
	defaults      modelOptions
	aborted       map[string]modelOptions // what BEGIN RETRY repeats, by session
	timestamps    []uint64                // of db.commits
	hasBulkWrites bool
}

// run returns the last result of a line.
func (r *modelRun) run(session, line string) *Result {
	r.lines = append(r.lines, session+": "+line)
	exec(r.t, r.s, session+": "+line)
	return r.s.clients.find(session).shareLast()
}

func (r *modelRun) compare(got, want string) {
	if got != want {
		r.t.Fatalf("%s\ngot  %s\nwant %s", strings.Join(r.lines, "\n"), got, want)
	}
}

func (r *modelRun) expect(session, line, want string) {
	last := r.run(session, line)
	got := last.Answer()
	if last.Status == Waiting {
		got += ", " + r.run(session, "AWAIT "+session).Answer()
	}
	r.compare(got, want)
	if len(r.timestamps) < len(r.db.commits) {
		r.timestamps = append(r.timestamps, cmp.Or(last.CommitTS, last.Auto.CommitTS))
	}
}

var modelKeys = []string{"a", "a1", "b", "j", "k", "s", "z"}

func (r *modelRun) key() string { return r.pick(modelKeys...) }

func (r *modelRun) options() modelOptions {
	return modelOptions{
		isolation: r.pick("read committed", "snapshot", "serializable", "serializable"),
		mode:      r.pick("optimistic", "optimistic", "pessimistic", "locking"),
	}
}

func (r *modelRun) step() {
	session := r.pick("ann", "ann", "bob", "bob", "eve")
	txn := r.db.open[session]
	n := r.IntN(100)
	switch {
	case n < 3:
		r.defaults = r.options()
		r.expect(session, "SET isolation "+r.defaults.isolation+"; SET mode "+r.defaults.mode, answerOK)
	case n < 6:
		r.reorganize()
	case n < 9:
		r.checkPast()
	case n < 22:
		r.autocommit()
	case txn == nil:
		r.begin(session)
	case n < 37, txn.hasFailed && n < 80:
		r.end(session, txn)
	default:
		r.runInTxn(session, txn)
	}
}

// reorganize runs a statement that must not change the data, whether it succeeds or not.
func (r *modelRun) reorganize() {
	if r.IntN(3) > 0 {
		r.run("main", r.pick("CHECKPOINT", "SPLIT "+r.key(), "DUP n1 n3 3", "DUP n2 n1 3"))
		return
	}
	for _, session := range slices.Sorted(maps.Keys(r.db.open)) {
		for r.db.open[session] != nil {
			r.end(session, r.db.open[session])
		}
	}
	r.run("main", r.pick("KILL "+r.node()+"; RECOVER ALL; ADVANCE 4s", "MOVE "+r.key()+" TO "+r.node()))
	// Under Percolator, only a request removes the aborted locks that recovery has restored (E2).
	r.expect("main", "SCAN", r.db.begin(r.defaults).scan("", "\xff", 0, lockClause{}))
	if strings.Contains(r.lines[0], "percolator") { // a read does not conflict with a read intent
		r.run("main", "BEGIN; LOCK "+strings.Join(modelKeys, "; LOCK ")+"; ROLLBACK")
	}
}

func (r *modelRun) begin(session string) {
	line := "BEGIN"
	o := r.defaults
	if r.IntN(4) == 0 {
		line = "BEGIN RETRY"
		o = r.aborted[session]
		delete(r.aborted, session)
		if o == (modelOptions{}) {
			r.expect(session, line, "ERROR NO_TXN")
			return
		}
	}
	if r.IntN(2) == 0 {
		o.mode = r.options().mode
		line += " " + o.mode
	}
	if r.IntN(3) > 0 {
		o.isolation = r.options().isolation
		line += r.pick(" ", "; SET TRANSACTION ISOLATION LEVEL ") + o.isolation
	}
	if r.IntN(12) == 0 {
		o.isReadOnly = true
		line += r.pick(" ", "; SET TRANSACTION ") + "READ ONLY"
	}
	r.expect(session, line, answerOK)
	r.db.open[session] = r.db.begin(o)
}

func (r *modelRun) end(session string, txn *modelTxn) {
	chain := r.pick("", "", " AND CHAIN")
	want := "ROLLEDBACK"
	if txn.commitMustWait() || r.IntN(6) == 0 {
		r.expect(session, "ROLLBACK"+chain, want)
	} else {
		want = txn.commit()
		r.expect(session, "COMMIT"+chain, want)
	}
	delete(r.db.open, session)
	if want != "COMMITTED" {
		r.aborted[session] = txn.modelOptions
	}
	if chain != "" && !strings.HasPrefix(want, "ERROR") {
		r.db.open[session] = r.db.begin(txn.modelOptions)
	}
}

func (r *modelRun) autocommit() {
	txn := r.db.begin(r.defaults)
	var line, want string
	if r.IntN(4) == 0 {
		line, want = r.read(txn, lockClause{})
	} else {
		line, want = r.write(txn)
	}
	if txn.commitMustWait() {
		want = answerTimeout
	} else {
		txn.commit()
	}
	r.expect("main", line, want)
}

func (r *modelRun) runInTxn(session string, txn *modelTxn) {
	var line, want string
	n := r.IntN(100)
	switch {
	case txn.hasFailed:
		line = r.pick("GET a", "MSET a 1 z 1", "BEGIN", "ROLLBACK TO p", "SAVEPOINT p", "EXISTS a", "LOCK a")
		want = "ERROR TXN_ABORTED"
	case n < 22:
		keyword := r.pick("SAVEPOINT", "SAVEPOINT", "ROLLBACK TO", "ROLLBACK TO", "RELEASE")
		if len(txn.savepoints) == 0 && n > 1 {
			keyword = "SAVEPOINT"
		}
		name := r.pick("p", "p", "p", "P")
		line = keyword + " " + name
		want = txn.savepoint(keyword, name)
	case n < 42:
		line, want = r.read(txn, lockClause{})
	case txn.isReadOnly:
		line = r.pick("PUT a 1", "DELETE a", "INCR a", "CPUT a 1 2", "MSET a 1 z 1", "LOCK a", "SCAN FOR SHARE")
		want = answerReadOnly
	case n < 60:
		line, want = r.read(txn, lockClause{lockMode(1 + r.IntN(2)), r.pick("", "NOWAIT", "SKIP LOCKED")})
	default:
		line, want = r.write(txn)
	}
	r.expect(session, line, want)
	if want == answerConflict {
		txn.hasFailed = true
		clear(txn.locks)
	}
}

// read draws a read, and applies it to the model.
func (r *modelRun) read(txn *modelTxn, c lockClause) (line, want string) {
	key := r.key()
	n := r.IntN(6)
	switch {
	case n == 0 && c.mode == unlocked:
		keys := []string{key, r.key(), r.key()}
		return "MGET " + strings.Join(keys, " "), txn.getMany(keys)
	case n == 0 && c.ifLocked != "SKIP LOCKED":
		return "LOCK " + key + []string{sharedLock: " SHARED ", exclusiveLock: " "}[c.mode] + c.ifLocked, txn.lock(key, c)
	case n < 3:
		return fmt.Sprint("GET ", key, " ", c), txn.get(key, c)
	case n == 3:
		return fmt.Sprint("SCAN PREFIX ", key, " ", c), txn.scan(key, key+"\xff", 0, c)
	case n == 4:
		other := r.key()
		from, to := min(key, other), max(key, other)
		return fmt.Sprint("SCAN ", from, " ", to, " ", c), txn.scan(from, to, 0, c)
	}
	limit := 1 + r.IntN(3)
	return fmt.Sprint("SCAN ", key, " LIMIT ", limit, " ", c), txn.scan(key, "\xff", limit, c)
}

// write draws a write, and applies it to the model.
func (r *modelRun) write(txn *modelTxn) (line, want string) {
	key := r.key()
	value := fmt.Sprint(len(r.lines))
	switch r.IntN(6) {
	case 0:
		return "DELETE " + key, txn.put("", key)
	case 1:
		return "INCR " + key, txn.increment(key)
	case 2:
		expected := r.pick("", txn.visibleData()[key])
		value = r.pick("", value, value)
		line = fmt.Sprint("CPUT ", key, " ", cmp.Or(expected, "NIL"), " ", cmp.Or(value, "NIL"))
		return line, txn.conditionalPut(key, expected, value)
	case 3:
		keys := []string{key, r.key()}
		if r.hasBulkWrites { // a transaction indexes more than 16 locks, and more than 64 writes
			prefix := r.pick("0", "1", "2", "c")
			for i := range []int{14, 17, 62, 65}[r.IntN(4)] {
				keys = slices.Insert(keys, 1, fmt.Sprint(prefix, i))
			}
		}
		return "MSET " + strings.Join(keys, " "+value+" ") + " " + value, txn.put(value, keys...)
	}
	return "PUT " + key + " " + value, txn.put(value, key)
}

func (r *modelRun) checkLocks() {
	var got, want []string
	locks, _ := r.s.cluster.LockViews("")
	for _, l := range locks {
		got = append(got, r.s.Owner(l.Txn)+" "+l.Key+" "+l.Mode)
	}
	for session, txn := range r.db.open {
		for key, mode := range txn.locks {
			want = append(want, session+" "+key+" "+[]string{sharedLock: "shared", exclusiveLock: "exclusive"}[mode])
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	r.compare("locks: "+strings.Join(got, ", "), "locks: "+strings.Join(want, ", "))
}

// checkPast compares the snapshot of a recent commit, and the change feed from there on.
func (r *modelRun) checkPast() {
	if len(r.timestamps) == 0 || !r.s.settings.KeepVersions {
		return
	}
	first := max(0, len(r.timestamps)-1-r.IntN(6))
	past := modelTxn{db: r.db, start: first + 1}
	r.expect("main", fmt.Sprintf("BEGIN AS OF %d; SCAN", r.timestamps[first]), past.scan("", "\xff", 0, lockClause{}))
	r.expect("main", "COMMIT", "COMMITTED")

	var got, want []string
	prefix := r.key()
	for i := first; i < len(r.timestamps); i++ {
		writes := r.db.commits[i]
		for _, key := range slices.Sorted(maps.Keys(writes)) {
			if strings.HasPrefix(key, prefix) {
				want = append(want, fmt.Sprintln(r.timestamps[i], key, r.db.dataAt(i)[key], writes[key]))
			}
		}
	}
	line := fmt.Sprintf("CHANGES FROM %d PREFIX %s", r.timestamps[first], prefix)
	if r.IntN(2) == 0 {
		line += " LIMIT 2"
		want = want[:min(2, len(want))]
	}
	for _, row := range r.run("main", line).Rows.Rows {
		got = append(got, fmt.Sprintln(row[0].N, row[2].S, row[3].S, row[4].S))
	}
	r.compare(strings.Join(got, ""), strings.Join(want, ""))
}
