// Package bytesize parses the sizes that the flag --memory takes.
package bytesize

import (
	"strconv"
	"strings"
	"unicode"
)

// The units are multiples of 1024, as in PostgreSQL.
const (
	KB = 1 << 10
	MB = 1 << 20
	GB = 1 << 30
	TB = 1 << 40
)

var units = map[string]float64{"": 1, "K": KB, "M": MB, "G": GB, "T": TB}

// Parse returns the bytes of a positive size such as "500MB", "4g" or "1.5 GiB". A number without a
// unit counts megabytes.
func Parse(text string) (bytes int64, ok bool) {
	number := strings.TrimRightFunc(text, unicode.IsLetter)
	unit := float64(MB)
	if name := strings.ToUpper(text[len(number):]); name != "" {
		unit = units[strings.TrimSuffix(strings.TrimSuffix(name, "B"), "I")]
	}
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	size := n * unit
	if isInRange := size >= 1 && size < 1<<60; err != nil || !isInRange {
		return 0, false
	}
	return int64(size), true
}
