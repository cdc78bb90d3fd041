//go:build linux

package e2e

import (
	"fmt"
	"strings"
	"testing"
)

func TestCtrlCDiscardsAStatementInCanonicalMode(t *testing.T) {
	for _, command := range []string{"TERM=dumb conclave", "CONCLAVE_ACCESSIBLE=1 conclave"} {
		t.Run(command, func(t *testing.T) {
			l := newAuthorShell(t, "")
			l.run(command)
			l.shows("kv>")
			l.Type("CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (4711);\rDELETE FROM t\r")
			l.shows("Ctrl-C discards it", "->")
			l.Key("C-c")
			l.shows("Ctrl-C discards it", "^C\nkv>")
			l.Type(";\rSELECT id + 1 FROM t;\r")
			l.shows("4712")
			// Over a slow connection, the next line arrives together with Ctrl-C.
			l.Type("DELETE FROM t\r")
			l.shows("4712", "->")
			l.Type("\x03;\rSELECT id + 2 FROM t;\r")
			l.shows("4713")
		})
	}
}

func TestCutLineIsRefused(t *testing.T) {
	l := newAuthorShell(t, "")
	l.run("TERM=dumb conclave")
	l.shows("kv>")
	l.Type("MSET")
	for i := range 5 {
		l.Type(strings.Repeat(fmt.Sprintf(" key%03d 123", i), 100))
	}
	l.Type("\r")
	l.shows("LIMIT", "4,095 bytes", "SOURCE")
	l.Type("GET key000\r")
	l.shows("GET key000\nNIL")
}

func TestLineWithAnArrowKeyIsRefused(t *testing.T) {
	for _, env := range []string{"TERM=dumb", "CONCLAVE_ACCESSIBLE=1"} {
		t.Run(env, func(t *testing.T) {
			l := newAuthorShell(t, "")
			l.run(env + " conclave")
			l.shows("kv>")
			l.Type("PUT b 13")
			l.Key("Left")
			l.Type("2\r")
			l.shows("SYNTAX", "arrows", "Backspace")
			l.Type("GET b\r")
			l.shows("GET b\nNIL")
			l.Type(`PUT b "\x1b[D"; GET b` + "\r")
			l.shows("committed")
		})
	}
}

func TestDashboardKeepsPastedBytes(t *testing.T) {
	l := newAuthorShell(t, "PUT a (deleted)\nPUT \"a\\u00ad\" 2\n")
	l.run("conclave dash talk.kv --step 2")
	l.shows("step 2 of 2", `"a\u00ad"=2`, `a="(deleted)"`, `T1 a="(deleted)"`)
	l.Type(":")
	l.Type("\x1b[200~PUT k \"caf\xe9\"\x1b[201~\r")
	l.shows(`k="caf\xe9"`)
}
