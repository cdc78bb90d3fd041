package lang

import "conclave/sql/parse"

// SQL is a statement in SQL, with its syntax tree.
type SQL struct{ Tree *parse.Statement }

// The SQL statements, one type per leading keyword.
type (
	Select     struct{ SQL }
	Insert     struct{ SQL }
	Update     struct{ SQL }
	DeleteFrom struct{ SQL }
	Create     struct{ SQL } // a table or an index
	DropTable  struct{ SQL } // or DROP INDEX
	Explain    struct{ SQL }
	Alter      struct{ SQL } // also VACUUM, ANALYZE and COMMENT
	Truncate   struct{ SQL }
	LockTable  struct{ SQL }
	PrepareAs  struct{ SQL } // PREPARE name AS statement
	Execute    struct{ SQL }
	Deallocate struct{ SQL }
	// These go only to the SQL connection layer, which reads their trees.
	declareCursor struct{ SQL }
	fetchCursor   struct{ SQL } // or MOVE
	closeCursor   struct{ SQL }
	setParameter  struct{ SQL } // or SHOW, RESET, DISCARD
	// Tables is TABLES [table].
	Tables struct{ Table string }
)

// TransactionIsolation is the Name of the Show that returns the level of the open transaction.
const TransactionIsolation = "transaction_isolation"

const exampleTable = "CREATE TABLE t (name TEXT PRIMARY KEY, n INT);\n"

