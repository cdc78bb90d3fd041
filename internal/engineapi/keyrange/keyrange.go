// Package keyrange finds the range of a key.
package keyrange

import (
	"slices"

	"conclave/engine"
)

// Of returns the range that contains key. ranges are all ranges of a cluster, in key order.
func Of(ranges []engine.RangeView, key string) engine.RangeView {
	return ranges[slices.IndexFunc(ranges, func(r engine.RangeView) bool {
		return r.To == "" || key < r.To
	})]
}
