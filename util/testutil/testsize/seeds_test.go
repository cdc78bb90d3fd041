package testsize

import (
	"fmt"
	"slices"
	"testing"
)

func TestFourDaysRunEachSeedOnce(t *testing.T) {
	for _, n := range []int{0, 4, 105} {
		t.Setenv("CONCLAVE_FULL_TESTS", "1")
		all := slices.Collect(Seeds(t, n))
		t.Setenv("CONCLAVE_FULL_TESTS", "exhaustive")
		var run []int
		for _, date := range []string{"2027-02-27", "2027-02-28", "2027-03-01", "2027-03-02"} {
			t.Setenv("CONCLAVE_TEST_DATE", date)
			quarter := slices.Collect(Seeds(t, n))
			if len(quarter) > n/4+1 {
				t.Errorf("%s has %d of %d seeds", date, len(quarter), n)
			}
			run = append(run, quarter...)
		}
		slices.Sort(run)
		if len(all) != n || !slices.Equal(run, all) {
			t.Errorf("of %d seeds, a full run has %v, and four days have %v", n, all, run)
		}
	}
}

// recordedTest is a test that can fail without failing the real one.
type recordedTest struct {
	testing.TB
	hasFailed bool
	log       []string
}

func (r *recordedTest) Failed() bool { return r.hasFailed }

func (r *recordedTest) Logf(format string, args ...any) {
	r.log = append(r.log, fmt.Sprintf(format, args...))
}

func TestFailurePrintsItsSeed(t *testing.T) {
	t.Setenv("CONCLAVE_FULL_TESTS", "")
	test := &recordedTest{TB: t}
	for seed := range Seeds(test, 10) {
		test.hasFailed = seed >= 7
	}
	if want := []string{"the seed of this failure is 7"}; !slices.Equal(test.log, want) {
		t.Errorf("printed %q, want %q", test.log, want)
	}
}
