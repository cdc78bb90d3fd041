package operation

import (
	"strings"
	"testing"

	"conclave/engine/view"
)

func TestKindsWithoutARowAccessNothing(t *testing.T) {
	for _, kind := range []view.OpKind{0, view.OpCommit, view.OpRollback, view.OpPrepare, view.OpRollbackPrepared, 255} {
		if AccessesKeys(kind) {
			t.Errorf("kind %d accesses keys", kind)
		}
	}
	for _, word := range []string{"", "BEGIN", "COMMIT", "LOCK", "ROLLBACK TO"} {
		if d := Named(word); d.Reads || d.Writes() {
			t.Errorf("%q reads or writes", word)
		}
	}
}

func TestApplyLimitsTheNewValue(t *testing.T) {
	for size, want := range map[int]Failure{MaxValue: OK, MaxValue + 1: TooLong} {
		op := &view.Op{Kind: view.OpPut, Value: strings.Repeat("v", size)}
		if _, got := Apply(op, Value{}); got != want {
			t.Errorf("%d bytes: failure %d, want %d", size, got, want)
		}
	}
}
