package check

import (
	"strings"
	"testing"
)

func TestLevelIsStrictIfItsNameSaysSo(t *testing.T) {
	for level := range StrictSerializable + 1 {
		if got := level.IsStrict(); got != strings.HasPrefix(level.String(), "strict-") {
			t.Errorf("IsStrict of %v = %t", level, got)
		}
	}
}
