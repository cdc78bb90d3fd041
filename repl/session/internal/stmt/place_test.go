package stmt

import (
	"path/filepath"
	"testing"
)

func TestPath(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	for _, c := range []struct {
		at         Place
		file, want string
	}{
		{Place{File: "-e1"}, "./f", "./f"},
		{Place{File: "a/b.kv", Dir: "c"}, "f", "c/f"},
		{Place{File: "-", Dir: "c"}, "f", "c/f"},
		{Place{File: "a/b.kv"}, "~f", "a/~f"},
		{Place{File: "a/b.kv"}, "~/f", filepath.Join(home, "f")},
	} {
		if got := Path(c.at, c.file); got != c.want {
			t.Errorf("%s at %+v is %s, want %s", c.file, c.at, got, c.want)
		}
	}
}
