package watch

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"conclave/tui/internal/drive"
)

// outlineOf returns the outline of a script with a step for each word. A * marks the position.
func outlineOf(text string) (o Outline, p drive.Position) {
	p.Stmt = -1
	for i, word := range strings.Fields(text) {
		if strings.HasPrefix(word, "*") {
			p.Stmt = i
		}
		o = append(o, drive.OutlineEntry{Text: strings.TrimPrefix(word, "*"), Step: i + 1})
	}
	return o, p
}

func TestBookmarkFollowsSaves(t *testing.T) {
	for name, saves := range map[string][]string{
		"inserted above":          {"a *b c", "x y a *b c"},
		"removed above":           {"a b *c d", "*c d"},
		"the start":               {"a b", "x a b"},
		"appended at the end":     {"a *b", "a b c *d"},
		"appended in the middle":  {"a *b c", "a *b c d"},
		"an empty script":         {"", "a *b"},
		"edited":                  {"a *say1 c", "a *say2 c"},
		"edited among new lines":  {"a *say1 c", "a x y *say2 z c"},
		"edited in several saves": {"a *one c", "a *two c", "a one *two c"},
		"the rest is edited":      {"a *b c", "a *b x y"},
		"removed and restored":    {"a b *c d", "a *b d", "a b *c d"},
		"half-written":            {"a b c *d e", "*a", "a b *c", "x a b c *d e"},
		"cut at the position":     {"a *b c d", "a *b", "a *b c d"},
		"cut inside a line":       {"a b *say1 d e", "a b *sa", "a b *say1 d e"},
		"half-written at the end": {"a b *c", "*a", "a b c *d"},
		"a new ending":            {"a *b c d", "a *b", "a b x *y", "a b x y *z"},
	} {
		outline, position := outlineOf(saves[0])
		bookmark := Bookmark{outline, position}
		shown := bookmark
		for _, save := range saves[1:] {
			edited, want := outlineOf(save)
			position, bookmark = bookmark.Find(edited, shown.IsAtEnd())
			shown = Bookmark{edited, position}
			if position != want {
				t.Errorf("%s: in %q, the position is %d, want %d", name, save, position.Stmt, want.Stmt)
			}
		}
	}
}

func TestBookmarkKeepsItsStatementInRandomEdits(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		var before, after []string
		numStmts := 2 + random.IntN(400)
		present := random.IntN(numStmts - 1)
		// Some edits have more differences than the diff searches.
		rate := random.Float64()
		for i := range numStmts {
			word := fmt.Sprint("old", i)
			if i == present {
				word = "*" + word
			}
			before = append(before, word)
			if random.Float64() < rate {
				after = append(after, fmt.Sprint("new", i))
			}
			if i == present || random.Float64() > rate/2 {
				after = append(after, word)
			}
		}
		old, position := outlineOf(strings.Join(before, " "))
		edited, want := outlineOf(strings.Join(after, " "))
		if got, _ := (Bookmark{old, position}).Find(edited, false); got != want {
			t.Fatalf("the position is %d, want %d, in\n%v\n%v", got.Stmt, want.Stmt, before, after)
		}
	}
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

func TestPollerWaitsForTwoLooksThatAgree(t *testing.T) {
	path := filepath.Join(t.TempDir(), "talk.kv")
	p := Poller{Paths: []string{path}}
	var now time.Time
	expect := func(event string, want ...bool) {
		t.Helper()
		var got []bool
		for range want {
			got = append(got, p.Look(now))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: the looks report %v, want %v", event, got, want)
		}
	}
	write(t, path, "PUT a 1\n")
	expect("at first", false, true, false)
	write(t, path, "")
	expect("truncated", false)
	write(t, path, "PUT a 12\n")
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	now = info.ModTime()
	expect("written", false, true, false)
	write(t, path, "PUT a 13\n")
	if err := os.Chtimes(path, now, now); err != nil {
		t.Fatal(err)
	}
	now = now.Add(coarsestTimestamp)
	expect("with the same size and time", false, true, false)
	os.Remove(path)
	expect("removed", false, true, false)
}

func TestReadFindsErrorsAndEffects(t *testing.T) {
	for _, c := range []struct{ main, inner, err, effect string }{
		{main: "PUT a 1\nSOURCE sub/outer.kv\n", inner: "PUT b 1\n"},
		{main: "SOURCE sub/outer.kv\n", inner: "SOURCE outer.kv\n"},
		{main: "PUT a 1\nPUT\n", err: "talk.kv:2:"},
		{main: "# soon\n", err: "talk.kv is empty"},
		{main: "SOURCE sub/outer.kv\n", inner: "\r\n", err: "inner.kv is empty (from line 1 of outer.kv)"},
		{main: "SOURCE sub/outer.kv\n", inner: "\nPUT\n", err: "inner.kv:2:"},
		{main: "\nSOURCE none.kv\n", err: "none.kv is missing (from line 2 of talk.kv)"},
		{main: "SOURCE none.kv => ERROR IO\n"},
		{main: "SAVE run.kv; SOURCE run.kv\n", effect: "0 SAVE run.kv"},
		{main: "DIAGRAM\nDIAGRAM TO d.svg\nQUIT\n", effect: "1 DIAGRAM TO d.svg"},
		{main: "GET a\nSOURCE sub/outer.kv\n", inner: "GET a; GET b; QUIT\n", effect: "1 QUIT"},
		{main: "LESSON sub/inner.kv\n", inner: "BACKUP monday\n", effect: "0 BACKUP monday"},
	} {
		t.Chdir(t.TempDir())
		write(t, "talk.kv", c.main)
		write(t, "sub/outer.kv", "SOURCE inner.kv\n")
		write(t, "sub/inner.kv", c.inner)
		v := Read("talk.kv", "", nil)
		if (v.Err == nil) != (c.err == "") || (v.Err != nil && !strings.HasPrefix(v.Err.Error(), c.err)) {
			t.Errorf("%q: the error is %v, want %q", c.main, v.Err, c.err)
		}
		effect := ""
		if v.Effect != nil {
			effect = fmt.Sprint(v.Effect.Index, " ", v.Effect.Stmt.Canonical())
		}
		if effect != c.effect {
			t.Errorf("%q: the effect is %q, want %q", c.main, effect, c.effect)
		}
	}
}
