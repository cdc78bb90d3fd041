package e2e

import (
	"os"
	"slices"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/tape"
)

// TestHelpAgreesWithRecordTape checks that the tape in HELP RECORDING is a short form of examples/record.tape.
func TestHelpAgreesWithRecordTape(t *testing.T) {
	page, _ := lang.Help("recording")
	var lines []string
	for line := range strings.Lines(page) {
		if strings.HasPrefix(line, "    ") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	short, err := tape.Parse(strings.Join(lines, "\n"))
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("examples/record.tape")
	if err != nil {
		t.Fatal(err)
	}
	full, err := tape.Parse(string(text))
	if err != nil {
		t.Fatal(err)
	}
	for name, value := range short.Settings {
		if full.Settings[name] != value {
			t.Errorf("%s is %s in HELP, and %s in the tape", name, value, full.Settings[name])
		}
	}
	columns, rows := short.Size()
	if wantColumns, wantRows := full.Size(); columns != wantColumns || rows != wantRows {
		t.Errorf("the screen is %dx%d in HELP, and %dx%d in the tape", columns, rows, wantColumns, wantRows)
	}
	if len(short.Steps) != 4 {
		t.Fatalf("HELP has %d steps, want Type, Enter, Wait and Sleep", len(short.Steps))
	}
	for _, step := range short.Steps {
		if !slices.ContainsFunc(full.Steps, func(other tape.Step) bool { return abbreviates(step, other) }) {
			t.Errorf("the tape has no step like %s", lines[step.Line-1])
		}
	}
}

// abbreviates reports whether step equals full, except that it may type less or wait for fewer alternatives.
func abbreviates(step, full tape.Step) bool {
	switch {
	case step.Type != "":
		return strings.HasPrefix(full.Type, strings.ReplaceAll(step.Type, "talk.kv", `"$SCRIPT"`))
	case step.Wait != nil:
		return full.Wait != nil && step.Limit == full.Limit && strings.HasPrefix(full.Wait.String(), step.Wait.String())
	}
	return step.Key == full.Key && step.Sleep == full.Sleep
}
