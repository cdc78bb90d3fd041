package tui

import (
	"runtime"
	"strconv"

	"conclave/repl/course/webpage"
	"conclave/util/text/ascii"
)

// symbolChoice says how the dashboard draws its symbols.
type symbolChoice uint8

const (
	unicodeSymbols symbolChoice = iota
	asciiSymbols
	// measuredSymbols are Unicode, unless the terminal answers that a symbol takes several cells.
	measuredSymbols
)

// chooseSymbols returns the choice that the environment makes. The locale has no say, because many
// terminals that draw the symbols run with LANG=C.
func chooseSymbols(lookup func(string) (string, bool)) symbolChoice {
	isOn, isSet := ascii.Setting(lookup)
	if isOn {
		return asciiSymbols
	}
	if isSet {
		return unicodeSymbols
	}
	// Package ansi reads this variable in the same way. Bubble Tea then counts two cells for a symbol.
	text, _ := lookup("RUNEWIDTH_EASTASIAN")
	if isEastAsian, _ := strconv.ParseBool(text); isEastAsian {
		return asciiSymbols
	}
	if runtime.GOOS == "windows" || webpage.Current != nil {
		return unicodeSymbols
	}
	return measuredSymbols
}

// wideSymbolsMsg reports that the terminal has drawn a symbol in more than one cell.
type wideSymbolsMsg struct{}
