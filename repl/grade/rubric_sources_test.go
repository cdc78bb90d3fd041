package grade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestARubricIsCheckedWithTheFilesThatItSources(t *testing.T) {
	const task = "# task (1 point): a\nGET a => 1\n"
	for _, test := range []struct{ rubric, inner, want string }{
		{"SOURCE outer.kv\n# submission\n" + task, "QUIT", "cannot QUIT, also not through SOURCE"},
		{"# submission\n" + task + "SOURCE outer.kv", "BACK", "cannot go BACK"},
		{"# submission\n" + task + "SPREAD", "", "cannot run SPREAD"},
		{"# submission\nSOURCE outer.kv\n" + task, "CHECK", "this CHECK is in no task"},
		{"# submission\n# task (1 point): a\nSOURCE outer.kv", "GET a", "has no expectation"},
		{"# submission\n# task (1 point): a\nSOURCE outer.kv", "GET a => 1", ""},
		{"SOURCE outer.kv\n# submission\n" + task, "PUT a 1; BACK; CHECK", ""},
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{"outer.kv": "SOURCE inner.kv", "inner.kv": test.inner} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		_, err := ParseRubric(filepath.Join(dir, "rubric.kv"), []byte(test.rubric))
		if (err == nil) != (test.want == "") || (err != nil && !strings.Contains(err.Error(), test.want)) {
			t.Errorf("%s\nwith %s: want %q, got %v", test.rubric, test.inner, test.want, err)
		}
	}
}
