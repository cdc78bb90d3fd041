package userfile

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"conclave/util/osfile/internal/access"
	"conclave/util/osfile/paths"
	"conclave/util/text/lazy"
)

// Backup is a copy of a file's earlier contents. It is named FILE.N.bak or FILE.N-before-LABEL.bak,
// where N counts the backups of the file. It has the file's access rights, and is beside the file
// itself, because the directory of a symbolic link may admit other users.
type Backup struct {
	Path   string
	Number int
	Label  string
}

var backupSuffix = lazy.Regexp(`^\.(\d{1,9})(?:-before-(.*))?\.bak$`)

// Backups returns the backups of a file. For a symbolic link, they include those under its own name.
func Backups(path string) []Backup {
	backups := backupsNamedAfter(path)
	if target := followLink(path); target != path {
		backups = append(backups, backupsNamedAfter(target)...)
	}
	return backups
}

func backupsNamedAfter(path string) (backups []Backup) {
	dir, name := filepath.Split(path)
	entries, _ := os.ReadDir(cmp.Or(dir, ".")) // backUp overwrites nothing in any case
	for _, e := range entries {
		suffix, isOfFile := strings.CutPrefix(e.Name(), name)
		if m := backupSuffix().FindStringSubmatch(suffix); isOfFile && m != nil {
			number, _ := strconv.Atoi(m[1])
			backups = append(backups, Backup{path + suffix, number, m[2]})
		}
	}
	return backups
}

var errBackupAccess = errors.New("its access rights cannot be copied to a backup")

// backUp returns the path of a copy of the file, whose checksum is sum. It reuses an equal backup
// without a label, so that a script that runs again and again does not fill its folder.
func backUp(path, label string, sum checksum) (string, error) {
	old, err := os.OpenFile(path, os.O_RDWR, 0) // a write-protected file will not be replaced
	if err != nil {
		return "", err
	}
	defer old.Close()
	info, err := old.Stat()
	if err != nil {
		return "", err
	}
	suffix := ".bak"
	if label != "" {
		suffix = "-before-" + label + suffix
	}
	last := 0
	for _, b := range Backups(path) {
		if label == "" && b.isCopyOf(info, sum) {
			return b.Path, nil
		}
		last = max(last, b.Number)
	}
	fill := func(f *os.File) error {
		if err := access.Match(f, path); err != nil {
			return fmt.Errorf("%w (%w); write to another name", errBackupAccess, paths.Cause(err))
		}
		_, err := io.Copy(f, old)
		return err
	}
	for number := last + 1; ; number++ { // another process may take a number first
		backup := fmt.Sprintf("%s.%d%s", followLink(path), number, suffix)
		err := create(backup, 0o600, fill)
		if err == nil {
			return backup, nil
		}
		if errors.Is(err, errBackupAccess) {
			return "", err
		}
		if !errors.Is(err, fs.ErrExist) {
			return "", fmt.Errorf("no backup can be written in its folder: %w", paths.Cause(err))
		}
	}
}

// isCopyOf reports whether the backup has the contents of a file, whose checksum is sum. A link to
// the file is no copy, because it changes when the file is overwritten in place.
func (b Backup) isCopyOf(file fs.FileInfo, sum checksum) bool {
	info, err := os.Lstat(b.Path)
	if err != nil || !info.Mode().IsRegular() {
		return false
	}
	if info.Size() != file.Size() || os.SameFile(info, file) {
		return false
	}
	own, err := checksumOf(b.Path)
	return err == nil && own == sum
}

type checksum = [sha256.Size]byte

func checksumOf(path string) (checksum, error) {
	f, err := os.Open(path)
	if err != nil {
		return checksum{}, err
	}
	defer f.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, f)
	return checksum(hash.Sum(nil)), err
}
