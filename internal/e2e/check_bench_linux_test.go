package e2e

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// These benchmarks run a program with and without a check of its history. They report the medians of the
// ratio of its processor times, and of its peak memory with the check. CONCLAVE_TEST_PROGRAM names another
// build of conclave to measure.

// filterWorkload is a transaction that reads the table d with a WHERE that has no index, and updates one
// row. In its statements, GROUP stands for one of ten groups of rows, and ROW for a row.
type filterWorkload struct {
	name       string
	statements []string
}

const updateByKey = "UPDATE d SET n = n + 1 WHERE id = ROW"

var filterWorkloads = []filterWorkload{
	{"equality", []string{"SELECT sum(n) FROM d WHERE g = GROUP", updateByKey}},
	{"like", []string{"SELECT sum(n) FROM d WHERE name LIKE '%GROUP'", updateByKey}},
	{"join", []string{"SELECT max(t.name), sum(n) FROM d JOIN team t ON t.id = d.g WHERE g = GROUP", updateByKey}},
	{"limit", []string{"SELECT id FROM d WHERE g = GROUP ORDER BY n LIMIT 1", updateByKey}},
	{"update", []string{"SELECT sum(n) FROM d WHERE id < 40", "UPDATE d SET n = n + 1 WHERE name = 'rowROW'"}},
}

// filterTables returns the statements that create the tables of a filterWorkload.
func filterTables(numRows int) string {
	return "CREATE TABLE team (id int PRIMARY KEY, name text); " +
		"INSERT INTO team SELECT i, 'team' || i FROM generate_series(0, 9) i; " +
		"CREATE TABLE d (id int PRIMARY KEY, g int, name text, n int); " +
		fmt.Sprintf("INSERT INTO d SELECT i, i %% 10, 'row' || i, 0 FROM generate_series(0, %d) i;", numRows-1)
}

// filterTxns returns the statements of n transactions on a table of numRows rows. The workloads take turns.
func filterTxns(n, numRows int, workloads ...filterWorkload) (all [][]string) {
	r := rand.New(rand.NewPCG(1, 0))
	for i := range n {
		numbers := strings.NewReplacer("GROUP", fmt.Sprint(r.IntN(10)), "ROW", fmt.Sprint(r.IntN(numRows)))
		txn := []string{"BEGIN"}
		for _, statement := range workloads[i%len(workloads)].statements {
			txn = append(txn, numbers.Replace(statement))
		}
		all = append(all, append(txn, "COMMIT"))
	}
	return all
}

// serverRun is the size of a run of `serve`.
type serverRun struct{ numRows, numTxns, numClients int }

func (r serverRun) String() string { return fmt.Sprintf("%d-rows/%d-clients", r.numRows, r.numClients) }

// The histories of largeServerRuns exceed their limit in bytes, so each is cut once.
var (
	smallServerRun  = serverRun{40, 1000, 1}
	largeServerRuns = []serverRun{{400, 2000, 1}, {400, 2000, 4}}
)

// BenchmarkCheckServer measures `serve --check`. It also reports the longest wait of a client for one
// statement, in real time.
func BenchmarkCheckServer(b *testing.B) {
	for _, w := range filterWorkloads {
		smallServerRun.benchmark(b, w.name, w)
	}
	for _, run := range largeServerRuns {
		run.benchmark(b, "mixed", filterWorkloads...)
	}
}

// BenchmarkLargeCheckServer measures the large runs with each workload alone.
func BenchmarkLargeCheckServer(b *testing.B) {
	for _, run := range largeServerRuns {
		for _, w := range filterWorkloads {
			run.benchmark(b, w.name, w)
		}
	}
}

func (r serverRun) benchmark(b *testing.B, name string, workloads ...filterWorkload) {
	// The clients run at READ COMMITTED, so several cause anomalies.
	verdict := "no anomaly"
	if r.numClients > 1 {
		verdict = "FAILED"
	}
	b.Run(r.String()+"/"+name, func(b *testing.B) {
		load := serverLoad{filterTables(r.numRows), filterTxns(r.numTxns, r.numRows, workloads...), r.numClients}
		all := samples{}
		for b.Loop() {
			without, _ := load.measure(b, "")
			with, longestWait := load.measure(b, verdict, "--check", "serializable")
			all.addCheckCost(without, with)
			all.add("wait-s", longestWait.Seconds())
		}
		all.reportMedians(b)
	})
}

