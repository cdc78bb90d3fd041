package bench

import (
	"encoding/json"
	"errors"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"conclave/engine"
	"conclave/repl"
)

func smallConfig(name string) config {
	w, err := findWorkload(name)
	if err != nil {
		panic(err)
	}
	return config{workload: w, nodes: 3, clients: 4, keys: 300, seed: 1, time: time.Second}
}

// until returns a function that waits for n commits, so that tests do not depend on the clock.
func until(r *run, n int64) func() {
	return func() {
		for r.committed.Load() < n && !r.stop.Load() {
			runtime.Gosched()
		}
	}
}

func TestWorkloads(t *testing.T) {
	for _, w := range workloads {
		t.Run(w.name, func(t *testing.T) {
			r, err := newRun(smallConfig(w.name), func(int) {})
			if err != nil {
				t.Fatal(err)
			}
			o, err := r.measure(until(r, 200))
			if err != nil {
				t.Fatal(err)
			}
			if o.latency.total < 200 || o.phases[0]+o.phases[1]+o.phases[2] != o.latency.total {
				t.Errorf("%d transactions, phases %v", o.latency.total, o.phases)
			}
			if reads := w.name == "read" || w.name == "scan"; reads != (o.records == 0) {
				t.Errorf("%d records", o.records)
			}
			if w.name == "transfer" && o.phases[2] != o.latency.total {
				t.Errorf("%d transfers, phases %v; want two phases for all", o.latency.total, o.phases)
			}
			var report struct {
				Workload     string
				Transactions int64
				Latency      map[string]int64 `json:"latency_ns"`
			}
			if err := json.Unmarshal([]byte(o.json()), &report); err != nil {
				t.Fatal(err)
			}
			if report.Workload != w.name || report.Transactions != o.latency.total ||
				len(report.Latency) != 6 {
				t.Errorf("JSON is %+v", report)
			}
			if lines := strings.Count(o.text(), "\n"); lines > 22 {
				t.Errorf("the report has %d lines, too many for a 24-line screen", lines)
			}
			if text := o.text(); !strings.HasPrefix(text, w.name+", 3 nodes, 4 clients, 300 keys") {
				t.Errorf("text is\n%s", text)
			}
			o.elapsed = 0 // as Windows's coarse clock can measure
			if !json.Valid([]byte(o.json())) {
				t.Errorf("without elapsed time, JSON is %q", o.json())
			}
		})
	}
}

