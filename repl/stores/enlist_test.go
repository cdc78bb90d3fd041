package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"google.golang.org/grpc"

	"conclave-stores/internal/rpc"
	pb "conclave-stores/internal/transactionpb"
	"conclave/util/testutil/testport"
)

// In these tests the coordinator and two reference participants are real processes. A gate in the
// test's process sits in front of each participant, and can hold a call at a given point.
//
//	conclave-stores ──▶ gate ──▶ participant

var kills = flag.Int("kills", 2, "rounds of TestCoordinatorKilledAtRandom on each store")

var participantBinary string

// gate forwards the calls of TransactionService to a participant's process.
type gate struct {
	pb.UnimplementedTransactionServiceServer
	name, address, logFile string
	participant            *rpc.Client

	mu      sync.Mutex
	holdAt  string         // such as "before Prepare" or "after Commit"; it applies to one call
	isHeld  chan bool      // receives when a call is held
	release chan bool      // closed to let the held calls continue
	calls   sync.WaitGroup // in flight
	methods []rpc.Method   // all that have arrived
}

func startParticipant(t *testing.T, name string) *gate {
	if participantBinary == "" {
		dir, err := os.MkdirTemp("", "conclave-participant")
		must(t, err)
		atExit = append(atExit, func() { os.RemoveAll(dir) })
		if out, err := exec.Command("go", "build", "-o", dir, "./participant").CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		participantBinary = filepath.Join(dir, "participant")
	}
	address := testport.Address(t).String()
	_, port, _ := net.SplitHostPort(address)
	cmd := exec.Command(participantBinary)
	cmd.Dir, cmd.Env = t.TempDir(), []string{"PORT=" + port}
	must(t, cmd.Start())
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	g := &gate{
		name: name, address: listener.Addr().String(), logFile: cmd.Dir + "/participant-" + port + ".log",
		isHeld: make(chan bool, 1), release: make(chan bool),
	}
	g.participant, err = rpc.NewClient(address)
	must(t, err)
	t.Cleanup(g.participant.Close)
	waitUntil(t, name+" is up", func() bool {
		_, err := g.participant.Call(t.Context(), rpc.Request{Method: rpc.Commit})
		return err == nil
	})
	server := grpc.NewServer()
	pb.RegisterTransactionServiceServer(server, g)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return g
}

func (g *gate) Prepare(_ context.Context, r *pb.PrepareRequest) (*pb.PrepareResponse, error) {
	reply, err := g.forward(rpc.Request{Method: rpc.Prepare, TxID: r.TxId, Operation: r.Operation})
	return &pb.PrepareResponse{Success: reply.Success, ErrorMessage: reply.Message}, err
}

func (g *gate) Commit(_ context.Context, r *pb.CommitRequest) (*pb.CommitResponse, error) {
	reply, err := g.forward(rpc.Request{Method: rpc.Commit, TxID: r.TxId})
	return &pb.CommitResponse{Success: reply.Success}, err
}

func (g *gate) Rollback(_ context.Context, r *pb.RollbackRequest) (*pb.RollbackResponse, error) {
	reply, err := g.forward(rpc.Request{Method: rpc.Rollback, TxID: r.TxId})
	return &pb.RollbackResponse{Success: reply.Success}, err
}

// forward delivers a call even if its caller has died meanwhile, as a network may.
func (g *gate) forward(r rpc.Request) (rpc.Reply, error) {
	g.calls.Add(1)
	defer g.calls.Done()
	g.mu.Lock()
	g.methods = append(g.methods, r.Method)
	g.mu.Unlock()
	g.pass("before " + string(r.Method))
	defer g.pass("after " + string(r.Method))
	return g.participant.Call(context.Background(), r)
}

func (g *gate) pass(point string) {
	g.mu.Lock()
	holds, release := g.holdAt == point, g.release
	if holds {
		g.holdAt = ""
	}
	g.mu.Unlock()
	if holds {
		g.isHeld <- true
		<-release
	}
}

func (g *gate) numCalls() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.methods)
}

// states returns the latest state of each transaction in the participant's log.
func (g *gate) states(t *testing.T) map[string]string {
	log, err := os.ReadFile(g.logFile)
	must(t, err)
	states := map[string]string{}
	for line := range bytes.Lines(log) {
		var r struct{ TxID, State string }
		must(t, json.Unmarshal(line, &r))
		states[r.TxID] = r.State
	}
	return states
}

// system is a store with the participants stock and pay.
type system struct {
	t     *testing.T
	store []string // its flags
	gates []*gate
}

func newSystem(t *testing.T, store ...string) *system {
	return &system{t, store, []*gate{startParticipant(t, "stock"), startParticipant(t, "pay")}}
}

func forEachDurableStore(t *testing.T, test func(*testing.T, *system)) {
	t.Run("folder", func(t *testing.T) { test(t, newSystem(t, "--data", t.TempDir())) })
	t.Run("replicated", func(t *testing.T) {
		test(t, newSystem(t, "--data", t.TempDir(), "--replicas", "3"))
	})
	forEachStore(t, func(t *testing.T, db testDB) { test(t, newSystem(t, "--store", db.url())) })
}

