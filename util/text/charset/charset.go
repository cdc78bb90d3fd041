//go:build !js

package charset

import (
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
)

// Get returns the encoding with the given label, or an error if there is none.
func Get(label string) (encoding.Encoding, error) { return htmlindex.Get(label) }
