package class

import (
	"io"
	"os"
	"path/filepath"
	"slices"
)

// Only its contents show whether an archive is a student's or a section's. So each archive is first listed with
// a student's allowance, which keeps one upload from using up that of the class. An archive that exceeds it is
// then listed again with a section's allowance, and that listing counts if it shows a section.

// relistSections lists the large sections below a folder again. depth is the number of archives that the
// folder's entries are in, and left is the allowance of the innermost of them, or nil.
func (f *finder) relistSections(folder *entry, depth int, left *allowance) {
	for _, e := range folder.sorted() {
		if e.isFile() || !slices.ContainsFunc(e.leaves(), (*entry).exceedsAllowance) {
			continue
		}
		_, isLabelled := f.labelOf(e, prefixRules)
		if isLabelled || e.isRepository || f.isListed(plainLabel(e).name) {
			continue
		}
		if e.isArchive {
			f.relistSection(e, depth+1, sectionAllowance(left))
		} else {
			f.relistSections(e, depth, left)
		}
	}
}

func (e *entry) exceedsAllowance() bool { return e.err == errTooManyFiles || e.err == errTooLarge }

// relistSection lists the archive e again, and replaces e if it is a section.
func (f *finder) relistSection(e *entry, depth int, left *allowance) {
	section := &entry{path: e.path, name: e.name, children: map[string]*entry{}, isArchive: true}
	a, err := f.reader.openLarge(e.path, left)
	if err == nil {
		err = f.addMembers(section, a, depth, left)
	}
	if err != nil {
		if e.err != nil { // otherwise the first listing has found some files
			e.err = err
		}
		return
	}
	f.relistSections(section, depth, left)
	holdsListedStudents, _ := f.askRoster(section)
	if holdsListedStudents || f.isExport(section) || f.mayBeSection(section) {
		*e = *section
	}
}

// openLarge is open for an archive that may be too large for memory. If it is inside another archive, it is
// charged to left, and copied to a temporary file, which lasts until Close.
func (r *Reader) openLarge(file string, left *allowance) (*archive, error) {
	outer, name, err := r.locate(file)
	if err != nil {
		return nil, err
	}
	if outer == nil || outer.members[name].UncompressedSize64 <= maxMemberBytes {
		return r.open(file, outer, name)
	}
	if err := left.charge(0, outer.members[name].UncompressedSize64); err != nil {
		return nil, err
	}
	member, err := outer.open(name)
	if err != nil {
		return nil, err
	}
	defer member.Close()
	temporary, err := os.CreateTemp("", "conclave-section-")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(temporary.Name()) // an interrupt then leaves no file; on Windows, only Close can remove it
	r.temporaries = append(r.temporaries, temporary)
	size, err := io.Copy(temporary, member)
	if err != nil {
		return nil, err
	}
	a, err := newArchive(temporary, size, r.Encoding)
	if err != nil {
		return nil, err
	}
	a.isPinned = true
	r.remember(filepath.Clean(file), a)
	return a, nil
}
