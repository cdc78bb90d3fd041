// Package datadir keeps a cluster in a data folder. docs/reference/storage.md has the guarantees;
// this comment specifies the files.
//
//	manifest        the cluster's shape, its ranges, and a bound on its timestamps   manifest.go
//	n1/log          the write-ahead log of node n1                                   disk.go
//	n1/checkpoint   its last checkpoint
//	journal         the latest appends to all logs, while the cluster is busy        journaling.go
//
// A Dir is the locked directory, and a Disk is the part of one node. Package wal uses a Disk just
// as it uses a simulated one. Appends go to buffers in memory, and a sync writes them to the files
// and calls fdatasync, or the system's equivalent. A sync may run on a goroutine of its own, which
// touches only the files. The lock is flock on the directory, or on Windows the file "lock".
//
// Every method must be called with the cluster's mutex held. Only package engine imports this
// package, which is exempt from the determinism rule (S2 in protocol.md).
//
// Fixed-size integers are little-endian, and every checksum is a CRC-32C. A file is replaced by
// writing NAME.tmp, syncing it, renaming it and syncing the directory.
//
// # The manifest
//
// The manifest has three lines: the format version, a JSON object, and the checksum of the first
// two.
//
//	conclave data format 2
//	{"cluster":"6b1f0c5e92d4a7e3","run":"0d97c3f1b58e2a46","generation":2, ...}
//	crc32c 5d1f09c2
//
//	cluster, run      random IDs: of the cluster, and of the start of it that wrote the manifest
//	generation        grows each time the manifest is replaced
//	logs              for each node, a position up to which its log is durable, and the run in
//	                  that log's header
//	journal           the run in the journal's header; absent if the logs need no journal
//	journal_epoch     the epoch in that header; also absent in folders of earlier releases
//	nodes, replicas,  the shape with which the cluster was created; keys are in base64
//	splits
//	added_nodes,      how many nodes ADD NODE has started, and the numbers of the removed ones;
//	removed_nodes     absent if there are none
//	creating          the cluster is still being created, so the folder counts as empty
//	last_timestamp,   no larger timestamp or transaction ID has been used
//	last_transaction
//	next_range        the ID of the next new range
//	ranges            in key order, each with its id, epoch, first key (from) and last known node;
//	                  a Raft group also has its first voters, leader and term, and later
//	                  configurations are in the logs
//	elapsed           the virtual time, in nanoseconds, on the clock of the sagas' deadlines
//	deadlines         by commit timestamp, the deadlines on that clock of the saga records that
//	                  an earlier run has written; both are absent in folders of earlier releases
//
// It is written with the mutex held: at the start, for a split, for the first move of an
// unreplicated range, for an added or removed node, once per 100,000 timestamps, for each epoch of
// the journal, and at a clean stop.
//
// # Logs and checkpoints
//
// Both start with a header of one sector, which is overwritten in place. Package wal specifies what
// follows it.
//
//	offset  bytes    field
//	0       8        "conclav2"
//	8       4        the number of the node
//	12      8        start: the position of the first byte after the header; 0 in a checkpoint
//	20      8        the position of the last known sync
//	28      8        the position of the end of the records, raised before they are written
//	36      24       the manifest's cluster, run and generation at the last write
//	60      112 × 4  for n1, n2, ...: a lower bound on how far its log was then durable, relative
//	                 to its position in that manifest
//	508     4        the checksum of the preceding bytes
//
// A position counts all bytes ever appended to the log, including those that checkpoints have
// dropped. Its offset in the file is position - start + 512. Bytes after the end of the records are
// a torn tail, unless all are zero.
//
// A disk may write the pages after the last known sync in any order, so a valid record there says
// nothing about those before it. The first invalid record is therefore a torn tail if it is at or
// after that position, and damage otherwise. The position is raised after each sync, and is durable
// with the next one. After a failed sync the operating system may return data that is not on the
// disk, so recovery writes everything after the last known sync again before it relies on it.
//
// A checkpoint takes these steps:
//
//  1. Write checkpoint.tmp. Sync it and the log.
//  2. Rename it to checkpoint, and sync the directory.
//  3. Replace the log by a file that has only the later records.
//
// The fields from offset 36 on are the file's stamp. Stamps show whether the files belong together
// (stamp.go). Backup writes a new directory with a cluster ID of its own.
//
// # The journal
//
// The nodes of a folder share one disk, which gains nothing from parallel syncs. After 256
// background syncs, such syncs therefore go to the journal: it takes the new records of all nodes,
// in one order, and one fdatasync serves them all. A vote need not wait for it, because a decision
// follows the PREPARED records in the journal, and is not durable without them.
//
// The file has a fixed size of 1 MiB. Its header has 512 bytes: "conclavj", the run that wrote it
// (8 bytes), the epoch (8), the size of the file (4), the checksum of those (4), and zeros. Entries
// follow:
//
//	bytes  field
//	8      the epoch
//	4      the checksum of the rest
//	4      the length of the data
//	4      the number of the node
//	4      the offset up to which the journal was then durable
//	8      the manifest's generation
//	8      the position of the data in the node's log
//	any    the data
//
// Recovery uses the entries up to the first that has another epoch or a wrong checksum. That one is
// a torn tail, unless any later valid entry records that it was durable. Each log is read with its
// entries laid over it.
//
// The logs catch up when the journal is full, and for a checkpoint, a crash of their node or an
// inline sync. Once they hold all entries of a full journal, or of one from an earlier run, the
// next epoch starts. The first epoch is random, and each later one is one more. An epoch gets no
// entry before the manifest names it, so a journal of an earlier epoch is refused. A clean stop
// removes the file.
//
// # Format 1
//
// The manifest of format 1 has no cluster, run, generation, logs or journal. A header has 32 bytes:
// it starts with "conclave", and has its checksum at offset 28. The first start upgrades the
// folder: it replaces the manifest, and then each file, and can be interrupted. engine/testdata has
// samples of every format, which must never be rewritten.
package datadir
