package e2e

import (
	"context"
	"errors"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/util/testutil/testsize"
)

// evidenceLoss is a run with a violation, and a way to hide that violation from a checker.
type evidenceLoss struct {
	name string
	// complete shows the violation, and lossy hides it. Their statements are separated by " / ".
	complete, lossy string
	// violation is a part of the output, and limit is a pattern for one. Without a limit, each checker
	// must find the violation.
	violation, limit string
	// mustFind lists the checkers that keep the evidence, for which the limit is not enough.
	mustFind []string
	// omitted lists the checkers to which the loss cannot happen.
	omitted []string
	// only lists the checkers to which it can happen, if that list is shorter.
	only []string
	// atPrompt is typed before a statement that checks lossy.
	atPrompt string
	// isProgram means that a client sends the statements to the server.
	isProgram bool
	// lacksCheck means that no CHECK is added to the script.
	lacksCheck bool
	// reopens means that lossy runs first, on a data folder that the checker then opens.
	reopens bool
	// isSlow means that only the full tests run it with other checkers than grade.
	isSlow bool
}

const (
	refusedCommit = "VOTE n3 NO / MSET bob 1 zoe 1 => ERROR CONFLICT"
	partialCommit = "SET protocol none / " + refusedCommit
	unknownWrite  = "SET protocol none / SET latency 1ms / BEGIN / MSET bob 1 zoe 1 / AFTER 500us KILL n3 / " +
		"COMMIT => ERROR OUTCOME_UNKNOWN"
	sumOfTen = "MSET bob 5 zoe 5 / INVARIANT m SUM KEYS bob zoe = 10"
	skew     = "MSET ann 1 zoe 1 / a: BEGIN / a: GET zoe / b: BEGIN / b: GET ann / b: PUT zoe 0 / b: COMMIT / " +
		"a: PUT ann 0 / a: COMMIT"
	// unreportedCommit violates the invariant of sumOfTen, and its client is not told.
	unreportedCommit = "KILL n1 AT decision.logged / a: MSET bob 1 zoe 1 => ERROR OUTCOME_UNKNOWN / RECOVER n1"
	sqlSkew          = "CREATE TABLE d (id INT PRIMARY KEY, n INT); / INSERT INTO d VALUES (1, 1), (2, 1); / " +
		"a: BEGIN / a: SELECT n FROM d; / b: BEGIN / b: SELECT n FROM d; / b: UPDATE d SET n = 0 WHERE id = 2; / " +
		"b: COMMIT / a: UPDATE d SET n = 0 WHERE id = 1; / a: COMMIT / CHECK SERIALIZABLE"

	// These are the transactions of a write skew among the connections a and b, each without its end.
	tableOfTwo = "a: CREATE TABLE d (id INT PRIMARY KEY, n INT); INSERT INTO d VALUES (1, 1), (2, 1)"
	skewOfA    = "a: BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM d; UPDATE d SET n = 0 WHERE id = 1"
	skewOfB    = "b: BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM d; UPDATE d SET n = 0 WHERE id = 2"
	clientSkew = tableOfTwo + " / " + skewOfA + " / " + skewOfB + " / a: COMMIT / b: COMMIT"

	notAtomic  = `atomicity`
	notTen     = `m does not hold`
	notEarlier = `no earlier history was kept|earlier ones were not kept`
)

var manyReads = strings.Repeat(" / GET k", 150)

