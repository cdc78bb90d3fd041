package e2e

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/internal/testutil/testsize"
)

// evidenceLoss is a run with a violation, and a way to hide that violation from a checker.
type evidenceLoss struct {
	name string
	// complete shows the violation, and lossy hides it. Their statements are separated by " / ".
	complete, lossy string
	// violation is a part of the output, and limit is a pattern for one.
	violation, limit string
	// mustFind lists the checkers that keep the evidence, for which the limit is not enough.
	mustFind []string
	// omitted lists the checkers to which the loss cannot happen.
	omitted []string
	// reopens means that lossy runs first, on a data folder that the checker then opens.
	reopens bool
	// isSlow means that only the full tests run it with other checkers than grade.
	isSlow bool
}

const (
	partialCommit = "SET protocol none / VOTE n3 NO / MSET bob 1 zoe 1 => ERROR CONFLICT"
	unknownWrite  = "SET protocol none / SET latency 1ms / BEGIN / MSET bob 1 zoe 1 / AFTER 500us KILL n3 / " +
		"COMMIT => ERROR OUTCOME_UNKNOWN"
	sumOfTen = "MSET bob 5 zoe 5 / INVARIANT m SUM KEYS bob zoe = 10"
	skew     = "MSET ann 1 zoe 1 / a: BEGIN / a: GET zoe / b: BEGIN / b: GET ann / b: PUT zoe 0 / b: COMMIT / " +
		"a: PUT ann 0 / a: COMMIT"

	ignoresAfter = `Ignored, [^.]*AFTER`
	notAtomic    = `atomicity`
	notTen       = `m does not hold`
	notEarlier   = `no earlier history was kept|earlier ones were not kept`
)

var manyReads = strings.Repeat(" / GET k", 150)

var evidenceLosses = []evidenceLoss{
	{
		name: "history off", violation: notAtomic, limit: `no history`,
		complete: partialCommit, lossy: "SET history off / " + partialCommit,
		mustFind: []string{"grade", "explore", "serve"},
	},
	{
		name: "history restarted", violation: notAtomic, limit: notEarlier,
		complete: partialCommit, lossy: partialCommit + " / SET history off / SET history on / GET k",
		mustFind: []string{"grade", "explore", "serve"},
	},
	{
		name: "history bounded", violation: notAtomic, limit: notEarlier,
		complete: partialCommit + manyReads, lossy: "SET history 1 / " + partialCommit + manyReads,
		mustFind: []string{"grade", "explore", "serve"},
	},
	{
		name: "long load", violation: notAtomic, limit: notEarlier,
		complete: partialCommit + " / LOAD update FOR 1s", lossy: partialCommit + " / LOAD update FOR 140s",
		mustFind: []string{"grade"}, isSlow: true,
		// It refuses LOAD.
		omitted: []string{"explore"},
	},
	{
		name: "data reopened", violation: notAtomic, limit: notEarlier,
		complete: partialCommit, lossy: partialCommit, reopens: true,
		// These have no --data.
		omitted: []string{"test", "grade", "explore", "compare", "load", "load --under"},
	},
	{
		name: "unknown write", violation: notAtomic, limit: `on n3, whose outcome is unknown`,
		complete: unknownWrite + " / RECOVER n3", lossy: unknownWrite,
	},
	{
		name: "unreported commit", violation: notTen, limit: notTen,
		complete: sumOfTen + " / a: PUT bob 1",
		lossy:    sumOfTen + " / KILL n1 AT decision.logged / a: MSET bob 1 zoe 1 => ERROR OUTCOME_UNKNOWN / RECOVER n1",
		// A history file has no invariants.
		omitted: []string{"check"},
	},
	{
		name: "invariant discarded", violation: notTen, limit: `m is discarded`,
		complete: sumOfTen + " / a: PUT bob 1", lossy: sumOfTen + " / SET history off / SET history on / a: PUT bob 1",
		omitted: []string{"check"},
	},
	{
		name: "violation by a service", violation: notTen, limit: notTen,
		complete: sumOfTen + " / a: PUT bob 1", lossy: sumOfTen + " / WHEN w PREFIX o/ DO INCR bob / a: PUT o/1 1",
		omitted: []string{"check"},
	},
	{
		name: "CHECK in AFTER", violation: `G2-item`, limit: ignoresAfter,
		complete: skew + " / CHECK SERIALIZABLE", lossy: skew + " / AFTER 0s CHECK SERIALIZABLE",
		// Their verdicts do not depend on a CHECK of the script.
		omitted: []string{"check", "grade", "serve"},
	},
	{
		name: "CHECK pending", violation: `G2-item`, limit: `still pending|` + ignoresAfter,
		complete: skew + " / CHECK SERIALIZABLE", lossy: skew + " / AFTER 1h CHECK SERIALIZABLE",
		omitted: []string{"check", "grade", "serve"},
	},
}

// checkedRun is a folder whose run.kv has some statements, and whose checked.kv adds a CHECK to them.
type checkedRun struct {
	t          *testing.T
	dir        string
	statements []string
	flags      []string // for a command that opens the cluster
}

