package tui

import (
	"fmt"
	"os"

	"conclave/repl/lang"
	"conclave/tui/internal/picture"
	"conclave/tui/internal/screen"
	"conclave/util/osfile/userfile"
)

// saveScreenshot writes the screen as text and as SVG to new files in the current directory.
func (m *model) saveScreenshot() {
	// The files are the same on every terminal.
	wasASCII := m.ui.State.IsASCII
	m.ui.State.IsASCII = false
	c := screen.Paint(m.displayedScene(), &m.ui, m.w, m.h, m.styles)
	m.ui.State.IsASCII = wasASCII
	base, err := unusedFileName()
	if err == nil {
		err = userfile.Create(base+".txt", []byte(c.Text()+"\n"))
	}
	if err == nil {
		svg := picture.SVG(c, m.styles, "conclave "+m.scene.Script.Name)
		err = userfile.Create(base+".svg", []byte(svg))
	}
	if err != nil {
		m.notice = lang.Escape(fmt.Sprintf("cannot save the screen: %v", err))
		return
	}
	m.screenshots = append(m.screenshots, base)
	m.notice = fmt.Sprintf("saved: %s.txt and %s.svg", base, base)
}

// screenshots lists the screenshots of this run, as file names without extension.
type screenshots []string

// removeAfter deletes the files of all but the first n screenshots. It undoes the shortcut s, which
// saves one, when that key has turned out to be a letter of a typed statement.
func (s *screenshots) removeAfter(n int) {
	for _, base := range (*s)[n:] {
		_ = os.Remove(base + ".txt")
		_ = os.Remove(base + ".svg")
	}
	*s = (*s)[:n]
}

// unusedFileName returns the first name conclave-N for which neither file exists.
func unusedFileName() (string, error) {
	const maxScreenshots = 9999
	for i := 1; i <= maxScreenshots; i++ {
		base := fmt.Sprintf("conclave-%d", i)
		_, errText := os.Lstat(base + ".txt")
		_, errSVG := os.Lstat(base + ".svg")
		if os.IsNotExist(errText) && os.IsNotExist(errSVG) {
			return base, nil
		}
	}
	return "", fmt.Errorf("this directory has too many screenshots")
}
