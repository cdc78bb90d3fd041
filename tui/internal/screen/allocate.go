package screen

import (
	"math"
	"slices"
)

// This file has the one rule by which rows are divided: among the regions of the screen, and among
// the entries in a part of a card.

// unlimited is a width or a height that holds anything.
const unlimited = math.MaxInt

// request asks for a height at which a region shows one more fact of the given level.
type request struct {
	level level
	rows  int // the whole height, and not the increase
}

// claim lists the heights that a region can use, in any order.
type claim []request

// anyHeightUpTo returns the claim of a region that has a use for each further row.
func anyHeightUpTo(l level, maxRows int) claim {
	c := make(claim, 0, max(maxRows, 0))
	for rows := 1; rows <= maxRows; rows++ {
		c = append(c, request{l, rows})
	}
	return c
}

// claim returns a request for each height, at the first level that needs it.
func (heights levelRows) claim() (c claim) {
	for l, maxRows := range heights {
		for rows := len(c) + 1; rows <= maxRows; rows++ {
			c = append(c, request{level(l), rows})
		}
	}
	return c
}

// rowsAt returns the height that satisfies all requests up to level l.
func (c claim) rowsAt(l level) (rows int) {
	for _, r := range c {
		if r.level <= l {
			rows = max(rows, r.rows)
		}
	}
	return rows
}

// within returns the requests for at most the given rows.
func (c claim) within(rows int) claim {
	return slices.DeleteFunc(slices.Clone(c), func(r request) bool { return r.rows > rows })
}

// next returns the least height above rows that is requested at level l, if there is one.
func (c claim) next(l level, rows int) (height int, ok bool) {
	height = unlimited
	for _, r := range c {
		if r.level == l && r.rows > rows {
			height = min(height, r.rows)
		}
	}
	return height, height != unlimited
}

// allocation is the result of allocate.
type allocation struct {
	rows   []int // of each claim
	used   int   // their sum
	free   int   // the rows that no claim could use
	totals claim // the rows in use after each grant; it is the claim of all the regions as one
}

// allocate divides h rows among the claims, level by level. Within a level, the claims take turns
// in the given order, one request at a time. A request is granted whole or not at all.
func allocate(h int, claims []claim) allocation {
	a := newAllocation(h, len(claims))
	a.grant(claims, levelPadding)
	return a
}

func newAllocation(h, numClaims int) allocation {
	return allocation{rows: make([]int, numClaims), free: h}
}

// grant gives free rows to the requests up to level last. A later call may have other claims of
// the same regions, and takes no row away.
func (a *allocation) grant(claims []claim, last level) {
	for l := levelMinimum; l <= last && a.free > 0; l++ {
		for hasGranted := true; hasGranted; {
			hasGranted = false
			for i, c := range claims {
				rows, ok := c.next(l, a.rows[i])
				added := rows - a.rows[i]
				if !ok || added > a.free {
					continue
				}
				a.free -= added
				a.used += added
				a.rows[i] = rows
				a.totals = append(a.totals, request{l, a.used})
				hasGranted = true
			}
		}
	}
}
