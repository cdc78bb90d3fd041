package journal

import (
	"time"

	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
	"conclave/repl/sheet"
	"conclave/sql/importer"
)

// Entry is one statement of the journal. Every change to a cluster is made by a journaled
// statement, so replaying the journal on an identical cluster gives identical results. BACK and
// SAVE rely on that.
type Entry struct {
	Statement lang.Statement // Session is always set, even if there was no prefix
	Named     bool           // the statement had a session prefix
	Names     nodename.Table // of the nodes, before the statement
	At        stmt.Place
	Sourced   bool   // run by a SOURCE, which has its own earlier entry
	Steered   bool   // run by Control, in no session
	ID        uint64 // unique, and not reused after BACK
	Extra
}

// Extra holds the fields that few entries use.
type Extra struct {
	Interrupts

	Import *Import        // the file that an IMPORT read
	Load   *LoadInput     // the user's input during a LOAD
	Result *result.Result // of a statement that is not replayed: SOURCE, SAVE, DIAGRAM TO, ...

	Missing []Missing // the changes after this entry that a replay would not make, in order
}

// Missing has the writes that the open transaction of a session lacks.
type Missing struct {
	Session string
	Writes  warning.MissingWrites
}

// Original returns the statement as it was written: without a session, unless it had a prefix.
func (e *Entry) Original() lang.Statement {
	st := e.Statement
	if !e.Named {
		st.Session = ""
	}
	return st
}

// Text returns the canonical statement, with its session prefix if it had one.
func (e *Entry) Text() string {
	text := lang.CanonicalFor(e.Statement.Node, e.Names)
	if e.Named {
		text = e.Statement.Session + ": " + text
	}
	return text
}

// Elapsed is a length of a run, in events and in virtual time.
type Elapsed struct {
	Events uint64
	Time   time.Duration
}

// Import is what an IMPORT read from its file. The journal keeps it, because the file may have
// changed or gone by the time of a BACK or SAVE.
type Import struct {
	Table *sheet.Table
	// Parsed replaces Table for IMPORT INTO. File is the copy of it that the latest run of the statement has read.
	Parsed, File *importer.File

	Inserted bool          // the rows were inserted into the SQL table
	Created  bool          // the IMPORT created that table
	Waited   bool          // the statement's first result was Waiting
	Failed   bool          // its first result was an error
	Err      *result.Error // if set, nothing was written
}

// LoadInput is what the user did during a LOAD, so that BACK and SAVE can reproduce the run.
type LoadInput struct {
	Afters        []lang.After  // delays count from the start of the LOAD
	InterruptedAt time.Duration // 0 if the LOAD ran to its end
}
