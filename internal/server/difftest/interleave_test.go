//go:build unix

package difftest

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// This file runs two transactions in a random interleaving on conclave and on PostgreSQL. After
// each statement it compares the status of both sessions: the latest result, or that it waits.

// status has the status of the two sessions.
type status [2]string

// String returns the status as an .answers file has it. A session that has run nothing is left out.
func (s status) String() string {
	var parts []string
	for i, name := range sessionNames {
		if s[i] != "" {
			parts = append(parts, name+": "+s[i])
		}
	}
	return strings.Join(parts, ", ")
}

// parseStatus is the inverse of String.
func parseStatus(text string) (s status) {
	for part := range strings.SplitSeq(text, ", ") {
		name, result, _ := strings.Cut(part, ": ")
		s[slices.Index(sessionNames, name)] = result
	}
	return s
}

const (
	waits    = "waits"
	deadlock = "error 40P01"
	conflict = "error 40001"
	canceled = "57014"
)

const (
	recordedInterleavings = 300
	interleavingsFile     = "interleavings.answers"
)

// minSame is the share of each level's interleavings, in percent, that must have no difference.
// Without it, a server that always failed with 40001 under SERIALIZABLE would pass.
var minSame = map[string]int{"READ COMMITTED": 93, "REPEATABLE READ": 93, "SERIALIZABLE": 85}

// TestInterleavingsOfPostgres compares one new interleaving for every ten of -statements. If tests are
// exhaustive, it also checks the recording.
func TestInterleavingsOfPostgres(t *testing.T) {
	pg := connectSessions(t, startPostgres(t), 2)
	record := func(from uint64, count int) (cases []recording) {
		for seed := from; seed < from+uint64(count); seed++ {
			cases = append(cases, newInterleaving(seed).record(pg))
		}
		return cases
	}
	if testsize.IsExhaustive() {
		checkRecordings(t, interleavingsFile, record(1, recordedInterleavings)...)
	}
	shares := compareInterleavings(t, 1, readRecordings(t, interleavingsFile), shares{})
	compareInterleavings(t, *firstSeed, record(*firstSeed, *statementCount/10), shares).check(t)
}

func TestRecordedInterleavings(t *testing.T) {
	recorded := readRecordings(t, interleavingsFile)
	count := testsize.Pick(len(recorded)/4, len(recorded))
	compareInterleavings(t, 1, recorded[:count], shares{}).check(t)
}

// shares counts the outcomes of interleavings, by level and outcome.
type shares map[string]map[string]int

// compareInterleavings runs an interleaving on conclave for each recorded one, and adds the outcomes
// to counts. One ends at its first difference, for which explain must have a name.
func compareInterleavings(t *testing.T, firstSeed uint64, recorded []recording, counts shares) shares {
	ours, failures := connectSessions(t, startConclave(t), 2), 0
	for i := 0; i < len(recorded) && failures < *maxFailures; i++ {
		in := newInterleaving(firstSeed + uint64(i))
		outcome := in.compare(t, ours, recorded[i])
		if counts[in.level] == nil {
			counts[in.level] = map[string]int{}
		}
		counts[in.level][outcome]++
		if outcome == "" {
			failures++
			t.Errorf("seed %d:\n%s\n got %q\nwant %q", firstSeed+uint64(i),
				strings.Join(append(in.setup, in.trace...), ";\n"), in.got, in.want)
		}
	}
	return counts
}

func (counts shares) check(t *testing.T) {
	for _, level := range slices.Sorted(maps.Keys(minSame)) {
		all := 0
		for _, outcome := range slices.Sorted(maps.Keys(counts[level])) {
			all += counts[level][outcome]
			t.Logf("%6d %s: %s", counts[level][outcome], level, outcome)
		}
		if same := counts[level]["same"]; all == 0 || 100*same < minSame[level]*all {
			t.Errorf("%s: %d of %d interleavings are the same, want %d %%", level, same, all, minSame[level])
		}
	}
}

// interleaving is one random test case, and its progress.
type interleaving struct {
	*rand.Rand
	name      string // the seed, and the part of the setup that depends on it
	level     string
	setup     []string
	programs  [2][]string // the remaining statements
	latest    [2]string   // the latest statement of each session
	last      int         // the session that ran last
	trace     []string
	got, want status
}

