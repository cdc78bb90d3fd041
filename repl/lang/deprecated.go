package lang

import "slices"

// Names of an earlier release that have moved. See "Upgrading" in docs/reference/go.md.

// Deprecated: use the Group of [RowOf].
func GroupOf(s Stmt) Group { return RowOf(s).Group }

// Deprecated: use [Row.Options].
func Options(keyword string) []string {
	rows := Rows()
	isKeyword := func(r *Row) bool { return r.Word == keyword || r.Also == keyword }
	if i := slices.IndexFunc(rows, isKeyword); i >= 0 {
		return rows[i].Options()
	}
	return nil
}

// Deprecated: use [Inspects].
const Looks = Inspects

// Deprecated: use [Transactional].
const Works = Transactional

// Point is a crash point: a protocol step at which KILL can crash a node or BREAK can pause.
//
// Deprecated: no function returns a Point. Use [Points] and [Help].
type Point struct {
	Name    string
	Durable string // what is durable at this point
	Heard   string // what the client has received
}
