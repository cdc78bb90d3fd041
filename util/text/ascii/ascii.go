// Package ascii replaces conclave's symbols by ASCII characters, for terminals that cannot draw them
// in one cell each.
//
// Pictures are always laid out with the symbols. [Replace] is applied to the finished text, and
// changes no width:
//
//	├─ PREPARE ─▸● PREPARED    +- PREPARE ->* PREPARED
package ascii

import (
	"slices"
	"strings"
	"unicode/utf8"

	"conclave/util/text/phrase"
)

// Variable is the environment variable that turns the replacement on or off.
const Variable = "CONCLAVE_ASCII"

// Setting reports whether the environment asks for ASCII, and whether it says either. lookup may be nil,
// as in the repl.Options of another program.
func Setting(lookup func(string) (string, bool)) (isOn, isSet bool) {
	if lookup == nil {
		return false, false
	}
	value, _ := lookup(Variable)
	value = strings.ToLower(strings.TrimSpace(value))
	return !slices.Contains([]string{"", "0", "false", "no", "off"}, value), value != ""
}

// characters has the character for each symbol. Two marks that have different meanings in a legend
// have different characters.
var characters = map[rune]byte{
	// Lines and frames.
	'─': '-', '━': '=', '═': '=', '╌': '_', '╱': '/', '╳': 'X',
	'│': '|', '┃': '|', '▏': '|', '┊': ':', '┆': ':', '⋮': ':',
	'┌': '+', '┐': '+', '└': '+', '┘': '+', '╭': '+', '╮': '+', '╰': '+', '╯': '+',
	'├': '+', '┤': '+', '┼': '+', '┬': ',', '┴': '\'', '╤': ',',
	'║': '#', '╔': '#', '╗': '#', '╚': '#', '╝': '#', '╟': '#', '╢': '#', '╫': '#',

	// Arrows.
	'▸': '>', '◂': '<', '▴': 'A', '▾': 'V',
	'→': '}', '←': '{', '↑': '^', '↓': 'v', '↺': '@', '↻': 'R',

	// Marks of records and events.
	'●': '*', '○': 'o', '·': '.', '◆': '$', '✗': 'X', '✓': '+', '▲': '!', '•': '*',

	// States of the run.
	'▶': ']', '▷': ')', '‖': '"', '■': '%', '◼': '&',

	// The bars of a chart, from the lowest.
	'▁': '_', '▂': '_', '▃': '.', '▄': '-', '▅': '=', '▆': '+', '▇': '*', '█': '#',

	// Punctuation.
	'…': '~', '–': '-', '×': 'x', '“': '"', '”': '"', '»': '>', '§': 'S', '\u00a0': ' ', utf8.RuneError: '?',
}

// Replace returns text with each symbol replaced by its character. Letters stay, and so does a symbol
// that is part of an emoji. Escape sequences and invalid bytes pass through.
func Replace(text string) string {
	out := make([]byte, 0, len(text))
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		c, isSymbol := characters[r]
		switch {
		case isSymbol && size > 1 && phrase.FirstLen(text) == size:
			out = append(out, c)
		case strings.HasPrefix(text, "µs") && endsInDigit(out):
			// This µ is the symbol of a unit, as in 250µs.
			out = append(out, 'u')
		default:
			out = append(out, text[:size]...)
		}
		text = text[size:]
	}
	return string(out)
}

// ReplaceIfOn is like Replace if the environment asks for ASCII, and otherwise returns text.
func ReplaceIfOn(lookup func(string) (string, bool), text string) string {
	if isOn, _ := Setting(lookup); isOn {
		return Replace(text)
	}
	return text
}

func endsInDigit(b []byte) bool { return len(b) > 0 && '0' <= b[len(b)-1] && b[len(b)-1] <= '9' }

var comparisons = strings.NewReplacer("≥", ">=", "≤", "<=")

// ExpandComparisons replaces ≥ and ≤, which have no character of their own. That widens the text, so it
// must precede the layout.
func ExpandComparisons(text string) string { return comparisons.Replace(text) }
