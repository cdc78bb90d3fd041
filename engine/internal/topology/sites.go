package topology

import (
	"slices"
	"sort"

	"conclave/engine/internal/base"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/wal"
	"conclave/engine/tooling"
)

// firstSite is the node of the first site. n1 only coordinates.
const firstSite base.NodeID = 2

// Sites is the initial layout of a cluster of sites. A range starts at each item whose predecessor
// in key order is on another site, so A C | B has three ranges, two of them on n2.
type Sites struct {
	Keys      []string // of the items, in order
	Directory *ranges.Directory
	Records   []*wal.Committed // the initial values, one record for each range
}

// NewSites lays out items with distinct keys. There must be at least one.
func NewSites(items []tooling.SiteItem) *Sites {
	items = slices.Clone(items)
	sort.Slice(items, func(i, j int) bool { return items[i].Key < items[j].Key })
	s := new(Sites)
	var ordered []ranges.Descriptor
	for i, item := range items {
		if i == 0 || item.Site != items[i-1].Site {
			id := base.RangeID(len(ordered) + 1)
			d := ranges.Descriptor{ID: id, Epoch: 1, Node: firstSite + base.NodeID(item.Site)}
			if i > 0 {
				d.Span.Lo, ordered[len(ordered)-1].Span.Hi = item.Key, item.Key
			}
			ordered = append(ordered, d)
			s.Records = append(s.Records, &wal.Committed{
				Range: id, Txn: base.InitialTxn, CommitTS: base.InitialTS, Coordinator: 1, OnePhase: true,
			})
		}
		s.Keys = append(s.Keys, item.Key)
		if item.HasValue {
			rec := s.Records[len(s.Records)-1]
			rec.Writes = append(rec.Writes, base.Write{Key: item.Key, Value: base.Value{Data: item.Value}})
		}
	}
	s.Directory = ranges.Restore(ordered, base.RangeID(len(ordered)+1))
	s.Directory.FirstDataNode = firstSite
	return s
}
