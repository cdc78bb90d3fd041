package datadir

import (
	"encoding/binary"
	"hash/crc32"

	"conclave/engine/internal/base"
)

// Each file of a node starts with a header; integers are little-endian:
//
//	0            8      12      20       28    32
//	├────────────┼──────┼───────┼────────┼─────┼──────────┄
//	│ "conclave" │ node │ start │ synced │ CRC │ contents
//	├────────────┼──────┼───────┼────────┼─────┼──────────┄
//
// The header is overwritten in place. It lies in one sector, which a disk writes atomically.
const (
	headerMagic = "conclave"
	headerSize  = 32
)

// header describes a file in terms of positions, which are the offsets that package wal uses. A
// position does not change when a checkpoint drops the beginning of the log.
type header struct {
	start int64 // the position of the first byte after the header
	// synced is the last known sync: everything before this position was durable when the header
	// was written. It is written after a sync, and is itself durable only after the next one.
	synced int64
}

// offset returns the offset in the file of a position.
func (h header) offset(position int64) int64 { return position - h.start + headerSize }

func (h header) encode(id base.NodeID) []byte {
	b := append(make([]byte, 0, headerSize), headerMagic...)
	b = binary.LittleEndian.AppendUint32(b, uint32(id))
	b = binary.LittleEndian.AppendUint64(b, uint64(h.start))
	b = binary.LittleEndian.AppendUint64(b, uint64(h.synced))
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// decodeHeader decodes the header of a file of node id. If it is invalid, problem says why.
func decodeHeader(b []byte, id base.NodeID) (h header, problem string) {
	if len(b) < headerSize {
		return h, "the file is shorter than its header"
	}
	h.start = int64(binary.LittleEndian.Uint64(b[12:]))
	h.synced = int64(binary.LittleEndian.Uint64(b[20:]))
	owner := base.NodeID(binary.LittleEndian.Uint32(b[8:]))
	switch {
	case string(b[:headerSize]) != string(h.encode(owner)) || h.start < 0 || h.synced < h.start:
		return h, "the header is invalid"
	case owner != id:
		return h, "the file belongs to " + owner.String()
	}
	return h, ""
}
