//go:build unix

package difftest

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// This file runs random schedules of two or three sessions, with savepoints, DDL and table locks, on
// conclave and on PostgreSQL. After each statement all sessions must have the same status: the same rows,
// the same error, or a wait. No difference is accepted.
//
// The schedules avoid the differences that docs/reference/sql.md lists: only session a takes the mode
// SHARE, and fixed snapshots have the limits of isAllowed.
// They also avoid races between statements that stop waiting together: a session writes only in a
// transaction block, and at most one waits for the row that all of them share.

const (
	recordedLockSchedules = 50
	lockScheduleSteps     = 30
	sharedRow             = "k = 9"
	setReadOnly           = "SET TRANSACTION READ ONLY"
)

// lockScheduleFiles has the recording of each isolation level.
var lockScheduleFiles = map[string]string{
	"READ COMMITTED":  "locks.answers",
	"REPEATABLE READ": "locks-repeatable-read.answers",
	"SERIALIZABLE":    "locks-serializable.answers",
}

var lockSetup = []string{
	"CREATE TABLE t (k int PRIMARY KEY, v int)", "CREATE TABLE p (k int PRIMARY KEY, v int)",
	"CREATE TABLE c (k int PRIMARY KEY, v int, ref int DEFAULT 9 REFERENCES p)",
	"INSERT INTO t VALUES (1, 0), (2, 0), (3, 0), (9, 0)", "INSERT INTO p TABLE t", "INSERT INTO c TABLE t",
}

// In these forms @ stands for a table, and # for the number of the session's own row. A statement with $1
// is sent as an unnamed statement of the extended protocol.
var (
	readForms = []string{
		"SELECT * FROM @", "SELECT * FROM @ WHERE k >= $1", "SELECT w FROM @ WHERE k = $1",
		"SELECT count(*) FROM t, p",
	}
	writeForms = []string{
		"UPDATE t SET v = v + 1 WHERE k = #", "UPDATE p SET v = v + $1 WHERE k = # RETURNING *",
		"INSERT INTO @ VALUES (1#, $1) RETURNING *", "DELETE FROM @ WHERE k = #",
		"SELECT * FROM @ WHERE k = # FOR UPDATE", "UPDATE t SET v = v + 1 WHERE " + sharedRow,
	}
	ddlForms = []string{
		"ALTER TABLE @ ADD w int DEFAULT #", "ALTER TABLE @ ADD IF NOT EXISTS w int", "ALTER TABLE @ DROP w",
		"ALTER TABLE t ALTER v TYPE bigint", "ALTER TABLE @ DISABLE TRIGGER ALL, ENABLE TRIGGER ALL",
		"ALTER TABLE t ADD CHECK (v < 3)", "TRUNCATE t", "TRUNCATE c",
	}
	rareForms = []string{
		"DROP TABLE t", "DROP TABLE IF EXISTS c", "ALTER TABLE t RENAME TO old", "SELECT * FROM old",
		"ALTER TABLE t ADD r int REFERENCES p", "ALTER TABLE c DROP CONSTRAINT c_ref_fkey",
	}
	ddlPattern   = regexp.MustCompile("^(ALTER|TRUNCATE|DROP|CREATE)")
	writePattern = regexp.MustCompile("^(INSERT|UPDATE|DELETE)")
	lockModes    = []string{
		"ACCESS SHARE", "ROW SHARE", "ROW EXCLUSIVE", "SHARE UPDATE EXCLUSIVE", "SHARE ROW EXCLUSIVE",
		"EXCLUSIVE", "ACCESS EXCLUSIVE", "ACCESS EXCLUSIVE", "SHARE",
	}
)

// lockSchedule is one random schedule. It chooses each statement by the statuses so far.
type lockSchedule struct {
	generator
	*sessions
	begun         []string // the BEGIN of each session's open block, or ""
	savepoints    []int    // how many it has, all with the name s
	latest        []string // the latest statement of each session
	trace         []string
	level         string
	commitsWrites bool // with fixed snapshots; see isAllowed
}

func newLockSchedule(s *sessions, level string, seed uint64) *lockSchedule {
	g := generator{Rand: rand.New(rand.NewPCG(seed, 2))}
	n := min(2+g.IntN(3), 3)
	s.rollBackAll()
	mustRun(s.t, s.monitor, "DROP TABLE IF EXISTS t, old, c, p; "+strings.Join(lockSetup, "; "))
	return &lockSchedule{generator: g, sessions: s, begun: make([]string, n), latest: make([]string, n),
		savepoints: make([]int, n), level: level, commitsWrites: seed%3 > 0}
}