var sqlRows = []Row{
	{Form: "CREATE TABLE t (column type [constraints], ...) [LAYOUT ROWS|COLUMNS]\n" +
		"CREATE [UNIQUE] INDEX i ON t (column, ...)",
		Stmt: Create{}, Does: Transactional | Alters | Portable,
		Words: []string{"TABLE", "LAYOUT", "PRIMARY"},
		Text: "Creates a table or an index. HELP SQL lists the types. The constraints are " +
			"PRIMARY KEY, UNIQUE, NOT NULL, DEFAULT e, CHECK (e) and REFERENCES t. " +
			"Write a composite key after the columns, " +
			"as PRIMARY KEY (a, b). Each row is stored as one key; with LAYOUT COLUMNS, as one " +
			"key per column.",
		Example: exampleTable + "CREATE INDEX by_n ON t (n); RANGES"},
	{Form: "INSERT INTO t [(columns)] VALUES (...), ... [ON CONFLICT ...]",
		Stmt: Insert{}, Does: Transactional | Alters | Steps | Portable,
		Text: "Inserts rows atomically and returns their number. A query can replace VALUES, and " +
			"RETURNING can follow. ON CONFLICT (columns) DO " +
			"NOTHING or " +
			"DO UPDATE SET handles a row whose key exists.",
		Example: exampleTable + "INSERT INTO t VALUES ('bob', 10), ('zoe', 5); GET t/bob => n=10"},
	{Form: "SELECT * | e [AS name], ... FROM t [WHERE e] [GROUP BY c, ...] [ORDER BY e [DESC], " +
		"...] " +
		"[LIMIT n] [FOR UPDATE|SHARE ...]", Stmt: Select{}, Does: Transactional | Steps | Portable,
		Words: []string{"WHERE", "GROUP", "ORDER"},
		Text: "Returns rows, in primary key order unless there is an ORDER BY. It can have " +
			"joins, " +
			"subqueries, WITH, UNION, DISTINCT, HAVING and OFFSET. FOR UPDATE and FOR SHARE lock " +
			"the rows; NOWAIT or SKIP " +
			"LOCKED may follow.",
		Example: exampleTable + "SELECT COUNT(*) FROM t WHERE name LIKE 'b%' => 0"},
	{Form: "UPDATE t SET column = e, ... [FROM ...] [WHERE e] [RETURNING ...]",
		Stmt: Update{}, Does: Transactional | Alters | Steps | Portable,
		Text:    "Updates rows atomically and returns their number.",
		Example: exampleTable + "UPDATE t SET n = n + 1 WHERE name = 'bob' => 0"},
	{Form: "DELETE FROM t [USING ...] [WHERE e] [RETURNING ...]",
		Stmt: DeleteFrom{}, Does: Transactional | Alters | Steps | Portable,
		Text:    "Deletes rows and returns their number.",
		Example: exampleTable + "DELETE FROM t WHERE n IS NULL => 0"},
	{Form: "DROP TABLE t\nDROP INDEX i", Stmt: DropTable{},
		Does:    Transactional | Alters | Steps | Portable,
		Text:    "Drops a table with its rows and indexes, or drops an index.",
		Example: exampleTable + "DROP TABLE t; TABLES => EMPTY"},
	{Form: "ALTER TABLE t ADD|DROP|ALTER|RENAME ...\nALTER TABLE t SPLIT AT VALUES (key), ...",
		Stmt: Alter{}, Does: Transactional | Alters | Steps | Portable,
		Text: "Adds, drops or renames a column or a constraint, renames the table, or changes a " +
			"column's type, default or NOT NULL. " +
			"In ALTER n TYPE INT USING n::INT, the expression computes the new values. " +
			"HELP migration says what happens beside other transactions. " +
			"SPLIT AT puts the rows from that primary key on onto the next node.",
		Example: exampleTable +
			"ALTER TABLE t ADD city TEXT; TABLES t => column=city"},
	{Form: "TRUNCATE t, ... [RESTART IDENTITY] [CASCADE]", Stmt: Truncate{},
		Does: Transactional | Alters | Steps | Portable,
		Text: "Deletes all rows of the tables. " +
			"CASCADE also empties the tables that reference them.",
		Example: exampleTable + "TRUNCATE t; SELECT COUNT(*) FROM t => 0"},
	{Form: "LOCK TABLE t, ... [IN mode MODE] [NOWAIT]", Stmt: LockTable{},
		Does: Transactional | Steps | Portable,
		Text: "Excludes other writers of the tables until the transaction ends. In the postgres " +
			"dialect they wait; otherwise the second to commit fails, as it does beside a writer " +
			"of a table that a foreign key links.",
		Example: exampleTable + "BEGIN; LOCK TABLE t; COMMIT"},
	{Form: "PREPARE name [(type, ...)] AS statement", Stmt: PrepareAs{},
		Does: Transactional | Portable,
		Text: "Names a SQL statement with the parameters $1, $2, ... for EXECUTE in this session. " +
			"A parameter without a type takes that of its context. ROLLBACK does not undo it.",
		Example: "PREPARE twice(INT) AS SELECT 2 * $1; EXECUTE twice(21) => 42"},
	{Form: "EXECUTE name [(e, ...)]", Stmt: Execute{}, Does: Transactional | Alters | Steps | Portable,
		Text:    "Runs a statement of PREPARE ... AS, with a value for each parameter.",
		Example: exampleTable + "PREPARE q AS INSERT INTO t VALUES ($1); EXECUTE q('bob') => 1"},
	{Form: "DEALLOCATE name|ALL", Stmt: Deallocate{}, Does: Transactional | Portable,
		Text:    "Forgets a statement of PREPARE ... AS, or all of this session's.",
		Example: "PREPARE one AS SELECT 1; DEALLOCATE one;"},
	{Form: "DECLARE name CURSOR [WITH HOLD] FOR query", Stmt: declareCursor{},
		Does: Transactional | Steps | Portable,
		Text: "Runs a query and keeps its rows for FETCH, until the transaction ends. A cursor " +
			"WITH HOLD outlasts COMMIT.",
		Example: "BEGIN; DECLARE c CURSOR FOR VALUES (1), (2); FETCH c => 1"},
	{Form: "FETCH [n | ALL] FROM name", Stmt: fetchCursor{}, Does: Transactional | Portable,
		Text:    "Returns the next rows of a cursor, by default one. MOVE n IN name skips them.",
		Example: "BEGIN; DECLARE c CURSOR FOR VALUES (1), (2);\nMOVE 1 IN c; FETCH c => 2"},
	{Form: "CLOSE name|ALL", Stmt: closeCursor{}, Does: Transactional | Portable,
		Text:    "Closes a cursor, or all of this session's.",
		Example: "DECLARE c CURSOR WITH HOLD FOR SELECT 1; CLOSE c"},
	{Form: "SET [LOCAL] parameter = value", Stmt: setParameter{}, Does: Transactional | Portable,
		Text: "Changes one of PostgreSQL's parameters for this session, or with LOCAL until the " +
			"transaction ends. SHOW parameter, RESET parameter|ALL and DISCARD ALL work as there.",
		Example: "SET TIME ZONE 'Asia/Tokyo'; SHOW timezone => Asia/Tokyo"},
	{Form: "EXPLAIN statement", Stmt: Explain{}, Does: Inspects | Portable,
		Text: "Shows which keys a SQL statement would read and write, on which ranges and nodes, " +
			"with which locks, and how it would commit. The statement is not run.",
		Example: exampleTable + "EXPLAIN UPDATE t SET n = 0 WHERE name IN ('bob', 'zoe');"},
	{Form: "TABLES [table]", Stmt: Tables{}, Does: Inspects | Portable,
		Text:    `Lists the tables, or the columns of one. \dt, \d and DESCRIBE are synonyms.`,
		Example: exampleTable + "TABLES t => column=n type=INT"},
}