// newInterleaving returns two transactions on a parent table p and its child c. The foreign key
// references the primary key or a unique column.
func newInterleaving(seed uint64) *interleaving {
	r := rand.New(rand.NewPCG(seed, 1))
	g := &generator{Rand: r}
	in := &interleaving{Rand: r, level: g.oneOf("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")}
	in.setup = []string{
		"CREATE TABLE p (id int PRIMARY KEY, u int UNIQUE, n int)",
		"CREATE TABLE c (id int PRIMARY KEY, ref int REFERENCES p" + g.oneOf("", "", " (u)") +
			g.oneOf("", " ON DELETE CASCADE ON UPDATE CASCADE", " ON DELETE SET NULL") + ")",
		"INSERT INTO p VALUES (1, 1, 0), (2, 2, 0)", "INSERT INTO c VALUES (1, 1)",
	}
	in.name = fmt.Sprintf("seed %d: %s", seed, in.setup[1])
	if r.IntN(2) == 0 {
		in.setup = append(in.setup, "CREATE INDEX ON c (ref)")
		in.name += ", with an index on ref"
	}
	for i := range in.programs {
		in.programs[i] = []string{"BEGIN ISOLATION LEVEL " + in.level}
		for range 1 + r.IntN(3) {
			parts := strings.Split(g.oneOf(concurrentForms...), "#")
			for k := range parts[1:] {
				parts[k] += fmt.Sprint(1 + r.IntN(3))
			}
			in.programs[i] = append(in.programs[i], strings.Join(parts, ""))
		}
		in.programs[i] = append(in.programs[i], g.oneOf("COMMIT", "COMMIT", "COMMIT", "ROLLBACK"))
	}
	return in
}

// concurrentForms has the statements of the transactions. Each # becomes 1, 2 or 3.
var concurrentForms = []string{
	"INSERT INTO p VALUES (#, #, 0)", "INSERT INTO p VALUES (3, 3, 0)",
	"INSERT INTO p VALUES (#, #, 0) ON CONFLICT DO NOTHING",
	"INSERT INTO p VALUES (#, NULL, 0) ON CONFLICT (id) DO UPDATE SET n = p.n + 1 RETURNING *",
	"INSERT INTO p VALUES (4, #, 0) ON CONFLICT (u) DO UPDATE SET n = p.n + 1 RETURNING *",
	"UPDATE p SET n = n + 1 WHERE id = # RETURNING *", "UPDATE p SET n = 5 WHERE u = # AND n = 0",
	"UPDATE p SET u = # WHERE id = #", "UPDATE p SET id = 3 WHERE id = #",
	"DELETE FROM p WHERE id = #", "DELETE FROM p WHERE id = #",
	"INSERT INTO c VALUES (#, #)", "INSERT INTO c VALUES (2, #)",
	"UPDATE c SET ref = # WHERE id = 1", "DELETE FROM c WHERE ref = #",
	"SELECT * FROM p WHERE id = # FOR UPDATE", "SELECT * FROM p WHERE id = # FOR KEY SHARE",
	"SELECT * FROM p LEFT JOIN c ON ref = p.id",
}

// finalQueries read the tables after both transactions.
var finalQueries = []string{"SELECT * FROM p", "SELECT * FROM c"}

func (in *interleaving) isOver() bool { return len(in.programs[0])+len(in.programs[1]) == 0 }

// next chooses a session that does not wait on PostgreSQL, and takes its next statement.
func (in *interleaving) next() (session int) {
	i := in.IntN(2)
	if len(in.programs[i]) == 0 || in.want[i] == waits {
		i = 1 - i
	}
	in.last, in.latest[i], in.programs[i] = i, in.programs[i][0], in.programs[i][1:]
	return i
}

// latestStep returns the latest statement of a session, after the session's name.
func (in *interleaving) latestStep(session int) string {
	return sessionNames[session] + ": " + in.latest[session]
}

// record runs the interleaving on PostgreSQL, up to a deadlock. The answer to each statement is the
// status of both sessions.
func (in *interleaving) record(pg *sessions) recording {
	pg.reset(in.setup)
	r := recording{name: in.name}
	for !in.isOver() {
		i := in.next()
		in.want = status(pg.run(i, in.latest[i]))
		if in.want == (status{waits, waits}) {
			r.add(in.latestStep(i), status{deadlock, deadlock}.String())
			return r
		}
		r.add(in.latestStep(i), in.want.String())
	}
	for _, text := range finalQueries {
		r.add("a: "+text, status(pg.run(0, text)).String())
	}
	return r
}

// compare runs the interleaving on conclave. It returns "same", the name of a deliberate
// difference from the recording, or "".
func (in *interleaving) compare(t *testing.T, ours *sessions, recorded recording) (outcome string) {
	ours.reset(in.setup)
	defer in.checkConstraints(t, ours)
	step := 0
	for ; !in.isOver(); step++ {
		i := in.next()
		in.got = status(ours.run(i, in.latest[i]))
		in.want = parseStatus(recorded.answer(t, step, in.latestStep(i)))
		in.trace = append(in.trace, fmt.Sprintf("%s -- %q", in.latestStep(i), in.want[:]))
		// Either side of a deadlock can be the victim.
		if in.want == (status{deadlock, deadlock}) && slices.Contains(in.got[:], deadlock) {
			return "same"
		}
		if in.got != in.want {
			return in.explain()
		}
	}
	for i, text := range finalQueries {
		in.got = status(ours.run(0, text))
		in.want = parseStatus(recorded.answer(t, step+i, "a: "+text))
		if in.got != in.want {
			return ""
		}
	}
	return "same"
}

var sessionNames = []string{"a", "b"}

