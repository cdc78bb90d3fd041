package userfile

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"conclave/util/text/lazy"
)

// Package datadir of the engine specifies the names and the headers of a data folder's files.
var (
	topLevelName = lazy.Regexp(`(?i)^((manifest|journal|lock)(\.tmp)?|n\d+|database-names\.json)$`)
	nodeFileName = lazy.Regexp(`(?i)^(log|checkpoint)(\.tmp)?$`)
	// dataHeader matches the start of a manifest, of a log or checkpoint, and of a journal.
	dataHeader = lazy.Regexp(`(?s)^(conclave data format \d|conclav[e2].\x00\x00\x00|conclavj)`)
)

// ErrDataFile is the error for a path that IsDataFile reports.
var ErrDataFile = errors.New("it belongs to a data folder")

// IsDataFile reports whether path leads to a file that a cluster keeps, or may create, in any data
// folder, or whether creating its directories would take the name of such a file.
func IsDataFile(path string) bool {
	if hasDataHeader(path) { // under any name, such as a hard link
		return true
	}
	const maxLinks = 255
	for range maxLinks {
		// The path is not cleaned, because dir/.. depends on what dir links to.
		dir, name := filepath.Split(strings.TrimRight(filepath.FromSlash(path), string(filepath.Separator)))
		if isReservedName(dir, name) {
			return true
		}
		if !isDir(dir+".") && len(dir) < len(path) {
			path = dir
			continue
		}
		target, err := os.Readlink(dir + name) // it need not exist
		if err != nil {
			break
		}
		path = target
		if !filepath.IsAbs(target) {
			path = dir + target
		}
	}
	return false
}

// isReservedName reports whether a data folder uses a name in dir, which is "" or ends in a separator.
func isReservedName(dir, name string) bool {
	if topLevelName().MatchString(name) {
		return isDataFolder(dir)
	}
	if !nodeFileName().MatchString(name) {
		return false
	}
	// The directory of a node is recognized by its log or, if that is lost, by its place.
	realDir, _ := filepath.EvalSymlinks(dir + ".")
	realDir, _ = filepath.Abs(realDir)
	isNodeDir := topLevelName().MatchString(filepath.Base(realDir)) && isDataFolder(dir+"../")
	return isNodeDir || hasDataHeader(dir+"log")
}

// isDataFolder also recognizes a folder whose manifest is lost or damaged.
func isDataFolder(dir string) bool {
	return hasDataHeader(dir+"manifest") || hasDataHeader(dir+"n1/log")
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func hasDataHeader(path string) bool {
	return hasContents(path) && dataHeader().Match(headOf(path))
}
