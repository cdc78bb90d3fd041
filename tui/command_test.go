package tui

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/repl/command"
	"conclave/tui/internal/style"
)

func TestSpeedOutOfRangeIsRejected(t *testing.T) {
	for _, text := range []string{"0", "0.2", "2xx", "33x", "Inf", "NaN", "fast"} {
		if speed, err := parseSpeed(text); err == nil {
			t.Errorf("--speed %s is accepted as %v", text, speed)
		}
	}
}

func TestKeysLeadFromAnySpeedToItsNeighbours(t *testing.T) {
	for _, c := range [][3]string{
		{"3x", "+", "4"},
		{"3", "-", "2"},
		{"0.25", "-", "0.25"},
		{"32x", "-", "16"},
		{"20", "+", "32"},
	} {
		s := newHarness(t, threePuts, 80, 24)
		s.m.playback.speed, _ = parseSpeed(c[0])
		if got := s.press(c[1]).fact("speed"); got != c[2] {
			t.Errorf("--speed %s and the key %s give %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestColoursFollowTheFlagAndTheEnvironment(t *testing.T) {
	for _, c := range []struct {
		flag    repl.Colour
		env     map[string]string
		profile style.Profile
		theme   string
	}{
		{
			repl.ColourAuto,
			map[string]string{"TERM": "xterm-256color", "COLORFGBG": "0;default;15"},
			style.Many,
			"light",
		},
		{
			repl.ColourAuto,
			map[string]string{"TERM": "xterm", "NO_COLOR": "x", "COLORFGBG": "15;8"},
			style.NoColour,
			"dark",
		},
		{
			repl.ColourAlways,
			map[string]string{"TERM": "xterm", "NO_COLOR": "1", "COLORFGBG": "0;7"},
			style.Sixteen,
			"light",
		},
		{
			repl.ColourAuto,
			map[string]string{
				"TERM": "xterm-256color", "COLORTERM": "truecolor", "COLORFGBG": "0;9",
			},
			style.True,
			"light",
		},
		{
			repl.ColourAuto,
			map[string]string{"TERM": "xterm-color", "COLORFGBG": "15;6"},
			style.Sixteen,
			"dark",
		},
		{repl.ColourAuto, map[string]string{"TERM": "dumb"}, style.NoColour, "dark"},
		{repl.ColourAlways, map[string]string{"TERM": "xterm-256color"}, style.Many, "dark"},
		{repl.ColourNever, map[string]string{"TERM": "xterm-256color"}, style.NoColour, "dark"},
	} {
		lookup := func(name string) (string, bool) { return c.env[name], c.env[name] != "" }
		if profile, theme := colourProfile(c.flag, lookup),
			defaultTheme(lookup); profile != c.profile || theme != c.theme {
			t.Errorf("%+v: got profile %v and theme %s", c, profile, theme)
		}
	}
}

// The terminal is checked last, so its error means that the arguments are valid.
func TestArgumentsAreCheckedBeforeTheScreenOpens(t *testing.T) {
	const valid = "cursor control"
	for _, c := range []struct{ args, stdin, want string }{
		{"--theme light lesson 1", "", valid},
		{"--theme pink", "", "--theme takes"},
		{"hello transfer", "", "one script at a time"},
		{"lesson 1 2", "", "one script at a time"},
		{"--speed 40", "", "from 0.25x to 32x, not 40"},
		{"--step 2", "# steps: paragraphs\nGET a\nGET b\n", "from 0 to 1 for this script, not 2"},
		{"--step 1", "", "--step needs a script"},
		{"--step 2 -", "GET a\nGET b\n", valid},
		{"--step 3", "GET a\nGET b\n", "from 0 to 2"},
		{"--step -1", "GET a\n", "from 0 to 1"},
		{"", "GET\nGET a\nPUT\n", "stdin:3"},
	} {
		out := fileWith(t, "")
		o := &repl.Options{
			Lessons: os.DirFS("../scripts"), Stdin: fileWith(t, c.stdin), Stdout: out, Stderr: out,
		}
		o.LookupEnv = func(name string) (string, bool) {
			return textIf(name == "TERM", "dumb"), name == "TERM"
		}
		code := command.New(command.Scripts(), Command()).Run(o, strings.Fields("dash "+c.args))
		data, _ := os.ReadFile(out.Name())
		isAccepted := strings.Contains(string(data), valid)
		if code != 2 || !strings.Contains(string(data), c.want) || isAccepted != (c.want == valid) {
			t.Errorf("%+v: exit code %d, and %s", c, code, data)
		}
	}
}

func fileWith(t *testing.T, text string) *os.File {
	f, err := os.Create(filepath.Join(t.TempDir(), "file"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	if _, err := f.WriteAt([]byte(text), 0); err != nil {
		t.Fatal(err)
	}
	return f
}
