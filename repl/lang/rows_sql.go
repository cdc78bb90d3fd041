package lang

import "conclave/repl/sql/syntax"

// SQL is a statement that package syntax has read.
type SQL struct{ Tree *syntax.Statement }

// The statements of SQL, by their first words.
type (
	Select     struct{ SQL }
	Insert     struct{ SQL }
	Update     struct{ SQL }
	DeleteFrom struct{ SQL }
	Create     struct{ SQL } // a table or an index
	DropTable  struct{ SQL } // or DROP INDEX
	Explain    struct{ SQL }
	// Tables is TABLES [table].
	Tables struct{ Table string }
)

const exampleTable = "CREATE TABLE t (name TEXT PRIMARY KEY, n INT);\n"

var sqlRows = []Row{
	{Form: "CREATE TABLE t (column type [rule ...], ...) [LAYOUT ROWS|COLUMNS]\n" +
		"CREATE [UNIQUE] INDEX i ON t (column, ...)",
		Stmt: Create{}, Does: Works | Alters | Portable,
		Words: []string{"TABLE", "LAYOUT", "PRIMARY"},
		Text: "Makes a table or an index. The types are INT, TEXT and BOOL. The rules are PRIMARY KEY, " +
			"NOT NULL, DEFAULT v and CHECK (e); a key of several columns comes after them all, as " +
			"PRIMARY KEY (a, b). A row is one key; with LAYOUT COLUMNS each of its columns is.",
		Example: exampleTable + "CREATE INDEX by_n ON t (n); RANGES"},
	{Form: "INSERT INTO t [(columns)] VALUES (...), ...",
		Stmt: Insert{}, Does: Works | Alters | Steps | Portable,
		Text:    "Adds rows, all of them or none, and answers how many.",
		Example: exampleTable + "INSERT INTO t VALUES ('bob', 10), ('zoe', 5); GET t/bob => n=10"},
	{Form: "SELECT * | e [AS name], ... FROM t [WHERE e] [GROUP BY c, ...] [ORDER BY e [DESC], ...] " +
		"[LIMIT n] [FOR UPDATE|SHARE ...]", Stmt: Select{}, Does: Works | Steps | Portable,
		Words: []string{"WHERE", "GROUP", "ORDER"},
		Text: "Answers rows, in the order of the primary key unless there is an ORDER BY. The " +
			"aggregates are COUNT, SUM, MIN, MAX and AVG. FOR UPDATE and FOR SHARE lock the rows; " +
			"NOWAIT or SKIP LOCKED may follow.",
		Example: exampleTable + "SELECT COUNT(*) FROM t WHERE name LIKE 'b%' => 0"},
	{Form: "UPDATE t SET column = e, ... [WHERE e]",
		Stmt: Update{}, Does: Works | Alters | Steps | Portable,
		Text:    "Changes rows, all of them or none, and answers how many.",
		Example: exampleTable + "UPDATE t SET n = n + 1 WHERE name = 'bob' => 0"},
	{Form: "DELETE FROM t [WHERE e]", Stmt: DeleteFrom{}, Does: Works | Alters | Steps | Portable,
		Text:    "Removes rows, and answers how many.",
		Example: exampleTable + "DELETE FROM t WHERE n IS NULL => 0"},
	{Form: "DROP TABLE t\nDROP INDEX i", Stmt: DropTable{}, Does: Works | Alters | Steps | Portable,
		Text:    "Removes a table with its rows and indexes, or an index.",
		Example: exampleTable + "DROP TABLE t; TABLES => EMPTY"},
	{Form: "EXPLAIN statement", Stmt: Explain{}, Does: Looks | Portable,
		Text: "Shows which keys a statement of SQL would read and write, on which ranges and nodes, " +
			"with which locks, and how it would commit. It runs nothing.",
		Example: exampleTable + "EXPLAIN UPDATE t SET n = 0 WHERE name IN ('bob', 'zoe');"},
	{Form: "TABLES [table]", Stmt: Tables{}, Does: Looks | Portable,
		Text:    `Shows the tables, or the columns of one. \dt, \d and DESCRIBE are the same.`,
		Example: exampleTable + "TABLES t => column=n type=INT"},
}

func helpSQL() string {
	return wrap("A table is keys: the row of bob is the key t/bob. A statement of SQL becomes GET, "+
		"SCAN and PUT, in the open transaction or in one of its own. It goes on over lines until ; "+
		"or =>.", "") + `

  CREATE TABLE t (name TEXT PRIMARY KEY, n INT CHECK (n >= 0));
  INSERT INTO t VALUES ('bob', 10), ('zoe', 5);
  EXPLAIN UPDATE t SET n = n + 1;
  SELECT * FROM t WHERE n > 7 => name=bob n=10

` + wrap("Expressions have + - * / % || = <> < <= > >=, AND, OR, NOT, IS NULL, IN, BETWEEN and "+
		`LIKE. 'it''s' is a text, "order" a name. There are no joins, no subqueries and no ALTER.`, "") +
		"\n\n" + wrap("HELP explains CREATE, INSERT, SELECT, UPDATE, DELETE, DROP, EXPLAIN, TABLES and "+
		"IMPORT. LESSON sql follows one UPDATE down to the logs.", "")
}
