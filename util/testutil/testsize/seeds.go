package testsize

import (
	"cmp"
	"iter"
	"os"
	"testing"
	"time"
)

// Seeds returns the seeds from 0 to n-1, and stops after a seed at which the test has failed. If tests
// are exhaustive, it returns a quarter of those seeds, and the next quarter on the next day.
// CONCLAVE_TEST_DATE chooses another day. A test that fails prints its seed, and the day.
func Seeds[T int | uint64](t testing.TB, n T) iter.Seq[T] {
	t.Helper()
	first, end := T(0), n
	if IsExhaustive() {
		quarter := T(dayNumber(t) % 4)
		first, end = n*quarter/4, n*(quarter+1)/4
	}
	return func(yield func(T) bool) {
		for seed := first; seed < end && !t.Failed(); seed++ {
			if !runSeed(t, seed, yield) {
				return
			}
		}
	}
}

// runSeed runs the body of a loop over seeds, and prints the seed if the body fails, also by t.Fatal.
func runSeed[T any](t testing.TB, seed T, body func(T) bool) bool {
	defer func() {
		if t.Failed() {
			t.Logf("the seed of this failure is %v", seed)
		}
	}()
	return body(seed)
}

// dayNumber returns the number of days from 1970 to the day whose seeds run.
func dayNumber(t testing.TB) int64 {
	t.Helper()
	date := cmp.Or(os.Getenv("CONCLAVE_TEST_DATE"), time.Now().UTC().Format(time.DateOnly))
	day, err := time.Parse(time.DateOnly, date)
	if err != nil {
		t.Fatalf("CONCLAVE_TEST_DATE: %v", err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("to repeat these seeds, set CONCLAVE_FULL_TESTS=exhaustive CONCLAVE_TEST_DATE=%s", date)
		}
	})
	return day.Unix() / (24 * 60 * 60)
}
