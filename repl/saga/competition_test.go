package saga_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// competition is a run in which three clients compete for the saga d. Each step increments a key of
// its own, and its compensation decrements that key. Two services count the changes of o/k.
type competition struct {
	trialRun
	random *rand.Rand

	// steps has the keys of the successful steps of each client whose last SAGA has succeeded.
	steps     map[string][]string
	promised  data // the values that the clients' results have promised
	numOrders int  // the successful writes of o/k
}

var countingServices = []string{
	"WHEN s1 PREFIX o/ RESUME DO INCR m1",
	"WHEN s2 PREFIX o/ RESUME DO INCR m2",
}

const healAll = "operator: KILL CLEAR; DISK n3 OK; HEAL; RECOVER ALL"

// Whatever a client was told has succeeded is in the data, and a CANCEL undoes only its own client's
// saga. Every fourth run is in a folder that is large enough for automatic gc, and has restarts.
func TestPromisesHoldAmongCompetingClients(t *testing.T) {
	for seed := range uint64(testsize.Scale(8, 40, 400)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			c := newCompetition(t, seed, seed%4 == 0)
			defer func() { c.End() }()
			for range 100 {
				c.takeStep()
			}
			c.observe(healAll + "; ADVANCE 5m")
			for key, value := range c.promised {
				c.exec("GET " + key + " => " + value)
			}
			c.exec(fmt.Sprintf("INCR m1 0 => %d; INCR m2 0 => %[1]d", c.numOrders))
		})
	}
}

func newCompetition(t *testing.T, seed uint64, hasFolder bool) *competition {
	c := &competition{random: rand.New(rand.NewPCG(seed, 1)), steps: map[string][]string{}, promised: data{}}
	c.trialRun = trialRun{run: &run{t: t}, stopped: map[string]bool{}, services: countingServices}
	if hasFolder {
		c.config.Dir = t.TempDir()
	}
	c.open()
	c.exec(strings.Join(countingServices, "; "))
	if hasFolder {
		c.fillFolder()
		c.inject(restart, "")
		c.exec("SHOW gc => value=on")
	}
	return c
}

// fillFolder writes more than 1 MiB.
func (r *run) fillFolder() {
	put := lang.Put{Key: "filler", Value: strings.Repeat("x", 600<<10)}
	for range 2 {
		r.Execute(lang.Statement{Node: put}, session.Place{File: "-"})
	}
}

func (c *competition) oneOf(choices ...string) string { return choices[c.random.IntN(len(choices))] }

func (c *competition) takeStep() {
	client := c.oneOf("ann", "bob", "carl")
	begin := client + ": SAGA d TIMEOUT 30s"
	key := fmt.Sprint(c.oneOf("a", "k", "z"), len(c.lines))
	do := fmt.Sprintf("%s: DO INCR %s UNDO INCR %[2]s -1", client, key)
	switch c.random.IntN(10) {
	case 0, 1:
		c.observe(begin + "; " + do)
	case 2:
		c.observe("operator: DISK n3 FULL; " + begin + "; operator: DISK n3 OK")
	case 3, 4, 5:
		c.observe(c.oneOf(do, client+": SAGA END", client+": SAGA CANCEL", client+": SAGA CANCEL"))
	case 6:
		c.observe("operator: " + c.oneOf(c.oneOf(outages...), "KILL "+client, "KILL n1 AT decision.logged"))
	case 7, 8:
		c.observe(healAll + "; ADVANCE " + c.oneOf("1s", "1m"))
	default:
		c.leaveBacklog()
	}
}

// leaveBacklog overwrites a key while the services are stopped, and then starts them again.
func (c *competition) leaveBacklog() {
	c.observe(healAll + "; ADVANCE 10s; KILL s1; KILL s2")
	for range 3 {
		c.observe("operator: PUT o/k 1 => OK")
		c.numOrders++
	}
	if c.config.Dir == "" {
		c.observe("RECOVER s1; RECOVER s2")
		return
	}
	c.inject(restart, "")
	clear(c.steps)
}

// observe runs a line, and records what its results promise.
func (c *competition) observe(line string) {
	for _, r := range c.exec(line) {
		if r.Status != session.OK || r.By != "" {
			continue
		}
		switch st := r.Stmt.(type) {
		case lang.Saga:
			c.steps[r.Session] = nil
		case lang.Do:
			key := st.Writes.Keys()[0]
			c.steps[r.Session] = append(c.steps[r.Session], key)
			c.promised[key] = "1 | 0"
		case lang.SagaEnd:
			c.promise(&r, "1")
		case lang.SagaCancel:
			c.promise(&r, "0")
		}
	}
}

// promise takes a successful END or CANCEL, after which each step of its client must have a value.
func (c *competition) promise(r *session.Result, value string) {
	keys, hasBegun := c.steps[r.Session]
	for _, v := range c.Cluster().VersionViews("saga/d") {
		isWrittenByResult := fmt.Sprint("T", v.Txn) == r.Txn
		if !hasBegun || (isWrittenByResult && !strings.Contains(v.Value, "owner="+r.Session)) {
			c.t.Fatalf("%s of %s has succeeded on another client's saga:\n%s", r.Statement, r.Session,
				strings.Join(c.lines, "\n"))
		}
	}
	for _, key := range keys {
		c.promised[key] = value
	}
}

// Release 40206cd3 has written testdata/40206cd3/data, with the script beside it.
func TestReleasedFolderOpens(t *testing.T) {
	r := &trialRun{run: &run{t: t}, config: session.Config{Dir: t.TempDir()}}
	if err := os.CopyFS(r.config.Dir, os.DirFS("testdata/40206cd3/data")); err != nil {
		t.Fatal(err)
	}
	r.open()
	r.exec("SAGAS => ROWS 3; MGET dish rider seat m1 m2 => dish=ann rider=bob seat=eve m1=1 m2=1")
	r.fillFolder()
	r.services = countingServices
	r.inject(restart, "")
	defer r.End()
	r.exec("SHOW gc => value=on; MGET m1 m2 => m1=4 m2=4")
	r.exec("SAGA plain => 1; SAGA END => COMMITTED; PUT seat carl; SAGA stuck => 0; ADVANCE 30s")
	r.exec("MGET dish rider seat => dish=ann rider=free seat=free")
}
