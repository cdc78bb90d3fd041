package repl

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"conclave/repl/lang"
)

func readAllLines(r io.Reader) (lines []string, l *lineReader) {
	l = newLineReader(r, func() {})
	for {
		line, ok := l.next()
		if !ok {
			return lines, l
		}
		lines = append(lines, string(line))
	}
}

func TestLinesInOtherEncodings(t *testing.T) {
	for _, in := range []string{"a\rb\r", "\xff\xfea\x00\n\x00b\x00"} {
		if lines, _ := readAllLines(strings.NewReader(in)); strings.Join(lines, "|") != "a|b" {
			t.Errorf("%q: %q", in, lines)
		}
	}
}

func TestLines(t *testing.T) {
	for _, c := range []struct{ in, want string }{
		{"", ""},
		{"a", "a"},
		{"a\n", "a"},
		{"a\nb\n\nc", "a|b||c"},
		{"\n\n", "|"},
		{"a\r\nb\x00c\n", "a\r|b\x00c"},
		{strings.Repeat("x", 100_000) + "\ny\n", strings.Repeat("x", 100_000) + "|y"},
	} {
		for how, r := range map[string]io.Reader{
			"at once":       strings.NewReader(c.in),
			"byte by byte":  iotest.OneByteReader(strings.NewReader(c.in)),
			"EOF with data": iotest.DataErrReader(strings.NewReader(c.in)),
		} {
			if lines, _ := readAllLines(r); strings.Join(lines, "|") != c.want {
				t.Errorf("%.20q, %s: %.40q", c.in, how, lines)
			}
		}
	}
}

// longLine is a reader of n bytes without a newline, generated on demand.
type longLine struct{ n int }

func (e *longLine) Read(p []byte) (int, error) {
	if e.n == 0 {
		return 0, io.EOF
	}
	n := min(len(p), e.n)
	for i := range p[:n] {
		p[i] = 'x'
	}
	e.n -= n
	return n, nil
}

func TestOverlongLineUsesBoundedMemory(t *testing.T) {
	in := io.MultiReader(strings.NewReader("a\n"), &longLine{n: 64 << 20},
		strings.NewReader("\nb\n"), &longLine{n: 10 << 20})
	lines, l := readAllLines(in)
	if len(lines) != 4 || lines[0] != "a" || lines[2] != "b" {
		t.Fatalf("%d lines", len(lines))
	}
	for _, i := range []int{1, 3} {
		stmts, errs := lang.ParseLine(lines[i], 1)
		if len(stmts) != 1 || len(errs) != 1 || errs[0].Code != lang.CodeLimit {
			t.Errorf("line %d: %v", i, errs)
		}
	}
	if size := l.in.Size() + max(len(lines[1]), len(lines[3])); size > 2*lang.MaxLine {
		t.Errorf("the reader has held %d bytes", size)
	}
}

func TestMaxLengthLine(t *testing.T) {
	long := strings.Repeat("x", lang.MaxLine)
	lines, _ := readAllLines(strings.NewReader(long + "\r\nb\n"))
	if len(lines) != 2 || strings.TrimSuffix(lines[0], "\r") != long {
		t.Errorf("%d lines, the first has %d bytes", len(lines), len(lines[0]))
	}
}

func TestBeforeRead(t *testing.T) {
	reads, waits := 0, 0
	r := readerFunc(func(p []byte) (int, error) {
		if waits != reads+1 {
			t.Error("read without a preceding beforeRead")
		}
		reads++
		if reads == 3 {
			return 0, io.EOF
		}
		return copy(p, "a\n"), nil
	})
	l := newLineReader(r, func() { waits++ })
	for {
		if _, ok := l.next(); !ok {
			break
		}
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func TestRollbackContinuesOnTheNextLine(t *testing.T) {
	for _, c := range []struct{ in, want string }{
		{"ROLLBACK\nTO s;\nGET a", "ROLLBACK TO s;|GET a"},
		{"a: PUT k 1; rollback work -- undo\r\n\n# why\n  to\ns", "a: PUT k 1; rollback work   to|s"},
		{"ROLLBACK\nTOUCH a\nROLLBACK", "ROLLBACK|TOUCH a|ROLLBACK"},
		{"ROLLBACK;\nTO s", "ROLLBACK;|TO s"},
		{"PUT a rollback\nTO s", "PUT a rollback|TO s"},
	} {
		l := newLineReader(strings.NewReader(c.in), func() {})
		var lines []string
		for line, ok := l.next(); ok; line, ok = l.next() {
			text, _ := l.completeRollback(string(line))
			lines = append(lines, text)
		}
		if got := strings.Join(lines, "|"); got != c.want {
			t.Errorf("%q: got %q, want %q", c.in, got, c.want)
		}
	}
}

// A writer may wait for the result of ROLLBACK before it sends more.
func TestRollbackRunsWithoutFurtherInput(t *testing.T) {
	r, w := io.Pipe()
	l := newLineReader(r, func() {})
	if text, _ := l.completeRollback("ROLLBACK"); text != "ROLLBACK" {
		t.Fatal(text)
	}
	go func() {
		_, _ = io.WriteString(w, "GET a\n")
		w.Close()
	}()
	if line, _ := l.next(); string(line) != "GET a" {
		t.Errorf("the next line is %q", line)
	}
}
