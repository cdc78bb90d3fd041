package terminal

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// env returns a LookupEnv function for the pairs NAME, VALUE, ...
func env(pairs ...string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		for i := 0; i < len(pairs); i += 2 {
			if pairs[i] == name {
				return pairs[i+1], true
			}
		}
		return "", false
	}
}

// wantMode checks the permission bits of a file. Windows has none.
func wantMode(t *testing.T, path string, want os.FileMode) {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if info.Mode().Perm() != want && runtime.GOOS != "windows" {
		t.Errorf("%s: mode %v, want %v", path, info.Mode(), want)
	}
}

func TestHistoryPath(t *testing.T) {
	state := filepath.ToSlash(t.TempDir())
	for _, c := range []struct {
		env  func(string) (string, bool)
		want string
	}{
		{env("HOME", "/h"), "/h/.local/state/conclave/history"},
		{env("HOME", "/h", "XDG_STATE_HOME", state), state + "/conclave/history"},
		{env("LOCALAPPDATA", "/l"), "/l/conclave/history"},
		{env("HOME", "/h", "XDG_STATE_HOME", "relative"), "/h/.local/state/conclave/history"},
		{env("HOME", "/h", "CONCLAVE_HISTORY", "/x"), "/x"},
		{env("HOME", "/h", "CONCLAVE_HISTORY", ""), ""},
		{env(), ""},
	} {
		if got := HistoryPath(c.env); filepath.ToSlash(got) != c.want {
			t.Errorf("%q; want %q", got, c.want)
		}
	}
}

func TestHistoryFileIsPrivate(t *testing.T) {
	state := t.TempDir()
	h, warning := OpenHistory(env("XDG_STATE_HOME", state))
	if warning != "" {
		t.Fatal(warning)
	}
	for _, line := range []string{"GET a", "GET a", "", "  ", "GET b", "GET a"} {
		if err := h.Add(line); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(state, "conclave", "history")
	if got, _ := os.ReadFile(path); string(got) != "GET a\nGET b\nGET a\n" {
		t.Errorf("file contains %q", got)
	}
	wantMode(t, path, 0o600)
	wantMode(t, filepath.Dir(path), 0o700)
}

func TestHistoryIsTruncated(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history")
	if err := os.WriteFile(path, []byte(strings.Repeat("GET a\nGET b\n", 495)), 0o600); err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), "link")
	if !testsize.TrySymlink(t, path, link) {
		link = path
	}
	h, warning := OpenHistory(env("CONCLAVE_HISTORY", link))
	if warning != "" {
		t.Fatal(warning)
	}
	for i := range 30 {
		if err := h.Add(fmt.Sprintf("PUT a %d", i)); err != nil {
			t.Fatal(err)
		}
	}
	got, _ := os.ReadFile(path)
	lines := strings.Split(strings.TrimSpace(string(got)), "\n")
	if len(lines) != maxHistoryLines || lines[len(lines)-1] != "PUT a 29" {
		t.Errorf("got %d lines, last %q", len(lines), lines[len(lines)-1])
	}
	wantMode(t, path, 0o600)
	if to, err := os.Readlink(link); link != path && to != path {
		t.Errorf("the symlink was replaced: %v", err)
	}
}

func TestHistorySkipsControlCharacters(t *testing.T) {
	path := filepath.Join(t.TempDir(), "history")
	old := "GET a\nGET \x1b[2Jb\nGET \xff\nGET c\x00\rd\nGET e\nGET e\n"
	if err := os.WriteFile(path, []byte(old), 0o644); err != nil {
		t.Fatal(err)
	}
	h, _ := OpenHistory(env("CONCLAVE_HISTORY", path))
	if got := strings.Join(h.Lines, "|"); got != "GET a|GET e" {
		t.Errorf("%q", got)
	}
	wantMode(t, path, 0o600)
}

func TestUnusableHistoryFileWarns(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, lookup := range []func(string) (string, bool){
		env("XDG_STATE_HOME", file),  // a directory cannot be created under a file
		env("CONCLAVE_HISTORY", "/"), // a directory
		env("HOME", file+"/\x1b[2J"), // the warning must escape the path
	} {
		h, warning := OpenHistory(lookup)
		raw := strings.Contains(warning, "\x1b")
		if !strings.HasPrefix(warning, "History is not saved: ") || raw {
			t.Errorf("warning %q", warning)
		}
		if err := h.Add("GET a"); err != nil || len(h.Lines) != 1 {
			t.Errorf("in-memory history is %q, error %v", h.Lines, err)
		}
	}
	for _, disabled := range []func(string) (string, bool){env("CONCLAVE_HISTORY", ""), env()} {
		if _, warning := OpenHistory(disabled); warning != "" {
			t.Errorf("warning %q although history is turned off", warning)
		}
	}
}
