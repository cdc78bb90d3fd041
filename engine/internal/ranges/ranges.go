// Package ranges is the range directory: it maps keys to ranges, and each range to its node and
// epoch (rule X1).
//
//	         j            s
//	─────────┼────────────┼─────────
//	r1@n1    │  r2@n2     │  r3@n3
//
// Like the timestamp oracle, the directory is outside the simulated nodes unless it is placed on
// one. A sender looks up the destination here, or else in its cache (package routing). The
// directory changes only when a split is durable in the log of the splitting node, and when a range
// gets a new leader.
package ranges

import (
	"slices"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/protocol/nodename"
)

// Descriptor describes one range. Its epoch increases when the range is split.
type Descriptor struct {
	ID    base.RangeID
	Epoch base.Epoch
	Span  base.Span
	Node  base.NodeID
}

// Addr returns the range's address for messages.
func (d *Descriptor) Addr() base.Addr { return base.Addr{Range: d.ID, Epoch: d.Epoch} }

// Directory holds the ranges in key order. Every key is in exactly one range.
type Directory struct {
	Replicas      int             // replicas per range; Descriptor.Node is the last known leader
	LeaderChanges int             // number of times that a range's leadership changed nodes
	SplitCount    int             // number of splits since the directory was created
	FirstDataNode base.NodeID     // no range is placed on an earlier node, except by name
	blocks        [][]Descriptor  // in key order; each has 1 to maxBlock ranges
	byID          []base.NodeID   // indexed by range ID; 0 if there is no such range
	startKeys     []string        // indexed by range ID; a range keeps its start key when it is split
	perNode       []int           // number of ranges, indexed by node ID
	recent        [2]cachedLookup // the last two results of Locate
}

// maxBlock bounds the number of descriptors that a split has to shift.
const maxBlock = 256

// cachedLookup is a key and its range. at is nil in an unused entry.
type cachedLookup struct {
	key string
	at  *Descriptor
}

// New returns a directory with the key space divided at splits, one range per node from n1 on.
func New(splits []string) *Directory {
	bounds := slices.Concat([]string{""}, splits, []string{""})
	ordered := make([]Descriptor, len(splits)+1)
	for i := range ordered {
		span := base.Span{Lo: bounds[i], Hi: bounds[i+1]}
		ordered[i] = Descriptor{ID: base.RangeID(i + 1), Epoch: 1, Span: span, Node: base.NodeID(i + 1)}
	}
	return Restore(ordered, base.RangeID(len(ordered)+1))
}

// Restore returns a directory of the given ranges, which are in key order and have IDs below next.
func Restore(ordered []Descriptor, next base.RangeID) *Directory {
	d := &Directory{Replicas: 1, byID: make([]base.NodeID, next), startKeys: make([]string, next)}
	d.FirstDataNode = 1
	d.blocks = slices.Collect(slices.Chunk(ordered, maxBlock))
	for _, r := range ordered {
		d.register(r.ID, r.Span.Lo, r.Node)
	}
	return d
}

// register adds a new range, whose ID has been reserved, to the indexes by range and by node.
func (d *Directory) register(id base.RangeID, startKey string, node base.NodeID) {
	d.byID[id], d.startKeys[id] = node, startKey
	d.AddNodes(int(node))
	d.perNode[node]++
}

// AddNodes adds nodes without a range, until there are n.
func (d *Directory) AddNodes(n int) {
	for len(d.perNode) <= n {
		d.perNode = append(d.perNode, 0)
	}
}

// All returns the ranges in key order. The slice may be shared, and is valid until the directory
// changes.
func (d *Directory) All() []Descriptor { return d.Overlapping(base.Span{}) }

// NextID returns the ID of the next new range.
func (d *Directory) NextID() base.RangeID { return base.RangeID(len(d.byID)) }

// maxUncached is the number of ranges up to which a search compares no more keys than the cache.
const maxUncached = 8

// Locate returns the range that holds key. It caches two results, because a transfer looks up each
// of its two keys twice: to read and to prepare.
func (d *Directory) Locate(key string) *Descriptor {
	if all := d.blocks[0]; len(d.blocks) == 1 && len(all) <= maxUncached {
		return &all[index(all, key)]
	}
	last, other := &d.recent[0], &d.recent[1]
	switch {
	case last.key == key && last.at != nil:
		return last.at
	case other.key == key && other.at != nil:
		return other.at
	}
	*other = *last
	block := d.blocks[d.blockOf(key)]
	last.key, last.at = key, &block[index(block, key)]
	return last.at
}

// LocateBefore returns the range that holds the keys just below end. An empty end is unbounded.
func (d *Directory) LocateBefore(end string) *Descriptor {
	b := len(d.blocks) - 1
	if end == "" {
		return &d.blocks[b][len(d.blocks[b])-1]
	}
	if b = d.blockOf(end); d.blocks[b][0].Span.Lo == end {
		b--
	}
	i := index(d.blocks[b], end)
	if d.blocks[b][i].Span.Lo == end {
		i--
	}
	return &d.blocks[b][i]
}

