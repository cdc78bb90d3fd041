package trace

import (
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
)

// n1 crashes with LSN 1 synced and LSN 2 on its disk by chance. It loses only its later records.
func TestDropLost(t *testing.T) {
	disk := sim.NewDisk()
	onDisk := wal.Create(disk)
	var log DecisionLog
	for lsn := base.LSN(1); lsn <= 4; lsn++ {
		id := base.TxnID(lsn)
		if lsn <= 2 {
			if _, err := onDisk.Append(&wal.Commit{Txn: id}, false); err != nil {
				t.Fatal(err)
			}
		}
		log.Add(1, lsn, &wal.Commit{Txn: id}, nil)
		log.Add(2, lsn, &wal.Commit{Txn: 10 + id}, nil)
		log.AddCommitted(1, &wal.Aborted{Txn: 20 + id})
	}
	log.Drop(1)
	log.DropLost(1, disk, 1)
	var got []base.TxnID
	for i := log.First(); i < log.End(); i++ {
		got = append(got, log.At(i).Record.TxnID())
	}
	if want := []base.TxnID{11, 21, 2, 12, 22, 13, 23, 14, 24}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
