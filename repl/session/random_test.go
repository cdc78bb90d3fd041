package session

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
	"conclave/util/testutil/testsize"
)

var seeds = flag.Int("seeds", 12, "number of seeds for each randomized test")

// generator draws random statements of all kinds, valid or not.
type generator struct {
	*rand.Rand
	faults bool // include crashes, partitions and stepping
	lines  []string
}

func newGenerator(seed int, faults bool) *generator {
	return &generator{Rand: rand.New(rand.NewPCG(uint64(seed), 7)), faults: faults}
}

func (p *generator) pick(words ...string) string { return words[p.IntN(len(words))] }
func (p *generator) node() string                { return p.pick("n1", "n2", "n3") }
func (p *generator) session() string             { return p.pick("alice", "bob", "carol", "dave") }

func (p *generator) name() string  { return p.pick("p", "P", "q") }
func (p *generator) delay() string { return p.pick("2ms", "5ms", "1s") }

func (p *generator) key() string {
	return p.pick("ann", "bob", "joe", "kim", "tom", "zoe", `"a b"`)
}

func (p *generator) point() string {
	all := lang.Points()
	return all[p.IntN(len(all))]
}

func (p *generator) value() string {
	return p.pick("1", "2", "3", `"4 5"`, `"a=b"`, "NIL", `"NIL"`, `"\x1b\xff"`, `""`, "ok", "PHASES",
		"|")
}

// line returns one statement or a few, usually with a session prefix.
func (p *generator) line() string {
	st := ""
	n := p.IntN(160)
	switch {
	case n >= 145:
		st = p.sql()
	case n >= 125:
		st = p.transaction()
	case n >= 100:
		st = p.stateful()
	case n < 12:
		st = p.pick("BEGIN", "BEGIN", "BEGIN PESSIMISTIC", "BEGIN SERIALIZABLE", "BEGIN READ COMMITTED",
			"BEGIN READ ONLY", "BEGIN AS OF 3", "BEGIN ON "+p.node())
	case n < 34:
		st = p.pick("PUT "+p.key()+" "+p.value(), "PUT "+p.key()+" "+fmt.Sprint(p.IntN(9)),
			"DELETE "+p.key(), "INCR "+p.key(), "CPUT "+p.key()+" "+p.value()+" 7", "LOCK "+p.key())
	case n < 44:
		st = p.pick("GET "+p.key(), "SCAN", "SCAN a k", "SCAN PREFIX b", "SCAN LIMIT 2")
	case n < 56:
		st = p.pick("COMMIT", "COMMIT", "COMMIT", "ROLLBACK")
	case n < 66:
		st = p.pick("NODES", "TXNS", "LOCKS", "VERSIONS", "WAL", "STATUS", "WHY", "MESSAGES", "TRACE 5",
			"SHOW", "RANGES", "STATS", "STATUS T3", "WHY T4", "WHY alice", "LOCKS n9", "DIAGRAM",
			fmt.Sprintf("WHY T%d", 1+p.IntN(30)), "WHY "+p.session())
	case n < 70:
		st = p.pick("SAY hello there", "PAUSE", "USE carol", "AWAIT "+p.session(),
			"USE dave ON "+p.node(),
			"HELP GET", "GTE x", "EXPECT OK")
	case n < 74:
		st = p.pick("SET isolation serializable", "SET isolation snapshot", "SET mode pessimistic",
			"SET mode optimistic", "SET one-phase off", "SET one-phase on", "SET prepare ordered",
			"SET prepare parallel", "CHECKPOINT", "SPLIT b", "SPLIT bo", "SET sync 1ms", "SET sync 0s",
			"SET mode locking", "SET deadlock wound-wait", "SET protocol basic", "ADD NODE", "REMOVE NODE "+p.node(),
			"MOVE "+p.key()+" TO "+p.node())
	case n < 75:
		st = p.pick("CLUSTER", "RESET", "CLUSTER SEED 5", "CLUSTER NODES 2")
	case !p.faults:
		return p.line()
	default:
		st = p.fault()
	}
	if p.IntN(3) > 0 {
		return p.session() + ": " + st
	}
	return st
}

