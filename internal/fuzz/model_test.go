package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/repl/session"
)

// model is a reference implementation of the language's semantics for interleaved clients, without
// faults or locks. It shares no code with the engine. It generates a statement and predicts its
// result: value, error code, timestamp and number of phases.
type model struct {
	*rand.Rand
	lastTS   uint64 // the last timestamp allocated
	versions map[string][]version
	open     map[string]*modelTxn // by session
}

type version struct {
	ts    uint64
	value string // "NIL" is a tombstone
}

// modelTxn is an open transaction of the model.
type modelTxn struct {
	level    string
	auto     bool
	start    uint64
	asOf     uint64 // 0 without AS OF
	readOnly bool
	writes   map[string]bufferedWrite
	reads    []keyRange
}

// bufferedWrite is an uncommitted write, with the snapshot that it is validated against (0 for
// none).
type bufferedWrite struct {
	value   string
	checkTS uint64
}

// keyRange is the range of keys [from, to).
type keyRange struct{ from, to string }

func (s keyRange) has(key string) bool { return s.from <= key && (s.to == "" || key < s.to) }

// The keys j and s are the bounds of the ranges.
var modelKeys = []string{"ann", "bob", "j", "kim", "s", "zoe"}

func (m *model) oneOf(words ...string) string { return words[m.IntN(len(words))] }

func (m *model) allocateTS() uint64 {
	m.lastTS++
	return m.lastTS
}

// statement returns a session's next statement and its expected result.
func (m *model) statement(name string) (line, want string) {
	t := m.open[name]
	switch n := m.IntN(10); {
	case n == 0 && t != nil:
		return "BEGIN", "TXN_OPEN"
	case n < 4 && t == nil:
		return m.begin(name)
	case n > 7 && t == nil:
		return m.oneOf("COMMIT", "ROLLBACK", "LOCK ann"), "NO_TXN"
	case n == 9:
		delete(m.open, name)
		return "ROLLBACK", "rolledback"
	case n > 6 && t != nil:
		delete(m.open, name)
		return "COMMIT", m.commit(t)
	case t != nil:
		return m.data(t)
	}
	t = &modelTxn{level: "SNAPSHOT", auto: true, start: m.allocateTS(),
		writes: map[string]bufferedWrite{}}
	line, want = m.data(t)
	m.commit(t)
	return line, want
}

func (m *model) begin(name string) (line, want string) {
	t := &modelTxn{writes: map[string]bufferedWrite{}}
	t.level = m.oneOf("READ COMMITTED", "SNAPSHOT", "SERIALIZABLE")
	line = "BEGIN " + t.level
	if m.IntN(9) == 0 && m.lastTS > 0 {
		t.asOf, t.readOnly = 1+m.Uint64N(m.lastTS), true
		line += fmt.Sprintf(" AS OF %d", t.asOf)
	}
	t.start = m.allocateTS()
	m.open[name] = t
	return line, "ok"
}

// data returns a data statement and its expected result. Under READ COMMITTED each statement has
// its own snapshot.
func (m *model) data(t *modelTxn) (line, want string) {
	key, value := m.oneOf(modelKeys...), m.oneOf("1", "2", "x", "NIL")
	word := m.oneOf("GET", "SCAN", "PUT", "DELETE", "INCR", "CPUT")
	if t.readOnly && word != "GET" && word != "SCAN" {
		return "PUT " + key + " 1", "READ_ONLY"
	}
	at := max(t.start, t.asOf)
	if t.asOf != 0 {
		at = t.asOf
	} else if t.level == "READ COMMITTED" && !t.auto {
		at = m.allocateTS()
	}
	switch word {
	case "SCAN":
		return m.scan(t, at)
	case "PUT", "DELETE":
		if word == "DELETE" || value == "NIL" {
			t.write(key, "NIL", 0)
			return "DELETE " + key, "ok"
		}
		t.write(key, value, 0)
		return "PUT " + key + " " + value, "ok"
	}
	found := m.read(t, key, at)
	if _, own := t.writes[key]; !own {
		t.reads = append(t.reads, keyRange{key, key + "\x00"})
	}
	switch word {
	case "INCR":
		n, err := strconv.Atoi(strings.Replace(found, "NIL", "0", 1))
		line = "INCR " + key
		if err != nil {
			return line, "NOT_INTEGER"
		}
		found = strconv.Itoa(n + 1)
		t.write(key, found, at)
		return line, found
	case "CPUT":
		expected := m.oneOf("1", "2", "NIL")
		line = "CPUT " + key + " " + expected + " " + value
		if expected != found {
			return line, "CONDITION_FAILED"
		}
		t.write(key, value, at)
		return line, value
	}
	return "GET " + key, found
}

