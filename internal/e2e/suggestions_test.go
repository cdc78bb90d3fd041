package e2e

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/repl"
	"conclave/repl/compare"
	"conclave/repl/explore"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// output is what one line printed.
type output struct {
	text     string        // each run of white space is one space
	rows     *result.Table // the last table
	previous *output       // of the line before
}

// A claim returns an error unless the output shows what the line's comment says.
type claim func(*output) error

// claims has the claims of each lesson's "Try next" lines, in order.
var claims = map[string][3]claim{
	"hello":    {shows(`on n2 .*mia 3`), shows(`n3 down`), shows(`n3 is up: replayed \d+ log records? 7$`)},
	"snapshot": {rises("commit_ts", 3), shows(`dave active`), shows(` 2 committed`)},
	"conflict": {shows(`free .* alice`), shows(` 100 committed`), shows(`^bob T\d+ committed`)},
	"two-phase": {
		shows(`in commit\.svg`), shows(`PREPARING .* COMMIT .* END`), shows(`COMMIT T\d+ no `),
	},
	"crash": {
		shows(`n3 crashed at vote\.sent`), shows(`bob 30 zoe 30`),
		shows(`PREPARED .* START .* COMMITTED`),
	},
	"without": {
		shows(`because the rule wait-before-abort is left out`), shows(`forced-prepare .* commit-wait`),
		shows(`SET without forced-commit .* CHECK => ERROR ANOMALY`),
	},
	"in-doubt": {
		shows(`n1 ABORTED .* n3 COMMIT`), shows(`heuristic decision 3$`), shows(`bob 3 joe 9`),
	},
	"write-skew": {
		rises("aborted", 2), shows(`pot does not hold`), shows(`G2-item write skew`),
	},
	"replicas": {
		shows(`r2 n2 down .* r2 n[13] leader`), shows(`AppendEntries`), shows(`n2 follower 2 5 5`),
	},

	"promise": {shows(`12 12$`), shows(`^0$`), shows(`n1 PREPARED .* n2 COMMITTED`)},
	"deadlock": {
		shows(`PREPARE hall.* YES .*PREPARE kitchen`), shows(`hall T\d+ exclusive`),
		shows(`waits on n1 for hall`),
	},
	"locking": {
		rises("waits", 3), shows(`latency 1ms, sync 0s, locking`), moreThanBefore("retried"),
	},
	"isolation": {
		shows(`read-committed, bob's COMMIT .* returns committed; under snapshot it returns CONFLICT`),
		shows(`committed, nothing written`), shows(`G2-item write skew`),
	},
	"anomalies": {
		shows(`^committed .* aborted it on n1`), shows(`in run\.jsonl`),
		shows(`anti-dependencies`),
	},
	"torn-log": {
		shows(`n1 5 START .* n1 6 `), shows(`bob 14`),
		shows(`UNAVAILABLE the disk of n1 is full`),
	},
	"sql": {
		shows(`bank@rich/1/zoe .* bank@rich/9/bob`), shows(`SCAN PREFIX bank@rich/9/`),
		shows(`DELETE bank@rich/.* two phases`),
	},

	"transfer": {
		shows(`PREPARE joe.* commit point`), shows(`n1 PREPARED .* n2 COMMITTED`),
		shows(`bob 3 joe 9`),
	},
	"one-phase": {
		shows(`two phases: n1 yes$`), shows(`PREPARED .* COMMIT .* COMMITTED .* END`),
		shows(`PREPARE ann`),
	},
	"crash-table": {
		shows(`crash at prepare\.logged.* commit point`), shows(`votes\.in .* acks\.in`),
		shows(`committed .* crashed at acks\.in`),
	},
	"lost-messages": {
		shows(`ABORT .* PREPARE bob .* NO`), shows(`twice 8 `),
		shows(`twice .* detail n2 \d+ r2 PREPARED .* n2 \d+ r2 COMMITTED`),
	},
	"partition": {shows(`committed .* on n2`), shows(`^UNAVAILABLE`), shows(`healed.* 7$`)},
	"explore": {
		shows(`COMMIT committed, UNAVAILABLE`), shows(`expectations hold in every order`),
		shows(`GET bob (10, 3|3, 10)`),
	},
	"no-protocol": {
		shows(`crash at prepare\.sent.* COMMITTED`), shows(`kim 6 9 T3 .* zoe 7 11 T3`),
		shows(`8 messages, 6 log records`),
	},
	"three-phase": {
		shows(`● COMMITTED .*● ABORTED`), shows(`backup coordinator.* COMMITTED`),
		shows(`n2 COMMITTED .* n3 ABORTED`),
	},
	"compare": {falls("waits", 2), rises("aborted", 2), rises("waits", 2)},

	"election": {shows(`no leader`), shows(`leader n[12]`), shows(`n3 leads r1`)},
	"minority": {
		shows(`node bob \d+ 10 T\d+ n\d bob \d+ 11 T\d+ n\d$`), shows(`n1 leads .* 11$`),
		shows(`bob=99.* lost`),
	},
	"stale-read": {
		shows(`its lease of r1 had 40ms left`), shows(`n1 stale leader .* no lease`),
		shows(`leader lease`),
	},
	"figure-8": {
		shows(`n5 follower term 5 \[1\] \[2\] \[4\]`),
		shows(`n1 follower term 5 \[1\] \[2\] \[4\] \[5\]`),
		shows(`consensus protocol`),
	},
	"raft-logs": {shows(`their logs did not match`), shows(`n1 wins term 4`), shows(`SET without one-vote`)},
	"replace":   {shows(`r1 n4 .* r4 n3`), shows(`replica is removed`), shows(`r1 is on .*n2`)},
	"grow":      {hasGap, shows(`n3 is removed`), shows(`move n\d n7`)},
	"routes":    {takes("40ms"), shows(`n2 holds the oracle.* 1 `), shows(`\(no rows\)`)},

	"skew": {
		shows(`n2 0s 100% 1000\.\d+ 1005\.`), shows(`start_ts @1005\.`),
		shows(`every message carries`),
	},
	"hlc": {
		shows(`restarts: snapshot .*●`), shows(`uncertainty-restarts 1 .* aborts-conflict 1 `),
		shows(`assumed bound`),
	},
	"spanner":    {shows(`waited 10ms`), shows(`max-offset 100ms`), takes("100ms")},
	"percolator": {shows(`DECIDE .* commit point`), falls("waits", 2), falls("blocked", 2)},

	"food": {
		shows(`dora dora$`), shows(`committed .* two phases`),
		shows(` ann .* rides-for-carl .* dora`),
	},
	"saga":     {shows(`step 1 .* is done`), shows(`lunch is open`), shows(`is undone.* 0$`)},
	"pipeline": {shows(` 158$`), shows(`audit reacts`), shows(`etl: .* audit: .* 158$`)},
	"dinners": {
		shows(` held .* ann `), shows(`committed`), shows(`kitchen: .* courier: .* bob$`),
	},
}

