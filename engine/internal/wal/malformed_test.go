package wal

import (
	"encoding/binary"
	"hash/crc32"
	"testing"

	"conclave/engine/internal/codec"
	"conclave/engine/internal/sim"
)

func TestMalformedCheckpointWithValidCRC(t *testing.T) {
	disk := sim.NewDisk()
	if err := Create(disk).Checkpoint([]byte("x")); err != nil {
		t.Fatal(err)
	}
	for offset, want := range map[int]string{
		len(checkpointMagic) - 1: "invalid checkpoint header",
		checkpointHeader - 1:     "invalid checkpoint header", // a negative log offset
		checkpointHeader + 1:     "the length does not match",
	} {
		b := append([]byte(nil), disk.Open(CheckpointFile).Bytes()...)
		b = b[:len(b)-crc32.Size]
		b[offset] ^= 0x80
		b = binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
		if got := corruptionOf(t, diskOf(CheckpointFile, b)); got != want {
			t.Errorf("byte %d changed: got %q, want %q", offset, got, want)
		}
	}
}

func TestMalformedRecordsAreRejected(t *testing.T) {
	for typ, payload := range map[Type][]byte{
		0:                {0},
		typeLimit:        {0},
		new(NoOp).Type(): {1},
		TypeRaftEntry:    (&RaftEntry{Record: &RaftEntry{Record: &NoOp{}}}).appendTo(nil),
	} {
		if _, err := DecodeRecord(new(codec.Decoder), typ, payload); err == nil {
			t.Errorf("type %d accepts the payload %x", typ, payload)
		}
	}
	if got := Type(0).String() + Type(typeLimit).String(); got != "??" {
		t.Errorf("the unknown types are named %q", got)
	}
}