// stateful returns a statement that keeps state in the sessions, outside the cluster.
func (p *generator) stateful() string {
	return p.pick("MSET "+p.key()+" 1 "+p.key()+" 2", "MGET ann zoe", "BEGIN RETRY", "COMMIT AND CHAIN",
		"ROLLBACK AND CHAIN", "SAVEPOINT s", "ROLLBACK TO s", "PREPARE "+p.name(), "KILL "+p.session(),
		"COMMIT PREPARED "+p.name(), "ROLLBACK PREPARED "+p.name(), "ROLLBACK; BEGIN RETRY", "ADVANCE 4ms",
		"AFTER "+p.delay()+" INCR "+p.key(), "AFTER "+p.delay()+" "+p.session()+": LOCK "+p.key(),
		"SAGA "+p.name()+"; DO INCR tom UNDO INCR tom -1", "SAGA CANCEL", "SET keepalive "+p.delay(),
		"USE "+p.session()+" ON "+p.node(), `IMPORT f DATA "zoe,1\nann,2"`,
		"WHEN w PREFIX b DO INCR kim", "SET lock-timeout 3ms", "PLAY r1(ann) w2(ann) w1(zoe) c1 c2")
}

// transaction returns a transaction of several keys, which may stay open or prepared.
func (p *generator) transaction() string {
	begin := "BEGIN" + p.pick("", " PESSIMISTIC", " LOCKING") + p.pick("", " SERIALIZABLE", " READ COMMITTED") +
		p.pick("", " PRIORITY HIGH", " PRIORITY LOW") + p.pick("", " ON "+p.node())
	work := fmt.Sprintf("GET %s; MSET %s 1 %s 2 %s 3", p.key(), p.key(), p.key(), p.key())
	return "ROLLBACK; " + begin + "; " + work + p.pick("", "; COMMIT", "; COMMIT AND CHAIN", "; PREPARE "+p.name())
}

func (p *generator) sql() string {
	return p.pick("CREATE TABLE t (id SERIAL PRIMARY KEY, v INT)", "INSERT INTO t (v) VALUES (1), (2)",
		"UPDATE t SET v = v + 1", "SELECT *, now(), random() FROM t", "SELECT 1/0", "SELECT FROM WHERE",
		"EXPLAIN SELECT * FROM missing", "SET TIME ZONE 'Asia/Tokyo'", "SHOW timezone")
}

// setup returns the first statements of a run.
func (p *generator) setup() string {
	return p.pick("RESET", "CLUSTER NODES 4", "CLUSTER REPLICAS 3", "CLUSTER SITES ann=1 tom | joe | zoe=2") + "; " +
		p.pick("SET dialect postgres", "SET dialect postgres", "SET mode locking", "SET timestamps hlc",
			"SET protocol three-phase", "SET protocol none", "PLACE DIRECTORY ON n2", "LATENCY 1ms 2ms") +
		"; CREATE TABLE t (id SERIAL PRIMARY KEY, v INT)"
}

func (p *generator) fault() string {
	a, b := p.node(), p.node()
	switch p.IntN(14) {
	case 0:
		return "KILL " + a
	case 1:
		return p.pick("KILL COORDINATOR", "KILL COORDINATOR AT "+p.point())
	case 2:
		return fmt.Sprintf("KILL %s AT %s %d", a, p.point(), 1+p.IntN(2))
	case 3, 4:
		return p.pick("RECOVER "+a, "RECOVER ALL", "RECOVER ALL")
	case 5:
		return p.pick("PARTITION n1", "PARTITION n1 | n2", "PARTITION n3 | n1")
	case 6:
		return p.pick("HEAL", "HEAL", "KILL CLEAR", "BREAK CLEAR")
	case 7:
		return p.pick("DROP ", "DUP ") + a + " " + b + p.pick("", " 2")
	case 8:
		return fmt.Sprintf("%s m%d", p.pick("DROP", "DUP", "DELIVER"), 1+p.IntN(200))
	case 9:
		return p.pick("DELAY "+a+" "+b+" 5ms", "DELAY "+a+" "+b+" 0s", "LATENCY 1ms 4ms", "LATENCY 0s")
	case 10:
		return p.pick("DISK "+a+p.pick(" FULL", " FAIL", " OK", " OK"), "VOTE "+a+" NO", "CLOCK "+a+" OFFSET 1500us")
	case 11:
		return p.pick("RESOLVE T5 COMMIT ON ", "RESOLVE T7 ABORT ON ", "CORRUPT ") + a + p.pick("", " 3")
	case 12:
		return p.pick("AUTO OFF", "AUTO ON", "AUTO ON", "BREAK "+p.point(), "BREAK "+a+" "+p.point())
	}
	return p.pick("STEP", "STEP 3", "RUN", "RUN", "RUN 10ms", "ADVANCE 1s", "ADVANCE 5ms")
}

