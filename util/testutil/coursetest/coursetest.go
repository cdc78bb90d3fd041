// Package coursetest makes submissions for the tests of grading.
package coursetest

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// Zip returns an archive of the given names and contents, which alternate.
func Zip(t *testing.T, pairs ...string) string {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for pair := range slices.Chunk(pairs, 2) {
		f, err := w.Create(pair[0])
		if err == nil {
			_, err = f.Write([]byte(pair[1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// WriteFile writes a file with its folders, and returns its path.
func WriteFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return path
}

// Scripts implements class.Scripts by the names of files alone.
type Scripts struct{}

// Reject accepts .kv and .txt files.
func (s Scripts) Reject(path string) string {
	if s.IsPreferred(path) || filepath.Ext(path) == ".txt" {
		return ""
	}
	return "it is not a script"
}

// IsPreferred reports whether a file is a .kv file.
func (Scripts) IsPreferred(path string) bool { return filepath.Ext(path) == ".kv" }
