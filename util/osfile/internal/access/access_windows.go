package access

import (
	"errors"
	"io/fs"
	"os"

	"golang.org/x/sys/windows"
)

const (
	ownersPart = windows.OWNER_SECURITY_INFORMATION | windows.GROUP_SECURITY_INFORMATION
	aclPart    = windows.DACL_SECURITY_INFORMATION
)

// copyOwner does nothing, because the owner is a part of the security descriptor, like the ACL.
func copyOwner(*os.File, fs.FileInfo) error { return nil }

func copyACL(f *os.File, path string) error { return copySecurity(f.Name(), path, ownersPart|aclPart) }

// approximate copies the ACL without the owner. An ACL names all who have access. After an
// error, f still has the ACL of its folder, which may admit more users.
func approximate(f *os.File, path string) error {
	if err := copySecurity(f.Name(), path, aclPart); err != nil {
		return &fs.PathError{Op: "copy ACL", Path: path, Err: err}
	}
	return nil
}

// copySecurity copies parts of a security descriptor, unless they are equal or the file system has none.
func copySecurity(to, from string, parts windows.SECURITY_INFORMATION) error {
	want, err := windows.GetNamedSecurityInfo(from, windows.SE_FILE_OBJECT, parts)
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, windows.ERROR_INVALID_FUNCTION) {
		return nil
	} else if err != nil || want == nil {
		return err
	}
	have, err := windows.GetNamedSecurityInfo(to, windows.SE_FILE_OBJECT, parts)
	if err == nil && have != nil && have.String() == want.String() {
		return nil
	}
	control, _, err := want.Control()
	if err != nil {
		return err
	}
	if control&windows.SE_DACL_PROTECTED != 0 { // it inherits nothing from its directory
		parts |= windows.PROTECTED_DACL_SECURITY_INFORMATION
	} else {
		parts |= windows.UNPROTECTED_DACL_SECURITY_INFORMATION
	}
	// An absent part is nil.
	owner, _, _ := want.Owner()
	group, _, _ := want.Group()
	acl, _, _ := want.DACL()
	return windows.SetNamedSecurityInfo(to, windows.SE_FILE_OBJECT, parts, owner, group, acl, nil)
}
