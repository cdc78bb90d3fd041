package builtin

// There are three dialects: conclave's, postgres in a script, and postgres on a connection to the
// server. The third follows PostgreSQL also where scripts keep the results, errors and key operations
// that were released. Each predicate here is one such difference. Use them, and not IsClient.

// NamesUnsupportedFeatures reports whether a missing feature is 0A000, and not an unknown name.
func (e *Env) NamesUnsupportedFeatures() bool { return e.IsClient }

// ChecksStrictly reports whether to reject what PostgreSQL rejects and scripts have accepted.
func (e *Env) ChecksStrictly() bool { return e.IsClient }

// FormatsAsPostgres reports whether to_char, json_agg and OIDs give exactly PostgreSQL's text.
func (e *Env) FormatsAsPostgres() bool { return e.IsClient }

// GeneratesPostgresNames reports whether generated names are cut, numbered and merged.
func (e *Env) GeneratesPostgresNames() bool { return e.IsClient }

// RenamesIndexAsTable reports whether ALTER TABLE ... RENAME TO accepts an index.
func (e *Env) RenamesIndexAsTable() bool { return e.IsClient }

// ListsPostgresDatabase reports whether pg_database has the database postgres.
func (e *Env) ListsPostgresDatabase() bool { return e.IsClient }

// FoldsConstants reports whether a constant expression fails even if no row needs it.
func (e *Env) FoldsConstants() bool { return e.IsClient }

// SkipsUnusedWork reports whether outputs and rows that cannot affect the result are left out.
func (e *Env) SkipsUnusedWork() bool { return e.IsClient }

// EvaluatesCTELazily reports whether an element of WITH computes only the rows that are read.
func (e *Env) EvaluatesCTELazily() bool { return e.IsClient }

// PlansForLargeTables reports whether a statement may dive into indexes, swap joins and scan in
// pages, which takes more key operations on a small table.
func (e *Env) PlansForLargeTables() bool { return e.IsClient }

// FollowsRowVersions reports whether a row lock finds a row whose primary key has changed.
func (e *Env) FollowsRowVersions() bool { return e.IsClient }

// OrdersReferentialActions reports whether NO ACTION is checked in its turn, and not after all actions.
func (e *Env) OrdersReferentialActions() bool { return e.IsClient }

// LocksRowWithGuard reports whether a row and its guard are locked as if they had one lock.
func (e *Env) LocksRowWithGuard() bool { return e.IsClient }

// WaitsForRemovedKeys reports whether DO NOTHING waits for a transaction that removes its key.
func (e *Env) WaitsForRemovedKeys() bool { return e.IsClient }

// LocksTablesWhenReadOnly reports whether a read-only transaction takes table locks.
func (e *Env) LocksTablesWhenReadOnly() bool { return e.IsClient }

// KeepsSequenceIdentity reports whether a column's sequence keeps its name, counter and currval
// when its table changes.
func (e *Env) KeepsSequenceIdentity() bool { return e.IsClient }

// OwnsAlteredSequences reports whether ALTER SEQUENCE holds the counter until the transaction ends.
func (e *Env) OwnsAlteredSequences() bool { return e.IsClient }

// ReturnsUnusedSequenceValues reports whether a failed INSERT returns the values of its later rows.
func (e *Env) ReturnsUnusedSequenceValues() bool { return e.IsClient }
