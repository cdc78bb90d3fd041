package connect

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"

	"conclave/internal/server/database"
	"conclave/repl/session/remote"
	"conclave/util/testutil/testsize"
)

// The seed fixes each client's transfers, and the points at which it is cut off.
func TestTransfersWithDisconnects(t *testing.T) {
	const numClients, seed = 30, 1
	accounts := strings.Fields("a d k o t z") // two on each node
	s := startServer(t, serverOptions{database: database.Config{Check: true}})
	observer := s.terminal("observer")
	observer.expect("MSET "+strings.Join(accounts, " 100 ")+" 100", "committed")
	numGoroutines := runtime.NumGoroutine()

	var clients sync.WaitGroup
	for i := range numClients {
		clients.Go(func() {
			random := rand.New(rand.NewPCG(seed, uint64(i)))
			for range testsize.Pick(4, 40) {
				conn, err := Dial(s.address, "client", noEnv)
				if err != nil {
					t.Error(err)
					return
				}
				x := &terminal{Conn: conn, t: t, hangUp: sync.OnceFunc(conn.Close)}
				for range 3 {
					x.transfer(random, accounts)
				}
				x.hangUp()
			}
		})
	}
	clients.Wait()

	eventually(t, "no session remains", func() bool { return s.sessions() == "main observer" })
	eventually(t, "no goroutine remains", func() bool { return runtime.NumGoroutine() <= numGoroutines })
	observer.expect("LOCKS", `^\(no rows\)$`)
	observer.expect("TXNS", `^\(no rows\)$`)
	observer.expect("CHECK", "^ok no anomaly")
	sum := 0
	for _, account := range accounts {
		balance, _ := strconv.Atoi(observer.run("GET " + account))
		sum += balance
	}
	if sum != 100*len(accounts) {
		t.Errorf("the sum is %d", sum)
	}
	checkMatch(t, "the report", s.stop(), `^\d[\d,]+ commits, \d[\d,]+ aborts, 0 faults\ncheck at level snapshot: no anomaly`)
}

// transfer moves a random amount between two accounts. It may hang up before any statement, or during one.
func (x *terminal) transfer(random *rand.Rand, accounts []string) {
	order, amount := random.Perm(len(accounts)), 1+random.IntN(9)
	lines := []string{
		"BEGIN " + []string{"OPTIMISTIC", "PESSIMISTIC", "LOCKING"}[random.IntN(3)],
		fmt.Sprintf("INCR %s %d", accounts[order[0]], -amount),
		fmt.Sprintf("INCR %s %d", accounts[order[1]], amount),
		"COMMIT",
	}
	cutAt, isSent := random.IntN(4*len(lines)), random.IntN(2) == 0
	for i, line := range lines {
		if i == cutAt {
			if isSent {
				x.sendWithoutReading(line)
			}
			x.hangUp()
			return
		}
		hasFailed := false
		loss := x.Exchange(&remote.Request{Kind: remote.Run, Line: []byte(line)}, func(r *remote.Reply) {
			hasFailed = hasFailed || r.Failure != nil
		})
		if loss != nil || hasFailed {
			x.run("ROLLBACK")
			return
		}
	}
}

// sendWithoutReading sends a line. The connection then takes at most one reply.
func (x *terminal) sendWithoutReading(line string) {
	_ = x.write(&remote.Request{Kind: remote.Run, Line: []byte(line)}) // an earlier transfer may have hung up
}

func TestClientThatStopsReadingDelaysNobody(t *testing.T) {
	s := startServer(t, serverOptions{})
	ann, stuck := s.terminal("ann"), s.terminal("stuck")
	ann.expect("PUT big "+strings.Repeat("x", 200<<10), "committed")
	// The replies exceed any socket's buffers, so the last statement does not run.
	stuck.sendWithoutReading("PUT first 1; " + strings.Repeat("GET big; ", 1000) + "PUT last 1")
	eventually(t, "the line has begun", func() bool { return ann.run("GET first") == "1" })
	for i := range 200 {
		ann.expect("INCR n", "^"+strconv.Itoa(i+1)+" ")
	}
	ann.expect("GET last", "^NIL$")
	stuck.hangUp()
	eventually(t, "its session has ended", func() bool { return s.sessions() == "main ann" })
}
