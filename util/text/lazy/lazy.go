// Package lazy defers the construction of package-level values until their first use, so that a
// short run does not pay for the features that it never touches.
package lazy

import (
	"regexp"
	"sync"
)

// Regexp returns a function that compiles pattern on its first call, and panics if it is invalid.
// It is not inlined; see "Compile time" in contributing.md.
//
//go:noinline
func Regexp(pattern string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })
}
