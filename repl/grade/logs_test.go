package grade

import (
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

func TestSubmissionCannotReplaceLogs(t *testing.T) {
	const (
		cluster = "CLUSTER NODES 3 REPLICAS 3 RANGES 1\n"
		staged  = "LOGS 1 | 1 2 | 1 2"
		forged  = "LOGS 1 3 | 1 | 1"
		n1Leads = "\n# submission\n# task (1 point): n1 leads\nREPLICAS => node=n1 role=leader"
		n2Leads = "\n# submission\n# task (1 point): n2 leads\nREPLICAS => node=n2 role=leader"
	)
	for _, c := range []struct {
		rubric, answer string
		score          float64
		isRefused      bool
	}{
		{staged + n1Leads, forged + "\nLEAD ON n1", 0, true},
		{staged + n1Leads, "AFTER 0ms " + forged + "\nADVANCE 1ms\nLEAD ON n1", 0, true},
		{staged + n1Leads, "SOURCE forged.sql\nLEAD ON n1", 0, true},
		{staged + n2Leads, "LEAD ON n3\n" + staged + "\nLEAD ON n2", 1, true},
		{staged + n2Leads, staged + "; LEAD ON n2", 1, false},
		{staged + "\nKILL n3" + n2Leads, cluster + staged + "\nKILL n3\nLEAD ON n2", 1, false},
		{n1Leads, staged + "\n" + forged + "\nLEAD ON n1", 1, false},
	} {
		r, dir := parse(t, cluster+c.rubric), t.TempDir()
		file := writeFile(t, filepath.Join(dir, "forged.sql"), forged)
		got := gradeText(t, r, dir, c.answer, "forged.sql")
		isRefused := strings.Contains(strings.Join(got.Errors, ""), "cannot replace those logs")
		if got.Score != c.score || isRefused != c.isRefused {
			t.Errorf("%s\n%+v", c.answer, got)
		}
		if strings.HasPrefix(c.answer, cluster) {
			continue
		}
		// At the prompt, the cluster itself must be as the download is.
		sess, _ := r.Open(session.Config{})
		typed := strings.Replace(c.answer, "forged.sql", lang.Quote(filepath.ToSlash(file)), 1)
		typeAtPrompt(t, sess, typed)
		_, check, _ := strings.Cut(c.rubric, "leads\n")
		if hasPassed := typeAtPrompt(t, sess, check).Error == nil; hasPassed != (c.score == 1) {
			t.Errorf("%s\nat the prompt, the task passes: %v", typed, hasPassed)
		}
		if got := gradeText(t, r, dir, download(t, r, typed)); got.Score != c.score {
			t.Errorf("%s\nthe download gets %+v", typed, got)
		}
	}
}
