package access

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// Linux keeps ACLs in extended attributes; see xattr(7) and acl(5).
const (
	posixACL = "system.posix_acl_access"
	nfs4ACL  = "system.nfs4_acl"
	// maxAttributeSize limits both a value and the list of names.
	maxAttributeSize = 64 << 10
)

// attributesOf returns the extended attributes of a file, except those that vouch for its contents.
func attributesOf(path string) (map[string][]byte, error) {
	buffer := make([]byte, maxAttributeSize)
	n, err := unix.Listxattr(path, buffer)
	if errors.Is(err, errors.ErrUnsupported) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	attributes := map[string][]byte{}
	for name := range strings.SplitSeq(string(buffer[:n]), "\x00") {
		switch name {
		case "", "security.capability", "security.ima", "security.evm":
			continue
		}
		size, err := unix.Getxattr(path, name, buffer)
		if err == nil {
			attributes[name] = bytes.Clone(buffer[:size])
		} else if !errors.Is(err, unix.ENODATA) {
			return nil, err
		}
	}
	return attributes, nil
}

// copyACL gives f the extended attributes of the file at path. It removes an ACL that f has
// inherited from its directory.
func copyACL(f *os.File, path string) error {
	want, err := attributesOf(path)
	if err != nil {
		return err
	}
	have, err := attributesOf(f.Name())
	if err != nil {
		return err
	}
	if have[posixACL] != nil && want[posixACL] == nil {
		if err := unix.Fremovexattr(int(f.Fd()), posixACL); err != nil {
			return err
		}
	}
	// The names are sorted in reverse, because an ACL can take away the right to set "user.*".
	names := slices.Sorted(maps.Keys(want))
	for _, name := range slices.Backward(names) {
		if value, exists := have[name]; exists && bytes.Equal(value, want[name]) {
			continue
		}
		if err := unix.Fsetxattr(int(f.Fd()), name, want[name], 0); err != nil {
			return err
		}
	}
	return nil
}

// hasACL reports whether a file may have an ACL.
func hasACL(path string) bool {
	attributes, err := attributesOf(path)
	return err != nil || attributes[posixACL] != nil || attributes[nfs4ACL] != nil
}

// The attribute of a POSIX ACL has a version of four bytes, and then the entries in the order of
// their tags. An entry has a tag (2 bytes), permissions (2) and an ID (4), all little-endian.
const (
	aclVersion    = 2
	aclHeaderSize = 4
	aclEntrySize  = 8

	tagOwner       = 0x01
	tagUser        = 0x02
	tagOwningGroup = 0x04
	tagGroup       = 0x08
	tagMask        = 0x10
	tagOther       = 0x20

	readWrite = 6
	allRights = 7
)

// grantee is the subject of an ACL's entry. Only tagUser and tagGroup have an ID.
type grantee struct {
	tag uint16
	id  uint32
}

// acl holds the effective permissions of each grantee, and so has no mask.
type acl map[grantee]uint16

// aclOf returns the ACL of a file with a mode and an attribute, which may be nil.
func aclOf(mode fs.FileMode, attribute []byte) acl {
	groupBits := uint16(mode >> 3 & allRights) // the mask, if there is an attribute
	a := acl{
		{tag: tagOwner}:       uint16(mode >> 6 & allRights),
		{tag: tagOwningGroup}: groupBits,
		{tag: tagOther}:       uint16(mode & allRights),
	}
	if groupBits == 0 {
		return a // Linux ignores the entries
	}
	order := binary.LittleEndian
	for at := aclHeaderSize; at+aclEntrySize <= len(attribute); at += aclEntrySize {
		tag, rights := order.Uint16(attribute[at:]), order.Uint16(attribute[at+2:])&groupBits
		switch tag {
		case tagUser, tagGroup:
			a[grantee{tag, order.Uint32(attribute[at+4:])}] = rights
		case tagOwningGroup:
			a[grantee{tag: tag}] = rights
		}
	}
	return a
}

// transfer rewrites a for a file with other owners. The new owner can read and write.
func (a acl) transfer(from, to owners) {
	owner, owningGroup := grantee{tag: tagOwner}, grantee{tag: tagOwningGroup}
	if from.user != to.user {
		a[grantee{tagUser, from.user}] = a[owner]
		a[owner] = readWrite
	}
	if from.group == to.group {
		return
	}
	a[grantee{tagGroup, from.group}] |= a[owningGroup]
	// A user has the rights of all matching groups, so the new group must not add to those of any.
	least := a[grantee{tag: tagOther}]
	for g, rights := range a {
		if g.tag == tagGroup {
			least &= rights
		}
	}
	a[owningGroup] = least
}

// encode returns the attribute of a, with a mask that takes nothing away.
func (a acl) encode() []byte {
	grantees := []grantee{{tag: tagMask}}
	mask := a[grantee{tag: tagOther}] // with an empty mask, a group without rights would get these
	for g, rights := range a {
		grantees = append(grantees, g)
		if g.tag != tagOwner {
			mask |= rights
		}
	}
	slices.SortFunc(grantees, func(g, h grantee) int {
		return cmp.Or(cmp.Compare(g.tag, h.tag), cmp.Compare(g.id, h.id))
	})
	order := binary.LittleEndian
	attribute := order.AppendUint32(nil, aclVersion)
	for _, g := range grantees {
		rights := a[g]
		if g.tag == tagMask {
			rights = mask
		}
		attribute = order.AppendUint16(attribute, g.tag)
		attribute = order.AppendUint16(attribute, rights)
		attribute = order.AppendUint32(attribute, g.id)
	}
	return attribute
}

// setEquivalentACL gives f, which has other owners, an ACL with the access of the file old at path.
func setEquivalentACL(f *os.File, have owners, path string, old fs.FileInfo) error {
	attributes, err := attributesOf(path)
	if err != nil {
		return err
	}
	a := aclOf(old.Mode(), attributes[posixACL])
	a.transfer(ownersOf(old), have)
	return unix.Fsetxattr(int(f.Fd()), posixACL, a.encode(), 0)
}

// removeInheritedACL does nothing, because the mode 0600 masks every entry of a POSIX ACL.
func removeInheritedACL(*os.File, string) error { return nil }
