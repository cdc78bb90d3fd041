package picture_test

import (
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl/session"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/picture"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/style"
	"conclave/util/testutil/golden"
)

// parseText checks that svg is well-formed XML and returns its text.
func parseText(t *testing.T, svg string) string {
	t.Helper()
	var words strings.Builder
	for d := xml.NewDecoder(strings.NewReader(svg)); ; {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return words.String()
		}
		if err != nil {
			t.Fatal(err)
		}
		if text, is := token.(xml.CharData); is {
			words.Write(text)
			words.WriteByte('\n')
		}
	}
}

func TestSVGIsWellFormed(t *testing.T) {
	c := canvas.New(40, 6)
	c.All().Box(canvas.Round, style.Line)
	c.All().Put(2, 1, `<b> & "quotes" \x00 日本`+"\x00\xff", style.Bad)
	c.All().Put(2, 2, "● ○ ✗ ▸ ◂ ╱ ╤ ║", style.Good)
	c.All().Put(2, 3, "in doubt", style.BandDoubt)
	for _, theme := range style.Themes {
		svg := picture.SVG(c, style.New(theme, style.NoColour), "<title>")
		words := parseText(t, svg)
		for _, want := range []string{`<b> & "quotes" \x00 日本`, "in doubt", "<title>"} {
			if !strings.Contains(words, want) {
				t.Errorf("%s: no %q in %q", theme, want, words)
			}
		}
		if strings.ContainsAny(words, "●○✗▸◂╱╤║│╭") {
			t.Errorf("%s: a shape was written as text in %q", theme, words)
		}
	}
}

// pictures are the screenshots in the README and the docs.
var pictures = []struct {
	name, title, script string
	w, h                int
	to                  func(*drive.Driver)
}{
	{"commit", "two-phase commit: one vote has arrived, and the other is in flight",
		"testdata/commit.kv", 80, 24, func(d *drive.Driver) {
			for d.Scene(limits).Script.Done < 9 && d.Next() {
			}
			for range 6 {
				d.Step()
				d.Scene(limits)
			}
		}},
}

var limits = drive.Room{Rows: 12, Script: 40}

// TestPictures fails if a screenshot is stale. -update regenerates them.
func TestPictures(t *testing.T) {
	for _, p := range pictures {
		src, err := os.ReadFile(p.script)
		if err != nil {
			t.Fatal(err)
		}
		script, errs := drive.Parse(filepath.Base(p.script), src)
		if len(errs) > 0 {
			t.Fatal(errs[0])
		}
		sess, err := session.New(session.Config{})
		if err != nil {
			t.Fatal(err)
		}
		d := drive.New(sess, script)
		p.to(d)
		st := style.New("dark", style.True)
		ui := &screen.UI{Hints: []screen.Hint{
			{Key: "space", Words: "next"}, {Key: "B", Words: "back"},
			{Key: "n", Words: "step"}, {Key: "K", Words: "kill"}, {Key: "R", Words: "recover"},
			{Key: "e", Words: "why"}, {Key: ":", Words: "command"}, {Key: "?", Words: "help"}}}
		c := screen.Paint(d.Scene(limits), ui, p.w, p.h, st)
		svg := picture.SVG(c, st, p.title)
		parseText(t, svg)
		path := filepath.Join("../../pictures", p.name+".svg")
		golden.Hold(t, path, svg)
	}
}
