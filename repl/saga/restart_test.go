package saga_test

import (
	"os"
	"testing"

	"conclave/repl/session"
)

const (
	reserve    = "SAGA s TIMEOUT 30s; DO PUT seat ann UNDO PUT seat free"
	isReserved = "; GET seat => ann"
	isFree     = "; GET seat => free"
)

// runInFolder runs each script in a process of its own.
func runInFolder(t *testing.T, dir string, scripts ...string) {
	for _, script := range scripts {
		r := &trialRun{run: &run{t: t}, config: session.Config{Dir: dir}}
		r.open()
		r.exec(script)
		r.End()
	}
}

func TestRestartKeepsElapsedTime(t *testing.T) {
	for name, scripts := range map[string][]string{
		"twice 29s":   {reserve + "; ADVANCE 29s" + isReserved, "ADVANCE 29s" + isFree},
		"late start":  {"ADVANCE 1h; " + reserve, "ADVANCE 14s", "NODES", "ADVANCE 14s" + isReserved, "ADVANCE 3s" + isFree},
		"taken over":  {reserve + "; ADVANCE 10s", "SAGA s; DO PUT b 1 UNDO DEL b; ADVANCE 9s", "ADVANCE 9s" + isReserved, "ADVANCE 3s" + isFree},
		"begun again": {reserve + "; ADVANCE 20s", "DELETE saga/s; " + reserve, "ADVANCE 29s" + isReserved, "ADVANCE 2s" + isFree},
		"overdue":     {reserve + "; KILL n3; ADVANCE 1m", "ADVANCE 1ms" + isFree},
	} {
		t.Run(name, func(t *testing.T) { runInFolder(t, t.TempDir(), scripts...) })
	}
}

// In testdata/elapsed/data, 20 s of the saga have passed, in the two runs that write.kv describes.
func TestFolderWithElapsedTimeOpens(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/elapsed/data")); err != nil {
		t.Fatal(err)
	}
	runInFolder(t, dir, "ADVANCE 9s"+isReserved+"; ADVANCE 2s"+isFree)
}
