package userfile

import (
	"io"
	"os"
	"regexp"

	"conclave/util/text/lazy"
)

// format is the kind of a report or a picture. Such a file can be generated again, so another of
// its format replaces it without a backup.
type format int

const (
	unknownFormat format = iota
	junitReport
	svgPicture
	mermaidDiagram
	textPicture
)

// signatures match the first bytes of a file. They are narrow, so that a picture that the user has
// drawn, or a text that quotes a diagram, has an unknown format.
var signatures = []struct {
	format  format
	pattern func() *regexp.Regexp
}{
	{junitReport, lazy.Regexp(`^(<\?xml[^>]*>)?\s*<testsuites?\b`)},
	{svgPicture, lazy.Regexp(`^<svg xmlns="[^"]*" width="\d+" height="\d+" viewBox=.* role="img">\r?\n<title>`)},
	{mermaidDiagram, lazy.Regexp(`^---\s+title: ".*"\s+---\s+sequenceDiagram\s+participant c0 as `)},
	{textPicture, lazy.Regexp(`^T\d+   (?s:.*)│`)},                    // a sequence diagram
	{textPicture, lazy.Regexp(`^  .*\bT\d+.*\n *1 .*[┌├└│─]`)},        // a timeline
	{textPicture, lazy.Regexp(`^(.+\n){1,2}\r?\n─{80}\r?\n(?s:.*)│`)}, // a handout of either
	{textPicture, lazy.Regexp(`^[\w -]+: [\d,]+ clients?\b(?s:.*)┤`)}, // the chart of LOAD
}

// signatureSize is the number of bytes that determine a format.
const signatureSize = 4096

func formatOf(data []byte) format {
	for _, s := range signatures {
		if s.pattern().Match(data[:min(len(data), signatureSize)]) {
			return s.format
		}
	}
	return unknownFormat
}

func formatOfFile(path string) format { return formatOf(headOf(path)) }

// headOf returns the first bytes of a file, as far as they can be read.
func headOf(path string) []byte {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	head, _ := io.ReadAll(io.LimitReader(f, signatureSize)) // unread bytes match no signature
	return head
}
