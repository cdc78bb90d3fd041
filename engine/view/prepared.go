package view

// Prepared is a named prepared transaction that waits for COMMIT PREPARED or ROLLBACK PREPARED.
type Prepared struct {
	Name        string
	Txn         uint64
	Coordinator string
}

// Decides reports whether k is OpCommitPrepared or OpRollbackPrepared.
func (k OpKind) Decides() bool { return k == OpCommitPrepared || k == OpRollbackPrepared }

// Commits reports whether k runs a commit protocol or one of its phases.
func (k OpKind) Commits() bool { return k == OpCommit || k == OpPrepare || k.Decides() }
