package wal

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/sim"
)

// Log is the write-ahead log of one node, open for appending.
type Log struct {
	index
	disk   Disk
	synced base.LSN // last durable record

	checkpoint     *Checkpoint // in progress, or nil
	checkpointSize int64       // size of the last complete checkpoint
}

// index maps LSNs to file offsets.
type index struct {
	file    *sim.File
	first   base.LSN // first record still in the file
	offsets []int64  // offsets[i] belongs to LSN first+i; only Inspect stores noOffset
}

// noOffset marks a record whose position is unknown because of damage before it.
const noOffset = -1

// next returns the LSN of the next record to be appended.
func (x *index) next() base.LSN { return x.first + base.LSN(len(x.offsets)) }

// offsetOf returns the offset of a record, or false if the record is not in the file or its
// position is unknown.
func (x *index) offsetOf(lsn base.LSN) (int64, bool) {
	if lsn < x.first || lsn >= x.next() {
		return noOffset, false
	}
	offset := x.offsets[lsn-x.first]
	return offset, offset != noOffset
}

// Create creates an empty log on a disk that has none.
func Create(disk Disk) *Log {
	if disk.Open(LogFile) != nil {
		panic("wal: Create on a disk that has a log")
	}
	return &Log{disk: disk, file: disk.Create(LogFile), first: 1}
}

// Append writes a record at the end of the log and returns its LSN. The record is durable only
// after a sync. A commit or abort decision may use the space that a full disk keeps in reserve
// (rule W3 in protocol.md). On error nothing is written.
func (l *Log) Append(rec Record, decision bool) (base.LSN, error) {
	lsn, offset := l.next(), l.file.Size()
	frame := rec.appendTo(reserveHeader(l.file.AvailableBuffer()))
	if !isValidLength(int64(len(frame) - prefixSize)) {
		return 0, ErrTooLarge
	}
	seal(frame, lsn, rec.Type())
	if err := l.file.Append(frame, decision); err != nil {
		return 0, err
	}
	l.offsets = append(l.offsets, offset)
	return lsn, nil
}

// LastLSN returns the LSN of the last record appended, or 0.
func (l *Log) LastLSN() base.LSN { return l.next() - 1 }

// Len returns the number of records still in the log.
func (l *Log) Len() int { return len(l.offsets) }

// SyncedLSN returns the LSN of the last durable record, or 0.
func (l *Log) SyncedLSN() base.LSN { return l.synced }

// Size returns the size of the log in bytes. The node compares it with CheckpointSize to decide
// when to checkpoint (rule G3).
func (l *Log) Size() int64 { return l.file.Size() - l.file.Start() }

// CheckpointSize returns the size of the last checkpoint, or 0 if there is none.
func (l *Log) CheckpointSize() int64 { return l.checkpointSize }

// Sync is a disk sync in progress. It covers the records that were appended before it began.
type Sync struct {
	last base.LSN
	disk sim.Sync
}

// BeginSync starts a sync of the whole disk.
func (l *Log) BeginSync() Sync { return Sync{last: l.LastLSN(), disk: l.disk.BeginSync()} }

// Last returns the LSN of the last record that the sync covers.
func (s *Sync) Last() base.LSN { return s.last }

// EndSync completes s. After an error the node must crash, and must not retry the sync (rule W3).
func (l *Log) EndSync(s Sync) error {
	if err := l.disk.EndSync(s.disk); err != nil {
		return err
	}
	l.synced = max(l.synced, s.last)
	return nil
}

// Sync syncs the disk synchronously, in no virtual time.
func (l *Log) Sync() error {
	if err := l.disk.Sync(); err != nil {
		return err
	}
	l.MarkSynced()
	return nil
}

// MarkSynced records that the caller has synced the log's disk.
func (l *Log) MarkSynced() { l.synced = l.LastLSN() }

// dropBefore removes the records before lsn, which starts at offset.
func (l *Log) dropBefore(lsn base.LSN, offset int64) {
	l.file.DropBefore(offset)
	l.offsets = append(l.offsets[:0], l.offsets[lsn-l.first:]...)
	l.first = lsn
}
