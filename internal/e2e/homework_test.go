package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestHandoutKeepsItsSecretTask follows the homework guide, with the rubric, the answers and the commands that
// it shows.
func TestHandoutKeepsItsSecretTask(t *testing.T) {
	texts := blocks(pages(t)["docs/guides/homework.md"], "text")
	block := func(prefix string) string {
		i := slices.IndexFunc(texts, func(text string) bool { return strings.HasPrefix(text, prefix) })
		if i < 0 {
			t.Fatalf("the guide has no block that begins with %q", prefix)
		}
		return texts[i]
	}
	handout, secretTask := block("# Cause a lost update"), block("# task (8 points)")
	commands := strings.Split(block("conclave exercise handout.kv"), "\n")
	start, grade := commands[0], commands[1]

	dir := newPageDir(t)
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	conclave := func(command, input string) string {
		cmd := exec.Command(filepath.Join(dir, "conclave"), strings.Fields(command)[1:]...)
		cmd.Dir = dir
		cmd.Stdin = strings.NewReader(input)
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		return string(out)
	}
	write("handout.kv", handout)
	if err := os.Mkdir(filepath.Join(dir, "class"), 0o777); err != nil {
		t.Fatal(err)
	}

	// Ann solves the task, and Bob forges its end state. The copy cannot tell them apart.
	for name, answer := range map[string]string{"ann": block("SET isolation"), "bob": "PUT seats 9\n"} {
		screen := conclave(start, answer+"SCORE\nSAVE class/"+name+".kv\n")
		if !strings.Contains(screen, " 2    2  total") {
			t.Errorf("%s does not get the public points:\n%s", name, screen)
		}
	}

	// secretPattern matches a part of any EVENT line of the secret task.
	secretPattern := regexp.MustCompile(`EVENT|op=|\$a`)
	write("lost.kv", handout+secretTask)
	table := conclave(grade, "")
	if !regexp.MustCompile(`ann.kv .* 10/10.*\n.*bob.kv .* 2/10`).MatchString(table) {
		t.Errorf("the rubric does not tell the answers apart:\n%s", table)
	}
	for _, command := range []string{grade + "/bob.kv", grade + " --json", grade + "/bob.kv --gradescope"} {
		feedback := conclave(command, "")
		if !strings.Contains(feedback, "Two transactions must") || secretPattern.MatchString(feedback) {
			t.Errorf("%s does not give the hint in place of the line:\n%s", command, feedback)
		}
	}

	write("lost.kv", handout+regexp.MustCompile(`# hint.*\n`).ReplaceAllString(secretTask, ""))
	if feedback := conclave(grade+"/bob.kv", ""); !secretPattern.MatchString(feedback) {
		t.Errorf("the guide says that feedback without a hint quotes the line:\n%s", feedback)
	}
}
