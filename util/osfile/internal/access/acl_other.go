//go:build unix && !linux && !darwin

package access

import (
	"errors"
	"io/fs"
	"os"
)

// The ACLs of other Unix systems are not supported.

func copyACL(*os.File, string) error { return nil }

func hasACL(string) bool { return false }

func setEquivalentACL(*os.File, owners, string, fs.FileInfo) error { return errors.ErrUnsupported }

func removeInheritedACL(*os.File, string) error { return nil }
