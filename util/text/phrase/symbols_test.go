package phrase_test

import (
	"testing"
	"unicode"

	"conclave/util/text/ascii"
	"conclave/util/text/phrase"
)

// Package phrase must not ask package ansi for the width of a symbol, because RUNEWIDTH_EASTASIAN doubles that.
func TestEachSymbolTakesOneCell(t *testing.T) {
	for r := range unicode.ReplacementChar {
		isSymbol := unicode.IsGraphic(r) && ascii.Replace(string(r)) != string(r)
		if isSymbol && !phrase.IsSimple(r) {
			t.Errorf("isSimple lacks %c", r)
		}
	}
}
