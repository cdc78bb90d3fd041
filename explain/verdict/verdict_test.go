package verdict

import "testing"

func TestJudge(t *testing.T) {
	down := DownNodes{Nodes: []string{"n2"}}
	for _, test := range []struct {
		name         string
		hasViolation bool
		limits       []Limit
		exitCode     int
	}{
		{"a complete check", false, nil, 0},
		{"limits beside a pass", false, []Limit{down, UnendedTxn{}, NoOverlap{}, PreemptionBound{}}, 0},
		{"a gap", false, []Limit{down, UntestedVersions{}}, 2},
		{"a gap in one row", false, []Limit{InRows{Limit: UnknownDependency{}}}, 2},
		{"a violation and a gap", true, []Limit{UntestedVersions{}}, 1},
	} {
		if got := Judge(test.hasViolation, test.limits).ExitCode(); got != test.exitCode {
			t.Errorf("%s: exit code %d, want %d", test.name, got, test.exitCode)
		}
	}
}