var evidenceLosses = []evidenceLoss{
	{
		name: "history off", violation: notAtomic, limit: `no history`,
		complete: partialCommit, lossy: "SET history off / " + partialCommit,
		mustFind: []string{"grade", "explore", "EXPLORE", "serve"},
	},
	{
		name: "history restarted", violation: notAtomic, limit: notEarlier,
		complete: partialCommit, lossy: partialCommit + " / SET history off / SET history on / GET k",
		mustFind: []string{"grade", "explore", "EXPLORE", "serve"},
	},
	{
		name: "history bounded", violation: notAtomic, limit: notEarlier,
		complete: partialCommit + manyReads, lossy: "SET history 1 / " + partialCommit + manyReads,
		mustFind: []string{"grade", "explore", "EXPLORE", "serve"},
	},
	{
		name: "long load", violation: notAtomic, limit: notEarlier,
		complete: partialCommit + " / LOAD update FOR 1s", lossy: partialCommit + " / LOAD update FOR 140s",
		mustFind: []string{"grade"}, isSlow: true,
		// They refuse LOAD.
		omitted: []string{"explore", "EXPLORE"},
	},
	{
		name: "data reopened", violation: notAtomic, limit: notEarlier,
		complete: partialCommit, lossy: partialCommit, reopens: true,
		// These have no --data.
		omitted: []string{"test", "grade", "explore", "EXPLORE", "compare", "COMPARE", "load", "load --under"},
	},
	{
		name: "unknown write", violation: notAtomic, limit: `on n3, whose outcome is unknown`,
		complete: unknownWrite + " / RECOVER n3", lossy: unknownWrite,
	},
	{
		name: "unreported commit", violation: notTen, limit: notTen,
		complete: sumOfTen + " / a: PUT bob 1",
		lossy:    sumOfTen + " / " + unreportedCommit,
		// A history file has no invariants.
		omitted: []string{"check"},
	},
	{
		name: "unreported commit without CHECK", violation: notTen, limit: notTen,
		complete: sumOfTen + " / a: PUT bob 1", lossy: sumOfTen + " / " + unreportedCommit, lacksCheck: true,
		only: []string{"test"},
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
		name: "CHECK in AFTER", violation: `G2-item`,
		complete: skew + " / CHECK SERIALIZABLE", lossy: skew + " / AFTER 0s CHECK SERIALIZABLE",
		// Their verdicts do not depend on a CHECK of the script.
		omitted: []string{"check", "grade", "serve"},
	},
	{
		name: "CHECK pending", violation: `G2-item`, limit: `never ran`,
		complete: skew + " / CHECK SERIALIZABLE", lossy: skew + " / AFTER 1h CHECK SERIALIZABLE",
		omitted: []string{"check", "grade", "serve"},
	},
	{
		name: "later weaker CHECK", violation: `G2-item`,
		complete: skew + " / CHECK SERIALIZABLE", lossy: skew + " / CHECK SERIALIZABLE / CHECK",
	},
	{
		name: "transaction in the set-up", violation: `G2-item`, limit: `ran once, as set-up`,
		complete: "a: BEGIN; GET zoe; PUT ann 0; COMMIT / b: BEGIN; GET ann; PUT zoe 0; COMMIT / CHECK SERIALIZABLE",
		lossy:    "BEGIN; GET zoe; PUT ann 0; COMMIT / b: BEGIN; GET ann; PUT zoe 0; COMMIT / CHECK SERIALIZABLE",
		// The others run only the written order.
		only: []string{"explore", "EXPLORE"},
	},
	{
		name: "statement always fails", violation: `G2`, limit: `column \W*nosuch`,
		complete: sqlSkew, lossy: strings.Replace(sqlSkew, "SET n", "SET nosuch", 1),
	},
	{
		name: "SOURCE missing", violation: notAtomic, limit: `cannot (read|open) \S*missing.txt`,
		complete: "SOURCE partial.txt", lossy: "SOURCE missing.txt",
		// These refuse SOURCE.
		omitted: []string{"explore", "EXPLORE", "load", "load --under"},
	},
	{
		name: "configuration overridden", violation: `G2-item`, limit: `overrides snapshot`,
		complete: skew + " / CHECK SERIALIZABLE", lossy: "SET isolation serializable / " + skew + " / CHECK SERIALIZABLE",
		// The others have no configurations.
		only: []string{"compare", "COMPARE", "load --under"},
	},
	{
		name: "setting at the prompt", violation: notAtomic, limit: `SET protocol none was not used`,
		complete: partialCommit, atPrompt: "SET protocol none", lossy: refusedCommit,
		// The others have no prompt, or check the prompt's own cluster.
		only: []string{"EXPLORE", "COMPARE"},
	},
	{
		name: "no client transaction", violation: notAtomic, limit: `nothing of the program was checked`,
		complete: partialCommit, lossy: "SET protocol none", isProgram: true,
		only: []string{"serve"},
	},
	{
		name: "clients take turns", violation: `G2`, limit: `no two committed transactions overlapped.*conclave race`,
		complete: clientSkew, lossy: tableOfTwo + " / " + skewOfA + "; COMMIT / " + skewOfB + "; COMMIT", isProgram: true,
		only: []string{"serve"},
	},
	{
		name: "clients roll back", violation: `G2`, limit: `no two committed transactions overlapped`,
		complete: clientSkew, lossy: strings.ReplaceAll(clientSkew, "COMMIT", "ROLLBACK"), isProgram: true,
		only: []string{"serve"},
	},
	{
		name: "crash point never reached", violation: notAtomic, limit: `n2 (does not crash at|has not reached)`,
		complete: "SET protocol none / KILL n3 AT onephase.received / a: MSET bob 1 zoe 1 => ERROR OUTCOME_UNKNOWN / " +
			"RECOVER n3",
		lossy: "SET protocol none / KILL n2 AT onephase.received / a: MSET bob 1 zoe 1",
		only:  []string{"CHECK", "test", "explore", "EXPLORE", "compare", "COMPARE", "load", "load --under"},
	},
	{
		name: "COMMIT forgotten", violation: `G2-item`, limit: `the script never ends it|was still open`,
		complete: skew + " / CHECK SERIALIZABLE",
		lossy:    strings.TrimSuffix(skew, " / a: COMMIT") + " / CHECK SERIALIZABLE",
		only:     []string{"CHECK", "test", "explore", "EXPLORE", "compare", "COMPARE"},
	},
}

