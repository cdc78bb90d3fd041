package wal

import (
	"errors"
	"testing"

	"conclave/engine/internal/mutant"
)

// These tests check that both mutants of the log are detected.

// truncatesTornTails reports whether every prefix of a log recovers to the complete records in it.
func truncatesTornTails(t *testing.T) bool {
	records := randomRecords(1, 40)
	data, ends := logOf(t, records)
	whole := 0
	for n := range len(data) + 1 {
		if whole < len(records) && ends[whole+1] <= int64(n) {
			whole++
		}
		_, back, err := Open(diskOf(LogFile, data[:n]))
		if err != nil || int(back.last) != whole {
			return false
		}
	}
	return true
}

// rejectsCorruption reports whether Open fails for a flipped bit in any record but the last.
func rejectsCorruption(t *testing.T) bool {
	data, ends := logOf(t, randomRecords(1, 40))
	for i := range 39 {
		damaged := append([]byte(nil), data...)
		damaged[ends[i]+headerSize-1] ^= 1
		var corrupt *CorruptError
		if _, _, err := Open(diskOf(LogFile, damaged)); !errors.As(err, &corrupt) {
			return false
		}
	}
	return true
}

func TestMutantsAreCaught(t *testing.T) {
	if !mutant.Enabled {
		t.Skip("needs -tags mutants")
	}
	if !truncatesTornTails(t) || !rejectsCorruption(t) {
		t.Error("the checks fail without any mutant")
	}
	for m, rule := range map[mutant.ID]func(*testing.T) bool{
		mutant.TornRecordAccepted:  truncatesTornTails,
		mutant.CorruptionTruncated: rejectsCorruption,
	} {
		deactivate := mutant.Activate(m)
		if rule(t) {
			t.Errorf("%v is not caught", m)
		}
		deactivate()
	}
}
