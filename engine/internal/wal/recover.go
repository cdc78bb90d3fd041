package wal

import (
	"fmt"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/sim"
)

// Recovered describes what Open found on the disk.
type Recovered struct {
	// Checkpoint is the payload of the checkpoint, or nil if there is none. It covers every record
	// up to CheckpointLSN.
	Checkpoint    []byte
	CheckpointLSN base.LSN
	// Torn describes the tail that was truncated, or is nil.
	Torn *TornTail

	log  *Log
	last base.LSN
}

// Open recovers a node's log, and treats every record it finds as durable. It truncates a torn tail
// and removes an unfinished checkpoint. If durable data is damaged, it returns a *CorruptError and
// changes nothing (rule W2 in protocol.md).
//
// Open is idempotent: after a crash between any two of its changes, a second Open has the same
// result (rule D2).
func Open(disk Disk) (*Log, *Recovered, error) {
	l, c, tail, err := read(disk)
	if err != nil {
		return nil, nil, err
	}

	if tail != nil {
		l.file.Truncate(tail.Offset)
	}
	l.file.DropBefore(c.logOffset)
	disk.Remove(checkpointTemp)
	l.synced = l.LastLSN()
	return l, &Recovered{c.payload, c.lsn, tail, l, l.LastLSN()}, nil
}

// Preview returns what Open would find. It changes nothing.
func Preview(disk Disk) (*Recovered, error) {
	l, c, tail, err := read(disk)
	if err != nil {
		return nil, err
	}
	return &Recovered{c.payload, c.lsn, tail, l, l.LastLSN()}, nil
}

// Verify returns the error that Open would return. It changes nothing.
func Verify(disk Disk) error {
	_, _, _, err := read(disk)
	return err
}

// read reads the checkpoint, and indexes the records after it.
func read(disk Disk) (l *Log, c storedCheckpoint, tail *TornTail, err error) {
	c, err = readCheckpoint(disk)
	if err != nil {
		return nil, c, nil, err
	}
	file := disk.Open(LogFile)
	if err := checkFile(file, c); err != nil {
		return nil, c, nil, err
	}
	l = &Log{disk: disk, checkpointSize: c.size, file: file, first: c.lsn + 1}
	tail, err = l.scanAll(c.logOffset)
	return l, c, tail, err
}

// scanAll indexes the records from offset on, and classifies any invalid bytes after them as a torn
// tail or as corruption (rule W2).
func (l *Log) scanAll(offset int64) (*TornTail, error) {
	stop, size := l.scan(offset), l.file.Size()
	switch synced, known := l.disk.LastKnownSync(LogFile); {
	case known && stop < synced && stop == size:
		return nil, &CorruptError{LogFile, stop, l.next(), "the log ends before its last sync"}
	case known && stop < synced:
		return nil, &CorruptError{LogFile, stop, l.next(), "a synced record is invalid"}
	case stop == size:
		return nil, nil
	// A real disk writes unsynced pages in any order, so a valid record after an invalid one proves
	// nothing. On the simulated disk it does.
	case !known:
		if at, lsn, validAfter := l.findNextFrame(stop); !isTornTail(validAfter) {
			reason := fmt.Sprintf("invalid record, followed by valid LSN %d at offset %d", lsn, at)
			return nil, &CorruptError{LogFile, stop, l.next(), reason}
		}
	}
	return &TornTail{LogFile, stop, l.next(), size - stop}, nil
}

// checkFile checks that the log file continues where the checkpoint ends.
func checkFile(file *sim.File, c storedCheckpoint) error {
	lsn := c.lsn + 1
	switch {
	case file == nil && c.payload == nil:
		return ErrNoLog
	case file == nil:
		return &CorruptError{LogFile, c.logOffset, lsn, "the file is missing"}
	case file.Start() > c.logOffset:
		return &CorruptError{LogFile, c.logOffset, lsn, "record dropped without a checkpoint"}
	case file.Size() < c.logOffset:
		return &CorruptError{LogFile, file.Size(), lsn, "the log ends before the checkpoint"}
	}
	return nil
}

// Each calls fn for every record after the checkpoint, in order, and stops at the first error. A
// record with a valid CRC that cannot be decoded yields a *FormatError.
func (r *Recovered) Each(fn func(base.LSN, Record) error) error {
	rd := reader{file: r.log.file}
	d := new(codec.Decoder)
	for lsn := r.CheckpointLSN + 1; lsn <= r.last; lsn++ {
		offset, ok := r.log.offsetOf(lsn)
		if !ok {
			panic("wal: Recovered used after a later checkpoint")
		}
		h, payload, ok := rd.frame(offset)
		if !ok {
			return &CorruptError{LogFile, offset, lsn, "the record changed during recovery"}
		}
		rec, err := DecodeRecord(d, h.typ, payload)
		if err != nil {
			return &FormatError{LogFile, lsn, err}
		}
		if err := fn(lsn, rec); err != nil {
			return err
		}
	}
	return nil
}
