package tui

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestScreenshotsLeaveOtherFilesAlone(t *testing.T) {
	s := newHarness(t, threePuts, 60, 16)
	t.Chdir(t.TempDir())
	for _, name := range []string{"conclave-1.svg", "conclave-2.txt"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s.press("s", "home", "ssx") // a word undoes its own screenshots
	const want = "[conclave-1.svg conclave-2.txt conclave-3.svg conclave-3.txt]"
	if got, _ := filepath.Glob("*"); fmt.Sprint(got) != want {
		t.Errorf("the files are %v, want %s", got, want)
	}
}
