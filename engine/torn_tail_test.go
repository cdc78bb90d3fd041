package engine

import (
	"fmt"
	"testing"
	"time"
)

// These tests damage the last records of a log, which recovery then takes for a torn tail although
// they were synced (rule W2 in protocol.md). What they held is lost, but the ranges must work. The
// harness writes and reads each range at the end, and has that write checked.

// tearTail damages the last n records of a node, and crashes it.
func (h *harness) tearTail(node string, n int) {
	h.Helper()
	records, err := h.Records(node, n)
	noError(h, err)
	h.kill(node)
	for _, r := range records {
		noError(h, h.Corrupt(node, r.LSN))
	}
}

// failMove turns the first range into a Raft group of n1, which has begun a move to n2.
func (h *harness) failMove() {
	h.Helper()
	noError(h, h.Partition([][]string{{"n1"}}))
	wantError(h.T, h.MoveReplica("bob", "n1", "n2"), ErrUnavailable, "timed out")
}

func (h *harness) restart(node string) {
	h.Helper()
	h.kill(node)
	h.recover(node)
}

// The only replica of a range loses each number of records, up to and including the one that made
// the range a Raft group.
func TestOnlyReplicaWorksAfterTornTail(t *testing.T) {
	for name, history := range map[string]func(*harness){
		"a move": (*harness).failMove,
		"a move and commits": func(h *harness) {
			h.failMove()
			h.store("ann", "1")
			h.store("ann", "2")
		},
		"a move and elections": func(h *harness) {
			h.failMove()
			for range 2 {
				h.restart("n1")
				h.store("ann", "1")
			}
		},
	} {
		for numLost, isLast := 1, false; !isLast; numLost++ {
			t.Run(fmt.Sprintf("%s, %d records", name, numLost), func(t *testing.T) {
				isLast = true // in case the test fails
				h := newHarness(t, Options{History: true})
				h.store("bob", "1")
				history(h)
				records, _ := h.Records("n1", 0)
				isLast = numLost >= len(records)-1
				h.tearTail("n1", numLost)
				h.Heal()
				h.recover("n1")
				if got := h.value("bob"); got != "1" {
					t.Errorf("bob is %q", got)
				}
				writer := h.put(h.begin(TxnOptions{}), "bob", "2")
				_, err := writer.Commit()
				noError(t, err)
				for _, a := range h.Check(CheckOwn) {
					if a.Raft == nil && a.Txns[0] == writer.ID() {
						t.Errorf("the new write: %v", a.Words)
					}
				}
				h.Advance(time.Minute) // an earlier move ends
				if leader, _ := h.Leader("bob"); leader != "n3" {
					noError(t, h.MoveReplica("bob", leader, "n3"), h.CheckReplicas())
				}
			})
		}
	}
}

// All replicas lose the entries of some elections, but no write.
func TestReplicasWorkAfterTornTails(t *testing.T) {
	for numElections := 1; numElections <= 3; numElections++ {
		t.Run(fmt.Sprint(numElections, " elections"), func(t *testing.T) {
			h := newHarness(t, Options{Replicas: 3, OneRange: true, History: true})
			h.store("bob", "1")
			h.Advance(time.Second)
			numKept := map[string]int{}
			for _, node := range h.NodeNames() {
				records, _ := h.Records(node, 0)
				numKept[node] = len(records)
			}
			for i := range numElections {
				noError(t, h.Lead("bob", []string{"n2", "n3"}[i%2]))
			}
			h.Advance(time.Second)
			for _, node := range h.NodeNames() {
				records, _ := h.Records(node, 0)
				h.tearTail(node, len(records)-numKept[node])
			}
			noError(t, h.Recover(h.NodeNames()...))
			for i := range 4 {
				h.store(fmt.Sprint("key", i), "1")
			}
			// The lost no-ops were committed, which only Raft's own properties show.
			for _, a := range h.Check(CheckOwn) {
				if a.Raft == nil {
					t.Errorf("%s: %v", a.Name, a.Words)
				}
			}
			g := h.Groups()[0]
			for _, replica := range g.Copies {
				if replica.Node == g.Leader && replica.Committed != g.Committed {
					t.Errorf("the group has committed #%d, its leader #%d", g.Committed, replica.Committed)
				}
			}
		})
	}
}
