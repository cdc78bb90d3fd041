package pgwire

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/repl/session"
)

// openWith opens a database with a script for --init.
func openWith(config database.Config, script string) (*database.DB, error) {
	config.Language = console.New(session.Config{Dir: config.Folder})
	config.Level = database.DefaultLevel
	config.Init = func(db *database.DB) error { return RunScript(db, "x.sql", script) }
	return database.Open(config)
}

// wantReached starts a server, and checks which of the names reach a database with the table t. The others must be
// refused, or reach a database without it.
func wantReached(t *testing.T, config database.Config, script, names, want string) {
	t.Run(names, func(t *testing.T) {
		db, err := openWith(config, script)
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		s := serveDB(t, db, Config{})
		var reached []string
		for name := range strings.FieldsSeq(names) {
			conn, err := pgx.Connect(t.Context(), s.urlOf(name))
			if err != nil {
				if !strings.Contains(err.Error(), "CREATE DATABASE (SQLSTATE 3D000)") {
					t.Error(err)
				}
				continue
			}
			if _, err := conn.Exec(t.Context(), "TABLE t"); err == nil {
				reached = append(reached, name)
			}
			conn.Close(t.Context())
		}
		if got := strings.Join(reached, " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

const createT = "CREATE TABLE t (a int);\n"

func TestAliasesOfDefaultDatabase(t *testing.T) {
	wantReached(t, database.Config{}, createT, "alice postgres dev test template1 conclave dev",
		"alice postgres dev template1 conclave dev")
	wantReached(t, database.Config{UsesDefaultDatabase: true}, createT, "dev test", "dev test")
}

func TestAliasesInDataFolder(t *testing.T) {
	config := database.Config{Folder: t.TempDir()}
	wantReached(t, config, createT, "dev test", "dev")
	wantReached(t, config, createT, "test dev", "dev")

	// This is the stored format, which every later version must read.
	file := filepath.Join(config.Folder, "database-names.json")
	if err := os.WriteFile(file, []byte(`["dev","old"]`+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantReached(t, config, createT, "test old dev", "old dev")

	// A folder without the file, as a script makes it, has no alias yet.
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	wantReached(t, config, createT, "test dev", "test")
	wantReached(t, config, createT, "other test", "test")
}

func TestConnectInScript(t *testing.T) {
	const dump = "CREATE DATABASE b;\n\\connect b\n" + createT
	race := database.Config{UsesDefaultDatabase: true}
	wantReached(t, database.Config{}, dump, "conclave b", "b")
	wantReached(t, database.Config{}, "\\c app\n"+createT+"\\c app\n", "test app conclave", "app conclave")
	wantReached(t, race, dump+"\\connect b\n", "conclave", "conclave")
	if _, err := openWith(database.Config{}, createT+"\\c b\nDROP TABLE t"); !strings.Contains(fmt.Sprint(err), "3D000") {
		t.Errorf("a database that was never created: %v", err)
	}
	if _, err := openWith(race, createT+dump); !strings.Contains(fmt.Sprint(err), "0A000") {
		t.Errorf("a second database in race: %v", err)
	}
}
