package saga_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// data has the committed value of each key.
type data map[string]string

func (d data) number(key string) int {
	n, _ := strconv.Atoi(d[key])
	return n
}

// promise is what must hold in the data of a business script after any fault has been healed.
type promise struct {
	text  string
	holds func(data) bool
	// hasWeakScene is set if a scene breaks the promise on purpose. The test skips the statements
	// between the captions that say so and the next caption.
	hasWeakScene bool
}

var promises = map[string]promise{
	"reservation.kv": {
		text: "nothing stays reserved, and only a completed order has the dish and the rider",
		holds: func(d data) bool {
			owners := []string{"free", "dora"}
			if strings.HasPrefix(d["saga/dinner"], "done") {
				owners = append(owners, "ann")
			}
			return d["dish"] == d["rider"] && slices.Contains(owners, d["dish"])
		},
	},
	"conducted.kv": {
		text: "Ann has one dish and the rider and has paid once, or nothing has changed",
		holds: func(d data) bool {
			state := d["dishes"] + " " + d["rider"] + " " + d["wallet"]
			return state == "4 ann 12" || state == "5 free 20"
		},
	},
	"choreography.kv": {
		text: "one order gets a dish and the rider and pays once, and any other is refused",
		holds: func(d data) bool {
			dishes := 5
			for _, name := range []string{"ann", "bob"} {
				price, paid := d.number("order/"+name), -d.number("wallet/"+name)
				isRefused := d["no/"+name] != ""
				if d["rider"] == name && paid == price && !isRefused {
					dishes--
				} else if paid != 0 || isRefused != (price > 0) {
					return false
				}
			}
			return d.number("dishes") == dishes
		},
	},
	"training.kv": {
		text: "the checkpoint is the latest step that has all three parts",
		holds: func(d data) bool {
			latest := "0"
			for _, step := range []string{"100", "200"} {
				prefix := "weights/" + step
				if d[prefix+"/1"] != "" && d[prefix+"/2"] != "" && d[prefix+"/3"] != "" {
					latest = step
				}
			}
			return d["checkpoint"] == latest
		},
	},
	"resource-isolation.kv": {
		text: "every request is billed, and the weights are those of the stored step",
		holds: func(d data) bool {
			return d["serve/requests"] == d["serve/billed"] && d["train/weights"] == "w"+d["train/step"]
		},
	},
	"model-switch.kv": {
		text: "all regions have the same model, so no canary is left, and it is not the bad model C",
		holds: func(d data) bool {
			return d["asia"] == d["latam"] && d["latam"] == d["us"] && d["us"] != "C"
		},
		hasWeakScene: true,
	},
}

// The faults that are no statements.
const (
	deadClient = "dead client" // the client of the previous statement crashes for good
	restart    = "restart"     // the process ends, and another opens its data folder
)

var outages = []string{
	"KILL n1", "KILL n2", "KILL n3", "PARTITION n1", "PARTITION n2", "PARTITION n3",
	"DROP n1 n2", "DROP n1 n3", "DROP n2 n1", "DROP n3 n1", "DROP n2 n3", "DROP n3 n2",
}

// trial is one run of a script with one fault.
type trial struct {
	fault    string
	position int  // the number of statements before the fault
	isShort  bool // the fault is healed after one statement, and not only at the end
	stopsAll bool // the first error stops the whole script, and not only its client
	replicas int
}

func trialsOf(script []lang.Statement, replicas int) (trials []trial) {
	for position := range len(script) + 1 {
		if position < len(script) && isExpect(script[position]) {
			continue
		}
		for _, stopsAll := range []bool{false, true} {
			tr := trial{position: position, stopsAll: stopsAll, replicas: replicas}
			for _, tr.fault = range append([]string{deadClient, restart}, outages...) {
				trials = append(trials, tr)
			}
			tr.isShort = true
			for _, tr.fault = range outages {
				trials = append(trials, tr)
			}
		}
	}
	return trials
}

func isExpect(st lang.Statement) bool {
	_, is := st.Node.(lang.Expect)
	return is
}

// TestPromisesHoldAfterFaults inserts each fault at each position of each business script. Runs
// with three replicas are slow, so only the exhaustive tests make all of those.
func TestPromisesHoldAfterFaults(t *testing.T) {
	paths, _ := filepath.Glob("../../scripts/business/*.kv")
	if len(paths) != len(promises) {
		t.Fatalf("there are %d scripts, but %d promises", len(paths), len(promises))
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			p := promises[filepath.Base(path)]
			script := readScript(t, path, p.hasWeakScene)
			trials := slices.Concat(
				testsize.Sample(t, trialsOf(script, 1), 47),
				testsize.EveryNth(t, trialsOf(script, 3), testsize.Scale(401, 23, 1)))
			for _, tr := range trials {
				r := runTrial(t, script, tr)
				d := data{}
				for _, pair := range r.exec("operator: SCAN => OK")[0].Pairs {
					d[pair.Key] = pair.Value
				}
				// There is no data if the script's first write has failed.
				if len(d) > 0 && !p.holds(d) {
					t.Fatalf("%+v breaks the promise that %s:\n%v\n%s", tr, p.text, d, strings.Join(r.lines, "\n"))
				}
				r.exec("operator: LOCKS => EMPTY; CHECK => CHECK PASS")
				r.End()
			}
			t.Logf("%d runs", len(trials))
		})
	}
}

