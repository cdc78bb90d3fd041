package tui

import "io"

// quitAtEnd is a keyboard that quits the dashboard when its input ends. Bubble Tea would go on without
// input, so a process that ignores SIGHUP would outlive its terminal.
type quitAtEnd struct {
	keys io.Reader
	quit func()
}

func (q quitAtEnd) Read(p []byte) (int, error) {
	n, err := q.keys.Read(p)
	if err == nil {
		return n, nil
	}
	q.quit()
	// A closed terminal gives EOF or EIO, depending on the moment.
	return n, io.EOF
}
