package userfile_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"conclave/util/osfile/userfile"
	"conclave/util/testutil/testsize"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The samples are the data folders that the engine keeps of each format.
func TestDataFolderIsRefused(t *testing.T) {
	for _, sample := range []string{"format1/replicas1", "format2/replicas3", "journal"} {
		t.Run(sample, func(t *testing.T) {
			dir := t.TempDir()
			must(t, os.CopyFS(filepath.Join(dir, "db"), os.DirFS("../../../engine/testdata/"+sample)))
			t.Chdir(dir)
			checkDataFolder(t)
		})
	}
}

func checkDataFolder(t *testing.T) {
	refused := []string{
		"db/manifest", "db/manifest.tmp", "db/journal", "db/lock", "db/n1/log", "db/n1/log.tmp", "db/n2/checkpoint",
		"db/n1/checkpoint.tmp", "db/n9", "db/n9/log", "db/journal/x/y", "db/n1/../journal", "./db//n1/./log",
	}
	must(t, os.Link("db/n1/log", "hard"))
	refused = append(refused, "hard")
	if testsize.TrySymlink(t, "db/n1", "node") {
		must(t, os.Symlink("db/journal.tmp", "dangling"))
		must(t, os.Symlink("dangling", "chain"))
		refused = append(refused, "node/log", "node/checkpoint.tmp", "node/../journal.tmp", "dangling", "chain")
	}
	for _, path := range refused {
		_, err := userfile.Write(userfile.File{Path: path, Data: []byte("x")})
		if !errors.Is(err, userfile.ErrDataFile) || !errors.Is(userfile.Create(path, nil), userfile.ErrDataFile) {
			t.Errorf("writing %s: %v", path, err)
		}
		if userfile.CheckOutput("-o", path) == nil {
			t.Errorf("-o %s is accepted", path)
		}
	}
	must(t, os.MkdirAll("other/n1", 0o777))
	for _, path := range []string{"db/a.txt", "db/log", "db/n1/a.txt", "log", "other/manifest", "other/n1/log", "other/journal"} {
		if _, err := userfile.Write(userfile.File{Path: path, Data: []byte("conclave data")}); err != nil {
			t.Error(err)
		}
	}
	must(t, os.Remove("db/manifest"))
	if !userfile.IsDataFile("db/manifest") {
		t.Error("a folder without its manifest is not recognized")
	}
}

func TestBackupOfALinkIsBesideItsTarget(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.Mkdir("private", 0o700))
	must(t, os.WriteFile("private/r.csv", []byte("old"), 0o644))
	must(t, os.WriteFile("link.1-before-a.bak", nil, 0o644))
	if !testsize.TrySymlink(t, "private/r.csv", "link") {
		return
	}
	backup, err := userfile.Write(userfile.File{Path: "link", Data: []byte("new"), BackupLabel: "b"})
	if want := filepath.FromSlash("private/r.csv.2-before-b.bak"); backup != want || len(userfile.Backups("link")) != 2 {
		t.Errorf("the backup is %s (%v), of %v", backup, err, userfile.Backups("link"))
	}
}

func TestOldContentsAreBackedUp(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("f", []byte("old"), 0o640))
	backup, err := userfile.Write(userfile.File{Path: "f", Data: []byte("new")})
	must(t, err)
	for path, want := range map[string]string{"f": "new", backup: "old"} {
		if got, err := os.ReadFile(path); string(got) != want {
			t.Errorf("%s holds %q (%v)", path, got, err)
		}
	}
}

// A file of another owner is overwritten in place, and its hard links with it.
func TestHardLinkIsNoBackup(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("x.kv", []byte("old"), 0o666))
	must(t, os.Link("x.kv", "x.kv.1.bak"))
	backup, err := userfile.Write(userfile.File{Path: "x.kv", Data: []byte("new")})
	must(t, err)
	if kept, _ := os.ReadFile(backup); backup != "x.kv.2.bak" || string(kept) != "old" {
		t.Errorf("the backup is %s, with %q", backup, kept)
	}
}
