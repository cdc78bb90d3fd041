package session

import "slices"

// owners maps transaction IDs to the sessions that began them. It is run-length encoded and sorted
// by ID, because consecutive transactions usually belong to one session.
type owners []ownerRun

type ownerRun struct {
	from, to uint64
	name     string
}

// find returns the index of the run that contains txn, or the index at which to insert one.
func (o owners) find(txn uint64) (int, bool) {
	return slices.BinarySearchFunc(o, txn, func(s ownerRun, txn uint64) int {
		switch {
		case s.to < txn:
			return -1
		case s.from > txn:
			return 1
		}
		return 0
	})
}

// of returns the session that began txn, or "".
func (o owners) of(txn uint64) string {
	if i, found := o.find(txn); found {
		return o[i].name
	}
	return ""
}

// latest returns the highest ID, or 0.
func (o owners) latest() uint64 {
	if len(o) == 0 {
		return 0
	}
	return o[len(o)-1].to
}

// add records that the named session began txn.
func (o *owners) add(txn uint64, name string) {
	if n := len(*o); n > 0 && (*o)[n-1].to == txn-1 && (*o)[n-1].name == name {
		(*o)[n-1].to = txn // the common case
		return
	} else if n == 0 || (*o)[n-1].to < txn {
		*o = append(*o, ownerRun{txn, txn, name})
		return
	}
	if i, found := o.find(txn); !found {
		*o = slices.Insert(*o, i, ownerRun{txn, txn, name})
	}
}

// trim drops all but the last limit runs, once there are twice as many.
func (o *owners) trim(limit int) {
	if len(*o) >= 2*limit {
		*o = slices.Delete(*o, 0, len(*o)-limit)
	}
}
