package tui

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"charm.land/cvt"
	"github.com/charmbracelet/colorprofile"
	uv "github.com/charmbracelet/ultraviolet"
	"github.com/charmbracelet/x/ansi"
	"github.com/mattn/go-runewidth"
	"pgregory.net/rapid"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
)

var controlSequence = regexp.MustCompile(`^\x1b\[([0-9;]*)([A-Za-z])`)

// drawRow plays a line on a terminal that measures each cluster with measure, and whose cells all
// show "#". It returns the cells. The later cells of a wide cluster are "".
func drawRow(t *rapid.T, line string, width int, measure func(cluster string) int) []string {
	row := strings.Split(strings.Repeat("#", width), "")
	for x := 0; line != ""; {
		if m := controlSequence.FindStringSubmatch(line); m != nil {
			n, _ := strconv.Atoi(m[1])
			switch n = max(n, 1); m[2] {
			case "G":
				x = n - 1
			case "X":
				copy(row[x:], strings.Split(strings.Repeat(" ", n), ""))
			}
			line = line[len(m[0]):]
			continue
		}
		cluster, _ := ansi.FirstGraphemeCluster(line, ansi.GraphemeWidth)
		end := x + measure(cluster)
		if end > width {
			t.Fatalf("%+q passes the right edge", cluster)
		}
		clear(row[x:end])
		row[x] = cluster
		x = end
		line = line[len(cluster):]
	}
	return row
}

func TestEachGlyphStartsInItsColumn(t *testing.T) {
	byRune := func(cluster string) (w int) {
		for _, r := range cluster {
			w += runewidth.RuneWidth(r)
		}
		return w
	}
	words := rapid.SampledFrom([]string{
		"bob", " ", "日本", "दिन", "स्त्री", "கொடி", "น้ำ", "ကား", "\u1112\u1161\u11ab", "👩‍👩‍👧", "👍🏽", "❤\ufe0f", "e\u0301",
	})
	rapid.Check(t, func(t *rapid.T) {
		c := canvas.New(rapid.IntRange(1, 30).Draw(t, "width"), 1)
		c.All().Fill(style.BandAccent)
		for range 4 {
			text := strings.Join(rapid.SliceOfN(words, 1, 5).Draw(t, "text"), "")
			c.All().Put(rapid.IntRange(0, c.W-1).Draw(t, "x"), 0, " "+text+" ", style.BandBad)
		}
		line := realign(c.Render(style.New("dark", style.True)))
		for _, measure := range []func(string) int{byRune, ansi.StringWidth} {
			for x, got := range drawRow(t, line, c.W, measure) {
				want := c.All().Sign(x, 0)
				if isGap := want == "" && got == " "; got != want && !isGap {
					t.Fatalf("column %d shows %+q, want %+q: %+q", x, got, want, line)
				}
			}
		}
	})
}

// Bubble Tea's renderer draws a series of frames. The emulator measures a whole cluster, and the renderer each rune.
func TestFramesLeaveNoRemains(t *testing.T) {
	words := rapid.SampledFrom([]string{"bob", " ", "   ", "│", "日本", "я", "दिन", "👩‍👩‍👧", "👍🏽", "❤\ufe0f", "e\u0301"})
	path := filepath.Join(t.TempDir(), "terminal")
	rapid.Check(t, func(t *rapid.T) {
		const width, height = 24, 4
		written, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		defer written.Close()
		renderer := uv.NewTerminalRenderer(terminalOutput{written}, []string{"TERM=xterm"})
		renderer.SetColorProfile(colorprofile.TrueColor)
		renderer.SetScrollOptim(true)
		renderer.EnterAltScreen()
		cells := uv.NewScreenBuffer(width, height)
		mayWidenLetters := rapid.Bool().Draw(t, "mayWidenLetters")
		var c *canvas.Canvas
		for range 3 {
			c = canvas.New(width, height)
			for y := range height {
				// The last cell is a border or a space, as on the dashboard.
				text := strings.Join(rapid.SliceOfN(words, 0, 5).Draw(t, "text"), "")
				c.All().In(canvas.Rect{W: width - 1, H: height}).Put(0, y, text, style.Bad)
				c.All().Put(width-1, y, rapid.SampledFrom([]string{"│", " "}).Draw(t, "edge"), style.Text)
			}
			frame := protectRows(c.Render(style.New("dark", style.True)), width, mayWidenLetters)
			uv.NewStyledString(fillBlanks(frame, width, height)).Draw(cells, cells.Bounds())
			if rapid.Bool().Draw(t, "isRepaint") {
				renderer.Erase()
			}
			renderer.Render(cells.RenderBuffer)
			if err := renderer.Flush(); err != nil {
				t.Fatal(err)
			}
		}
		output, _ := os.ReadFile(path)
		emulator := cvt.NewEmulator(width, height)
		_, _ = emulator.Write(output)
		for y := range height {
			for x := range width {
				got, want := emulator.CellAt(x, y), c.All().Sign(x, y)
				isGap := want == "" && got.Content == " "
				if (got.Content != want && !isGap) || got.Style.Attrs&uv.AttrConceal != 0 {
					t.Fatalf("cell %d of row %d is %+v, want %+q: %+q", x, y, got, want, output)
				}
			}
		}
	})
}

func TestRowWithWidenedLettersDoesNotWrap(t *testing.T) {
	path := filepath.Join(t.TempDir(), "terminal")
	file, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	_, _ = terminalOutput{file}.Write([]byte(protectRows("ab\nяb", 2, true)))
	written, _ := os.ReadFile(path)
	want := ansi.EraseLineRight + ansi.ResetModeAutoWrap + "яb" + ansi.SetModeAutoWrap
	if !strings.HasPrefix(string(written), "ab") || !strings.Contains(string(written), want) {
		t.Errorf("the terminal got %q", written)
	}
}
