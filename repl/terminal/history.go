package terminal

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"conclave/repl/lang"
	"conclave/util/osfile/atomicfile"
	"conclave/util/osfile/userfile"
	"conclave/util/text/kvtext"
)

const (
	maxHistoryLines = 1000
	maxHistoryEntry = 8 << 10 // longer lines are pasted data and not worth recalling
)

// History is the list of lines entered at the prompt. Its file is readable only by its owner. The
// zero History has no file.
type History struct {
	Lines     []string // oldest first; modified only by Add
	path      string   // "" if the history is not saved
	fileLines int      // number of lines in the file
}

// HistoryPath returns the path of the history file, or "" if there is to be none.
func HistoryPath(lookup func(string) (string, bool)) string {
	if path, set := lookup("CONCLAVE_HISTORY"); set {
		return path
	}
	if state, _ := lookup("XDG_STATE_HOME"); filepath.IsAbs(state) {
		return filepath.Join(state, "conclave", "history")
	}
	if home, _ := lookup("HOME"); home != "" {
		return filepath.Join(home, ".local", "state", "conclave", "history")
	}
	if local, _ := lookup("LOCALAPPDATA"); local != "" { // Windows
		return filepath.Join(local, "conclave", "history")
	}
	return ""
}

// OpenHistory loads the history file. If the file cannot be used, it returns a warning and a
// History that lasts only for this process.
func OpenHistory(lookup func(string) (string, bool)) (h *History, warning string) {
	h = &History{}
	path := HistoryPath(lookup)
	if path == "" {
		return h, ""
	}
	if err := h.open(path); err != nil {
		h.path = ""
		if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
			err = fmt.Errorf("%s: %w", pathErr.Path, pathErr.Err)
		}
		warning = lang.Escape(fmt.Sprintf(
			"History is not saved: %v. (Set CONCLAVE_HISTORY= to turn it off.)", err))
	}
	return h, warning
}

func (h *History) open(path string) error {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s: not a regular file", path) // opening a FIFO would block
	}
	if userfile.IsDataFile(path) {
		return fmt.Errorf("%s: %w", path, userfile.ErrDataFile)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := f.Chmod(0o600); err != nil {
		return err
	}
	h.path = path
	return h.read(f)
}

// read loads the lines of f, skipping those that contain control characters other than tabs.
func (h *History) read(f *os.File) error {
	h.Lines, h.fileLines = nil, 0
	in := bufio.NewScanner(f)
	in.Buffer(make([]byte, 0, 4096), 1<<20)
	for in.Scan() {
		h.fileLines++
		if line := in.Text(); kvtext.EscapeExceptTabs(line) == line {
			h.push(line)
		}
	}
	return in.Err()
}

// push appends line unless it is blank, too long or a repeat of the last one, and reports whether
// it did.
func (h *History) push(line string) bool {
	if strings.TrimSpace(line) == "" || len(line) > maxHistoryEntry ||
		len(h.Lines) > 0 && h.Lines[len(h.Lines)-1] == line {
		return false
	}
	h.Lines = append(h.Lines, line)
	if extra := len(h.Lines) - maxHistoryLines; extra > 0 {
		h.Lines = append(h.Lines[:0], h.Lines[extra:]...)
	}
	return true
}

// Add appends line to the history and to its file. After an error the file is no longer written.
func (h *History) Add(line string) error {
	if !h.push(line) || h.path == "" {
		return nil
	}
	err := h.write(line)
	if err != nil {
		h.path = ""
	}
	return err
}

func (h *History) write(line string) error {
	if h.fileLines >= maxHistoryLines {
		return h.rewrite(line)
	}
	f, err := os.OpenFile(h.path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.WriteString(line + "\n")
	h.fileLines++
	return errors.Join(err, f.Close())
}

// rewrite replaces the file atomically with its most recent lines, followed by line. It reads the
// file again first, because another process may have appended to it.
func (h *History) rewrite(line string) error {
	old, err := os.Open(h.path)
	if err != nil {
		return err
	}
	var all History
	err = errors.Join(all.read(old), old.Close())
	if err != nil {
		return err
	}
	all.push(line)
	text := strings.Join(all.Lines, "\n") + "\n"
	if err := atomicfile.Write(h.path, []byte(text), 0o600); err != nil {
		return err
	}
	h.fileLines = len(all.Lines)
	return nil
}