// blockOf returns the position of the block that holds key. This binary search and that of index
// are written out because they are on the path of every read and write, where a closure would cost
// more than the search.
func (d *Directory) blockOf(key string) int {
	lo, hi := 0, len(d.blocks)-1
	for lo < hi {
		mid := int(uint(lo+hi+1) >> 1)
		if d.blocks[mid][0].Span.Lo <= key {
			lo = mid
		} else {
			hi = mid - 1
		}
	}
	return lo
}

// index returns the position in block of the range that holds key, or 0 if key precedes the block.
func index(block []Descriptor, key string) int {
	lo, hi := 0, len(block)-1
	for lo < hi {
		mid := int(uint(lo+hi+1) >> 1)
		if block[mid].Span.Lo <= key {
			lo = mid
		} else {
			hi = mid - 1
		}
	}
	return lo
}

// Overlapping returns the ranges that intersect s, in key order.
func (d *Directory) Overlapping(s base.Span) (found []Descriptor) {
	for _, block := range d.blocks[d.blockOf(s.Lo):] {
		first := index(block, s.Lo)
		last := first + 1
		for last < len(block) && (s.Hi == "" || block[last].Span.Lo < s.Hi) {
			last++
		}
		if found == nil {
			found = block[first:last:last]
		} else {
			found = append(found, block[first:last]...)
		}
		if s.Hi != "" && s.Hi <= block[last-1].Span.Hi {
			break
		}
	}
	return found
}

// NodeOf returns the node of a range, or 0 if there is no such range.
func (d *Directory) NodeOf(id base.RangeID) base.NodeID {
	if int(id) >= len(d.byID) {
		return 0
	}
	return d.byID[id]
}

// ByID returns the range with that ID, or nil.
func (d *Directory) ByID(id base.RangeID) *Descriptor {
	if d.NodeOf(id) == 0 {
		return nil
	}
	return d.Locate(d.startKeys[id])
}

// Name returns the display name of a range: its node, such as n1, if that node has only this range
// and there is no replication, and otherwise range and node, such as r4@n1.
func (d *Directory) Name(id base.RangeID, names nodename.Table) string {
	node := d.NodeOf(id)
	if node != 0 && d.perNode[node] == 1 && d.Replicas <= 1 {
		return node.Name(names)
	}
	return id.String() + "@" + node.Name(names)
}

// Split splits the range left at the key at. The left half gets the given epoch, and the right half
// becomes the range right on node. Repeating a split has no effect.
func (d *Directory) Split(
	left base.RangeID, epoch base.Epoch, at string, right base.RangeID, rightEpoch base.Epoch,
	node base.NodeID,
) {
	d.recent = [2]cachedLookup{}
	b := d.blockOf(at)
	block := d.blocks[b]
	i := index(block, at)
	if block[i].ID != left || block[i].Span.Lo == at {
		return
	}
	d.SplitCount++
	whole := block[i].Span
	block[i].Span.Hi, block[i].Epoch = at, epoch
	block = slices.Insert(block, i+1, Descriptor{
		ID: right, Epoch: rightEpoch, Span: base.Span{Lo: at, Hi: whole.Hi}, Node: node,
	})
	d.blocks[b] = block
	if len(block) > maxBlock {
		const half = maxBlock / 2
		low, high := slices.Clone(block[:half]), slices.Clone(block[half:])
		d.blocks = slices.Replace(d.blocks, b, b+1, low, high)
	}
	for int(right) >= len(d.byID) {
		d.Reserve()
	}
	d.register(right, at, node)
}

// Reserve allocates the ID for the range that a proposed split creates if it commits.
func (d *Directory) Reserve() base.RangeID {
	d.byID, d.startKeys = append(d.byID, 0), append(d.startKeys, "")
	return d.NextID() - 1
}

// SetLeader records that the range's leader is now on node.
func (d *Directory) SetLeader(id base.RangeID, node base.NodeID) {
	if old := d.byID[id]; old != node {
		d.perNode[old]--
		d.perNode[node]++
		d.byID[id], d.ByID(id).Node = node, node
		d.LeaderChanges++
	}
}

// EvenSplits returns split keys that divide the alphabet evenly among nodes: key i is letter
// ceil(26·i/nodes), where a is 0. For more than 26 nodes it divides the pairs aa to zz in the same
// way, and shortens a key such as ba to b, so that the key b is in the same range as ba.
func EvenSplits(nodes int) []string {
	const letters = 26
	splits := make([]string, 0, nodes-1)
	for i := 1; i < nodes; i++ {
		if nodes <= letters {
			splits = append(splits, string(rune('a'+(letters*i+nodes-1)/nodes)))
			continue
		}
		pair := (letters*letters*i + nodes - 1) / nodes
		key := string([]byte{'a' + byte(pair/letters), 'a' + byte(pair%letters)})
		splits = append(splits, strings.TrimSuffix(key, "a"))
	}
	return splits
}

// ValidSplits reports whether splits has nodes-1 non-empty keys in strictly ascending order.
func ValidSplits(splits []string, nodes int) bool {
	last := ""
	for _, key := range splits {
		if key <= last {
			return false
		}
		last = key
	}
	return len(splits) == nodes-1
}