// evidenceCheckers has a function for each checker, which returns all that the checker prints.
var evidenceCheckers = map[string]func(r *checkedRun) string{
	"CHECK":        func(r *checkedRun) string { return r.conclave(append(r.flags, "checked.kv")...) },
	"CHECK --json": func(r *checkedRun) string { return r.conclave(append(r.flags, "--json", "checked.kv")...) },
	"test":         func(r *checkedRun) string { return r.conclave("test", "checked.kv") },
	"explore":      func(r *checkedRun) string { return r.conclave("explore", "checked.kv") },
	"compare":      func(r *checkedRun) string { return r.conclave("compare", "--under", "snapshot", "run.kv") },
	"load":         func(r *checkedRun) string { return r.load("--check") },
	"load --under": func(r *checkedRun) string { return r.load("--check", "--under", "snapshot") },
	"check":        (*checkedRun).checkSavedHistory,
	"grade":        (*checkedRun).grade,
	"serve":        (*checkedRun).serve,
}

func newCheckedRun(t *testing.T, script string) *checkedRun {
	r := &checkedRun{t: t, dir: t.TempDir()}
	r.setScript(script)
	return r
}

func (r *checkedRun) setScript(script string) {
	r.statements = strings.Split(script, " / ")
	r.write("run.kv", r.statements...)
	r.write("checked.kv", append(r.statements, "CHECK")...)
}

func (r *checkedRun) write(name string, lines ...string) {
	if err := os.WriteFile(filepath.Join(r.dir, name), []byte(strings.Join(lines, "\n")+"\n"), 0o666); err != nil {
		r.t.Fatal(err)
	}
}

// conclave runs the program, and returns both of its outputs on one line.
func (r *checkedRun) conclave(args ...string) string {
	cmd := exec.CommandContext(r.t.Context(), "conclave", args...)
	cmd.Dir = r.dir
	output, err := cmd.CombinedOutput()
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		r.t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(output)), " ")
}

func (r *checkedRun) checkSavedHistory() string {
	r.write("save.kv", append(r.statements, "SAVE HISTORY run.jsonl")...)
	output := r.conclave(append(r.flags, "save.kv")...)
	if _, err := os.Stat(filepath.Join(r.dir, "run.jsonl")); err != nil {
		return output
	}
	return r.conclave("check", "run.jsonl")
}

func (r *checkedRun) grade() string {
	r.write("rubric.kv", "# submission", "# task (1 point): correct", "CHECK => CHECK PASS")
	return r.conclave("grade", "--rubric", "rubric.kv", "--timeout", "5m", "run.kv")
}

// load schedules the statements during a workload, without their expectations. A node stays down until
// its commit has timed out.
func (r *checkedRun) load(flags ...string) string {
	args := append([]string{"load", "read", "--for", "2s"}, flags...)
	for _, statement := range r.statements {
		statement, _, _ = strings.Cut(statement, " =>")
		if duration, isLoad := strings.CutPrefix(statement, "LOAD update FOR "); isLoad {
			args = append(args, "--for", duration)
		} else if strings.HasPrefix(statement, "RECOVER") {
			args = append(args, "--after", "1500ms "+statement)
		} else {
			args = append(args, "--after", "1ms "+statement)
		}
	}
	return r.conclave(args...)
}

func (r *checkedRun) serve() string {
	return r.conclave(slices.Concat([]string{"serve", "--check", "snapshot", "--init", "run.kv"}, r.flags,
		[]string{"--", "conclave", "--version"})...)
}

// Each checker finds a violation whose evidence is at risk, or says what it could not see. With all the
// evidence, it finds the violation, and states no such limit.
func TestLostEvidence(t *testing.T) {
	t.Parallel()
	for _, loss := range evidenceLosses {
		for name, check := range evidenceCheckers {
			isTooSlow := loss.isSlow && name != "grade" && !testsize.IsFull()
			if isTooSlow || slices.Contains(loss.omitted, name) {
				continue
			}
			t.Run(loss.name+"/"+name, func(t *testing.T) {
				t.Parallel()
				loss.testComplete(t, check)
				loss.testLossy(t, check, slices.Contains(loss.mustFind, name))
			})
		}
	}
}

var anyLoss = regexp.MustCompile(`(was|were|are) not (checked|kept)|no history|still pending`)

func (loss evidenceLoss) testComplete(t *testing.T, check func(*checkedRun) string) {
	r := newCheckedRun(t, loss.complete)
	if loss.reopens {
		r.flags = []string{"--data", "data"}
	}
	if output := check(r); !strings.Contains(output, loss.violation) || anyLoss.MatchString(output) {
		t.Errorf("with all the evidence, want %q and no limit:\n%s", loss.violation, output)
	}
}

func (loss evidenceLoss) testLossy(t *testing.T, check func(*checkedRun) string, mustFind bool) {
	r := newCheckedRun(t, loss.lossy)
	if loss.reopens {
		r.flags = []string{"--data", "data"}
		r.conclave(append(r.flags, "run.kv")...)
		r.setScript("GET bob")
	}
	output := check(r)
	statesLimit := !mustFind && regexp.MustCompile(loss.limit).MatchString(output)
	if !strings.Contains(output, loss.violation) && !statesLimit {
		t.Errorf("the violation is hidden:\n%s", output)
	}
}