// checkedRun is a folder whose run.kv has some statements, and whose checked.kv also ends with a CHECK.
type checkedRun struct {
	t          *testing.T
	dir        string
	statements []string
	flags      []string // for a command that opens the cluster
	atPrompt   string
	isProgram  bool
	lacksCheck bool
}

// evidenceCheckers has a function for each checker, which returns all that the checker prints.
var evidenceCheckers = map[string]func(r *checkedRun) string{
	"CHECK":        func(r *checkedRun) string { return r.conclave(append(r.flags, "checked.kv")...) },
	"CHECK --json": func(r *checkedRun) string { return r.conclave(append(r.flags, "--json", "checked.kv")...) },
	"test":         func(r *checkedRun) string { return r.conclave("test", "checked.kv") },
	"explore":      func(r *checkedRun) string { return r.conclave("explore", "checked.kv") },
	"compare":      func(r *checkedRun) string { return r.conclave("compare", "--under", "snapshot", "run.kv") },
	"EXPLORE":      func(r *checkedRun) string { return r.typed("EXPLORE checked.kv") },
	"COMPARE":      func(r *checkedRun) string { return r.typed("COMPARE run.kv UNDER snapshot") },
	"load":         func(r *checkedRun) string { return r.load("--check") },
	"load --under": func(r *checkedRun) string { return r.load("--check", "--under", "snapshot") },
	"check":        (*checkedRun).checkSavedHistory,
	"grade":        (*checkedRun).grade,
	"serve":        (*checkedRun).serve,
}

func (loss evidenceLoss) newRun(t *testing.T, script string) *checkedRun {
	r := &checkedRun{t: t, dir: t.TempDir(), isProgram: loss.isProgram, lacksCheck: loss.lacksCheck}
	r.write("partial.txt", strings.Split(partialCommit, " / ")...)
	r.setScript(script)
	return r
}

