package lesson

import (
	"testing"
	"testing/fstest"
)

func TestOpen(t *testing.T) {
	builtIn := fstest.MapFS{"alpha.kv": {}, "business/also.kv": {}}
	disk := fstest.MapFS{"own.kv": {}, "alpha.kv": {}, "class/one.kv": {}}
	for name, want := range map[string]string{
		"al": "alpha.kv", "also": "also.kv", "business/also": "also.kv",
		"scripts/business/also.kv": "also.kv", "own.kv": "own.kv", "class/one.kv": "class/one.kv",
		"class/two.kv": "cannot read class/two.kv: file does not exist",
		"class/one":    "there is no lesson class/one: the name of a lesson file ends in .kv",
		"other/also":   "there is no lesson other/also: the name of a lesson file ends in .kv",
		"own":          "there is no lesson own: LESSON lists them",
	} {
		l, err := Open(builtIn, name, disk.ReadFile)
		if err != nil && err.Error() != want || err == nil && l.File() != want {
			t.Errorf("%q: %v, %v", name, l, err)
		}
	}
}

func TestFileHidesLesson(t *testing.T) {
	builtIn := fstest.MapFS{"alpha.kv": {Data: []byte("# Lesson 1: A")}, "business/beta.kv": {}}
	for _, name := range []string{"a.kv", "1.kv", "alpha.kv", "beta.kv"} {
		disk := fstest.MapFS{name: {Data: []byte("own")}}
		if l, err := Open(builtIn, name, disk.ReadFile); err != nil || string(l.Source) != "own" {
			t.Errorf("%s with the file: %v, %v", name, l, err)
		}
		if _, err := Open(builtIn, name, fstest.MapFS{}.ReadFile); err != nil {
			t.Errorf("%s without the file: %v", name, err)
		}
	}
}