func (s *system) args(more ...string) []string {
	args := slices.Concat(s.store, more, []string{"--call-timeout", pollTimeout.String()})
	for _, g := range s.gates {
		args = append(args, "--participant", g.name+"="+g.address)
	}
	return args
}

// coordinator is a running conclave-stores that reads statements from a pipe.
type coordinator struct {
	cmd    *exec.Cmd
	input  io.WriteCloser
	output *bufio.Scanner
}

func (s *system) start(script string) *coordinator {
	c := &coordinator{cmd: exec.Command(os.Args[0], s.args()...)}
	c.cmd.Env = append(os.Environ(), "BE_THE_PROGRAM=1")
	c.input, _ = c.cmd.StdinPipe()
	output, _ := c.cmd.StdoutPipe()
	c.output, c.cmd.Stderr = bufio.NewScanner(output), c.cmd.Stdout
	must(s.t, c.cmd.Start())
	s.t.Cleanup(c.kill)
	fmt.Fprintln(c.input, script)
	return c
}

func (c *coordinator) kill() {
	c.cmd.Process.Kill()
	c.cmd.Wait()
}

// readUntil reads the output up to a line that contains text.
func (c *coordinator) readUntil(t *testing.T, text string) {
	t.Helper()
	var lines []string
	for c.output.Scan() {
		if lines = append(lines, c.output.Text()); strings.Contains(c.output.Text(), text) {
			return
		}
	}
	t.Fatalf("no %q in\n%s", text, strings.Join(lines, "\n"))
}

// startHeld starts a coordinator, and waits until each gate holds a call at its point.
func (s *system) startHeld(script string, points ...string) *coordinator {
	for i, point := range points {
		s.gates[i].mu.Lock()
		s.gates[i].holdAt = point
		s.gates[i].mu.Unlock()
	}
	c := s.start(script)
	for i, point := range points {
		waitUntil(s.t, "a call is "+point, func() bool { return len(s.gates[i].isHeld) > 0 })
		<-s.gates[i].isHeld
	}
	return c
}

func (s *system) releaseCalls() {
	for _, g := range s.gates {
		g.mu.Lock()
		close(g.release)
		g.release = make(chan bool)
		g.mu.Unlock()
	}
}

// recoverAndCount restarts the coordinator, and then lets the held calls arrive late. It checks that
// the store and both participants agree, and that only the user's key remains. It returns the
// number of committed transactions, each of which has incremented the key n.
func (s *system) recoverAndCount() int {
	t := s.t
	t.Helper()
	assertLacks(t, runProgram(t, 0, s.args("-e", "GET n")...), "not acknowledged")
	s.releaseCalls()
	var committed [2][]string
	for i, g := range s.gates {
		g.calls.Wait()
		for id, state := range g.states(t) {
			if state == "committed" {
				committed[i] = append(committed[i], id)
			} else if state != "aborted" {
				t.Errorf("at %s, %s is %s", g.name, id, state)
			}
		}
		slices.Sort(committed[i])
	}
	if !slices.Equal(committed[0], committed[1]) {
		t.Errorf("stock has committed %v, and pay %v", committed[0], committed[1])
	}
	// Without --participant, SCAN also shows the coordinator's keys.
	n := len(committed[0])
	runProgram(t, 0, append(s.store, "-e", fmt.Sprintf("INCR n 0; SCAN => n=%d", n))...)
	return n
}

// enlistScript returns a transaction up to its COMMIT. pay votes no for the operation fail.
func enlistScript(begin, payOperation string) string {
	return begin + "; SCAN; INCR n; ENLIST stock reserve; ENLIST pay " + payOperation + "; "
}

func TestCoordinatorKilledAtEachStep(t *testing.T) {
	forEachDurableStore(t, func(t *testing.T, s *system) {
		c := s.start(enlistScript("BEGIN", "charge"))
		c.readUntil(t, "pay will vote")
		c.kill()
		want := 0
		for _, step := range []struct {
			operation, stock, pay string
			inRecovery            string // where the first restart is killed too
			commits               bool
		}{
			{"charge", "before Prepare", "before Prepare", "", false},
			{"charge", "after Prepare", "before Prepare", "", false},
			{"charge", "after Prepare", "after Prepare", "", false},
			{"charge", "after Prepare", "after Prepare", "before Rollback", false},
			{"charge", "before Commit", "before Commit", "", true},
			{"charge", "before Commit", "before Commit", "after Commit", true},
			{"charge", "after Commit", "before Commit", "", true},
			{"charge", "after Commit", "after Commit", "", true},
			{"fail", "before Rollback", "before Rollback", "", false},
			{"fail", "after Rollback", "after Rollback", "", false},
		} {
			script := enlistScript("BEGIN SERIALIZABLE", step.operation)
			s.startHeld(script+"COMMIT => COMMITTED | ERROR TXN_ABORTED", step.stock, step.pay).kill()
			if step.inRecovery != "" {
				s.startHeld("", step.inRecovery, step.inRecovery).kill()
			}
			if step.commits {
				want++
			}
			if got := s.recoverAndCount(); got != want || t.Failed() {
				t.Fatalf("%+v: %d transactions have committed, want %d", step, got, want)
			}
		}
	})
}

