// Package saveformat lists how statements behaved under each format of a saved run.
//
// A saved run must end with the same data in every later version, even if a correction has changed what its
// statements do. So each statement has a [Number], the format whose rules apply to it, and the code that a
// correction has changed asks [Number.Has] whether to behave as before:
//
//	# A saved conclave run: each statement with its result. Format 8.
//	CLUSTER NODES 3 SEED 1 => OK       the rules of format 8, by the header
//	# Rules of format 4.
//	SAGA CANCEL => ROLLEDBACK          the rules of format 4, which include UncheckedCommits
//	# Rules of format 8.
//	PUT a 1 => OK
package saveformat

// Number is a format of saved runs, from 1 to Latest. In a statement, 0 means that its script names none.
type Number uint8

const (
	// Latest is the format that SAVE writes. Its rules are today's.
	Latest Number = 8
	// Unnumbered is the format of a link, or of an exercise's work in a browser, that has no number.
	Unnumbered Number = 6
)

// Rule is a behaviour that a later format has corrected.
type Rule uint8

// The rules.
const (
	// ImportOfFormat2, ImportOfFormat3 and ImportOfFormat5 mean that SAVE has stored the file of an IMPORT as the
	// user gave it. Package oldimport reads such a file by the rules of the oldest of these that applies.
	ImportOfFormat2 Rule = iota
	ImportOfFormat3
	ImportOfFormat5
	// ImportOfFormat6 means that IMPORT guesses the separator, the header and the types of a file as in format 6.
	ImportOfFormat6
	// ImportOfFormat7 means that IMPORT guesses where the table of a file begins and ends, and whether it has row names,
	// without asking. It reads \N as NULL only among numbers.
	ImportOfFormat7

	// ResetDropsInvariants means that RESET keeps no invariant.
	ResetDropsInvariants
	// UncheckedCommits means that a key-value write of a table's row is checked only when it runs, and not again at
	// its commit. So a compensation may violate a CHECK, a new row may lack the columns of its primary key, and a new
	// table may get the key of a concurrent write.
	UncheckedCommits
	// Format4Tables means that new rows may lack the columns of their primary keys once a table has been created with
	// LAYOUT COLUMNS FORMAT4.
	Format4Tables
	// ServiceSkipsOnUncommittedSchema means that a service skips a change for good if a schema that is not
	// committed refuses its writes.
	ServiceSkipsOnUncommittedSchema
	// WhenWaitsForFirstOffset means that a WHEN in a data folder succeeds without having stored a new service's offset.
	WhenWaitsForFirstOffset
	// SumsCountRecords means that the sum of an INVARIANT includes the records that sagas and services write.
	SumsCountRecords

	// NumRules is the number of rules.
	NumRules
)

// lastFormat has, for each rule, the last format under which it applies.
var lastFormat = [NumRules]Number{
	ImportOfFormat2:                 2,
	ImportOfFormat3:                 3,
	ResetDropsInvariants:            4,
	UncheckedCommits:                4,
	ImportOfFormat5:                 5,
	ImportOfFormat6:                 6,
	Format4Tables:                   6,
	ServiceSkipsOnUncommittedSchema: 6,
	WhenWaitsForFirstOffset:         6,
	ImportOfFormat7:                 7,
	SumsCountRecords:                7,
}

// Has reports whether a rule applies under format n. None applies if n is 0.
func (n Number) Has(rule Rule) bool { return n != 0 && n <= lastFormat[rule] }
