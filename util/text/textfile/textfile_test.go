package textfile

import (
	"io"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func check(t *testing.T, src, want string) {
	t.Helper()
	if got := string(Decode([]byte(src))); got != want {
		t.Errorf("Decode(%.40q) is %.40q, want %.40q", src, got, want)
	}
	if got, err := io.ReadAll(NewReader(strings.NewReader(src))); string(got) != want || err != nil {
		t.Errorf("reading %.40q gives %.40q and %v, want %.40q", src, got, err, want)
	}
}

func TestEncodingsAndLineEnds(t *testing.T) {
	for end, wantEnd := range map[string]string{"\n": "\n", "\r\n": "\r\n", "\r": "\n"} {
		for _, lines := range []int{2, 1000} {
			text, want := strings.Repeat("PUT é 中😀"+end, lines), strings.Repeat("PUT é 中😀"+wantEnd, lines)
			check(t, text, want)
			for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
				for _, bom := range []unicode.BOMPolicy{unicode.UseBOM, unicode.IgnoreBOM} {
					src, _ := unicode.UTF16(order, bom).NewEncoder().String(text)
					check(t, src, want)
				}
			}
		}
	}
}

// UTF-16 without a byte order mark has a zero in more than a quarter of its bytes.
func TestDetection(t *testing.T) {
	check(t, "a\x00b\x00c\x00-N", "abc中")
	check(t, "\x00a\x00b\x00cN-", "abc中")
	for _, kept := range []string{
		"", "a\x00b\x00cdef", "\x00a\x00bcdef", "\ufeffa\xff", "a\r", "a\nb\rc\n", "a\r\nb\rc",
	} {
		check(t, kept, kept)
	}
}
