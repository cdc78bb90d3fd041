//go:build !unix && !windows

package access

import (
	"io/fs"
	"os"
)

// In a browser, files have neither owners nor ACLs.

func copyOwner(*os.File, fs.FileInfo) error { return nil }

func copyACL(*os.File, string) error { return nil }

func approximate(*os.File, string) error { return nil }