func (r *checkedRun) setScript(script string) {
	r.statements = strings.Split(script, " / ")
	r.write("run.kv", r.statements...)
	checked := r.statements
	if !r.lacksCheck && !strings.HasPrefix(checked[len(checked)-1], "CHECK") {
		checked = append(checked, "CHECK")
	}
	r.write("checked.kv", checked...)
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

func (r *checkedRun) typed(statement string) string {
	r.write("typed.kv", r.atPrompt, statement)
	return r.conclave("typed.kv")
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
	return r.conclave("grade", "--rubric", "rubric.kv", "--allow", "partial.txt", "--timeout", "5m", "run.kv")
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
	if r.isProgram {
		return r.conclave(append([]string{"serve", "--check", "serializable", "--", "sqlclient"}, r.statements...)...)
	}
	return r.conclave(slices.Concat([]string{"serve", "--check", "snapshot", "--init", "run.kv"}, r.flags,
		[]string{"--", "conclave", "--version"})...)
}

// sqlClient is a program for serve, which ignores all results. It sends an argument such as "a: COMMIT" as SQL
// on the connection a, and any other as a CONCLAVE statement.
func sqlClient() {
	ctx := context.Background()
	conns := map[string]*pgconn.PgConn{}
	for _, statement := range os.Args[1:] {
		statement, _, _ = strings.Cut(statement, " =>")
		name, query, isSQL := strings.Cut(statement, ": ")
		if !isSQL {
			name, query = "", "CONCLAVE "+statement
		}
		if conns[name] == nil {
			conn, err := pgconn.Connect(ctx, os.Getenv("DATABASE_URL"))
			if err != nil {
				log.Fatal(err)
			}
			defer conn.Close(ctx)
			conns[name] = conn
		}
		_ = conns[name].Exec(ctx, query).Close()
	}
}

// Each checker finds a violation whose evidence is at risk, or says what it could not see. With all the
// evidence, it finds the violation, and states no such limit.
func TestLostEvidence(t *testing.T) {
	t.Parallel()
	for _, loss := range evidenceLosses {
		for name, check := range evidenceCheckers {
			isTooSlow := loss.isSlow && name != "grade" && !testsize.IsFull()
			if isTooSlow || !loss.canHappenTo(name) {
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

func (loss evidenceLoss) canHappenTo(checker string) bool {
	if loss.only != nil {
		return slices.Contains(loss.only, checker)
	}
	return !slices.Contains(loss.omitted, checker)
}

func (loss evidenceLoss) isStatedIn(output string) bool {
	return loss.limit != "" && regexp.MustCompile(loss.limit).MatchString(output)
}

var anyLoss = regexp.MustCompile(`(was|were|are) not (checked|kept)|no history|still pending|not tested|never (ends|reaches)`)

func (loss evidenceLoss) testComplete(t *testing.T, check func(*checkedRun) string) {
	r := loss.newRun(t, loss.complete)
	if loss.reopens {
		r.flags = []string{"--data", "data"}
	}
	output := check(r)
	statesLimit := anyLoss.MatchString(output) || (loss.limit != loss.violation && loss.isStatedIn(output))
	if !strings.Contains(output, loss.violation) || statesLimit {
		t.Errorf("with all the evidence, want %q and no limit:\n%s", loss.violation, output)
	}
}

func (loss evidenceLoss) testLossy(t *testing.T, check func(*checkedRun) string, mustFind bool) {
	r := loss.newRun(t, loss.lossy)
	r.atPrompt = loss.atPrompt
	if loss.reopens {
		r.flags = []string{"--data", "data"}
		r.conclave(append(r.flags, "run.kv")...)
		r.setScript("GET bob")
	}
	output := check(r)
	statesLimit := !mustFind && loss.isStatedIn(output)
	if !strings.Contains(output, loss.violation) && !statesLimit {
		t.Errorf("the violation is hidden:\n%s", output)
	}
}
