package command

import (
	"os"
	"strings"
	"testing"
)

func TestLessonFileReportsItsSyntaxErrorsAsAScriptDoes(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("talk.kv", []byte("SAY hi\nPTU a 1\nGTE a\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	table := New(Scripts(), Lesson())
	wantCode, _, want := runTable(t, table, []string{"talk.kv"})
	code, stdout, stderr := runTable(t, table, []string{"lesson", "talk.kv"})
	if code != wantCode || stdout != "" || stderr != want || !strings.Contains(stderr, "talk.kv:3:1: SYNTAX") {
		t.Errorf("exit code %d, stdout %q, stderr %q; want %d and stderr %q", code, stdout, stderr, wantCode, want)
	}
}
