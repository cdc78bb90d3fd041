package statement

import (
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/fuzzseed"
)

// Each of these is one statement, which a scanner could end too early or too late.
var tricky = []string{
	`SELECT ';', ";", 'it''s;', "a"";"`,
	`SELECT E'\';', e'\\', E'\u12;', '\'`,
	"SELECT E'a' -- ;\n  '\\';'",
	`SELECT $$;$$, $a$ $$; $a$, $€$;$€$, $1`,
	`SELECT 1 AS a$b$, 2 AS €$c$`,
	"SELECT /* ; /* ; */ ' */ 1 -- ';\r+ 1",
	"SELECT 1 ` 2, 1_000, 0x1F, U&'\\0041;', B'1', \"tab\t\x01;\", 1 #--';\n 2",
	`CREATE RULE r AS ON INSERT TO t DO (INSERT INTO a VALUES (1); DELETE FROM b)`,
	`create or replace function f() returns int begin atomic select case when true then 1 end;
		select 1 as end; end`,
	`CREATE PROCEDURE p(begin atomic) BEGIN ATOMIC END`,
	`CREATE VIEW v AS SELECT begin atomic FROM t`,
	`DO $$ BEGIN COMMIT; END $$`,
}

func texts(all []Statement) (texts []string) {
	for _, st := range all {
		texts = append(texts, st.Text)
	}
	return texts
}

func TestSplit(t *testing.T) {
	for _, text := range tricky {
		got := texts(Split("; /* ; */ "+text+";;COMMIT;"+text+"; -- ;", false))
		if !slices.Equal(got, []string{text, "COMMIT", text}) {
			t.Errorf("%s: got %q", text, got)
		}
	}
	for query, want := range map[string]int{
		`SELECT '\'; COMMIT; --'`: 1, `SELECT 'a; COMMIT`: 1, `SELECT 1; /* ; COMMIT`: 2, " ;\n": 0,
	} {
		if got := Split(query, true); len(got) != want {
			t.Errorf("%s with escapes: got %q", query, texts(got))
		}
	}
}

func TestClassify(t *testing.T) {
	for text, want := range map[string]Statement{
		"/**/commit":                        {Kind: Commit},
		"End Transaction And No Chain -- x": {Kind: Commit},
		"COMMIT/**/WORK AND CHAIN":          {Kind: Commit, Chains: true},
		"COMMIT PREPARED 'a'":               {Kind: Other},
		"COMMIT NOW":                        {Kind: Other},
		`"commit"`:                          {Kind: Other},
		"abort":                             {Kind: Rollback},
		"START TRANSACTION READ ONLY":       {Kind: Begin},
		`ROLLBACK WORK TO SAVEPOINT "A"`:    {Kind: RollbackTo, Name: "A"},
		"RELEASE Savepoint; SELECT":         {Kind: Release, Name: "savepoint"},
		"PREPARE TRANSACTION 'a'":           {Kind: PrepareTxn},
		"PREPARE transaction AS SELECT 1":   {Kind: Prepare, Name: "transaction"},
		"EXECUTE P(1)":                      {Kind: Execute, Name: "p"},
		"DEALLOCATE PREPARE p":              {Kind: Deallocate, Name: "p"},
		"DISCARD ALL":                       {Kind: Deallocate},
		"DISCARD TEMP":                      {Kind: Other},
		"COPY t (a) FROM stdin csv":         {Kind: CopyIn},
		"COPY t FROM 'file'":                {Kind: Write},
		"COPY stdin TO STDOUT":              {Kind: Query},
		"SELECT count(*) FROM t FOR UPDATE": {Kind: Query},
		"SELECT 1; SELECT f()":              {Kind: Query},
		`(SELECT public."f" (1))`:           {Kind: Call},
		"WITH d AS (DELETE FROM t) TABLE t": {Kind: Call},
		"EXPLAIN ANALYZE UPDATE t SET a=1":  {Kind: Call},
	} {
		got := Split(text, false)[0]
		got.Text, got.Source, got.Offset = "", "", 0
		if got != want {
			t.Errorf("%s: got %+v, want %+v", text, got, want)
		}
	}
}

func FuzzSplit(tf *testing.F) {
	f := fuzzseed.New(tf)
	for _, text := range tricky {
		f.Add(text+"; ROLLBACK TO a; COPY t FROM STDIN", false)
	}
	f.Fuzz(func(t *testing.T, query string, hasEscapes bool) {
		end := 0
		for _, st := range Split(query, hasEscapes) {
			if st.Offset < end || st.Text == "" || !strings.HasPrefix(query[st.Offset:], st.Text) {
				t.Fatalf("%+v is not the next part of the query", st)
			}
			end = st.Offset + len(st.Text)
		}
	})
}
