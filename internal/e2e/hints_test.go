package e2e

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/repl/explore"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/scripts"
)

// A hint is a message that suggests a statement. TestHints collects every string of the program that
// has a statement's keyword among other words. Each must be provoked by a case in cases.txt, which
// then follows the suggestion, or be listed in mentions.txt as suggesting nothing. Both files
// describe their format.
const hintsDir = "internal/e2e/testdata/hints/"

func TestHints(t *testing.T) {
	t.Parallel()
	cases := readHintCases(t)
	for _, c := range cases {
		c.run(t)
	}
	mentions := readMentions(t)
	messages := collectMessages(t, mentions)
	if !slices.ContainsFunc(messages, func(m message) bool { return m.text == "BEGIN one first." }) {
		t.Fatalf("the search has missed a known hint among %d messages", len(messages))
	}
	for _, m := range messages {
		if missing := m.unfollowed(cases); missing != nil {
			t.Errorf("%s: no case provokes this message and runs %s: %q\nAdd one to %scases.txt, or list the "+
				"message in mentions.txt if it suggests nothing.", m.place, missing, m.text, hintsDir)
		}
	}
	for prefix, isUsed := range mentions {
		if !isUsed {
			t.Errorf("mentions.txt lists %q, which the program no longer has", prefix)
		}
	}
}

// message is a string in the program's source. A part that is not constant is written as %s.
type message struct{ place, text string }

var (
	capitalWord = regexp.MustCompile(`\b[A-Z]{2,}\b`)
	smallWord   = regexp.MustCompile(`(^|\s)[a-z]{2,}\b`)
	negated     = regexp.MustCompile(`\bno [A-Z]+`) // as in "no RECOVER is needed"
	formatVerb  = regexp.MustCompile(`%[-+#.\d\[\]]*[a-z]`)
	keywords    = lang.Keywords()
)

// keywordsIn returns the keywords of statements that text has in capitals.
func keywordsIn(text string) []string {
	return slices.DeleteFunc(capitalWord.FindAllString(text, -1), func(word string) bool {
		return !slices.Contains(keywords, word)
	})
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// isIn reports whether printed has the constant parts of the message, in order.
func (m message) isIn(printed string) bool {
	for _, part := range formatVerb.Split(m.text, -1) {
		_, rest, found := strings.Cut(printed, strings.TrimSpace(part))
		if !found {
			return false
		}
		printed = rest
	}
	return true
}

// unfollowed returns the keywords of the message that no case has run after provoking it. A keyword
// that was used to provoke it may only be mentioned, unless the message has no other.
func (m message) unfollowed(cases []*hintCase) []string {
	var followed, mentioned []string
	for _, c := range cases {
		if m.isIn(c.printed) {
			followed = append(followed, c.followed...)
			mentioned = append(mentioned, keywordsIn(strings.ToUpper(c.setup))...)
		}
	}
	all := keywordsIn(negated.ReplaceAllString(m.text, ""))
	missing := slices.DeleteFunc(slices.Clone(all), func(k string) bool { return slices.Contains(followed, k) })
	if len(missing) < len(all) {
		missing = slices.DeleteFunc(missing, func(k string) bool { return slices.Contains(mentioned, k) })
	}
	if len(missing) == 0 {
		return nil
	}
	return missing
}

// mentionList maps the start of a path or of a message to whether the search has met it.
type mentionList map[string]bool

func readMentions(t *testing.T) mentionList {
	list := mentionList{}
	for _, line := range readLines(t, "mentions.txt") {
		if line != "" {
			list[line] = false
		}
	}
	return list
}

// has reports whether an entry is the start of text.
func (l mentionList) has(text string) (found bool) {
	for prefix := range l {
		if strings.HasPrefix(text, prefix) {
			l[prefix] = true
			found = true
		}
	}
	return found
}

// readLines returns the lines of a file in hintsDir. A comment becomes an empty line.
func readLines(t *testing.T, name string) (lines []string) {
	src, err := os.ReadFile(hintsDir + name)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(src)) {
		if strings.HasPrefix(line, "#") {
			line = ""
		}
		lines = append(lines, strings.TrimRight(line, "\r\n"))
	}
	return lines
}

