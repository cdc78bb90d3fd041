package engine_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strings"

	"conclave/engine"
)

// A transaction writes on two nodes, another reads the result, and Verify checks the run.
func Example() {
	ctx := context.Background()
	c, err := engine.New(engine.Options{History: true})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	err = c.Update(ctx, func(t *engine.Txn) error {
		return errors.Join(t.Put("bob", "3"), t.Put("zoe", "9")) // on n1 and n3
	})
	if err != nil {
		log.Fatal(err)
	}

	var pairs []string
	err = c.View(ctx, func(t *engine.Txn) error {
		pairs = nil // the function may run again
		return t.Scan("", "", 0, func(key, value string) bool {
			pairs = append(pairs, key+"="+value)
			return true
		})
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(pairs)
	fmt.Println(c.Verify(engine.CheckSerializable))
	// Output:
	// [bob=3 zoe=9]
	// <nil>
}

func ExampleNew() {
	c, err := engine.New(engine.Options{Nodes: 2, Splits: []string{"m"}})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	for _, r := range c.RangeViews() {
		fmt.Printf("%s has the keys from %q to %q\n", r.Node, r.From, r.To)
	}
	// Output:
	// n1 has the keys from "" to "m"
	// n2 has the keys from "m" to ""
}

// A transfer commits on both nodes or on neither. An error of the function rolls it back.
func ExampleCluster_Update() {
	ctx := context.Background()
	c, err := engine.New(engine.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	if err := c.Update(ctx, func(t *engine.Txn) error { return t.Put("bob", "8") }); err != nil {
		log.Fatal(err)
	}
	var zoe string
	transfer := func(t *engine.Txn) (err error) {
		if zoe, err = t.Increment("zoe", 5); err != nil {
			return err
		}
		bob, err := t.Increment("bob", -5)
		if strings.HasPrefix(bob, "-") {
			return errors.New("insufficient funds")
		}
		return err
	}
	fmt.Println(c.Update(ctx, transfer))
	fmt.Println(c.Update(ctx, transfer))

	err = c.View(ctx, func(t *engine.Txn) (err error) {
		zoe, _, err = t.Get("zoe")
		return err
	})
	fmt.Println(zoe, err)
	// Output:
	// <nil>
	// insufficient funds
	// 5 <nil>
}

// Another transaction commits the same key first. The commit of the first attempt fails with
// ErrConflict, and Update runs the function again.
func ExampleCluster_Update_conflict() {
	ctx := context.Background()
	c, err := engine.New(engine.Options{History: true})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	rival, err := c.Begin(engine.TxnOptions{})
	if err != nil {
		log.Fatal(err)
	}
	if err := rival.Put("bob", "100"); err != nil {
		log.Fatal(err)
	}

	attempts := 0
	err = c.Update(ctx, func(t *engine.Txn) error {
		attempts++
		sum, err := t.Increment("bob", 1)
		fmt.Println("attempt", attempts, "writes", sum)
		if attempts == 1 { // in a real program, another goroutine does this
			if _, err := rival.Commit(); err != nil {
				log.Fatal(err)
			}
		}
		return err
	})
	fmt.Println(err, c.Verify(engine.CheckSerializable))
	// Output:
	// attempt 1 writes 1
	// attempt 2 writes 101
	// <nil> <nil>
}

// A key is unavailable while its node is down. The node recovers it from its log.
func ExampleCluster_Kill() {
	ctx := context.Background()
	c, err := engine.New(engine.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	if err := c.Update(ctx, func(t *engine.Txn) error { return t.Put("zoe", "9") }); err != nil {
		log.Fatal(err)
	}
	var zoe string
	read := func(t *engine.Txn) (err error) {
		zoe, _, err = t.Get("zoe")
		return err
	}

	if err := c.Kill("n3"); err != nil {
		log.Fatal(err)
	}
	fmt.Println("unavailable:", errors.Is(c.View(ctx, read), engine.ErrUnavailable))

	if err := c.Recover("n3"); err != nil {
		log.Fatal(err)
	}
	if err := c.View(ctx, read); err != nil {
		log.Fatal(err)
	}
	fmt.Println("zoe:", zoe)
	// Output:
	// unavailable: true
	// zoe: 9
}

// The coordinator n1 crashes just before its commit point, and just after it. The client cannot tell
// the two apart, but after recovery only the second transaction has committed.
func ExampleCluster_KillAt() {
	ctx := context.Background()
	c, err := engine.New(engine.Options{History: true})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	for _, point := range []string{"votes.in", "decision.logged"} {
		if err := c.KillAt("n1", point, 1); err != nil {
			log.Fatal(err)
		}
		var id uint64
		err := c.Update(ctx, func(t *engine.Txn) error {
			id = t.ID()
			return errors.Join(t.Put("bob", "3"), t.Put("zoe", "9"))
		})
		if len(c.ArmedCrashPoints()) > 0 { // a commit on one range reaches neither point
			log.Fatal("n1 did not crash")
		}
		fmt.Println(point, "- outcome unknown:", errors.Is(err, engine.ErrOutcomeUnknown))

		if err := c.Recover("n1"); err != nil {
			log.Fatal(err)
		}
		fmt.Println("after recovery:", c.Outcome(id))
	}
	fmt.Println(c.Verify(engine.CheckSerializable))
	// Output:
	// votes.in - outcome unknown: true
	// after recovery: aborted
	// decision.logged - outcome unknown: true
	// after recovery: committed
	// <nil>
}

// Two doctors each check that the other is on call, and go off call. Snapshot isolation lets both
// commit, which no serial order would: write skew.
func ExampleCluster_Verify() {
	c, err := engine.New(engine.Options{History: true})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	goOffCall := func(doctor, colleague string) *engine.Txn {
		t, err := c.Begin(engine.TxnOptions{Isolation: engine.Snapshot})
		if err != nil {
			log.Fatal(err)
		}
		_, isOff, err := t.Get(colleague)
		if err == nil && !isOff {
			err = t.Put(doctor, "off call")
		}
		if err != nil {
			log.Fatal(err)
		}
		return t
	}
	for _, t := range []*engine.Txn{goOffCall("ann", "zoe"), goOffCall("zoe", "ann")} {
		if _, err := t.Commit(); err != nil {
			log.Fatal(err)
		}
	}

	fmt.Println(c.Verify(engine.CheckSnapshot))
	fmt.Println(c.Verify(engine.CheckSerializable))
	// Output:
	// <nil>
	// anomaly: G2-item: T1 read zoe without T2's write; T2 read ann without T1's write.
}

// The trace shows the messages of two-phase commit.
func ExampleCluster_Trace() {
	c, err := engine.New(engine.Options{Trace: 1000})
	if err != nil {
		log.Fatal(err)
	}
	defer c.Close()

	err = c.Update(context.Background(), func(t *engine.Txn) error {
		return errors.Join(t.Put("kim", "3"), t.Put("zoe", "9"))
	})
	if err != nil {
		log.Fatal(err)
	}
	for _, e := range c.Trace(0) {
		if e.EventKind() == engine.TraceSend && e.Peer == "n3" {
			fmt.Println(e.Node, "sends", e.MessageType(), "to", e.Peer)
		}
	}
	// Output:
	// n1 sends PREPARE to n3
	// n1 sends COMMIT to n3
}

func ExampleTxn_ScanFor() {
	c, _ := engine.New(engine.Options{})
	t, _ := c.Begin(engine.TxnOptions{})
	_ = t.Put("job1", "wash")
	_ = t.Put("job2", "dry")
	_, _ = t.Commit()
	for range 3 {
		worker, _ := c.Begin(engine.TxnOptions{Isolation: engine.ReadCommitted})
		fmt.Println(worker.ScanFor("job", "", 1, engine.Exclusive, engine.SkipLocked))
	}
	// Output:
	// [{job1 wash}] <nil>
	// [{job2 dry}] <nil>
	// [] <nil>
}

func ExampleTxn_Prepare() {
	c, _ := engine.New(engine.Options{})
	t, _ := c.Begin(engine.TxnOptions{})
	_ = t.Put("zoe", "9")
	fmt.Println(t.Prepare("pay"), c.Kill("n1"), c.Recover("n1"), c.Prepared())

	other, _ := c.Begin(engine.TxnOptions{Isolation: engine.ReadCommitted})
	fmt.Println(other.LockFor("zoe", engine.Shared, engine.NoWait))
	info, err := c.CommitPrepared("pay")
	fmt.Println(info.Phases, err)
	fmt.Println(other.GetFor("zoe", engine.Shared, engine.NoWait))
	// Output:
	// <nil> <nil> <nil> [{pay 1 n1}]
	// locked: T1 holds zoe, and NOWAIT does not wait.
	// 2 <nil>
	// 9 true <nil>
}

// A cluster grows by a node, and retires another.
func ExampleCluster_RemoveNode() {
	c, err := engine.New(engine.Options{Replicas: 3})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := c.AddNode(); err != nil {
		log.Fatal(err)
	}
	steps, err := c.RemoveNode("n1")
	if err != nil {
		log.Fatal(err)
	}
	for _, s := range steps {
		fmt.Println(s.Action, s.Range, "from", s.Source, "to", s.Target)
	}
	fmt.Println(c.NodeNames())
	// Output:
	// move r1 from n1 to n4
	// move r2 from n1 to n4
	// move r3 from n1 to n4
	// [n2 n3 n4]
}