// Random moments also fall inside the store's own commits, which no gate can hold.
func TestCoordinatorKilledAtRandom(t *testing.T) {
	forEachDurableStore(t, func(t *testing.T, s *system) {
		before := 0
		for range *kills {
			c := s.start(strings.Repeat(enlistScript("BEGIN", "charge")+"COMMIT\n", 500))
			calls := s.gates[0].numCalls() + 3 + rand.N(10) // at least one whole transaction
			waitUntil(t, "it has made some calls", func() bool { return s.gates[0].numCalls() >= calls })
			c.kill()
			after := s.recoverAndCount()
			if after <= before || t.Failed() {
				t.Fatalf("%d transactions had committed, and now %d have", before, after)
			}
			before = after
		}
	})
}

// A second coordinator starts while the first is waiting for votes that are both yes.
func TestTwoCoordinators(t *testing.T) {
	forEachStore(t, func(t *testing.T, db testDB) {
		s, want := newSystem(t, "--store", db.url()), 0
		for _, level := range levels {
			first := s.startHeld(enlistScript("SET isolation "+level+"; BEGIN", "charge")+"COMMIT",
				"after Prepare", "after Prepare")
			if db.scheme == "etcd://" { // the second aborts the transaction, and deletes its keys
				s.recoverAndCount()
				first.readUntil(t, "another coordinator")
			} else { // the second waits for the lock of the decision key
				second := s.start("UNACKNOWLEDGED")
				second.readUntil(t, "another coordinator is still running")
				s.releaseCalls()
				first.readUntil(t, "voted yes")
				second.input.Close()
				must(t, second.cmd.Wait())
				want++
			}
			first.input.Close()
			first.cmd.Wait()
			if got := s.recoverAndCount(); got != want {
				t.Errorf("%s: %d transactions have committed, want %d", level, got, want)
			}
		}
		if db.scheme != "etcd://" && slices.Contains(s.gates[0].methods, rpc.Rollback) {
			t.Errorf("committed transactions got the calls %v", s.gates[0].methods)
		}
	})
}

// The connection to the store breaks during COMMIT. The coordinator settles the decision while its
// prompt is idle, and a COMMIT that arrives afterwards cannot contradict it.
func TestEnlistWithUnknownOutcome(t *testing.T) {
	forEachStore(t, func(t *testing.T, db testDB) {
		proxy := newProxy(t, db.hosts)
		s := newSystem(t, "--store", db.via(proxy.address))
		c := s.startHeld(enlistScript("BEGIN READ COMMITTED", "charge")+"COMMIT => ERROR OUTCOME_UNKNOWN",
			"after Prepare", "after Prepare")
		proxy.armed.Store(true)
		s.releaseCalls()
		late := <-proxy.held
		defer late.server.Close()
		c.readUntil(t, "OUTCOME_UNKNOWN")
		isFinished := func() bool { return s.gates[1].numCalls() > 1 }
		want := 1 // on PostgreSQL the open transaction's lock keeps the decision from being settled
		if db.scheme == "etcd://" {
			want = 0
			waitUntil(t, "the transaction is aborted", isFinished)
		}
		late.deliver()
		waitUntil(t, "the participants are called", isFinished)
		c.input.Close()
		must(t, c.cmd.Wait())
		if got := s.recoverAndCount(); got != want {
			t.Errorf("%d transactions have committed, want %d", got, want)
		}
	})
}

func TestParticipantFlags(t *testing.T) {
	down := "stock=" + testport.Address(t).String()
	for want, args := range map[string][]string{
		"NAME=ADDRESS": {"--participant", "stock"},
		"given twice":  {"--participant", down, "--participant", down},
		"HOST:PORT":    {"--participant", "stock=7001"},
		"at least 1ms": {"--call-timeout", "0"},
		"takes the":    {"certify"},
		"cannot run":   {"certify", "--", "./missing"},
	} {
		assertContains(t, runProgram(t, 2, args...), want)
	}
	assertContains(t, runProgram(t, 1, "certify", "--", "true", "http://localhost"), "before it listened")
	assertContains(t, runProgram(t, 1, "-e", "BEGIN; ENLIST stock a"), "--participant NAME=ADDRESS")
	assertContains(t, runProgram(t, 1, "--participant", down, "--call-timeout", "100ms",
		"-e", "BEGIN; ENLIST stock a; COMMIT"), "stock did not vote", "not acknowledged Rollback")
}
