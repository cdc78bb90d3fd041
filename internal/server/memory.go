package server

import (
	"cmp"
	"errors"
	"strconv"
	"strings"
	"sync"

	"conclave/sql/memory"
	"conclave/util/gctuning"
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

// newBudget returns the memory budget. While much of it is in use, garbage is collected early.
func newBudget(size int64) *memory.Budget {
	budget := memory.NewBudget(cmp.Or(size, defaultMemory))
	var mu sync.Mutex // each connection has its own goroutine
	endPressure := func() {}
	budget.OnPressure = func(isHigh bool) {
		mu.Lock()
		defer mu.Unlock()
		endPressure()
		endPressure = func() {}
		if isHigh {
			endPressure = gctuning.Use(gctuning.ServerUnderPressure)
		}
	}
	return budget
}
