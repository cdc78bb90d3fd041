package datadir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/ranges"
)

// Format is the version of the format that this program writes, and the newest that it reads.
const Format = 2

// The manifest is text: the line formatLine, one line of JSON, and the line checksumLine with the
// CRC-32C of the first two.
const (
	manifestFile = "manifest"
	formatLine   = "conclave data format %d\n"
	checksumLine = "crc32c %08x\n"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Shape is the part of a cluster that is fixed when it is created.
type Shape struct {
	Nodes, Replicas int
	Splits          []string // the initial split keys; empty if there was one range
}

// manifest is the JSON line. Keys are []byte, which JSON encodes in base64, because a key need not
// be valid UTF-8.
type manifest struct {
	// These are absent in format 1. Generation counts the saves, and Run identifies the start of the
	// cluster that made this one (stamp.go).
	Cluster    randomID  `json:"cluster"`
	Run        randomID  `json:"run"`
	Generation uint64    `json:"generation"`
	Logs       []logMark `json:"logs"`
	// Journal and JournalEpoch are the run and the epoch in the header of the journal, or 0 if the
	// logs need none. Earlier releases wrote no JournalEpoch.
	Journal      randomID `json:"journal,omitempty"`
	JournalEpoch randomID `json:"journal_epoch,omitempty"`

	Nodes    int      `json:"nodes"`
	Replicas int      `json:"replicas"`
	Splits   [][]byte `json:"splits"`
	// Nodes stays the initial number. The added nodes have the numbers that follow.
	AddedNodes   int           `json:"added_nodes,omitempty"`
	RemovedNodes []base.NodeID `json:"removed_nodes,omitempty"`
	// Creating is set until the files of all nodes exist, and while Dir.Provisional is. Such a
	// directory counts as empty.
	Creating  bool            `json:"creating,omitempty"`
	LastTS    base.TS         `json:"last_timestamp"`
	LastTxn   base.TxnID      `json:"last_transaction"`
	NextRange base.RangeID    `json:"next_range"`
	Ranges    []manifestRange `json:"ranges"`
	// Elapsed and Deadlines are a node.StoredClock. Earlier releases wrote neither.
	Elapsed   base.Time        `json:"elapsed,omitempty"`
	Deadlines map[uint64]int64 `json:"deadlines,omitempty"`
}

type manifestRange struct {
	ID     base.RangeID  `json:"id"`
	Epoch  base.Epoch    `json:"epoch"`
	From   []byte        `json:"from"`
	Node   base.NodeID   `json:"node"`
	Voters []base.NodeID `json:"voters,omitempty"`
	Leader base.NodeID   `json:"leader,omitempty"`
	Term   uint64        `json:"term,omitempty"`
}

func newManifest(shape Shape, meta *node.Metadata) *manifest {
	m := &manifest{Nodes: shape.Nodes, Replicas: shape.Replicas, Creating: meta == nil}
	for _, key := range shape.Splits {
		m.Splits = append(m.Splits, []byte(key))
	}
	if meta == nil {
		return m
	}
	m.LastTS, m.LastTxn, m.NextRange = meta.LastTS, meta.LastTxn, meta.NextRange
	m.AddedNodes, m.RemovedNodes = meta.AddedNodes, meta.RemovedNodes
	m.Elapsed = meta.Clock.Elapsed
	m.Deadlines = meta.Clock.Deadlines
	for _, r := range meta.Ranges {
		m.Ranges = append(m.Ranges, manifestRange{
			r.ID, r.Epoch, []byte(r.Span.Lo), r.Node, r.Voters, r.Leader, r.Term,
		})
	}
	return m
}

func (m *manifest) shape() Shape {
	shape := Shape{Nodes: m.Nodes, Replicas: m.Replicas}
	for _, key := range m.Splits {
		shape.Splits = append(shape.Splits, string(key))
	}
	return shape
}

func (m *manifest) metadata() *node.Metadata {
	meta := &node.Metadata{LastTS: m.LastTS, LastTxn: m.LastTxn, NextRange: m.NextRange}
	meta.AddedNodes, meta.RemovedNodes = m.AddedNodes, m.RemovedNodes
	meta.Clock = node.StoredClock{Elapsed: m.Elapsed, Deadlines: m.Deadlines}
	for i, r := range m.Ranges {
		span := base.Span{Lo: string(r.From)}
		if i+1 < len(m.Ranges) {
			span.Hi = string(m.Ranges[i+1].From)
		}
		meta.Ranges = append(meta.Ranges, node.RangeMetadata{
			Descriptor: ranges.Descriptor{ID: r.ID, Epoch: r.Epoch, Span: span, Node: r.Node},
			Voters:     r.Voters, Leader: r.Leader, Term: r.Term,
		})
	}
	return meta
}

func (m *manifest) encode() []byte {
	body, _ := json.Marshal(m) // it has only numbers, slices and maps, so this cannot fail
	b := append(append(fmt.Appendf(nil, formatLine, Format), body...), '\n')
	return fmt.Appendf(b, checksumLine, crc32.Checksum(b, castagnoli))
}

// formatOf returns the format version of a manifest, or 0 if b does not start like one.
func formatOf(b []byte) (version int) {
	if _, err := fmt.Fscanf(bytes.NewReader(b), formatLine, &version); err != nil {
		return 0
	}
	return max(version, 0)
}

// decodeManifest decodes a manifest of any format up to Format.
func decodeManifest(b []byte) (*manifest, error) {
	lines := bytes.SplitAfterN(b, []byte("\n"), 3)
	if len(lines) < 3 {
		return nil, errors.New("the file is too short")
	}
	sum := crc32.Checksum(b[:len(b)-len(lines[2])], castagnoli)
	if string(lines[2]) != fmt.Sprintf(checksumLine, sum) {
		return nil, errors.New("the CRC does not match")
	}
	m := new(manifest)
	if err := json.Unmarshal(lines[1], m); err != nil {
		return nil, err
	}
	if !m.Creating && !m.isConsistent() {
		return nil, errors.New("the ranges do not fit the nodes")
	}
	return m, nil
}

// isConsistent reports whether the ranges are in key order, and every ID that is used as an index
// is within bounds.
func (m *manifest) isConsistent() bool {
	isUnknown := func(n base.NodeID) bool { return n < 1 || int(n) > m.Nodes+m.AddedNodes }
	if m.AddedNodes < 0 || m.AddedNodes > base.MaxNodes-m.Nodes ||
		len(m.RemovedNodes) >= m.Nodes+m.AddedNodes || slices.ContainsFunc(m.RemovedNodes, isUnknown) {
		return false
	}
	for i, r := range m.Ranges {
		inOrder := i == 0 && len(r.From) == 0 || i > 0 && bytes.Compare(m.Ranges[i-1].From, r.From) < 0
		if !inOrder || r.ID == 0 || r.ID >= m.NextRange || isUnknown(r.Node) ||
			slices.ContainsFunc(r.Voters, isUnknown) {
			return false
		}
	}
	return len(m.Ranges) > 0
}