func (ls *lockSchedule) hasFixedSnapshots() bool { return ls.level != "READ COMMITTED" }

// statement returns the next statement of a session.
func (ls *lockSchedule) statement(i int) string {
	modes := lockModes
	if i > 0 {
		modes = modes[:len(modes)-1]
	}
	lock := "LOCK @ IN " + ls.oneOf(modes...) + " MODE" + ls.oneOf("", "", "", " NOWAIT")
	hasFailed := strings.HasPrefix(ls.status[i], "error")
	isReadOnly := strings.Contains(ls.begun[i], "READ ONLY")
	// A lock that is kept for too long shows only while another session waits for it.
	mayEndWait := slices.Contains(ls.status, waits) && ls.IntN(3) == 0
	n := ls.IntN(100)
	switch {
	case ls.begun[i] == "" && n < 80:
		return "BEGIN ISOLATION LEVEL " + ls.level +
			ls.oneOf("", "; SAVEPOINT s", "; SAVEPOINT s", " READ ONLY", " READ ONLY; SAVEPOINT s")
	case ls.begun[i] == "" && ls.hasFixedSnapshots():
		return ls.oneOf(readForms...)
	case ls.begun[i] == "":
		return ls.oneOf(slices.Concat(readForms, ddlForms)...)
	case hasFailed && ls.savepoints[i] == 0:
		return "ROLLBACK"
	case hasFailed, ls.savepoints[i] > 0 && (n < 7 || mayEndWait):
		return "ROLLBACK TO s"
	case n < 10 && ls.savepoints[i] > 0:
		return "RELEASE s"
	case n < 22:
		return ls.oneOf("SAVEPOINT s", "SAVEPOINT s", "SAVEPOINT s", "SELECT 1 / 0", setReadOnly)
	case n < 27:
		return ls.oneOf("COMMIT", "COMMIT", "ROLLBACK")
	case n < 48:
		return lock
	case n < 70 && isReadOnly: // a savepoint that earlier locks precede
		return "SAVEPOINT s; " + lock
	case n < 66 || isReadOnly:
		return ls.oneOf(readForms...)
	case n < 82:
		return ls.oneOf(writeForms...)
	case n < 85 && i == 0:
		return "CREATE INDEX ON @ (v)"
	case n < 97:
		return ls.oneOf(ddlForms...)
	}
	return ls.oneOf(rareForms...)
}

// next returns a session that does not wait, and its statement. After lockScheduleSteps it ends the open
// blocks and reads the tables. The text is "" at the end.
func (ls *lockSchedule) next() (i int, text string) {
	if !slices.ContainsFunc(ls.status[:len(ls.begun)], func(s string) bool { return s != waits }) {
		ls.t.Fatalf("all sessions wait, without a deadlock:\n%s", strings.Join(ls.trace, "\n"))
	}
	for len(ls.trace) < lockScheduleSteps {
		if i = ls.IntN(len(ls.begun)); ls.status[i] == waits {
			continue
		}
		text = strings.NewReplacer("@", ls.oneOf("t", "t", "t", "p", "c"), "#", fmt.Sprint(i+1)).Replace(ls.statement(i))
		if ls.isAllowed(i, text) {
			return i, text
		}
	}
	for i, begin := range ls.begun {
		if begin != "" && ls.status[i] != waits {
			return i, "COMMIT"
		}
	}
	reads := []string{"TABLE t", "TABLE p", "TABLE c", ""}
	return 0, reads[1+slices.Index(reads[:3], ls.latest[0])]
}

// isAllowed reports whether session i may run a statement. A fixed snapshot does not see later DDL, and
// its own DDL conflicts with later writes. So a schedule with fixed snapshots either has no DDL, or
// rolls all its blocks back.
func (ls *lockSchedule) isAllowed(i int, text string) bool {
	writesSharedRow := strings.HasSuffix(text, sharedRow)
	switch {
	case writesSharedRow && ls.isWaitingIn(text):
		return false
	case !ls.hasFixedSnapshots() || !ls.commitsWrites:
		return true
	case ddlPattern.MatchString(text):
		return false
	case ls.level == "SERIALIZABLE": // with a single writer, no transaction needs to abort
		return i == 0 || !writePattern.MatchString(text)
	}
	return !writesSharedRow || ls.savepoints[i] == 0 // a 40001 rolls back the whole transaction
}