// statements draws at least n statements, some with syntax errors.
func (p *generator) statements(n int) []lang.Statement {
	var stmts []lang.Statement
	for len(stmts) < n {
		if p.lines == nil && p.IntN(6) > 0 {
			p.lines = append(p.lines, p.setup())
		} else {
			p.lines = append(p.lines, p.line())
		}
		more, _ := lang.ParseLine(p.lines[len(p.lines)-1], len(p.lines))
		stmts = append(stmts, more...)
	}
	return stmts
}

// dumpState returns everything observable about a cluster and its sessions.
func dumpState(t *testing.T, s *Sessions) string {
	t.Helper()
	var b strings.Builder
	fmt.Fprintf(&b, "%+v %v\n", s.Standing(), time.Duration(s.store.Now()))
	for _, look := range []string{
		"NODES", "TXNS", "LOCKS", "VERSIONS", "WAL", "RANGES", "MESSAGES", "STATS", "TRACE 400",
		"AFTER", "SAGAS", "WHENS", "PREPARED", "SHOW",
	} {
		st := parse(t, look)[0]
		x := &callState{client: s.clients.current}
		if err := s.dispatch(x, st.Node); err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&b, "%s\n", look)
		for _, row := range x.Result.Rows.Rows {
			if strings.HasPrefix(row[0].S, "journal") {
				continue // not cluster state: the journal of a saved script also holds its EXPECTs
			}
			for i, c := range row {
				column := x.Result.Rows.Columns[i]
				b.WriteString("\t" + column.Name + "=" + cellText(column, c))
			}
			b.WriteString("\n")
		}
	}
	for _, name := range slices.Sorted(slices.Values(s.Names())) {
		c, last := s.clients.find(name), "nothing"
		if c.last != nil {
			last = formatResult(*c.last)
		}
		fmt.Fprintf(&b, "%s home %s txn %s failed %v last %d on %s, waits %d, %s\n", c.Name, c.Home,
			c.TxnName(), c.conn.HasFailed(), c.LastTxn, c.LastNode, len(c.waits), last)
	}
	return b.String()
}

// firstDiff returns the first line in which two dumps differ.
func firstDiff(a, b string) string {
	as, bs := strings.Split(a, "\n"), strings.Split(b, "\n")
	for i := range as {
		if i >= len(bs) || as[i] != bs[i] {
			other := ""
			if i < len(bs) {
				other = bs[i]
			}
			return fmt.Sprintf("line %d:\n%q\n%q", i, as[i], other)
		}
	}
	return ""
}

