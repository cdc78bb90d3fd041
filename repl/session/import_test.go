package session

import (
	"errors"
	"strings"
	"testing"
)

// BACK and SAVE must work after the imported file is gone.
func TestReplayNeedsNoImportFile(t *testing.T) {
	disk, written := files{"a.csv": "ann,5\nzoe,7\n", "bad.csv": "ann\n"}, files{}
	s := newOnEngine(t, Config{WriteFile: written.write, ReadFile: func(path string) ([]byte, error) {
		if text, is := disk[path]; is {
			return []byte(text), nil
		}
		return nil, errors.New("gone")
	}})
	exec(t, s, "IMPORT a.csv; IMPORT bad.csv; SET mode pessimistic; PUT x 1\n"+
		"alice: BEGIN; IMPORT a.csv PREFIX p; COMMIT; PUT zoe 8; PUT zoe 9")
	clear(disk)
	exec(t, s, "alice: BACK; SCAN")
	exec(t, s, "SAVE it.kv")
	got := strings.ReplaceAll(written["it.kv"], " => OK\n", "\n")
	if want := savedHeader + `CLUSTER NODES 3 SEED 1
SET mode optimistic
# IMPORT a.csv
BEGIN OPTIMISTIC
PUT ann 5
PUT zoe 7
COMMIT => COMMITTED
SET mode pessimistic
PUT x 1
alice: BEGIN
# IMPORT a.csv PREFIX p
alice: PUT p/ann 5
alice: PUT p/zoe 7
alice: COMMIT => COMMITTED
alice: PUT zoe 8
alice: SCAN => ann=5 p/ann=5 p/zoe=7 x=1 zoe=8
`; got != want {
		t.Errorf("it is saved as\n%s\nand not\n%s", got, want)
	}
	for _, r := range exec(t, s, "BACK 5; SCAN => ann=5 x=1 zoe=7; BACK 4; SCAN => ann=5 zoe=7; "+
		"BACK 2\nSCAN => EMPTY") {
		if r.Error != nil {
			t.Errorf("%s: %v", r.Statement, r.Error)
		}
	}
}

func TestSaveWritesHowAFileWasRead(t *testing.T) {
	written := files{}
	s := newOnEngine(t, Config{WriteFile: written.write, ReadFile: func(string) ([]byte, error) {
		return []byte("id;at;s\n1;04.03.2024 12:00;\"\""), nil
	}})
	exec(t, s, "CREATE TABLE t (id INT, at TIMESTAMPTZ, s TEXT); SET TIME ZONE 'Asia/Tokyo';\n"+
		"IMPORT a.csv INTO t DATES DMY\nIMPORT b.csv DATA 'a;1'\nSAVE it.kv")
	for _, want := range []string{
		"VALUES (1, '2024-03-04 03:00:00+00', '')",
		"IMPORT b.csv HEADER OFF SEPARATOR semicolon ENCODING utf-8 QUOTES ON DATA",
	} {
		if !strings.Contains(written["it.kv"], want) {
			t.Errorf("%s is not in\n%s", want, written["it.kv"])
		}
	}
}

// An older run may keep its file next to the script. An IMPORT that the user has added is not migrated.
func TestOlderRunReadsItsAttachment(t *testing.T) {
	const attachment = "IMPORT import-0123456789abcdef.csv"
	script := "# A saved conclave run: each statement with its result. Format 2.\n" +
		attachment + " INTO t => 1\nSELECT x FROM t WHERE name = 'Zoë' => 1.200\nIMPORT new.csv INTO t => ERROR SYNTAX\n"
	s := newOnEngine(t, Config{ReadFile: func(path string) ([]byte, error) {
		if path == "old.kv" {
			return []byte(script), nil
		}
		return []byte("name;x\nZo\xeb;1.200"), nil
	}})
	exec(t, s, "SOURCE old.kv")
	results := exec(t, s, "SELECT count(*) FROM t WHERE name = 'Zoë' AND x = 1.2 => 1")
	if failures := s.Failures(); len(failures) > 0 || results[0].Error != nil {
		t.Errorf("%v, %v", failures, results[0].Error)
	}
}