// TestLessonSuggestions runs each lesson, and then its "Try next" lines in order. None may fail,
// and each must show what its comment says.
func TestLessonSuggestions(t *testing.T) {
	testsize.NeedFull(t)
	for _, l := range course(t) {
		checks, ok := claims[l.Name]
		if !ok {
			t.Errorf("add the claims of the lesson %s", l.Name)
			continue
		}
		p := newPlayer(t)
		p.play("LESSON " + l.Name)
		for i, line := range parseLesson(t, &l).suggestions {
			out := p.play(line)
			if err := checks[i](out); err != nil {
				t.Errorf("%s:%s\n%v in: %s", l.Name, line, err, out.text)
			}
		}
	}
}

// The lesson grow says that its load has no gap while nodes join and leave.
func TestGrowingLeavesNoGap(t *testing.T) {
	src, err := os.ReadFile("scripts/grow.kv")
	if err != nil {
		t.Fatal(err)
	}
	p := newPlayer(t)
	for line := range strings.Lines(string(src)) {
		if out := p.play(strings.TrimSpace(line)); strings.HasPrefix(line, "LOAD ") {
			if commits := out.column("committed"); slices.Min(commits) < slices.Max(commits)/2 {
				t.Errorf("commits by interval: %v", commits)
			}
			return
		}
	}
	t.Error("the lesson has no LOAD")
}