// BenchmarkCheckScript measures scripts that end with a CHECK.
func BenchmarkCheckScript(b *testing.B) {
	const numRows, numTxns = 40, 2000
	for _, w := range filterWorkloads {
		var txns strings.Builder
		for _, txn := range filterTxns(numTxns, numRows, w) {
			txns.WriteString(strings.Join(txn, "; ") + ";\n")
		}
		tables := filterTables(numRows) + "\n"
		b.Run("alone/"+w.name, func(b *testing.B) {
			benchmarkScript(b, tables+txns.String(), checkPasses)
		})
		// The old transaction reads before all others, and writes after them.
		b.Run("old-transaction/"+w.name, func(b *testing.B) {
			const begin = "old: BEGIN READ COMMITTED; SELECT sum(n) FROM d;\n"
			const end = "old: UPDATE d SET n = 0 WHERE id = 0; COMMIT\n"
			benchmarkScript(b, tables+begin+txns.String()+end, "CHECK SERIALIZABLE => CHECK ANOMALY G-single\n")
		})
	}
}

const checkPasses = "CHECK SERIALIZABLE => CHECK PASS\n"

// repeatJob returns n copies of a job's statements, with the job's number in place of each "#".
func repeatJob(n int, job string) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(strings.ReplaceAll(job, "#", fmt.Sprint(100_000+i)) + "\n")
	}
	return b.String()
}

// overlappingWorkers returns n jobs of four workers. Each scans the queue, deletes its job and adds its
// next one, while the other three have a transaction open. That is write skew throughout the run.
func overlappingWorkers(n int) string {
	const workers = 4
	var b strings.Builder
	for i := range n + workers {
		if i >= workers {
			fmt.Fprintf(&b, "w%d: DELETE q%06d; PUT q%06d 1; COMMIT\n", i%workers, i-workers, i)
		}
		if i < n {
			fmt.Fprintf(&b, "w%d: BEGIN; SCAN PREFIX q\n", i%workers)
		}
	}
	return b.String()
}

// BenchmarkCheckQueue measures scripts with garbage collection whose scans pass many deleted keys.
func BenchmarkCheckQueue(b *testing.B) {
	const (
		numJobs = 10_000
		keyJob  = "PUT q# 1; SCAN PREFIX q LIMIT 1; DELETE q#"
		table   = "CREATE TABLE jobs (id int PRIMARY KEY, state text);\n"
		index   = "CREATE INDEX ON jobs (state);\n"
		rowJob  = "INSERT INTO jobs VALUES (#, 'new'); SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1; " +
			"DELETE FROM jobs WHERE id = #;"
	)
	keyJobs := repeatJob(numJobs, keyJob)
	for _, run := range []struct{ name, script, check string }{
		{"keys", keyJobs, checkPasses},
		{"rows", table + repeatJob(numJobs, rowJob), checkPasses},
		{"indexed-rows", table + index + repeatJob(numJobs, rowJob), checkPasses},
		{"old-transaction", "old: BEGIN; SCAN PREFIX q\n" + keyJobs + "old: PUT z 1; COMMIT\n", checkPasses},
		{"workers", overlappingWorkers(numJobs), "CHECK SERIALIZABLE => CHECK ANOMALY G2\n"},
	} {
		b.Run(run.name, func(b *testing.B) { benchmarkScript(b, "SET gc on\n"+run.script, run.check) })
	}
}

