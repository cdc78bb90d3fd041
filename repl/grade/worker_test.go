package grade

import (
	"bytes"
	"encoding/gob"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

const trivialRubric = "# submission\n# task (1 point): x\nGET a => NIL"

// loggingWorker writes its collector's settings to a file in dir that is named after its process ID. It passes
// every submission but "hangs", and refuses a rubric that is named "bad".
func loggingWorker(dir string) {
	settings := os.Getenv("GOGC") + os.Getenv("GOMEMLIMIT")
	_ = os.WriteFile(filepath.Join(dir, strconv.Itoa(os.Getpid())), []byte(settings), 0o666)
	in, out := gob.NewDecoder(os.Stdin), gob.NewEncoder(os.Stdout)
	var job assignment
	_ = in.Decode(&job)
	setupError := ""
	if job.RubricFile == "bad" {
		setupError = "the set-up fails"
	}
	_ = out.Encode(setupError)
	for file := new(delivery); in.Decode(file) == nil; {
		if file.Path == "hangs" {
			limitTime(job.Timeout, func() {
				for {
					processorTime()
				}
			})
		}
		_ = out.Encode(reply{Result: &Result{File: os.Args[0], Score: 1}})
	}
}

// runLogged runs g with logging workers, none of which may outlive the run. It returns their number.
func runLogged(t *testing.T, g *Grader, files []string, report func(Result) bool) (int, error) {
	dir := t.TempDir()
	t.Chdir(t.TempDir())
	writeFile(t, files[0], "")
	g.Args = []string{"logger", dir}
	err := g.Run(oneEach(files...), report)
	workers, _ := os.ReadDir(dir)
	for _, w := range workers {
		pid, _ := strconv.Atoi(w.Name())
		if p, err := os.FindProcess(pid); err == nil && p.Signal(syscall.Signal(0)) == nil {
			t.Errorf("worker %d is still there", pid)
		}
	}
	return len(workers), err
}

func TestWorkersAreReusedAndStopped(t *testing.T) {
	defer func(name string) { os.Args[0] = name }(os.Args[0])
	os.Args[0] = "conclave"
	g := newGrader(t, trivialRubric)
	count, err := runLogged(t, g, slices.Repeat([]string{"a"}, 20), func(res Result) bool {
		if res.Score != 1 || res.File != "conclave" {
			t.Errorf("a worker has the name %q and gave %v points", res.File, res.Score)
		}
		return true
	})
	if err != nil || count > maxWorkers {
		t.Errorf("%d workers, %v", count, err)
	}
	g.Rubric.File = "bad"
	if count, err := runLogged(t, g, []string{"a"}, nil); err == nil || count != 1 {
		t.Errorf("with a bad set-up: %d workers, %v", count, err)
	}
}

// Each timeout ends a worker, so their number shows how many submissions were started.
// Each submission hangs and costs its worker, so the workers count the submissions that have started.
func TestNoSubmissionStartsAfterReportStops(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // one submission runs at a time
	g, files := newGrader(t, trivialRubric), slices.Repeat([]string{"hangs"}, 100)
	g.Timeout = 10 * time.Millisecond
	var startedBefore []os.DirEntry
	count, err := runLogged(t, g, files, func(res Result) bool {
		if res.Reason != "timeout: it ran for more than 10ms" || res.Ungraded {
			t.Errorf("%+v", res)
		}
		startedBefore, _ = os.ReadDir(g.Args[1])
		return false
	})
	// One submission may have been taken before the report, although its worker had not yet created its file.
	if err != nil || count > len(startedBefore)+1 || count > maxWorkers {
		t.Errorf("%d submissions have started, %d of them before the report: %v", count, len(startedBefore), err)
	}
}

// If the time without a processor counted, limitTime would end the test binary.
func TestTimeWithoutAProcessorDoesNotCount(t *testing.T) {
	const limit = 100 * time.Millisecond
	start := processorTime()
	limitTime(limit, func() { <-time.After(2 * limit) })
	if used := processorTime() - start; used >= limit {
		t.Errorf("an idle process has used %v", used)
	}
}

func TestWorkerEndsWithItsInput(t *testing.T) {
	var job bytes.Buffer
	_ = gob.NewEncoder(&job).Encode(assignment{RubricSource: []byte(trivialRubric), Memory: 1 << 30})
	for input, want := range map[string]int{job.String(): 0, "": 2} {
		program, _ := os.Executable()
		cmd := exec.Command(program, "worker")
		cmd.Env, cmd.Stdin = append(os.Environ(), workerVariable+"=1"), strings.NewReader(input)
		timer := time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() })
		output, _ := cmd.Output()
		if timer.Stop(); cmd.ProcessState.ExitCode() != want || input == "" && len(output) > 0 {
			t.Errorf("after %d bytes of input: %v, output %q", len(input), cmd.ProcessState, output)
		}
	}
}

func TestWorkersIgnoreTheCollectorsSettings(t *testing.T) {
	t.Setenv("GOGC", "5")
	t.Setenv("GOMEMLIMIT", "100MiB")
	g := newGrader(t, trivialRubric)
	if count, err := runLogged(t, g, []string{"a"}, func(Result) bool { return true }); err != nil || count == 0 {
		t.Fatalf("%d workers, %v", count, err)
	}
	logs, _ := os.ReadDir(g.Args[1])
	for _, log := range logs {
		if settings, err := os.ReadFile(filepath.Join(g.Args[1], log.Name())); err != nil || len(settings) > 0 {
			t.Errorf("a worker has the settings %q: %v", settings, err)
		}
	}
}

func TestGarbageDoesNotCountAsMemory(t *testing.T) {
	g := newGrader(t, trivialRubric)
	g.Args = []string{"worker-without-gc"} // only the limit starts its collector
	g.Memory = 192
	file := writeFile(t, filepath.Join(t.TempDir(), "me.kv"),
		strings.Repeat("SELECT repeat('xxxxxxxxxx', 50000) IS NULL;\n", 500))
	if err := g.Run(oneEach(file), func(res Result) bool {
		if res.Score != 1 || res.NumErrors > 0 {
			t.Errorf("%+v", res)
		}
		return true
	}); err != nil {
		t.Fatal(err)
	}
}

func TestReleasedMemoryIsNotInUse(t *testing.T) {
	const size = 64 << 20
	debug.FreeOSMemory()
	block := make([]byte, size)
	during := memoryInUse()
	runtime.KeepAlive(block)
	if debug.FreeOSMemory(); memoryInUse()+size/2 > during {
		t.Errorf("%d bytes are in use, and were %d", memoryInUse(), during)
	}
}
