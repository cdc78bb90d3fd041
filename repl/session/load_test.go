package session

import (
	"strings"
	"testing"
	"time"

	"conclave/repl/lang"
	"conclave/repl/load"
)

func TestInterruptedLoadIsReplayedToTheSamePoint(t *testing.T) {
	for duration, isCutShort := range map[string]bool{"1s": true, "20ms": false} {
		disk := files{}
		s := newOnEngine(t, Config{WriteFile: disk.write})
		var marks int
		s.Watch(func(r *load.Report) []lang.After {
			if r.Passed == 10*time.Millisecond {
				marks = len(r.Marks)
				s.interrupt.cancelled.Store(true)
			}
			return nil
		})
		output := outputOf(exec(t, s, "LATENCY 1ms; AFTER 1ms HEAL; LOAD read CLIENTS 1 KEYS 2 FOR "+duration))
		if strings.Contains(output, "[interrupted]") != isCutShort || marks != 1 {
			t.Errorf("FOR %s: the watcher saw %d marks, and the output is:\n%s", duration, marks, output)
		}
		checkReplays(t, s, disk)
		if !strings.Contains(disk["saved.kv"], "FOR 20ms") {
			t.Errorf("FOR %s is saved as:\n%s", duration, disk["saved.kv"])
		}
	}
}

func TestLoadUsesTheSettingsAndKnowsTheTables(t *testing.T) {
	s := newAfter(t, "CREATE TABLE t (id INT PRIMARY KEY); SET mode locking; SET gc on")
	l := startLoad(s, &callState{entry: -1}, parse(t, "LOAD read CLIENTS 1 KEYS 2 FOR 1ms")[0].Node.(lang.Load))
	if !l.Txn.Locking || len(l.Tables) != 1 {
		t.Errorf("the load has the options %+v and the tables %v", l.Txn, l.Tables)
	}
	for _, begun := range []int{loadHistoryLimit, loadHistoryLimit + 1} {
		l.Begun = begun
		if l.limitMemory(); l.bounded != (begun > loadHistoryLimit) {
			t.Errorf("after %d transactions, with gc but an unlimited history, bounded = %t", begun, l.bounded)
		}
	}
}

func TestStatementThatWritesAFileCannotRunDuringLoad(t *testing.T) {
	for line, canRun := range map[string]bool{"DIAGRAM T1": true, "DIAGRAM T1 TO f.svg": false} {
		if _, err := Meanwhile(parse(t, line)[0]); (err == nil) != canRun {
			t.Errorf("%s: got %v", line, err)
		}
	}
}
