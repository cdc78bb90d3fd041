package conn

import (
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// valueSize is the size of a types.Value in bytes.
const valueSize = 32

// SizeOf estimates the memory of some values.
func SizeOf(values []types.Value) int {
	size := valueSize * len(values)
	for i := range values {
		size += len(values[i].S)
	}
	return size
}

// holdResult charges for the rows of the latest statement, and for the buffer in which the largest
// is encoded, until ReleaseResult.
func (c *Conn) holdResult(rows []types.Row) *sqlerr.Error {
	total, largest := 0, 0
	for _, row := range rows {
		size := SizeOf(row)
		total, largest = total+size, max(largest, size)
	}
	// As text a value can be twice as long, and a growing buffer is copied.
	return c.Memory.Resize(&c.result, total+3*largest)
}

// ReleaseResult must be called when the latest result has been sent.
func (c *Conn) ReleaseResult() { c.Memory.Free(&c.result) }