// BenchmarkLargeCheckScript measures scripts that are too long for many rounds.
func BenchmarkLargeCheckScript(b *testing.B) {
	for _, run := range []struct{ name, script, check string }{
		{"100000-jobs", repeatJob(100_000, "PUT q# 1; SCAN PREFIX q LIMIT 1; DELETE q#"), checkPasses},
		{"workers-snapshot", overlappingWorkers(10_000), "CHECK => CHECK PASS\n"},
		{"load-scan", "LOAD scan FOR 10s\n", "CHECK => CHECK PASS\n"},
		{"no-scans", repeatJob(100_000, "PUT q# 1"), checkPasses},
	} {
		b.Run(run.name, func(b *testing.B) { benchmarkScript(b, "SET gc on\n"+run.script, run.check) })
	}
}

func benchmarkScript(b *testing.B, script, check string) {
	measure := func(script string) *os.ProcessState {
		var stderr bytes.Buffer
		cmd := measuredCommand()
		cmd.Stdin = strings.NewReader(script)
		cmd.Stderr = &stderr
		if err := cmd.Run(); err != nil {
			b.Fatalf("%v: %s", err, &stderr)
		}
		return cmd.ProcessState
	}
	all := samples{}
	for b.Loop() {
		all.addCheckCost(measure(script), measure(script+check))
	}
	all.reportMedians(b)
}

func measuredCommand(args ...string) *exec.Cmd {
	return exec.Command(cmp.Or(os.Getenv("CONCLAVE_TEST_PROGRAM"), "conclave"), args...)
}

// addCheckCost adds the figures of two processes that have ended.
func (s samples) addCheckCost(without, with *os.ProcessState) {
	seconds := func(p *os.ProcessState) float64 { return (p.UserTime() + p.SystemTime()).Seconds() }
	s.add("times", seconds(with)/seconds(without))
	s.add("peak-MB", float64(with.SysUsage().(*syscall.Rusage).Maxrss)/1024)
}

// serverLoad is transactions that some clients share, after a query that creates their tables.
type serverLoad struct {
	setup      string
	txns       [][]string
	numClients int
}

// measure runs the load on a new server, whose report must contain verdict.
func (l serverLoad) measure(
	b *testing.B, verdict string, flags ...string,
) (server *os.ProcessState, longestWait time.Duration) {
	var report bytes.Buffer
	cmd := measuredCommand(append([]string{"serve", "--listen", "127.0.0.1:0"}, flags...)...)
	cmd.Stderr = &report
	stdout, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		b.Fatal(err)
	}
	url, err := bufio.NewReader(stdout).ReadString('\n')
	if err == nil {
		longestWait, err = l.run(b, strings.TrimSpace(url))
	}
	err = errors.Join(err, cmd.Process.Signal(os.Interrupt))
	// An anomaly gives the exit code 1, so only the report says whether the check has worked.
	_ = cmd.Wait()
	if err != nil || !strings.Contains(report.String(), verdict) {
		b.Fatalf("want %q: %v\n%s", verdict, err, &report)
	}
	return cmd.ProcessState, longestWait
}

func (l serverLoad) run(b *testing.B, url string) (longestWait time.Duration, err error) {
	if _, err := runQueries(b, url, []string{l.setup}); err != nil {
		return 0, err
	}
	waits, failures := make([]time.Duration, l.numClients), make([]error, l.numClients)
	perClient := len(l.txns) / l.numClients
	var clients sync.WaitGroup
	for i := range l.numClients {
		queries := slices.Concat(l.txns[i*perClient : (i+1)*perClient]...)
		clients.Go(func() { waits[i], failures[i] = runQueries(b, url, queries) })
	}
	clients.Wait()
	return slices.Max(waits), errors.Join(failures...)
}

// runQueries sends queries over a new connection, and returns the longest time that one has taken.
func runQueries(b *testing.B, url string, queries []string) (longest time.Duration, err error) {
	conn, err := pgconn.Connect(b.Context(), url)
	if err != nil {
		return 0, err
	}
	defer conn.Close(b.Context())
	for _, query := range queries {
		start := time.Now()
		if err := conn.Exec(b.Context(), query).Close(); err != nil {
			return 0, fmt.Errorf("%s: %w", query, err)
		}
		longest = max(longest, time.Since(start))
	}
	return longest, nil
}
