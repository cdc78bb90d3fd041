package txns

import (
	"slices"

	"conclave/engine"
)

// installIndex finds the part of a history's version order that concerns a few transactions, so that checking
// all groups takes linear time.
type installIndex struct {
	installs []engine.Install
	// byVersion has the indexes of a version's installs, each with that of its predecessor on its node. The
	// predecessor keeps two versions from looking adjacent.
	byVersion map[version][]int
}

type version struct {
	key string
	txn uint64
}

func newInstallIndex(installs []engine.Install) *installIndex {
	x := &installIndex{installs, map[version][]int{}}
	latest := map[[2]string]int{} // by node and key
	for i, install := range installs {
		v, place := version{install.Key, install.Txn}, [2]string{install.Node, install.Key}
		if previous, has := latest[place]; has {
			x.byVersion[v] = append(x.byVersion[v], previous)
		}
		x.byVersion[v] = append(x.byVersion[v], i)
		latest[place] = i
	}
	return x
}

// of returns the installs of the versions that transactions have read or written, in order.
func (x *installIndex) of(txns []engine.HistoryTxn) (installs []engine.Install) {
	var indexes []int
	for _, t := range txns {
		for _, op := range t.Ops {
			indexes = append(indexes, x.byVersion[version{op.Key, t.ID}]...)
			indexes = append(indexes, x.byVersion[version{op.Key, op.From.Txn}]...)
			for _, item := range op.Found {
				indexes = append(indexes, x.byVersion[version{item.Key, item.Txn}]...)
			}
		}
	}
	slices.Sort(indexes)
	for _, i := range slices.Compact(indexes) {
		installs = append(installs, x.installs[i])
	}
	return installs
}
