// Package testsize keeps `go test ./...` and CI short. The variable CONCLAVE_FULL_TESTS chooses one
// of three sizes:
//
//	unset       Slow tests run a sample of their seeds and cases, and none starts the go command.
//	1           Tests run in full: every lesson and script, and each pair of choices of a product.
//	exhaustive  Tests also run whole products, and their longest series of seeds.
//
// Only tests import this package.
package testsize

import (
	"hash/crc32"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"
)

// The slow tests spend much of their time collecting garbage, and have small heaps. Benchmarks keep
// the default settings, as users do.
func init() {
	args := strings.Join(os.Args, " ")
	isBenchmark := strings.Contains(args, " -test.bench")
	if os.Getenv("GOGC") == "" && !isBenchmark {
		debug.SetGCPercent(1200)
		debug.SetMemoryLimit(1 << 30)
	}
	// A test binary samples its allocations, and sums the samples in each collection, even if no profile is written.
	if !strings.Contains(args, " -test.memprofile") {
		runtime.MemProfileRate = 0
	}
}

// IsFull reports whether tests run in full.
func IsFull() bool { return os.Getenv("CONCLAVE_FULL_TESTS") != "" }

// IsExhaustive reports whether tests run at their largest size. They then also run in full.
func IsExhaustive() bool { return os.Getenv("CONCLAVE_FULL_TESTS") == "exhaustive" }

// NeedExhaustive skips the test unless tests run at their largest size.
func NeedExhaustive(t testing.TB) {
	t.Helper()
	if !IsExhaustive() {
		t.Skip("needs CONCLAVE_FULL_TESTS=exhaustive")
	}
}

// NeedFull skips the test unless tests run in full.
func NeedFull(t testing.TB) {
	t.Helper()
	if !IsFull() {
		t.Skip("needs CONCLAVE_FULL_TESTS=1")
	}
}

// NeedShell skips a test of commands that are written for a POSIX shell, where there is none.
func NeedShell(t testing.TB) {
	t.Helper()
	if _, err := exec.LookPath("sh"); err != nil || runtime.GOOS == "windows" {
		t.Skip("needs a POSIX shell")
	}
}

// TrySymlink creates a symbolic link, and reports whether it could. Windows allows that only with a
// privilege; elsewhere a failure ends the test.
func TrySymlink(t testing.TB, target, link string) bool {
	t.Helper()
	if err := os.Symlink(target, link); err != nil && runtime.GOOS != "windows" {
		t.Fatal(err)
	}
	_, err := os.Readlink(link) // Wine reports success and creates nothing
	return err == nil
}

// Pick returns full if tests run in full, and otherwise short.
func Pick[T any](short, full T) T {
	if IsFull() {
		return full
	}
	return short
}

// Scale returns the value for the size at which tests run.
func Scale[T any](short, full, exhaustive T) T {
	if IsExhaustive() {
		return exhaustive
	}
	return Pick(short, full)
}

// PickExhaustive returns exhaustive if tests are exhaustive, and otherwise usual. CI runs a test again in
// full if it calls Scale, but not if it calls only this.
func PickExhaustive[T any](usual, exhaustive T) T { return Scale(usual, usual, exhaustive) }

// Sample returns every nth case, or all of them if tests run in full. The first case depends on the
// name of the test, so that tests over the same cases take different samples.
func Sample[T any](t testing.TB, cases []T, n int) []T {
	return EveryNth(t, cases, Pick(n, 1))
}

// EveryNth is like Sample, but returns all cases only if tests are exhaustive.
func EveryNth[T any](t testing.TB, cases []T, n int) (sample []T) {
	if IsExhaustive() || len(cases) < n {
		return cases
	}
	for i := int(crc32.ChecksumIEEE([]byte(t.Name())) % uint32(n)); i < len(cases); i += n {
		sample = append(sample, cases[i])
	}
	return sample
}
