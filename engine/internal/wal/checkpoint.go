package wal

import (
	"encoding/binary"
	"hash/crc32"

	"conclave/engine/internal/base"
	"conclave/engine/internal/sim"
)

// The package comment has the layout of a checkpoint file. Its length and CRC come last, so that
// the payload can be streamed.
const (
	checkpointMagic   = "conclave ckpt 1"
	checkpointHeader  = len(checkpointMagic) + 8 + 8
	checkpointTrailer = 8 + 4
)

// Checkpoint is a checkpoint in progress. A node may spread its steps over several events. A crash
// between any two steps recovers the same state (rule W5 in protocol.md):
//
//	BeginCheckpoint   creates checkpoint.tmp
//	Write ... Finish  complete checkpoint.tmp
//	a sync            makes it durable, along with the log records that it covers
//	Advance           renames it to checkpoint; recovery now uses it
//	Advance           drops the log records that it covers
//
// If Write or Finish fails, the checkpoint is abandoned: its file is removed and the log is
// unaffected.
type Checkpoint struct {
	log         *Log
	file        *sim.File
	lsn         base.LSN // last record covered
	logOffset   int64    // log offset after that record
	payloadSize uint64   // payload bytes written
	crc         uint32   // running CRC of the file
	renamed     bool
}

// BeginCheckpoint starts a checkpoint that covers every record appended so far, synced or not. The
// caller must write the state as of this call.
func (l *Log) BeginCheckpoint() (*Checkpoint, error) {
	if l.checkpoint != nil {
		return nil, ErrCheckpointing
	}
	file := l.disk.Create(checkpointTemp)
	c := &Checkpoint{log: l, file: file, lsn: l.LastLSN(), logOffset: l.file.Size()}
	l.checkpoint = c
	head := binary.LittleEndian.AppendUint64([]byte(checkpointMagic), uint64(c.lsn))
	head = binary.LittleEndian.AppendUint64(head, uint64(c.logOffset))
	if err := c.append(head); err != nil {
		return nil, err
	}
	return c, nil
}

// LSN returns the last record that the checkpoint covers.
func (c *Checkpoint) LSN() base.LSN { return c.lsn }

// Write appends a piece of the payload.
func (c *Checkpoint) Write(piece []byte) error {
	c.payloadSize += uint64(len(piece))
	return c.append(piece)
}

// Finish writes the trailer. The checkpoint is durable after a sync that begins later.
func (c *Checkpoint) Finish() error {
	if err := c.append(binary.LittleEndian.AppendUint64(nil, c.payloadSize)); err != nil {
		return err
	}
	return c.append(binary.LittleEndian.AppendUint32(nil, c.crc))
}

// append writes to the file, and abandons the checkpoint if the disk is full.
func (c *Checkpoint) append(b []byte) error {
	if err := c.file.Append(b, false); err != nil {
		c.Abandon()
		return err
	}
	c.crc = crc32.Update(c.crc, castagnoli, b)
	return nil
}

// Abandon cancels the checkpoint, so that another can begin. A checkpoint that has already been
// renamed is completed instead.
func (c *Checkpoint) Abandon() {
	switch {
	// It has been completed or abandoned already.
	case c.log.checkpoint != c:
	case c.renamed:
		c.Advance()
	default:
		c.log.disk.Remove(checkpointTemp)
		c.log.checkpoint = nil
	}
}

// Synced reports whether the file is durable, so that Advance may be called. A sync covers the
// whole disk, so the covered log records are then durable too.
func (c *Checkpoint) Synced() bool { return c.file.SyncedSize() == c.file.Size() }

// Advance performs the next step after the sync, and reports whether the checkpoint is complete.
func (c *Checkpoint) Advance() (done bool) {
	l := c.log
	switch {
	case l.checkpoint != c:
		return true
	case c.renamed:
		l.dropBefore(c.lsn+1, c.logOffset)
		l.checkpoint = nil
		return true
	}
	l.disk.Rename(checkpointTemp, CheckpointFile)
	l.checkpointSize = c.file.Size()
	c.renamed = true
	return false
}

// IsRenamed reports whether recovery would read the checkpoint, so that only the truncation of the
// log is left.
func (c *Checkpoint) IsRenamed() bool { return c.renamed }

// Complete performs all steps after Finish synchronously, in no virtual time.
func (l *Log) Complete(c *Checkpoint) error {
	if err := l.Sync(); err != nil {
		return err
	}
	c.Advance()
	c.Advance()
	return nil
}

// storedCheckpoint is a checkpoint read from disk. The zero value means that there is none.
type storedCheckpoint struct {
	payload   []byte // non-nil if there is a checkpoint
	lsn       base.LSN
	logOffset int64
	size      int64 // of the file
}

// readCheckpoint reads the disk's checkpoint. The file was synced before it was renamed, so any
// damage is corruption and not a torn write.
func readCheckpoint(disk Disk) (c storedCheckpoint, err error) {
	f := disk.Open(CheckpointFile)
	if f == nil {
		return c, nil
	}
	b := f.Bytes()
	if len(b) < checkpointHeader+checkpointTrailer {
		return c, &CorruptError{File: CheckpointFile, Reason: "the checkpoint is too short"}
	}
	end := len(b) - checkpointTrailer
	head, trailer := b[len(checkpointMagic):], b[end:]
	c.payload, c.size = b[checkpointHeader:end:end], f.Size()
	c.lsn = base.LSN(binary.LittleEndian.Uint64(head))
	c.logOffset = int64(binary.LittleEndian.Uint64(head[8:]))
	switch {
	case binary.LittleEndian.Uint32(trailer[8:]) != crc32.Checksum(b[:end+8], castagnoli):
		return c, &CorruptError{CheckpointFile, 0, c.lsn, "the CRC does not match"}
	case string(b[:len(checkpointMagic)]) != checkpointMagic || c.logOffset < 0:
		return c, &CorruptError{CheckpointFile, 0, c.lsn, "invalid checkpoint header"}
	case binary.LittleEndian.Uint64(trailer) != uint64(len(c.payload)):
		return c, &CorruptError{CheckpointFile, int64(end), c.lsn, "the length does not match"}
	}
	return c, nil
}
