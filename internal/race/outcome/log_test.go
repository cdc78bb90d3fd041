package outcome

import (
	"strings"
	"testing"
)

func TestWithoutLog(t *testing.T) {
	usual := &Answer{Stdout: "order 7\npaid 30\n"}
	for _, c := range []struct {
		stdout, want string
		repeats      bool
	}{
		{"order 7\npaid 30\n", "order 7\npaid 30\n", false},
		{"retrying\norder 8\n\nwaiting 0.5 s\npaid 60\nretried\n", "order 8\npaid 60\n", false},
		{"order 7\nretrying\norder 8\npaid 30\n", "order 8\npaid 30\n", true},
		{"order 7\ndeclined\n", "", false},
		{"paid 30\norder 7\n", "", false},
	} {
		answer, got := &Answer{Stdout: c.stdout}, ""
		if trimmed := answer.WithoutLog(usual); trimmed != nil {
			got = trimmed.Stdout
		}
		if got != c.want || answer.RepeatsLineOf(usual) != c.repeats {
			t.Errorf("%+v: got %q", c, got)
		}
	}
	if (&Answer{Code: 1, Stdout: usual.Stdout}).WithoutLog(usual) != nil {
		t.Error("the exit code counts as a part of the log")
	}
}

// A short value that varies has kept its initial value, x.
func TestMissingWrites(t *testing.T) {
	f := newFixture()
	want := Outcome{Changes: f.learn("tokens -old|x +old|#"), NumWrites: 1}
	for numWrites, isMissing := range []bool{true, false, false} {
		if d := f.Compare(Outcome{NumWrites: numWrites}, want); (d.Size() > 0) != isMissing {
			t.Errorf("after %d writes: %+v", numWrites, d)
		}
	}
	if d := f.Compare(Outcome{Changes: f.run("tokens -old|x +old|3")}, want); d.Size() > 0 {
		t.Errorf("a new value differs: %+v", d)
	}
	// The ID of a finding is made of what differs, so the value must not be added to another difference.
	if d := f.Compare(Outcome{Changes: f.run("plain +1|a")}, want); len(d.Tables) != 1 {
		t.Errorf("got %+v", d)
	}
}

func TestConstantWords(t *testing.T) {
	for answers, want := range map[[2]string]string{
		{"already yours", "retrying\nalready yours"}:           "0 already yours",
		{`{"status":409,"id":7}`, `{"status":409,"id":7}`}:     "0 status 409 id",
		{"token abcd-12ef", "token 34cd-56ef"}:                 "0 token",
		{"taken Sat Jan 9 8:01 PM", "taken Sat Jan 9 8:01 PM"}: "0 taken",
	} {
		words := (&Answer{Stdout: answers[0]}).ConstantWords(&Answer{Stdout: answers[1]})
		if got := strings.Join(words, " "); got != want {
			t.Errorf("%q: got %q, want %q", answers, got, want)
		}
	}
}
