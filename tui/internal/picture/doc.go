// Package picture exports a canvas as a self-contained SVG image in the colours of a theme.
//
//	os.WriteFile("screen.svg", []byte(picture.SVG(canvas, styles, "in doubt")), 0o644)
//
// The image works with any monospace font. Each text element has a fixed length, so columns stay
// aligned, and borders, arrowheads and dots are drawn as paths, so they join at cell boundaries.
// All shapes of one style (ink) and pen (thin, thick or filled) share a path, which keeps a 120x40
// screen at about 40 kB.
package picture
