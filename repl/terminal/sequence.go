package terminal

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
)

// These bytes, after ESC, introduce a longer sequence.
const (
	keyIntroducers    = "[O"    // CSI and SS3
	stringIntroducers = "]PX^_" // OSC, DCS, SOS, PM and APC
)

const (
	pasteBegin, pasteEnd = ansi.BracketedPasteStart, ansi.BracketedPasteEnd

	sgrMousePrefix = "\x1b[<"
	x10MousePrefix = "\x1b[M"
	x10MouseLength = 6
	// The Linux console sends F1 to F5 as this prefix and a letter.
	linuxKeyPrefix = "\x1b[["
)

// sequenceLength returns the length of the escape sequence or Alt key at the start of b, which
// starts with ESC, or 0 if more input is needed. A control character cuts a sequence short, so
// that a damaged sequence cannot swallow Enter or Ctrl-C.
//
// The parser of package ansi does not fit, because it follows ECMA-48 and keyboards do not.
func sequenceLength(b []byte) int {
	switch {
	case !utf8.FullRune(b[1:]):
		return 0
	case b[1] == ansi.ESC:
		return doubleEscapeLength(b)
	case hasPrefix(b, x10MousePrefix):
		return fixedLength(b, x10MouseLength)
	case hasPrefix(b, linuxKeyPrefix):
		return fixedLength(b, len(linuxKeyPrefix)+1)
	case hasIntroducer(b, keyIntroducers):
		return controlSequenceLength(b)
	case hasIntroducer(b, stringIntroducers):
		return controlStringLength(b)
	}
	_, size := utf8.DecodeRune(b[1:])
	return 1 + size
}

// doubleEscapeLength handles ESC ESC. Before a special key, the first ESC is how rxvt sends Alt.
// Before anything else it is the Escape key.
func doubleEscapeLength(b []byte) int {
	rest := b[1:]
	isPasteOrMouse := hasPrefix(rest, pasteBegin, sgrMousePrefix, x10MousePrefix)
	if !hasIntroducer(rest, keyIntroducers) || isPasteOrMouse {
		return 1
	}
	if n := sequenceLength(rest); n > 0 {
		return 1 + n
	}
	return 0
}

// fixedLength handles a sequence that has no terminator.
func fixedLength(b []byte, length int) int {
	for n := 2; n < length; n++ {
		if n == len(b) {
			return 0
		}
		if b[n] < ' ' {
			return n
		}
	}
	return length
}

// controlSequenceLength handles CSI or SS3, parameters, and a final byte.
func controlSequenceLength(b []byte) int {
	const maxLength = 256
	for n := 2; n < len(b); n++ {
		c := b[n]
		switch {
		case c < ' ' || c > '~' || n == maxLength:
			return n
		case c >= '@':
			return n + 1
		// SS3 has no intermediate bytes.
		case b[1] == 'O' && c < '0':
			return n + 1
		// rxvt ends a shifted key with $. In a report, $ follows two parameters and is not the end.
		case c == '$' && !bytes.ContainsRune(b[:n], ';'):
			return n + 1
		}
	}
	return 0
}

// controlStringLength handles a control string, which ends with BEL or ESC \. An introducer is
// also an Alt key, so the end is awaited only if the string starts as the replies of terminals do.
func controlStringLength(b []byte) int {
	const maxLength = 4096
	const replyStarts = "0123456789>!"
	end := 2
	for end < min(len(b), maxLength) && b[end] >= ' ' {
		end++
	}
	rest := b[end:]
	switch {
	case hasPrefix(rest, "\a"):
		return end + 1
	case hasPrefix(rest, "\x1b\\"):
		return end + 2
	case len(b) > 2 && strings.IndexByte(replyStarts, b[2]) < 0:
		return 2
	case len(rest) == 0 || string(rest) == "\x1b":
		return 0
	}
	return end
}

// startsSequence reports whether b, which starts with ESC, is an escape sequence rather than the
// Escape key followed by another key.
func startsSequence(b []byte) bool {
	if hasIntroducer(b, stringIntroducers) {
		return len(b) > 2 && sequenceLength(b) != 2
	}
	return hasIntroducer(b, keyIntroducers)
}

// isBareIntroducer reports whether b may be either an Alt key or the start of a sequence.
func isBareIntroducer(b []byte) bool {
	return len(b) == 2 && hasIntroducer(b, keyIntroducers+stringIntroducers)
}

func hasIntroducer(b []byte, introducers string) bool {
	return len(b) > 1 && b[0] == ansi.ESC && strings.IndexByte(introducers, b[1]) >= 0
}

// hasPrefix reports whether b starts with any of the prefixes.
func hasPrefix(b []byte, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if bytes.HasPrefix(b, []byte(prefix)) {
			return true
		}
	}
	return false
}
