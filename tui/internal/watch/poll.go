// Package watch follows the edits of a script, for `conclave dash --watch`.
//
//	files ── Poller ──▸ Read ──▸ Version ──▸ a new driver, which seeks to Bookmark.Find
//
// A Poller notices a save. A Version is the script as it was saved, with the files that it reads. A
// Bookmark finds the user's place in a later version.
package watch

import (
	"io/fs"
	"maps"
	"os"
	"time"
)

// Poller notices that files have been saved. It compares their metadata, because a subscription to the
// system's notifications ends when an editor saves by renaming.
type Poller struct {
	// Paths are the files to look at.
	Paths []string

	// previous is the result of the latest look, and reported is that of the latest report of a change.
	previous, reported map[string]stamp
}

// stamp is the metadata of a file. It is zero if the file is missing.
type stamp struct {
	info fs.FileInfo
	// isRecent means that another save could still get the same modification time. The file is thus read
	// once more when that time has passed.
	isRecent bool
}

func (s stamp) equal(other stamp) bool {
	a, b := s.info, other.info
	if a == nil || b == nil {
		return a == b
	}
	hasSameMetadata := a.Size() == b.Size() && a.ModTime().Equal(b.ModTime()) && a.Mode() == b.Mode()
	return hasSameMetadata && os.SameFile(a, b) && s.isRecent == other.isRecent
}

// coarsestTimestamp is the resolution of modification times on FAT, which USB sticks often have.
const coarsestTimestamp = 2 * time.Second

// Look reports whether the files must be read: they have changed since the last report, and this look agrees
// with the previous one, so no editor seems to be in the middle of a save.
func (p *Poller) Look(now time.Time) bool {
	stamps := map[string]stamp{}
	for _, path := range p.Paths {
		stamps[path] = stampOf(path, now)
	}
	isStable := maps.EqualFunc(stamps, p.previous, stamp.equal)
	p.previous = stamps
	if !isStable || maps.EqualFunc(stamps, p.reported, stamp.equal) {
		return false
	}
	p.reported = stamps
	return true
}

func stampOf(path string, now time.Time) stamp {
	info, err := os.Stat(path)
	if err != nil {
		return stamp{}
	}
	// On Windows, the first comparison loads the identity of the file that has the path at that time.
	os.SameFile(info, info)
	return stamp{info: info, isRecent: now.Sub(info.ModTime()).Abs() < coarsestTimestamp}
}
