package screen

import (
	"slices"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// This file fits a key and its value to few rows. A key is cut only once, by package keyfit, because
// any later cut could remove the words that tell it from the other keys.

// oneRow formats a value on one row, and reports whether that tells its key from all others. The
// cells go first to the suffix, then to the key, and last to the value, which may be omitted:
//
//	…/SKU-10030: qty=50 @4
//	…tokyo…10030: qty=… @4
//	…johannesburg…10030 @4
func (k keyText) oneRow(v scene.Version, suffix span) (line spans, isDistinct bool) {
	c := k.card
	room := c.textWidth - phrase.Width(suffix.Text)
	value := spans{k.pair("", v)}
	// Beside a long value, the key keeps more cells than may be needed to tell it apart.
	keyWidth := max(room-value.width(), c.textWidth/2, briefKeyWidth)
	name, isDistinct := c.keys.TryFitBetween(k.Name, min(keyWidth, room), room)
	ink := highlight(style.Text, k.Changed)
	free := room - phrase.Width(name)
	if showsValue := free >= value.width() || free > signWidth(v)+ellipsisWidth; showsValue {
		return slices.Concat(spans{{name, ink}}, cutValue([]spans{value}, free), spans{suffix}), isDistinct
	}
	if wider, isStillDistinct := c.keys.TryFit(k.Name, room); isStillDistinct {
		name = wider
	}
	return spans{{name, ink}, suffix}, isDistinct
}

// signWidth returns the cells between a key and its value.
func signWidth(v scene.Version) int {
	if hasColumns(v.Value) {
		return len(": ")
	}
	return len("=")
}

// fewestRows formats a value on one row, unless its key needs more rows to be told apart.
func (k keyText) fewestRows(v scene.Version, suffix span) []spans {
	if line, isDistinct := k.oneRow(v, suffix); isDistinct {
		return []spans{line}
	}
	return k.twoRows(v, suffix)
}

// twoRows formats a value below its key. A key that cannot be told apart on one row takes more.
func (k keyText) twoRows(v scene.Version, suffix span) []spans {
	name := k.card.keys.FitBetween(k.Name, k.card.textWidth-signWidth(v), keyfit.Width)
	return k.wrapPair(name, v, suffix, 2)
}

// wrapPair wraps a key with its value and a suffix. It cuts the value, but never the key.
func (k keyText) wrapPair(name string, v scene.Version, suffix span, maxRows int) []spans {
	return k.card.wrapWithSuffix(spans{k.pair(name, v)}, suffix, k.rowLimit(name, v, maxRows))
}

// rowLimit raises maxRows for a key that wraps, so that the last row, which is cut, has no part of it.
func (k keyText) rowLimit(name string, v scene.Version, maxRows int) int {
	c := k.card
	if phrase.Width(name)+signWidth(v) <= c.textWidth {
		return maxRows
	}
	keyRows := len(c.wrap(spans{{Text: name + "="}}, unlimited))
	return max(maxRows, keyRows+1)
}

// newestWithCutKey formats the newest version on one row, for a key that the row above names:
// "check…=1500000 @2".
func (k keyText) newestWithCutKey() (line spans, fits bool) {
	line = k.versionsLine(1)
	name, isReadable := k.cutToFit(line)
	line[0] = k.pair(name, k.Versions[0])
	return line, isReadable && line.width() <= k.card.textWidth
}

// nameBeside returns as much of the key as fits on one row with a value. If too little of the key
// would be left, it returns the label.
func (k keyText) nameBeside(v scene.Version) string {
	if name, isReadable := k.cutToFit(spans{k.pair(k.label, v)}); isReadable {
		return name
	}
	return k.label
}

// cutToFit shortens the key until a line that has its label fits on one row. It reports whether
// enough is left to recognize the key.
func (k keyText) cutToFit(line spans) (cut string, isReadable bool) {
	return k.card.cutKey(k.Name, phrase.Width(k.label)+k.card.textWidth-line.width())
}
