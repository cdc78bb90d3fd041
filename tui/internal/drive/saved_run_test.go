package drive

import (
	"strings"
	"testing"

	"conclave/repl/lang"
)

func TestDifferingSavedRun(t *testing.T) {
	script, _ := loadScript(t, "../../../internal/e2e/testdata/differing/40206cd3-saga.kv")
	d := New(newSessions(t), script)
	wantWarning := func(want string) {
		t.Helper()
		got := strings.Join(d.Scene(Room{}).Step.Facts.Warnings, " ")
		if !strings.Contains(got, want) {
			t.Fatalf("the warnings are %q, want %q", got, want)
		}
	}
	for d.firstDifference() == nil && d.Next() {
	}
	if got := d.Scene(Room{}).Notice; got != "the saved run expected 0, but GET seat returned 1." {
		t.Errorf("the notice is %q", got)
	}

	// Going back forgets the differences, so that they are not counted twice.
	for _, move := range []func() bool{d.Next, d.Step} {
		if err := d.Seek(1); err != nil || d.Failed() != nil {
			t.Fatal(err, d.Failed())
		}
		for move() {
		}
		wantWarning("every statement of 40206cd3-saga.kv ran, but 2 results differ, first in line 12.")
	}

	d.TakeResults()
	typed, _ := lang.ParseLine("SAVE new.kv; GET later", 1)
	d.Enter(typed)
	if results := d.TakeResults(); len(results) != 2 || results[0].Error != nil {
		t.Errorf("the typed line gave %+v", results)
	}
	if f := d.Failed(); f == nil || f.Line != 12 {
		t.Errorf("the failure is %+v, want that of line 12", f)
	}
}
