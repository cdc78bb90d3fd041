package session

import (
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
)

func TestSaveEndsUnderTodaysRules(t *testing.T) {
	const table = "CREATE TABLE t (id INT PRIMARY KEY, day DATE) => OK\n"
	disk := files{"old.kv": headerOfFormat(6) + table, "days.csv": "id,day\n1,01/02/2024\n"}
	config := Config{Policy: KeepGoing, ReadFile: disk.read, WriteFile: disk.write}
	checkRule(t, newOnEngine(t, config), disk, "SOURCE old.kv; SAVE again.kv")
	if want := "=> OK\n" + lang.RulesComment(saveformat.Latest) + "\n"; !strings.HasSuffix(disk["again.kv"], want) {
		t.Errorf("it ends otherwise:\n%s", disk["again.kv"])
	}
	// Format 6 would take the date for one in January.
	disk["again.kv"] += "IMPORT days.csv INTO t => ERROR TYPE\n"
	checkRule(t, newOnEngine(t, config), disk, "SOURCE again.kv; SELECT count(*) FROM t => 0")
}
