package server

import (
	"cmp"
	"errors"
	"runtime/debug"
	"strconv"
	"strings"

	"conclave/repl"
	"conclave/sql/memory"
	"conclave/util/text/bytesize"
)

// defaultMemory is the default of --memory.
const defaultMemory = 1 << 30

// ParseSize parses the value of --memory. A number without a unit that would be a terabyte or more
// counts bytes.
func ParseSize(text string) (int64, error) {
	if n, err := strconv.ParseFloat(strings.TrimSpace(text), 64); err == nil && n >= bytesize.MB {
		text += "B"
	}
	size, ok := bytesize.Parse(text)
	if !ok || size < bytesize.MB {
		return 0, errors.New("takes a size of at least 1MB, such as 512MB or 2GB")
	}
	return size, nil
}

// newBudget returns the memory budget. While much of it is in use, garbage is collected early, or
// it would take as much again.
func newBudget(o *repl.Options, size int64) *memory.Budget {
	budget := memory.NewBudget(cmp.Or(size, defaultMemory))
	if _, isSet := o.LookupEnv("GOGC"); !isSet {
		budget.OnPressure = func(isHigh bool) {
			if isHigh {
				debug.SetGCPercent(25)
			} else {
				debug.SetGCPercent(100)
			}
		}
	}
	return budget
}