// checkConstraints lets both transactions run to their end, and then checks the committed rows.
func (in *interleaving) checkConstraints(t *testing.T, s *sessions) {
	for i := 0; !in.isOver(); i = 1 - i {
		if len(in.programs[i]) > 0 && s.status[i] != waits {
			s.run(i, in.programs[i][0])
			in.programs[i] = in.programs[i][1:]
		} else if s.status[i] == waits && (s.status[1-i] == waits || len(in.programs[1-i]) == 0) {
			t.Fatalf("a wait does not end:\n%s", strings.Join(in.trace, "\n"))
		}
	}
	key := "id"
	if strings.Contains(in.setup[1], "(u)") {
		key = "u"
	}
	a := query(s.monitor, "SELECT (SELECT count(u) - count(DISTINCT u) FROM p) + count(*) "+
		"FROM c WHERE ref > 0 AND ref NOT IN (SELECT coalesce("+key+", 0) FROM p)")
	if !slices.Equal(a.rows, []string{"0"}) {
		t.Errorf("a duplicate or an orphan (%v) after\n%s", a, strings.Join(in.trace, "\n"))
	}
}

// reset ends the transactions of the previous interleaving, and creates new tables.
func (s *sessions) reset(setup []string) {
	s.rollBackAll()
	mustRun(s.t, s.monitor, "DROP TABLE IF EXISTS c, p")
	mustRun(s.t, s.monitor, strings.Join(setup, "; "))
}

// explain returns the name of the deliberate difference between got and want, or "". docs/reference/sql.md
// describes each.
func (in *interleaving) explain() string {
	// i is the session that ran last, unless only the other one differs.
	i := in.last
	if in.got[i] == in.want[i] {
		i = 1 - i
	}
	got, want := in.got[i], in.want[i]
	runs := func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(in.latest[i]) }
	otherRan := func(pattern string) bool {
		return regexp.MustCompile("(?m)^" + sessionNames[1-i] + ": .*(" + pattern + ")").
			MatchString(strings.Join(in.trace, "\n"))
	}
	const writesUnique, writesChild = "INSERT INTO p|SET u|SET id", "INSERT INTO c|UPDATE c"
	const sharesKey, changesParent = writesChild + "|FOR KEY SHARE", "UPDATE p|DO UPDATE|DELETE FROM p"
	const insertsChild, removesParent = "INSERT INTO c", "DELETE FROM p|SET id"
	changesOtherKey := "SET u" // a key other than the referenced one
	if strings.Contains(in.setup[1], "(u)") {
		changesOtherKey = "SET u|SET id|FOR UPDATE"
	}
	switch {
	case in.level == "SERIALIZABLE" && (got == conflict || want == conflict):
		return "SERIALIZABLE aborts at other points"
	case runs("DO NOTHING") && got == noRows &&
		otherRan(changesParent+"|"+writesUnique):
		return "DO NOTHING ignores concurrent changes of the row that it finds"
	case runs(writesUnique) && got == "error 23505" && (want == waits || want == deadlock):
		return "a duplicate is reported without waiting"
	case runs(writesUnique) && got == waits && want == "error 23505" && otherRan("FOR UPDATE|"+writesChild):
		return "a duplicate waits for a lock on the row that it finds"
	case in.level == "REPEATABLE READ" && got == conflict &&
		(runs(writesUnique) && otherRan(changesParent) || runs(insertsChild) && otherRan("UPDATE c")):
		return "a duplicate that has changed since the snapshot is a serialization failure"
	case in.level == "REPEATABLE READ" && got == "error 23505" &&
		(runs(writesUnique) && otherRan(writesUnique) && otherRan(changesParent) ||
			runs(insertsChild) && otherRan(insertsChild) && otherRan("DELETE FROM")):
		return "a key that was taken and given up since the snapshot is a duplicate"
	case in.level == "READ COMMITTED" && i != in.last && otherRan(removesParent) &&
		otherRan("INSERT INTO p") && got != waits && !strings.HasPrefix(got, "error"):
		return "a waiting statement finds a row that was deleted and inserted again"
	case in.level == "REPEATABLE READ" && runs(writesChild) && got == conflict &&
		want == "error 23503" && otherRan(removesParent):
		return "a parent that was removed since the snapshot is a serialization failure"
	case slices.Contains(in.got[:], deadlock) &&
		strings.Contains(in.latest[0]+in.latest[1], "FOR UPDATE"),
		slices.Contains(in.got[:], deadlock) && runs("FOR KEY SHARE") && otherRan(removesParent),
		slices.Contains(in.got[:], deadlock) && otherRan(changesParent) && runs(removesParent):
		return "a remover holds the guard while it waits for the row"
	case slices.Contains([]string{waits, deadlock, conflict}, want) &&
		(runs(changesOtherKey) && otherRan(sharesKey) || runs(sharesKey) && otherRan(changesOtherKey)):
		return "a guard protects only one key of its row"
	case runs(writesChild) && got == waits && want == "error 23503" && otherRan(writesUnique):
		return "a child waits for an uncommitted parent"
	case runs(removesParent+"|SET u") && got == waits && want == "error 23503" && otherRan("UPDATE c"):
		return "a remover waits for a transaction that updates a child"
	}
	return ""
}