func (ls *lockSchedule) isWaitingIn(text string) bool {
	for i := range ls.latest {
		if ls.latest[i] == text && ls.status[i] == waits {
			return true
		}
	}
	return false
}

// step runs the next statement. It returns the statement with its session, and the statuses that it
// has changed. Both are "" at the end.
func (ls *lockSchedule) step() (statement, answer string) {
	i, text := ls.next()
	if text == "COMMIT" && ls.hasFixedSnapshots() && !ls.commitsWrites {
		text = "ROLLBACK"
	}
	switch {
	case text == "":
		return "", ""
	case strings.HasPrefix(text, "BEGIN"):
		ls.begun[i] = text
	case text == setReadOnly: // the session writes no more, even if a savepoint ends that mode
		ls.begun[i] += "; " + text
	case text == "COMMIT" || text == "ROLLBACK":
		ls.begun[i] = ""
		ls.savepoints[i] = 0
	}
	ls.savepoints[i] += strings.Count(text, "SAVEPOINT") - strings.Count(text, "RELEASE")
	ls.latest[i] = text
	before := slices.Clone(ls.status)
	ls.run(i, text)
	statement = fmt.Sprintf("%c: %s", 'a'+i, text)
	answer = describeStep(i, before, ls.status)
	ls.trace = append(ls.trace, fmt.Sprintf("%-53s -- %s", statement, answer))
	return statement, answer
}

// record runs the schedule on PostgreSQL, up to a deadlock.
func (ls *lockSchedule) record(name string) recording {
	r := recording{name: name}
	for {
		statement, answer := ls.step()
		if statement == "" {
			return r
		}
		if ls.hasCycle() {
			r.add(statement, deadlock)
			return r
		}
		r.add(statement, answer)
	}
}

// compare runs the schedule on conclave, and returns its first difference from the recorded steps, or "".
func (ls *lockSchedule) compare(recorded recording) string {
	for i := range recorded.steps {
		statement, got := ls.step()
		want := recorded.answer(ls.t, i, statement)
		// Any session of a cycle can be its victim, or pass another in the queue, but one wait must end.
		isResolved := want == deadlock && (!strings.HasSuffix(got, waits) || strings.Contains(got, ","))
		if got != want && !isResolved {
			return strings.Join(ls.trace, "\n") + "\nwant " + want
		}
	}
	return ""
}

func compareLockSchedules(t *testing.T, level string, firstSeed uint64, recorded []recording) {
	ours, failures := connectSessions(t, startConclave(t), 3), 0
	for i := 0; i < len(recorded) && failures < *maxFailures; i++ {
		seed := firstSeed + uint64(i)
		if difference := newLockSchedule(ours, level, seed).compare(recorded[i]); difference != "" {
			t.Errorf("%s, seed %d:\n%s", level, seed, difference)
			failures++
		}
	}
	ours.rollBackAll()
}

// TestLockSchedulesOfPostgres compares one new schedule of each level for every 20 of -statements. If
// tests are exhaustive, it also checks the recordings.
func TestLockSchedulesOfPostgres(t *testing.T) {
	pg := connectSessions(t, startPostgres(t), 3)
	record := func(level string, from uint64, count int) (cases []recording) {
		for seed := from; seed < from+uint64(count); seed++ {
			cases = append(cases, newLockSchedule(pg, level, seed).record(fmt.Sprint("seed ", seed)))
		}
		return cases
	}
	for level, file := range lockScheduleFiles {
		if testsize.IsExhaustive() {
			checkRecordings(t, file, record(level, 1, recordedLockSchedules)...)
		}
		compareLockSchedules(t, level, *firstSeed, record(level, *firstSeed, *statementCount/20))
	}
	pg.rollBackAll()
}

func TestRecordedLockSchedules(t *testing.T) {
	t.Parallel()
	for level, file := range lockScheduleFiles {
		count := testsize.Pick(10, recordedLockSchedules)
		compareLockSchedules(t, level, 1, readRecordings(t, file)[:count])
	}
}
