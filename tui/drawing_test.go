package tui

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"charm.land/cvt"
	"github.com/charmbracelet/colorprofile"
	uv "github.com/charmbracelet/ultraviolet"
	"github.com/charmbracelet/x/ansi"
	"pgregory.net/rapid"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
)

const frameWidth, frameHeight = 24, 4

// render returns what Bubble Tea's renderer writes for a series of frames.
func render(t rapid.TB, frames []string) string {
	var output bytes.Buffer
	renderer := uv.NewTerminalRenderer(&output, []string{"TERM=xterm"})
	renderer.SetColorProfile(colorprofile.TrueColor)
	renderer.SetScrollOptim(true)
	renderer.EnterAltScreen()
	cells := uv.NewScreenBuffer(frameWidth, frameHeight)
	for _, frame := range frames {
		uv.NewStyledString(frame).Draw(cells, cells.Bounds())
		renderer.Render(cells.RenderBuffer)
		if err := renderer.Flush(); err != nil {
			t.Fatal(err)
		}
	}
	return output.String()
}

// randomFrames returns three frames, each of whose rows has up to maxWords words. As on the dashboard, a row has a
// margin on the left, and a margin or a border on the right.
func randomFrames(t *rapid.T, words []string, maxWords int) (frames []string) {
	for range 3 {
		c := canvas.New(frameWidth, frameHeight)
		for y := range frameHeight {
			text := strings.Join(rapid.SliceOfN(rapid.SampledFrom(words), 0, maxWords).Draw(t, "text"), "")
			c.All().In(canvas.Rect{W: frameWidth - 1, H: frameHeight}).Put(1, y, text, style.Bad)
			c.All().Put(frameWidth-1, y, rapid.SampledFrom([]string{"|", " "}).Draw(t, "edge"), style.Text)
		}
		frames = append(frames, c.Render(style.New("dark", style.True)))
	}
	return frames
}

// emulate returns the text of a terminal after output. That terminal measures a whole cluster, whereas the renderer
// measures each rune.
func emulate(output string) string {
	emulator := cvt.NewEmulator(frameWidth, frameHeight)
	_, _ = emulator.WriteString(output)
	return emulator.String()
}

// lettersOf returns each row of a frame without its spaces and borders, which may shift.
func lettersOf(frame string) string {
	return strings.TrimRight(strings.NewReplacer(" ", "", "\u3000", "", "|", "").Replace(ansi.Strip(frame)), "\n")
}

func TestFramesLoseNoLetterAndLeaveNoRemains(t *testing.T) {
	words := []string{"bob", " ", "   ", "日本", "я", "दिन", "स्त्री", "น้ำ", "ที่", "👩‍👩‍👧", "👍🏽", "❤\ufe0f", "é"}
	rapid.Check(t, func(t *rapid.T) {
		frames := randomFrames(t, words, 8)
		if got, want := emulate(render(t, frames)), frames[len(frames)-1]; lettersOf(got) != lettersOf(want) {
			t.Fatalf("the terminal shows\n%s\nwant\n%s", got, want)
		}
	})
}

func TestASCIIFormIsReadableWithAndWithoutWidenedLetters(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		// A row of more widened letters would pass the right edge.
		const maxWidenedWords = 5
		letter, maxWords := "я", frameWidth
		if rapid.Bool().Draw(t, "widens") {
			// The terminal gets a letter that is certainly wide.
			letter, maxWords = "日", maxWidenedWords
		}
		frames := randomFrames(t, []string{"bob", " ", "я", "яя", "a я"}, maxWords)
		want := strings.ReplaceAll(frames[len(frames)-1], "я", letter)
		for i, frame := range frames {
			frames[i] = protectWidenedLetters(frame, frameWidth)
		}
		if got := emulate(strings.ReplaceAll(render(t, frames), "я", letter)); lettersOf(got) != lettersOf(want) {
			t.Fatalf("the terminal shows\n%s\nwant\n%s", got, want)
		}
	})
}

// erasure matches the sequences that erase, insert or delete cells of a row.
var erasure = regexp.MustCompile(`\x1b\[[0-9]*[KXP@]`)

// GNU screen gives an erased cell the default background, whatever the current one is.
func TestBandsAreNotDrawnByErasing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var frames []string
		var c *canvas.Canvas
		for range 3 {
			c = canvas.New(frameWidth, frameHeight)
			for y := range frameHeight {
				ink := rapid.SampledFrom([]style.Ink{style.Text, style.BandBad}).Draw(t, "ink")
				c.At(canvas.Rect{Y: y, W: frameWidth, H: 1}).Fill(ink)
				c.All().Put(rapid.IntRange(0, frameWidth).Draw(t, "x"), y, rapid.StringMatching(`[ab ]*`).Draw(t, "text"), ink)
			}
			frames = append(frames, c.Render(style.New("dark", style.True)))
		}
		output := erasure.ReplaceAllString(render(t, frames), ansi.SaveCursor+ansi.ResetStyle+"${0}"+ansi.RestoreCursor)
		emulator := cvt.NewEmulator(frameWidth, frameHeight)
		_, _ = emulator.WriteString(output)
		for y, row := range strings.Split(frames[len(frames)-1], "\n") {
			for x := range frameWidth {
				if isBand := strings.HasPrefix(row, "\x1b"); isBand != (emulator.CellAt(x, y).Style.Bg != nil) {
					t.Fatalf("cell %d of row %d has the wrong background: %q", x, y, output)
				}
			}
		}
	})
}