// readScript returns the statements of a script, without captions and without a weak scene.
func readScript(t *testing.T, path string, hasWeakScene bool) (script []lang.Statement) {
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	stmts, wrong := lang.ParseFile(path, src)
	if len(wrong) > 0 {
		t.Fatal(wrong[0])
	}
	var captions string
	var isWeak, foundWeakScene bool
	for _, st := range stmts {
		if caption, is := st.Node.(lang.Say); is {
			captions += caption.Text
			isWeak = strings.Contains(captions, "a weakness, on purpose")
			foundWeakScene = foundWeakScene || isWeak
			continue
		}
		captions = ""
		if !isWeak {
			st.Session = cmp.Or(st.Session, "main")
			script = append(script, st)
		}
	}
	if foundWeakScene != hasWeakScene {
		t.Fatalf("a caption announces a weakness: %t, want %t", foundWeakScene, hasWeakScene)
	}
	return script
}

// trialRun is a trial in progress.
type trialRun struct {
	*run
	config   session.Config
	services []string        // the WHEN statements that have succeeded
	stopped  map[string]bool // the clients that have met an error, or have died
}

// runTrial runs a script with a fault, and then heals everything.
func runTrial(t *testing.T, script []lang.Statement, tr trial) *run {
	r := &trialRun{run: &run{t: t}, stopped: map[string]bool{}}
	r.config = session.Config{Trace: lang.MinTrace, Replicas: tr.replicas}
	if tr.fault == restart {
		r.config.Dir = t.TempDir()
	}
	r.open()
	// Session main sets up the data and the services, which the other clients rely on.
	setupEnd := slices.IndexFunc(script, func(st lang.Statement) bool { return st.Session != "main" })
	for i := 0; i <= len(script); i++ {
		if i == tr.position {
			r.inject(tr.fault, script[max(i-1, 0)].Session)
		}
		if i == len(script) || (len(r.stopped) > 0 && (tr.stopsAll || i <= setupEnd)) {
			break
		}
		r.step(script[i], i+1 < len(script) && isExpect(script[i+1]))
		if i == tr.position && tr.isShort {
			r.exec("operator: HEAL; RECOVER ALL")
		}
	}
	// The outage outlasts every deadline.
	r.exec("operator: ADVANCE 2m; KILL CLEAR; HEAL; RECOVER ALL")
	for _, name := range r.Names() {
		r.exec("operator: KILL " + name)
	}
	for _, v := range r.Services() {
		r.exec("operator: RECOVER " + v.Name)
	}
	r.exec("operator: ADVANCE 2m")
	return r.run
}

func (r *trialRun) open() {
	var err error
	if r.Sessions, err = session.New(r.config); err != nil {
		r.t.Fatal(err)
	}
}

// step runs a statement unless its client has stopped. If it has an expectation, that decides whether
// its result is an error.
func (r *trialRun) step(st lang.Statement, hasExpectation bool) {
	if r.stopped[st.Session] {
		return
	}
	r.lines = append(r.lines, fmt.Sprintf("%s: %s", st.Session, st.Canonical()))
	for _, result := range r.Execute(st, session.Place{File: "-"}) {
		if result.Error != nil && result.By == "" && (result.Resumed || !hasExpectation) {
			r.stopped[result.Session] = true
		}
	}
	if _, isWhen := st.Node.(lang.When); isWhen && !r.stopped[st.Session] {
		r.services = append(r.services, st.Canonical())
	}
}

func (r *trialRun) inject(fault, lastClient string) {
	switch fault {
	case deadClient:
		r.exec("operator: KILL " + lastClient)
		r.stopped[lastClient] = true
	case restart:
		for _, c := range r.Clients() {
			if c.Txn != "" { // the loss of its connection is its first error
				r.stopped[c.Name] = true
			}
		}
		if err := r.Sessions.Tooling().CloseDir(); err != nil {
			r.t.Fatal(err)
		}
		r.lines = append(r.lines, "# restart")
		r.config.Replicas = 0 // the folder stores the count, which a CLUSTER may have changed
		r.open()
		for _, when := range r.services {
			r.exec(when + " => OK")
		}
	default:
		r.exec("operator: " + fault)
	}
}
