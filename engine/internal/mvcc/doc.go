// Package mvcc is the multi-version store of one range replica: its keys in order, each with its
// committed versions. A writer adds a version and keeps the older ones that open snapshots can
// still read, so a reader never waits for a committed writer.
//
//	        @3     @5     @7     @9     @12   time ->
//	alice   10-------------------7------------     @3 by T1, @9 by T6
//	bob     .......2------x..................     @5 by T2; deleted @7 by T4: a tombstone
//	carol   .....................10-----------     @9: one version, like most keys
//	               |             |
//	               |             a snapshot at @9 reads alice=7 and carol=10, and no bob
//	               a snapshot at @5 reads alice=10 and bob=2, and no carol
//
// A snapshot reads the newest version of each key at or before its timestamp (PackedAt; rule R3 in
// protocol.md). A tombstone is a version that marks a deletion.
//
// # Garbage collection
//
// The low watermark is the timestamp of the oldest open snapshot (rule G1). If it is @9, no read
// can return alice @3 or bob @5, and bob's tombstone is equivalent to an absent key.
// Store.NextGarbage finds such versions without visiting every key. What remains is:
//
//	alice   .....................7-----------
//	carol   .....................10----------
//
// # Layout
//
//   - A Record holds everything about one key: the newest version inline, older versions in a
//     separate history, and a State in which the participant keeps intents, locks and waiters.
//   - A Store holds the records twice: in a hash index for point lookups, and in a tidwall/btree
//     B-tree for ordered scans. Both point to the same records.
//
// The layout minimizes cache misses. A point read touches three cache lines: the index bucket, the
// record (which contains the key, if it is short), and the value.
//
// # Responsibilities of the caller
//
// The store holds only committed versions. Package participant decides whether a reader must wait
// (R2), whether a write conflicts (P2), whether a read is below the low watermark (G1), and when a
// version is installed (C3). The store is not durable: recovery rebuilds it from the log and from a
// checkpoint, which contains the output of AppendVersions.
//
// # References
//
// D. P. Reed, Naming and Synchronization in a Decentralized Computer System, MIT/LCS/TR-205, 1978
// (multi-version objects). H. Berenson, P. Bernstein, J. Gray, J. Melton, E. O'Neil and P. O'Neil,
// A Critique of ANSI SQL Isolation Levels, SIGMOD 1995 (snapshot isolation and write skew).
package mvcc
