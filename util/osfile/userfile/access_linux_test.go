package userfile_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"conclave/util/osfile/userfile"
)

type user struct {
	id     int
	groups []int // the first is the primary one
}

// as calls f with the file permissions of u. They apply to one thread, which then ends.
func (u user) as(f func()) {
	done := make(chan bool)
	go func() {
		defer close(done)
		runtime.LockOSThread()
		if err := errors.Join(unix.Setgroups(u.groups), unix.Setfsgid(u.groups[0]), unix.Setfsuid(u.id)); err != nil {
			panic(err)
		}
		f()
	}()
	<-done
}

// rights returns what the kernel allows u to do with each file.
func (u user) rights(paths ...string) []string {
	rights := make([]string, len(paths))
	u.as(func() {
		for i, path := range paths {
			for j, flag := range []int{os.O_RDONLY, os.O_WRONLY} {
				if f, err := os.OpenFile(path, flag, 0); err == nil {
					f.Close()
					rights[i] += "rw"[j : j+1]
				}
			}
		}
	})
	return rights
}

const (
	owner, guest, stranger = 1001, 1002, 1003
	staff, tutors, users   = 2001, 2002, 2003
)

// aclOf returns the attribute of an ACL with entries for guest and tutors. A chmod sets its mask.
func aclOf(ofGuest, ofGroup, ofTutors int) []byte {
	attribute := binary.LittleEndian.AppendUint32(nil, 2)
	for _, e := range [][3]int{{1, 6}, {2, ofGuest, guest}, {4, ofGroup}, {8, ofTutors, tutors}, {16, 6}, {32, 0}} {
		attribute = binary.LittleEndian.AppendUint64(attribute, uint64(e[0])|uint64(e[1])<<16|uint64(e[2])<<32)
	}
	return attribute
}

func TestNobodyGainsOrLosesAccess(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.Chmod(".", 0o777))
	// Each new file inherits entries that the old one may lack.
	if os.Chown(".", owner, staff) != nil || unix.Setxattr(".", "system.posix_acl_default", aclOf(6, 6, 6), 0) != nil {
		t.Skip("needs root, and a file system with ACLs")
	}
	writers := []user{{0, []int{0}}}
	for _, id := range []int{owner, guest, stranger} {
		for _, groups := range [][]int{{users}, {staff}, {tutors}, {users, staff}, {users, tutors}} {
			writers = append(writers, user{id, groups})
		}
	}
	random, written := rand.New(rand.NewPCG(1, 1)), 0
	draw := func() int { return []int{0, 4, 6}[random.IntN(3)] }
	for i := range 80 {
		path, writer := fmt.Sprint("f", i), writers[i%len(writers)]
		must(t, os.WriteFile(path, []byte("old"), 0o600))
		must(t, os.Chown(path, owner, staff))
		must(t, unix.Removexattr(path, "system.posix_acl_access"))
		other := 0
		if random.IntN(2) == 0 {
			must(t, unix.Setxattr(path, "system.posix_acl_access", aclOf(draw(), draw(), draw()), 0))
		} else {
			other = draw()
		}
		must(t, os.Chmod(path, os.FileMode(0o600|max(draw(), other)<<3|other)))
		if writer.rights(path)[0] == "rw" {
			checkWrite(t, path, writer, writers[1:])
			written++
		}
	}
	if written < 30 {
		t.Errorf("only %d files were written", written)
	}
}

func checkWrite(t *testing.T, path string, writer user, everyone []user) {
	var before []string
	for _, u := range everyone {
		before = append(before, u.rights(path)[0])
	}
	var old, replaced unix.Stat_t
	must(t, unix.Stat(path, &old))
	var backup string
	var err error
	writer.as(func() { backup, err = userfile.Write(userfile.File{Path: path, Data: []byte("new")}) })
	must(t, errors.Join(err, unix.Stat(path, &replaced)))
	if replaced.Uid != old.Uid || replaced.Gid != old.Gid || replaced.Mode != old.Mode {
		t.Errorf("%v has changed %+v to %+v", writer, old, replaced)
	}
	if writer.id == 0 && replaced.Ino == old.Ino {
		t.Errorf("%s was not replaced atomically", path)
	}
	for i, u := range everyone {
		isWriterInOtherGroups := u.id == writer.id && fmt.Sprint(u) != fmt.Sprint(writer)
		if after := u.rights(path, backup); after[0] != before[i] || (after[1] != before[i] && !isWriterInOtherGroups) {
			t.Errorf("%s, mode %o, written by %v: %v had %q, and has %q", backup, old.Mode, writer, u, before[i], after)
		}
	}
}