// scan returns a SCAN and its expected result. With LIMIT the read range ends at the last key
// returned.
func (m *model) scan(t *modelTxn, at uint64) (line, want string) {
	read, limit := keyRange{m.oneOf("a", "ann", "bob", "j"), m.oneOf("", "kim", "l", "s", "zoe")}, 1+m.IntN(3)
	line = fmt.Sprintf("SCAN %s %s LIMIT %d", read.from, read.to, limit)
	for _, key := range modelKeys {
		if value := m.read(t, key, at); read.has(key) && value != "NIL" {
			want += " " + key + "=" + value
			if limit--; limit == 0 {
				read.to = key + "\x00"
			}
		}
	}
	t.reads = append(t.reads, read)
	return line, "pairs" + want
}

// read returns the transaction's own write, or else the newest version in the snapshot.
func (m *model) read(t *modelTxn, key string, at uint64) string {
	if w, own := t.writes[key]; own {
		return w.value
	}
	for _, v := range slices.Backward(m.versions[key]) {
		if v.ts <= at {
			return v.value
		}
	}
	return "NIL"
}

// write buffers a value until COMMIT. Under READ COMMITTED only the values that INCR and CPUT read
// are validated.
func (t *modelTxn) write(key, value string, checkTS uint64) {
	if t.level != "READ COMMITTED" {
		checkTS = t.start
	} else if before := t.writes[key].checkTS; before != 0 {
		checkTS = before
	}
	t.writes[key] = bufferedWrite{value, checkTS}
}

// newer reports whether a key has a version above a timestamp.
func (m *model) newer(key string, ts uint64) bool {
	list := m.versions[key]
	return len(list) > 0 && list[len(list)-1].ts > ts
}

// commit applies first-committer-wins. A commit takes one phase if it touches one range, and
// otherwise two.
func (m *model) commit(t *modelTxn) string {
	if len(t.writes) == 0 {
		return "committed @0 phases 0"
	}
	ranges := 0
	for _, r := range []keyRange{{"", "j"}, {"j", "s"}, {"s", ""}} {
		in := false
		for key := range t.writes {
			in = in || r.has(key)
		}
		for _, read := range t.reads {
			overlap := (r.to == "" || read.from < r.to) && (read.to == "" || r.from < read.to)
			in = in || t.level == "SERIALIZABLE" && overlap
		}
		if in {
			ranges++
		}
	}
	for _, key := range modelKeys {
		if w, own := t.writes[key]; own && w.checkTS != 0 && m.newer(key, w.checkTS) {
			return "CONFLICT"
		}
		if t.level == "SERIALIZABLE" && m.newer(key, t.start) &&
			slices.ContainsFunc(t.reads, func(s keyRange) bool { return s.has(key) }) {
			return "CONFLICT"
		}
	}
	ts := m.allocateTS()
	for key, w := range t.writes {
		m.versions[key] = append(m.versions[key], version{ts, w.value})
	}
	return fmt.Sprintf("committed @%d phases %d", ts, min(ranges, 2))
}

// formatResult formats a result in the model's notation.
func formatResult(r *session.Result) string {
	switch {
	case r.Error != nil:
		return r.Error.Code
	case r.HasPhases:
		return fmt.Sprintf("%s @%d phases %d", r.Outcome, r.CommitTS, r.Phases)
	case r.HasValue && r.Value.Null:
		return "NIL"
	case r.HasValue:
		return r.Value.S
	case r.Pairs != nil:
		text := "pairs"
		for _, p := range r.Pairs {
			text += " " + p.Key + "=" + p.Value
		}
		return text
	case r.Outcome != "":
		return r.Outcome
	}
	return string(r.Status)
}

func TestResultsMatchModel(t *testing.T) {
	for seed := range uint64(*seeds) {
		m := &model{
			Rand: rand.New(rand.NewPCG(seed, 6)), versions: map[string][]version{},
			open: map[string]*modelTxn{},
		}
		sim := general.newSimulation()
		var lines []string
		for range 80 {
			name := m.oneOf("a", "b", "c")
			line, want := m.statement(name)
			lines = append(lines, name+": "+line)
			results := sim.exec(lines[len(lines)-1])
			if got := formatResult(&results[0]); got != want {
				t.Fatalf("seed %d: got %s, want %s:\n%s", seed, got, want,
					strings.Join(lines, "\n"))
			}
		}
	}
}