// player runs lines as the prompt does.
type player struct {
	t        *testing.T
	sessions *session.Sessions
	printer  repl.Text
	last     *output
}

func newPlayer(t *testing.T) *player {
	sessions, err := session.New(session.Config{
		Lessons:   os.DirFS("scripts"),
		Explore:   explore.Statement,
		Tooling:   session.ToolingConfig{Exercises: grade.BuiltIn{}},
		Compare:   compare.Scripts,
		WriteFile: func(string, []byte) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return &player{t: t, sessions: sessions}
}

// play runs a line, and reports its errors unless it expects them.
func (p *player) play(line string) *output {
	stmts, syntaxErrs := lang.ParseLine(line, 1)
	if len(syntaxErrs) > 0 {
		p.t.Errorf("%s: %v", line, syntaxErrs[0])
	}
	out := &output{previous: p.last}
	var text []byte
	for _, st := range stmts {
		for _, r := range p.sessions.Execute(st, session.Place{File: "-"}) {
			text = p.printer.Append(text, &r)
			if r.Rows != nil {
				out.rows = r.Rows
			}
		}
	}
	for _, f := range p.sessions.Pending() {
		p.t.Errorf("%s: %s", line, f.Message)
	}
	out.text = strings.Join(strings.Fields(string(text)), " ")
	p.last = out
	return out
}

// column returns a numeric column of the last table, or nil.
func (o *output) column(name string) (cells []int64) {
	if o.rows == nil {
		return nil
	}
	i := slices.IndexFunc(o.rows.Columns, func(c result.Column) bool { return c.Name == name })
	if i < 0 {
		return nil
	}
	for _, row := range o.rows.Rows {
		cells = append(cells, row[i].N)
	}
	return cells
}

// shows claims that the text matches a regular expression.
func shows(pattern string) claim {
	return func(o *output) error {
		if !regexp.MustCompile(pattern).MatchString(o.text) {
			return fmt.Errorf("no match for %q", pattern)
		}
		return nil
	}
}

// rises claims that a column has n rows, each larger than the one above.
func rises(column string, n int) claim { return monotonic(column, n, 1) }

// falls claims that a column has n rows, each smaller than the one above.
func falls(column string, n int) claim { return monotonic(column, n, -1) }

func monotonic(column string, n int, sign int64) claim {
	return func(o *output) error {
		cells := o.column(column)
		ok := len(cells) == n
		for i := 1; i < len(cells); i++ {
			ok = ok && sign*(cells[i]-cells[i-1]) > 0
		}
		if !ok {
			return fmt.Errorf("the column %s is %v", column, cells)
		}
		return nil
	}
}

// moreThanBefore claims that the sum of a column is more than twice that of the line before.
func moreThanBefore(column string) claim {
	sum := func(o *output) (n int64) {
		for _, cell := range o.column(column) {
			n += cell
		}
		return n
	}
	return func(o *output) error {
		if now, before := sum(o), sum(o.previous); before == 0 || now <= 2*before {
			return fmt.Errorf("%s: %d after %d", column, now, before)
		}
		return nil
	}
}

// hasGap claims that a LOAD commits nothing in some interval, but does at its start and its end.
func hasGap(o *output) error {
	c := o.column("committed")
	if !slices.Contains(c, 0) || c[0] == 0 || c[len(c)-1] == 0 {
		return fmt.Errorf("commits by interval: %v", c)
	}
	return nil
}

var timingNote = regexp.MustCompile(`\bt (\d+ms)`)

// takes claims that the last two times that TIMING has printed differ by d.
func takes(d string) claim {
	return func(o *output) error {
		var times []time.Duration
		for _, m := range timingNote.FindAllStringSubmatch(o.previous.text+" "+o.text, -1) {
			at, _ := time.ParseDuration(m[1])
			times = append(times, at)
		}
		if n := len(times); n < 2 || (times[n-1]-times[n-2]).String() != d {
			return fmt.Errorf("the times are %v, and not %s apart", times, d)
		}
		return nil
	}
}