// The state after BACK must equal that of a run without the undone statements.
func TestBackEqualsShorterRun(t *testing.T) {
	for seed := range *seeds {
		p := newGenerator(seed, true)
		stmts := p.statements(150)
		undone := newOnEngine(t, Config{})
		for _, st := range stmts {
			for _, r := range undone.Execute(st, Place{File: "-"}) {
				checkWhyLength(t, r)
			}
		}
		changing, n := 0, 1+p.IntN(100)
		cut := len(stmts)
		for cut > 0 && changing < n {
			cut--
			if !journal.TraitsOf(stmts[cut].Node).Has(journal.ReadOnly) {
				changing++
			}
		}
		before := newOnEngine(t, Config{})
		for _, st := range stmts[:cut] {
			before.Execute(st, Place{File: "-"})
		}
		want := dumpState(t, before)
		r := undone.Execute(parse(t, fmt.Sprintf("BACK %d", n))[0], Place{File: "-"})
		// ignore the result of BACK itself
		undone.clients.current.last = before.clients.current.last
		if got := dumpState(t, undone); got != want || r[len(r)-1].Error != nil {
			t.Errorf("seed %d: BACK %d of %d: %s\n%s", seed, n, len(stmts), formatResult(r[len(r)-1]),
				firstDiff(got, want))
		}
		if undone.journal.Len() != before.journal.Len() {
			t.Errorf("seed %d: the journal has %d lines, not %d", seed, undone.journal.Len(),
				before.journal.Len())
		}
		more := p.statements(40)
		for i, st := range more {
			a, b := undone.Execute(st, Place{File: "-"}), before.Execute(st, Place{File: "-"})
			if len(a) != len(b) {
				t.Fatalf("seed %d: %s has %d results, want %d", seed, st.Canonical(), len(a), len(b))
			}
			for k := range a {
				if x, y := formatResult(a[k]), formatResult(b[k]); x != y {
					t.Fatalf("seed %d: later statement %d: got\n%s\nwant\n%s", seed, i, x, y)
				}
			}
		}
	}
}

// No result of a run may change if other statements are inserted that must have no effect.
func TestInsertionsChangeNoResult(t *testing.T) {
	for rule, insert := range map[string]func(*testing.T, *generator, *Sessions){
		"an inspection has no effect": func(t *testing.T, p *generator, s *Sessions) {
			exec(t, s, p.pick("WHY", "STATUS T2", "DIAGRAM T3", "CHECK", "CHANGES", "SAGAS", "WHENS", "AFTER", "TABLES",
				"RAFT", "SHOW", "SCHEDULE w1(ann) w2(ann) c1", "SAVE f.kv"))
		},
		"a refused statement has no effect": func(t *testing.T, p *generator, s *Sessions) {
			exec(t, s, p.pick("KILL n1 n9", "RECOVER n2 n9", "KILL n1 n9 AT votes.in", "USE bob ON n9", "BACK 999",
				"CLUSTER REPLICAS 7 LATENCY 9ms", "PARTITION n1 | n9", "BREAK n9 votes.in", "VOTE n9 NO", "KILL eve"))
		},
		"BACK undoes all effects": func(t *testing.T, p *generator, s *Sessions) {
			exec(t, s, p.pick("RESET", "ROLLBACK", "KILL main", "ADVANCE 5ms", "SET dialect postgres")+"; BACK")
		},
		"Return undoes all effects": func(t *testing.T, p *generator, s *Sessions) {
			mark := s.Mark()
			exec(t, s, "BACK 3\n"+p.line())
			if err := s.Return(mark); err != nil {
				t.Fatal(err)
			}
		},
	} {
		t.Run(rule, func(t *testing.T) {
			for seed := range testsize.PickExhaustive(3, 40) {
				p := newGenerator(seed*100+len(rule), seed%2 == 0)
				plain := newOnEngine(t, Config{})
				other := newOnEngine(t, Config{WriteFile: files{}.write})
				for _, st := range p.statements(80) {
					switch st.Node.(type) {
					case lang.Expect, lang.Stats: // they see the inserted statements
						continue
					}
					if p.IntN(8) == 0 {
						insert(t, p, other)
					}
					want := outputOf(plain.Execute(st, Place{File: "-"}))
					if got := outputOf(other.Execute(st, Place{File: "-"})); got != want {
						t.Fatalf("%s\ngot\n%swant\n%s", scriptOf(other), got, want)
					}
				}
			}
		})
	}
}

// scriptOf returns the statements of a run, for the message of a failed test.
func scriptOf(s *Sessions) string {
	var lines []string
	for i := range s.journal.Len() {
		e := s.journal.Entry(i)
		lines = append(lines, e.Text())
	}
	return strings.Join(lines, "\n")
}

