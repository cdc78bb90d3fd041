package view

import "slices"

// RangeOf returns the range that contains key. ranges are all ranges of a cluster, in key order.
func RangeOf(ranges []Range, key string) Range {
	return ranges[slices.IndexFunc(ranges, func(r Range) bool {
		return r.To == "" || key < r.To
	})]
}
