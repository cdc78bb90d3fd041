// Package canvas is a grid of styled cells for drawing lines, boxes and text. All drawing is
// clipped, so no input can make the output wider or taller than the grid.
//
//	c := canvas.New(80, 24)
//	inside := c.At(canvas.Rect{X: 2, Y: 1, W: 26, H: 9}).Box(canvas.Round, style.Line)
//	inside.Put(0, 0, "bob  3@7 ← 10@2", style.Text)
//	fmt.Print(c.Render(st))
//
// # Why a grid of cells
//
// lipgloss joins blocks of styled text but has no layers, and it measures the text again at every
// join. With cells, an overlay simply overwrites what is below it, dimming the screen is one loop,
// and plain text, terminal output and SVG all come from the same data (Text, Render and package
// picture). Render styles each run of equal cells at once, so a 200x60 screen needs a few hundred
// escape sequences instead of 12,000.
package canvas