// A saved random run must pass as a script, and give the same cluster.
func TestSavedRandomRunPasses(t *testing.T) {
	for seed := range *seeds {
		p := newGenerator(seed+500, seed%3 > 0)
		config := Config{}
		if seed%4 == 3 {
			config = Config{Nodes: 4, Seed: 9, Splits: []string{"b", `k "x`, "t"}}
		}
		saved := ""
		config.WriteFile = func(_ string, text []byte) error {
			saved = string(text)
			return nil
		}
		s := newOnEngine(t, config)
		for i, st := range p.statements(200) {
			s.Execute(st, Place{File: "-"})
			if i == 120 {
				exec(t, s, "BACK 10")
			}
		}
		r := exec(t, s, "SAVE f.kv")[0]
		if r.Error != nil {
			t.Fatalf("seed %d: %v", seed, r.Error)
		}
		stmts, syntaxErrs := lang.ParseFile("f.kv", []byte(saved))
		if len(syntaxErrs) > 0 {
			t.Fatalf("seed %d: %v\n%s", seed, syntaxErrs[0], saved)
		}
		again := newOnEngine(t, Config{Policy: Stop})
		for _, st := range stmts {
			again.Execute(st, Place{File: "f.kv"})
		}
		want := dumpState(t, s)
		s.config.ReadFile = func(string) ([]byte, error) { return []byte(saved), nil }
		here := exec(t, s, "SOURCE f.kv")
		if r := here[len(here)-1]; r.Error != nil {
			t.Errorf("seed %d: sourced in the original sessions: %v\n%s", seed, r.Error, saved)
		}
		got := dumpState(t, again)
		again.End()
		for _, f := range again.Failures() {
			if len(r.Notes) == 0 {
				t.Errorf("seed %d: %d: %s: %s\n%s", seed, f.Line, f.Code, f.Message, saved)
			}
		}
		if strings.Contains(saved, "KILL CLEAR\n") || len(r.Notes) > 0 {
			continue
		}
		got, want = got[:strings.Index(got, "SHOW")], want[:strings.Index(want, "SHOW")]
		if got != want {
			t.Errorf("seed %d: the script gives a different cluster\n%s", seed, firstDiff(got, want))
		}
	}
}

// An interruption is journaled as an event count, so a replay must give the same cluster.
func TestReplayReproducesInterrupts(t *testing.T) {
	stopped := 0
	for seed := range testsize.PickExhaustive(max(1, *seeds/3), *seeds) {
		p := newGenerator(seed+900, true)
		saved := ""
		s := newOnEngine(t, Config{WriteFile: func(_ string, text []byte) error {
			saved = string(text)
			return nil
		}})
		done, gone := make(chan bool), make(chan bool)
		go func() {
			defer close(gone)
			for {
				select {
				case <-done:
					return
				default:
					s.Interrupt()
				}
			}
		}()
		for i, st := range p.statements(100) {
			s.Execute(st, Place{File: "-"})
			if i%10 == 9 {
				s.Execute(parse(t, p.pick("ADVANCE 3h", "RUN 3h", "AWAIT carol"))[0], Place{File: "-"})
			}
		}
		close(done)
		<-gone
		s.interrupt.cancelled.Store(false)
		for _, e := range s.Journal() {
			stopped += len(e.Stops)
		}
		rebuilt, err := s.replayFromStart(s.journal.Prefix(s.journal.Len()))
		if err != nil {
			t.Fatal(err)
		}
		if got, want := dumpState(t, rebuilt), dumpState(t, s); got != want {
			t.Errorf("seed %d: %s", seed, firstDiff(got, want))
		}
		r := exec(t, s, "SAVE f.kv")[0]
		if r.Error != nil || len(r.Notes) > 0 {
			continue
		}
		stmts, syntaxErrs := lang.ParseFile("f.kv", []byte(saved))
		if len(syntaxErrs) > 0 {
			t.Fatal(syntaxErrs[0])
		}
		again := newOnEngine(t, Config{Policy: Stop})
		for _, st := range stmts {
			again.Execute(st, Place{File: "f.kv"})
		}
		for _, f := range append(again.End().Failures, again.Failures()...) {
			t.Errorf("seed %d: %d: %s: %s", seed, f.Line, f.Code, f.Message)
		}
	}
	t.Logf("%d runs were stopped", stopped)
}
