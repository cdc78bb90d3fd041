package repl

import (
	"bytes"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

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

// BenchmarkCheckScans measures runs with many scans that end with a CHECK. It reports their peak memory,
// and their processor time as a multiple of that of the same run without the CHECK.
func BenchmarkCheckScans(b *testing.B) {
	const (
		keyJob = "PUT q# 1; SCAN PREFIX q LIMIT 1; DELETE q#"
		table  = "CREATE TABLE jobs (id int PRIMARY KEY, state text);\n"
		index  = "CREATE INDEX ON jobs (state);\n"
		rowJob = "INSERT INTO jobs VALUES (#, 'new'); SELECT id FROM jobs WHERE state = 'new' ORDER BY id LIMIT 1; " +
			"DELETE FROM jobs WHERE id = #;"
		passes = "CHECK SERIALIZABLE => CHECK PASS\n"
		fails  = "CHECK SERIALIZABLE => CHECK ANOMALY G2\n"
	)
	program := buildBinary(b)
	for _, run := range []struct{ name, script, check string }{
		{"keys", repeatJob(10_000, keyJob), passes},
		{"rows", table + repeatJob(10_000, rowJob), passes},
		{"indexed-rows", table + index + repeatJob(10_000, rowJob), passes},
		{"old-transaction", "old: BEGIN; SCAN PREFIX q\n" + repeatJob(10_000, keyJob) + "old: PUT z 1; COMMIT\n", passes},
		{"100000-keys", repeatJob(100_000, keyJob), passes},
		{"workers-snapshot", overlappingWorkers(10_000), "CHECK => CHECK PASS\n"},
		{"workers-serializable", overlappingWorkers(10_000), fails},
		{"load-scan", "LOAD scan FOR 10s\n", "CHECK => CHECK PASS\n"},
		{"no-scans", repeatJob(100_000, "PUT q# 1"), passes},
	} {
		b.Run(run.name, func(b *testing.B) {
			var without, with time.Duration
			var peakKB int64
			for b.Loop() {
				used, _ := measureScript(b, program, run.script)
				without += used
				used, kB := measureScript(b, program, run.script+run.check)
				with += used
				peakKB = max(peakKB, kB)
			}
			b.ReportMetric(float64(with)/float64(without), "times")
			b.ReportMetric(float64(peakKB)/1024, "peak-MB")
		})
	}
}

// measureScript runs a script with garbage collection, and returns its processor time and peak memory.
func measureScript(b *testing.B, program, script string) (used time.Duration, peakKB int64) {
	var stderr bytes.Buffer
	cmd := exec.Command(program)
	cmd.Stdin = strings.NewReader("SET gc on\n" + script)
	cmd.Stderr = &stderr
	if err := cmd.Run(); err != nil {
		b.Fatalf("%v: %s", err, &stderr)
	}
	state := cmd.ProcessState
	return state.UserTime() + state.SystemTime(), int64(state.SysUsage().(*syscall.Rusage).Maxrss)
}
