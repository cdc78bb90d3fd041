package pairtest

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
)

var errNoSerialOrder = errors.New("no serial order gives these tables")

const restartComment = "# The program restarts."

// anomaly is a pair whose tables are sound, but are not those of a serial order. Each is a script in
// testdata/anomalies, which does not depend on the generator:
//
//	# The reason.
//	# client: postgres            a clientKind
//	SET dialect postgres          a setting
//	CREATE TABLE t (id INT);      a statement of the setup
//	a: BEGIN;                     a step of the session a or b
//	KILL n3                       the crash; its node recovers at the end
//	# The program restarts.
type anomaly struct {
	path string
	pair *pair
	// steps has the lines of both sessions, in order.
	steps []string
}

// A stored pair must still satisfy every other invariant.
func TestKnownAnomalies(t *testing.T) {
	for _, known := range readAnomalies(t) {
		synctest.Test(t, func(inner *testing.T) {
			r := newRun(inner, known.pair)
			defer func() { r.cluster.close() }()
			err := r.test()
			switch {
			case err == nil:
				t.Errorf("%s has a serial order, so remove it", known.path)
			case !errors.Is(err, errNoSerialOrder), !known.isRun(r):
				t.Errorf("%s: %v\n%s", known.path, err, strings.Join(r.script, "\n"))
			}
		})
	}
}

// isRun reports whether a run has had the statements of the anomaly, in their order.
func (a anomaly) isRun(r *run) bool {
	isOther := func(line string) bool { return !isStep(line) }
	steps := slices.DeleteFunc(slices.Clone(r.script), isOther)
	hasSameStart := slices.Equal(r.pair.settings, a.pair.settings) && slices.Equal(r.pair.setup, a.pair.setup)
	return r.pair.kind == a.pair.kind && hasSameStart && slices.Equal(steps, a.steps)
}

func isStep(line string) bool {
	return strings.HasPrefix(line, "a: ") || strings.HasPrefix(line, "b: ")
}

func readAnomalies(t *testing.T) (anomalies []anomaly) {
	paths, _ := filepath.Glob("testdata/anomalies/*.txt")
	if len(paths) == 0 {
		t.Fatal("testdata/anomalies has no script")
	}
	for _, path := range paths {
		script, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		anomalies = append(anomalies, parseAnomaly(path, string(script)))
	}
	return anomalies
}

func parseAnomaly(path, script string) anomaly {
	p := &pair{txns: [2]transaction{{session: "a"}, {session: "b"}}}
	a := anomaly{path: path, pair: p}
	for line := range strings.Lines(script) {
		line = strings.TrimSpace(line)
		statement, isSQL := strings.CutSuffix(line, ";")
		kind, namesKind := strings.CutPrefix(line, "# client: ")
		switch {
		case namesKind:
			p.kind = clientKind(kind)
		case line == restartComment:
			p.restartTurn = len(p.turns)
		case strings.HasPrefix(line, "#"):
		case isStep(line):
			who := int(line[0] - 'a')
			p.txns[who].addStep(statement[len("a: "):])
			p.turns = append(p.turns, who)
			a.steps = append(a.steps, line)
		case isSQL:
			p.setup = append(p.setup, statement)
		case strings.HasPrefix(line, "KILL "):
			p.crash = line
			p.crashTurn = len(p.turns)
		default:
			p.settings = append(p.settings, line)
		}
	}
	p.recoverTurn = len(p.turns)
	return a
}

// addStep is the inverse of steps, for a transaction that commits.
func (t *transaction) addStep(step string) {
	isOpening := step == "SELECT 1" || strings.HasPrefix(step, "BEGIN") || strings.HasPrefix(step, "LOCK TABLE")
	switch {
	case isOpening && t.statements == nil:
		t.begin = append(t.begin, step)
	case strings.HasPrefix(step, "PREPARE TRANSACTION"):
		t.prepares = true
	case !strings.HasPrefix(step, "COMMIT"):
		t.statements = append(t.statements, step)
	}
}
