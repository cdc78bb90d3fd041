package explore

import (
	"errors"

	"conclave/util/text/bytesize"
	"conclave/util/text/phrase"
)

// Size is an amount of memory in bytes. As a flag it is written 500MB or 4GB.
type Size int64

const (
	megabyte Size = 1 << 20
	// workerBytes estimates the memory of a worker's cluster and garbage. The rest of the program takes twice that.
	workerBytes = 16 * megabyte
)

// Estimated bytes per stored item, including spare slice capacity.
const (
	stateBytes      = 150 // its tree node, fingerprint and path count
	edgeBytes       = 20
	transitionBytes = 48
)

// memory estimates the memory used by the stored states. It is computed instead of measured, so
// that a search stops at the same state on every machine.
func (s *search) memory() Size {
	return Size(len(s.states))*stateBytes + Size(len(s.edges))*edgeBytes +
		Size(len(s.independent))*transitionBytes
}

// Set parses a size. K, KB and KiB all mean 1,024 bytes, and a bare number means megabytes.
func (size *Size) Set(text string) error {
	n, ok := bytesize.Parse(text)
	if !ok || n < bytesize.KB {
		return errors.New("a size such as 500MB or 4GB")
	}
	*size = Size(n)
	return nil
}

// String returns the size with its unit.
func (size Size) String() string {
	if size < megabyte {
		return phrase.Number(int(size>>10)) + " KB"
	}
	return phrase.Number(int(size/megabyte)) + " MB"
}
