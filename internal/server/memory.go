package server

import (
	"cmp"
	"errors"
	"math"
	"runtime/debug"
	"strconv"
	"strings"
	"unicode"

	"conclave/internal/sql/memory"
	"conclave/repl"
)

// defaultMemory is the default of --memory.
const defaultMemory = 1 << 30

var unitShifts = map[string]int{"": 0, "K": 10, "M": 20, "G": 30, "T": 40}

// ParseSize parses the value of --memory. As in PostgreSQL, the units are multiples of 1024.
func ParseSize(text string) (int64, error) {
	number := strings.TrimRightFunc(text, unicode.IsLetter)
	unit := strings.TrimSuffix(strings.TrimSuffix(strings.ToUpper(text[len(number):]), "B"), "I")
	shift, isUnit := unitShifts[unit]
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	n = math.Ldexp(n, shift)
	isInRange := n >= 1<<20 && n < 1<<60
	if err != nil || !isUnit || !isInRange {
		return 0, errors.New("takes a size of at least 1MB, such as 512MB or 2GB")
	}
	return int64(n), nil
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
