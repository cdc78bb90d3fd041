package integration

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"conclave/engine/protocol"
	"conclave/explain/txntrace"
	"conclave/util/testutil/testsize"
)

// settings returns a line that chooses the protocol, the timestamp source, the dialect, the mode, the level and the
// deadlock policy, each independently of the others.
func (g generator) settings() string {
	id := protocol.Selectable()[g.IntN(len(protocol.Selectable()))]
	replicas := "1"
	if id.Describe().AllowsReplicas {
		replicas = g.pick("1", "1", "3; SET leader-lease "+g.pick("0s", "100ms"))
	}
	source := g.pick("oracle", "oracle", "hlc", "local", "truetime")
	if id == protocol.None { // it needs participants that allocate timestamps
		source = g.pick("oracle", "hlc")
	}
	return strings.Join([]string{
		"CLUSTER REPLICAS " + replicas,
		"SET protocol " + id.String(),
		"SET timestamps " + source,
		g.pick("CLOCK $a OFFSET -50ms", "CLOCK $a OFFSET 3ms", "CLOCK $a OFFSET 50ms"),
		g.pick("SET dialect postgres", "SET lock-timeout 50ms", "SET latency 1ms", "SET one-phase off"),
		"SET mode " + g.pick("optimistic", "pessimistic", "locking"),
		"SET isolation " + g.pick("read-committed", "snapshot", "serializable"),
		"SET deadlock " + g.pick("detect", "wait-die", "wound-wait"),
	}, "; ")
}

// access returns statements of a client on a few keys, so that queues form.
func (g generator) access() string {
	key := g.pick("bob", "bob", "zoe", g.pick("$x"))
	option := g.pick("", "", "", " NOWAIT", " SKIP LOCKED")
	return g.pick("GET "+key, "SCAN", "PUT "+key+" 2", "LOCK "+key, "LOCK "+key+" SHARED",
		"GET "+key+" FOR SHARE"+option,
		g.pick("GET "+key, "SCAN", "SCAN LIMIT 1")+" FOR UPDATE"+option,
		g.pick("INCR "+key, "DELETE "+key, "MSET bob 3 zoe 3")+"; COMMIT",
		g.pick("COMMIT", "ROLLBACK", "ROLLBACK TO s", "ROLLBACK TO s"),
		g.pick("PUT "+key+" 4; PREPARE p", "PREPARE p", "ADVANCE 1ms\nmain: COMMIT PREPARED p", "ADVANCE 60ms"))
}

func TestQueuesAndReadsUnderEverySetting(t *testing.T) {
	const numStatements = 14
	for seed := range testsize.Scale(40, 300, 1500) {
		g := generator{rand.New(rand.NewPCG(uint64(seed), 1)), 3}
		r := start(t, g.settings()+"; MSET bob 1 zoe 1")
		c := r.sessions.Cluster()
		for client := range numClients {
			options := g.pick("", "", "", "PRIORITY HIGH", "PRIORITY LOW", g.pick("PESSIMISTIC", "LOCKING", "AS OF 1"))
			r.exec(fmt.Sprintf("c%d: BEGIN %s %s; SAVEPOINT s", client, options, g.pick("ON $a")))
		}
		const firstTxn = 2
		for range numStatements {
			client := g.IntN(numClients)
			txn := uint64(firstTxn + client)
			// An autocommit statement could be retried, and then has the age of its first attempt.
			if txntrace.Of(c, txn).Ending.State == txntrace.Open {
				r.exec(fmt.Sprintf("c%d: %s", client, g.access()))
			}
			if err := r.checker.CheckWait(c, r.exec(fmt.Sprint("WHY T", txn))); err != nil {
				t.Errorf("%v\nafter: %q", err, strings.Join(r.script, "\n"))
			}
			r.checkAccount(txntrace.Of(c, txn))
		}
		r.exec("main: COMMIT PREPARED p" + strings.Repeat("\nc0: COMMIT\nc1: COMMIT\nc2: COMMIT\nc3: COMMIT", 2))
		for client := range uint64(numClients) {
			r.checkAccount(txntrace.Of(c, firstTxn+client))
		}
	}
}

func TestFaultsUnderEverySetting(t *testing.T) {
	for seed := range testsize.Scale(15, 200, 1000) {
		g := generator{rand.New(rand.NewPCG(uint64(seed), 2)), 3}
		r := start(t, g.settings()+"; SET trace 100000")
		for _, line := range g.commit() {
			r.exec(line)
			r.checkAccount(r.model())
		}
	}
}
