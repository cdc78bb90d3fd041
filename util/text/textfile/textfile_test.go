package textfile

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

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
			check(t, "\ufeff"+text, want)
			for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
				src, _ := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(text)
				check(t, src, want)
			}
		}
	}
}

func TestNothingIsGuessed(t *testing.T) {
	for _, kept := range []string{"", "a\x00b\x00c\x00", "caf\xe9", "a\ufffd", "a\r", "a\nb\rc\n", "a\r\nb\rc"} {
		check(t, kept, kept)
	}
}

func TestCheck(t *testing.T) {
	for src, want := range map[string]Error{
		"a\r\nb\nDvo\xf8\xe1k":             {Line: 3},
		"\ufeffa\xff":                      {Line: 1},
		"\xff\xfea\x00\n\x00\x00\xd8b\x00": {Line: 2}, // an unpaired surrogate
		"\xff\xfea\x00b":                   {Line: 1},
		"a\rb\x00":                         {Line: 2, IsNUL: true},
	} {
		if got := Check(Decode([]byte(src))); got == nil || *got != want {
			t.Errorf("%q: got %v, want %v", src, got, &want)
		}
	}
	if got := Check(Decode([]byte("\ufeff\ufffd é"))); got != nil {
		t.Error(got)
	}
}

// The writer of a pipe may wait for a reply to a line that is shorter than a byte order mark.
func TestShortFirstLineDoesNotWait(t *testing.T) {
	source := iotest.TimeoutReader(strings.NewReader("?\n")) // its second read fails
	buffer := make([]byte, 8)
	if n, err := NewReader(source).Read(buffer); string(buffer[:n]) != "?\n" || err != nil {
		t.Errorf("got %q and %v", buffer[:n], err)
	}
	if _, err := source.Read(buffer); err != iotest.ErrTimeout {
		t.Error("the source was read twice")
	}
}