func TestAuditDetectsLostMoney(t *testing.T) {
	r, err := newRun(smallConfig("transfer"), func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.audit(); err != nil {
		t.Fatal(err)
	}
	x, _ := r.cluster.Begin(engine.TxnOptions{})
	x.Put(r.keyNames[7], valueOf(balance-1))
	x.Commit()
	if _, err := r.measure(until(r, 10)); err == nil || !strings.Contains(err.Error(), "299999") {
		t.Errorf("got error %v", err)
	}
}

func TestPercentileAccuracy(t *testing.T) {
	var h, other histogram
	for d := range 100_000 {
		one := &h
		if d%2 == 0 {
			one = &other
		}
		one.add(time.Duration(d))
	}
	h.merge(&other)
	for _, p := range []float64{0, 1, 50, 90, 99, 99.9} {
		want := time.Duration(p * 1000)
		if got := h.percentile(p); got < want || got > want+want/16+1 {
			t.Errorf("percentile %v is %d, want %d", p, got, want)
		}
	}
	if h.percentile(100) != 99_999 || h.max != 99_999 || h.mean() != 49_999 {
		t.Errorf("p100 %v, max %v, mean %v", h.percentile(100), h.max, h.mean())
	}
	for b := range len(h.counts) {
		if d := lowerBound(b); d > 0 && bucket(d) != b && b < 60*subBuckets {
			t.Fatalf("bucket(%d) = %d, want %d", d, bucket(d), b)
		}
	}
	var rows int64
	for _, r := range h.rows() {
		rows += r.count
	}
	if rows != h.total {
		t.Errorf("the chart covers %d of %d samples", rows, h.total)
	}
}

func TestInvalidFlags(t *testing.T) {
	for _, b := range []*benchCmd{
		{config: smallConfig("read"), name: "unknown"},
		{nodes: 100, clients: 1, keys: 1000, time: 1, name: "read"},
		{nodes: 3, clients: 0, keys: 1000, time: 1, name: "read"},
		{nodes: 3, clients: 1, keys: 1, time: 1, name: "read"},
		{nodes: 3, clients: 1, keys: 1000, name: "read"},
	} {
		if b.validate() == nil {
			t.Errorf("%+v was accepted", b)
		}
	}
}

func TestCommandPrintsReport(t *testing.T) {
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	b := &benchCmd{config: smallConfig("update"), name: "update"}
	b.time = 20 * time.Millisecond
	o := &repl.Options{Stdin: out, Stdout: out, Stderr: out}
	if code := b.run(o, nil); code != 0 {
		t.Error("exit code", code)
	}
	text, _ := os.ReadFile(out.Name())
	for _, want := range []string{"update, 3 nodes", "per second", "syncs", "99.9 %", "█"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

// The widest latency has seven characters, and the report must still fit in 80 columns.
func TestReportWidth(t *testing.T) {
	o := outcome{config: smallConfig("transfer"), elapsed: time.Minute}
	for range 10 {
		o.latency.add(999_900 * time.Nanosecond)
	}
	for line := range strings.Lines(o.text()) {
		if width := utf8.RuneCountInString(strings.TrimRight(line, "\n")); width > 80 {
			t.Errorf("%d columns: %s", width, line)
		}
	}
}

// lossyStore loses the reply to every third commit. Every other one of those has not committed.
type lossyStore struct {
	cluster            *engine.Cluster
	attempts, accepted int64
	isDown             bool // an outcome cannot be settled
}

type lossyTxn struct {
	*engine.Txn
	store     *lossyStore
	committed bool
}

func (s *lossyStore) Name() string { return "lossy" }

func (s *lossyStore) Begin(_ int, o engine.TxnOptions) (Txn, error) {
	t, err := s.cluster.Begin(o)
	return &lossyTxn{Txn: t, store: s}, err
}

func (t *lossyTxn) Commit() (info engine.CommitInfo, err error) {
	t.store.attempts++
	if t.committed = t.store.attempts%6 != 0; t.committed {
		t.store.accepted++
		info, err = t.Txn.Commit()
	} else {
		err = t.Rollback()
	}
	if err == nil && t.store.attempts%3 == 0 {
		err = engine.ErrOutcomeUnknown
	}
	return info, err
}

func (t *lossyTxn) Settle() (bool, error) {
	if t.store.isDown {
		return false, engine.ErrUnavailable
	}
	return t.committed, nil
}

func TestUnknownOutcomesAreSettled(t *testing.T) {
	cluster, err := engine.New(engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	store := &lossyStore{cluster: cluster}
	cfg := smallConfig("transfer")
	cfg.store = store
	cfg.clients = 1
	r, err := newRun(cfg, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	loads := store.accepted
	o, err := r.measure(until(r, 20))
	if err != nil || o.latency.total != store.accepted-loads {
		t.Fatalf("%d transactions are counted, and %d have committed: %v", o.latency.total, store.accepted-loads, err)
	}
	if o.settled != store.attempts/3 || o.conflicts != 0 {
		t.Errorf("after %d attempts:\n%s", store.attempts, o.text())
	}

	store.isDown = true
	r.stop.Store(false)
	if o, err := r.measure(until(r, math.MaxInt64)); o == nil || !errors.Is(err, engine.ErrUnavailable) {
		t.Errorf("want a report and an error, got %v and %v", o, err)
	}
}