// collectMessages returns the strings that have a keyword and a word in lower case.
func collectMessages(t *testing.T, mentions mentionList) (messages []message) {
	files := token.NewFileSet()
	visit := func(n ast.Node) bool {
		text, isString := foldString(n)
		isCandidate := isString && strings.Contains(text, " ") && strings.ToLower(text) != text
		isSentenceWithKeyword := isCandidate && len(keywordsIn(text)) > 0 && smallWord.MatchString(text)
		if isSentenceWithKeyword && !mentions.has(oneLine(text)) {
			messages = append(messages, message{files.Position(n.Pos()).String(), oneLine(text)})
		}
		return !isString
	}
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		isSource := strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")
		if err != nil || !isSource || mentions.has("./"+filepath.ToSlash(path)) {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err == nil {
			ast.Inspect(file, visit)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return messages
}

// foldString returns the text of a string literal, or of a concatenation that has one.
func foldString(n ast.Node) (text string, isString bool) {
	switch n := n.(type) {
	case *ast.BasicLit:
		if n.Kind == token.STRING {
			text, _ = strconv.Unquote(n.Value)
			return text, true
		}
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			left, isLeft := foldString(n.X)
			right, isRight := foldString(n.Y)
			return left + right, isLeft || isRight
		}
	}
	return "%s", false
}

// hintCase is a line that provokes a message, and the ways to follow it.
type hintCase struct {
	place     string
	setup     string
	followUps []string

	printed  string   // by the last statement of setup
	followed []string // the keywords that were taken from printed, and run
}

func readHintCases(t *testing.T) (cases []*hintCase) {
	for i, line := range readLines(t, "cases.txt") {
		switch {
		case line == "":
		case line[0] == ' ':
			last := cases[len(cases)-1]
			last.followUps = append(last.followUps, strings.TrimSpace(line))
		default:
			cases = append(cases, &hintCase{place: hintsDir + "cases.txt:" + strconv.Itoa(i+1), setup: line})
		}
	}
	return cases
}

var suggested = regexp.MustCompile("`([^`]+)`")

// run provokes the message on a new cluster for each follow-up, and runs that.
func (c *hintCase) run(t *testing.T) {
	for _, followUp := range c.followUps {
		s := c.provoke(t)
		pieces := suggested.FindAllStringSubmatch(followUp, -1)
		for _, piece := range pieces {
			if !strings.Contains(c.printed, piece[1]) {
				t.Errorf("%s: the message does not suggest %s: %s", c.place, piece[1], c.printed)
			}
			c.followed = append(c.followed, keywordsIn(piece[1])...)
		}
		line, pattern, _ := strings.Cut(strings.ReplaceAll(followUp, "`", ""), " ~ ")
		isChecked := pattern != "" || strings.Contains(line, "=>") || strings.Contains(line, "EXPECT")
		if len(pieces) == 0 || !isChecked {
			t.Errorf("%s: a follow-up must quote the message, and check the effect: %s", c.place, followUp)
		}
		printed, hasFailed := follow(s, line)
		if hasFailed || !regexp.MustCompile(pattern).MatchString(printed) {
			t.Errorf("%s: after %s\n%s\nprints %s", c.place, c.printed, followUp, printed)
		}
		s.End()
	}
}

// provoke runs the setup, and keeps what its last statement has printed.
func (c *hintCase) provoke(t *testing.T) *session.Sessions {
	config := session.Config{
		Policy: session.Prompt, Lessons: scripts.Lessons, Explore: explore.Statement,
		Tooling:   session.ToolingConfig{Exercises: grade.BuiltIn{}},
		ReadFile:  func(name string) ([]byte, error) { return os.ReadFile(hintsDir + name) },
		WriteFile: func(string, []byte) error { return nil },
	}
	setup, needsFolder := strings.CutPrefix(c.setup, "--data ")
	if needsFolder {
		config.Dir = t.TempDir()
		config.WriteFile = nil
	}
	s, err := session.New(config)
	if err != nil {
		t.Fatal(err)
	}
	setup, quoted, isQuoted := strings.Cut(setup, " @ ")
	for line := range strings.SplitSeq(setup, " // ") {
		stmts, _ := lang.ParseLine(line, 1)
		for _, st := range stmts {
			c.printed, _ = execute(s, st)
		}
	}
	if isQuoted {
		c.printed = quoted
	}
	return s
}

// follow runs a line, and reports whether a statement has failed without an expectation after it.
func follow(s *session.Sessions, line string) (printed string, hasFailed bool) {
	if strings.Contains(line, "$TMP") {
		dir, _ := os.MkdirTemp("", "hints")
		defer os.RemoveAll(dir)
		line = strings.ReplaceAll(line, "$TMP", lang.Quote(dir))
	}
	stmts, _ := lang.ParseLine(line, 1)
	for i, st := range stmts {
		text, isError := execute(s, st)
		isExpected := i+1 < len(stmts) && stmts[i+1].Arrow
		hasFailed = hasFailed || (isError && !isExpected)
		printed += " " + text
	}
	return oneLine(printed), hasFailed
}

// execute runs a statement as if it was typed. It returns what is printed, and whether the statement
// itself has failed.
func execute(s *session.Sessions, st lang.Statement) (printed string, isError bool) {
	var text []byte
	s.Stream(st, session.Place{File: "-"}, func(r *session.Result) {
		text = new(repl.Text).Append(text, r)
		isOwnResult := !r.Resumed && r.By == ""
		isError = isError || (isOwnResult && r.Error != nil)
	})
	return oneLine(string(text)), isError
}
