package charset

import (
	"bytes"
	"strings"
	"syscall/js"
	"unicode"
	"unicode/utf8"
)

// A browser's decoders accept other bytes than those of golang.org/x/text. The functions here correct
// that, so that a file is read or refused alike on the web site and by the native program.

// decode returns src as UTF-8, with U+FFFD for invalid bytes. name is the standard name of an encoding.
func decode(name string, src []byte) string {
	switch name {
	case "utf-8", "utf-16le", "utf-16be", "euc-jp", "euc-kr", "x-user-defined":
		return decodeInBrowser(name, src)
	case "shift_jis": // Go lacks the user-defined characters
		return reject(decodeInBrowser(name, src), isPrivateUse)
	case "iso-2022-jp":
		return decodeInBrowser("euc-jp", iso2022ToEUC(src))
	case "big5":
		return decodeBig5(src)
	case "gbk", "gb18030":
		return decodeGB(name, src)
	}
	// For an unassigned byte of a single-byte encoding, a browser returns a C1 control character.
	return reject(decodeInBrowser(name, src), func(r rune) bool { return 0x80 <= r && r <= 0x9f })
}

func decodeInBrowser(name string, src []byte) string {
	array := js.Global().Get("Uint8Array").New(len(src))
	js.CopyBytesToJS(array, src)
	keepBOM := map[string]any{"ignoreBOM": true}
	return js.Global().Get("TextDecoder").New(name, keepBOM).Call("decode", array).String()
}

// reject replaces the invalid characters of a text by U+FFFD.
func reject(text string, isInvalid func(rune) bool) string {
	return strings.Map(func(r rune) rune {
		if isInvalid(r) {
			return utf8.RuneError
		}
		return r
	}, text)
}

func isPrivateUse(r rune) bool { return unicode.Is(unicode.Co, r) }

// decodeDoubleByte decodes an encoding in which each byte above 0x80 starts a pair. At each pair, it
// asks special for the text and the size of a character there. decodeRest gets the bytes between those.
func decodeDoubleByte(src []byte, special func([]byte) (text string, size int), decodeRest func([]byte) string) string {
	var b strings.Builder
	start := 0
	for i := 0; i < len(src); {
		if src[i] <= 0x80 {
			i++
			continue
		}
		text, size := special(src[i:])
		if size == 0 {
			i += 2
			continue
		}
		b.WriteString(decodeRest(src[start:i]) + text)
		i += size
		start = i
	}
	return b.String() + decodeRest(src[start:])
}

// big5Combinations has the characters that take two code points. Chromium garbles them.
var big5Combinations = map[string]string{
	"\x88\x62": "\u00ca\u0304", "\x88\x64": "\u00ca\u030c", "\x88\xa3": "\u00ea\u0304", "\x88\xa5": "\u00ea\u030c",
}

func decodeBig5(src []byte) string {
	combination := func(rest []byte) (string, int) {
		if text, exists := big5Combinations[string(rest[:min(2, len(rest))])]; exists {
			return text, 2
		}
		return "", 0
	}
	return decodeDoubleByte(src, combination, func(rest []byte) string { return decodeInBrowser("big5", rest) })
}

// decodeGB follows the edition of GB 18030 of the year 2000, without its user-defined pairs. GBK is
// the subset that has no characters of four bytes.
func decodeGB(name string, src []byte) string {
	const mWithAcute = '\u1e3f' // a later edition has moved it to a pair
	fourBytes := func(rest []byte) (string, int) {
		switch {
		case len(rest) < 4 || rest[1] < '0' || rest[1] > '9':
			return "", 0
		case name == "gbk":
			return string(utf8.RuneError), 1
		case bytes.HasPrefix(rest, []byte("\x81\x35\xf4\x37")):
			return string(mWithAcute), 4
		}
		return decodeInBrowser(name, rest[:4]), 4
	}
	isLaterPair := func(r rune) bool {
		isVerticalForm := 0xfe10 <= r && r <= 0xfe19
		isComponent := 0x9fb4 <= r && r <= 0x9fbb
		return isPrivateUse(r) || isVerticalForm || isComponent || r == mWithAcute
	}
	pairs := func(rest []byte) string { return reject(decodeInBrowser(name, rest), isLaterPair) }
	return decodeDoubleByte(src, fourBytes, pairs)
}

// jisSet is a character set of ISO-2022-JP.
type jisSet int

const (
	ascii jisSet = iota
	katakana
	jis0208
	jis0212
)

var jisEscapes = map[string]jisSet{
	"\x1b(B": ascii, "\x1b(J": ascii, "\x1b(I": katakana, "\x1b$@": jis0208, "\x1b$B": jis0208, "\x1b$(D": jis0212,
}

// iso2022ToEUC converts ISO-2022-JP to EUC-JP, which has the same characters and no state. Unlike a
// browser, Go knows JIS X 0212, takes JIS Roman for ASCII, and ends a two-byte set at a line feed.
func iso2022ToEUC(src []byte) (euc []byte) {
	const (
		escape, invalid               = 0x1b, 0xff
		katakanaPrefix, jis0212Prefix = 0x8e, 0x8f
		first, rowSize, high          = 0x21, 94, 0x80
	)
	set := ascii
	for i := 0; i < len(src); i++ {
		c := src[i]
		switch {
		case c == escape:
			euc = append(euc, invalid)
			for sequence, next := range jisEscapes {
				if bytes.HasPrefix(src[i:], []byte(sequence)) {
					euc, set = euc[:len(euc)-1], next
					i += len(sequence) - 1
					break
				}
			}
		case c >= high:
			euc = append(euc, invalid)
		case set == katakana:
			euc = append(euc, katakanaPrefix, c|high)
		case set == ascii || c == '\n':
			euc, set = append(euc, c), ascii
		case i+1 == len(src):
			euc = append(euc, invalid)
		default:
			i++
			index := int(c-first)*rowSize + int(src[i]-first)
			if set == jis0212 {
				euc = append(euc, jis0212Prefix)
			}
			row := min(index/rowSize, rowSize) // a row after the last gives the invalid byte
			euc = append(euc, high+first+byte(row), high+first+byte(index%rowSize))
		}
	}
	return euc
}
