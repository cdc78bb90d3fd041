package asyncsync

import (
	"os"
	"path/filepath"
	"sync"
	"testing"
)

func TestFdatasync(t *testing.T) {
	isEnabled := Enable()
	var all sync.WaitGroup
	dir := t.TempDir()
	for i := range 100 { // more than can be in flight
		all.Go(func() {
			f, err := os.Create(filepath.Join(dir, string(rune('0'+i/10))+string(rune('0'+i%10))))
			if err == nil {
				defer f.Close()
				_, err = f.WriteString("record")
			}
			if err != nil {
				t.Error(err)
			} else if isDone, err := Fdatasync(f.Fd()); isDone != isEnabled || err != nil {
				t.Errorf("done: %t, enabled: %t, error: %v", isDone, isEnabled, err)
			}
		})
	}
	all.Wait()

	// What cannot be synced is left to the system call, which has the error.
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	if isDone, err := Fdatasync(w.Fd()); isDone && err == nil {
		t.Error("a pipe has been synced")
	}
}
