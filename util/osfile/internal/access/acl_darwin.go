package access

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"
	"math"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// copyACL fails if either file has an ACL. The ACLs of macOS are detected, and not copied.
func copyACL(f *os.File, path string) error {
	if hasACL(path) || hasACL(f.Name()) {
		return errors.ErrUnsupported
	}
	return nil
}

// hasACL reports whether a file may have an ACL.
func hasACL(path string) bool {
	acl, err := aclOf(path)
	return err != nil || len(acl) > 0
}

// aclAttribute selects the ACL in getattrlist(2) and setattrlist(2).
var aclAttribute = unix.Attrlist{
	Bitmapcount: unix.ATTR_BIT_MAP_COUNT, Commonattr: unix.ATTR_CMN_EXTENDED_SECURITY,
}

// attrReference is attrreference_t. Offset counts from the start of the reference.
type attrReference struct{ Offset, Length uint32 }

// fileSecurity is struct kauth_filesec of <sys/kauth.h>, without the entries that follow it.
type fileSecurity struct {
	Magic             uint32
	Owner, Group      [16]byte
	NumEntries, Flags uint32
}

const (
	fileSecurityMagic = 0x012cc16d     // KAUTH_FILESEC_MAGIC
	noACL             = math.MaxUint32 // KAUTH_FILESEC_NOACL
)

// aclOf returns the encoded ACL of a file, which is empty if the file has none.
func aclOf(path string) ([]byte, error) {
	name, err := syscall.BytePtrFromString(path)
	if err != nil {
		return nil, err
	}
	var reply struct {
		size      uint32
		reference attrReference
		acl       [4096]byte // for the maximum of 128 entries
	}
	_, _, errno := syscall.Syscall6(syscall.SYS_GETATTRLIST, uintptr(unsafe.Pointer(name)),
		uintptr(unsafe.Pointer(&aclAttribute)), uintptr(unsafe.Pointer(&reply)),
		unsafe.Sizeof(reply), 0, 0)
	switch errno {
	case 0:
		return reply.acl[:min(int(reply.reference.Length), len(reply.acl))], nil
	// The file system has no ACLs.
	case syscall.EINVAL, syscall.ENOTSUP:
		return nil, nil
	}
	return nil, errno
}

// removeInheritedACL removes the ACL that f has inherited from its folder, unless the file at path
// has an equal one. On macOS, an ACL grants access whatever the mode is.
func removeInheritedACL(f *os.File, path string) error {
	inherited, err := aclOf(f.Name())
	if err != nil || len(inherited) == 0 {
		return err
	}
	if want, err := aclOf(path); err == nil && bytes.Equal(inherited, want) {
		return nil
	}
	var value struct {
		Reference attrReference
		Security  fileSecurity
	}
	value.Reference.Offset = uint32(binary.Size(value.Reference))
	value.Reference.Length = uint32(binary.Size(value.Security))
	value.Security = fileSecurity{Magic: fileSecurityMagic, NumEntries: noACL}
	encoded, err := binary.Append(nil, binary.NativeEndian, value)
	if err != nil {
		return err
	}
	return unix.Setattrlist(f.Name(), &aclAttribute, encoded, unix.FSOPT_NOFOLLOW)
}

func setEquivalentACL(*os.File, owners, string, fs.FileInfo) error { return errors.ErrUnsupported }
