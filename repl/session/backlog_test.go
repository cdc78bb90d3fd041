package session

import (
	"testing"

	"conclave/repl/lang"
)

func TestBacklogWarnings(t *testing.T) {
	const (
		plain  = "WHEN etl PREFIX o/ DO INCR total {value}"
		resume = "WHEN etl PREFIX o/ RESUME DO INCR total {value}"
		ended  = plain + "; PUT o/1 30; WHEN etl OFF; "
	)
	for name, c := range map[string]struct{ script, code, total string }{
		"no offset":         {"PUT o/1 30; " + plain, "", "8"},
		"no backlog":        {ended + "PUT other 1; " + plain, "", "38"},
		"resumed":           {ended + "PUT o/2 12; " + resume, "", "50"},
		"from now":          {ended + "PUT o/2 12; WHEN etl PREFIX o/ FROM NOW DO INCR total {value}", "", "38"},
		"without RESUME":    {ended + "PUT o/2 12; " + plain, "", "50"},
		"feed was down":     {ended + "PUT o/2 12; KILL n2; " + plain + "; RECOVER n2", "", "50"},
		"offset was down":   {ended + "PUT o/2 12; KILL n3; " + plain + "; RECOVER n3", "", "50"},
		"gc with no effect": {"SET gc on; " + ended + "PUT o/2 12; " + resume, "", "50"},
		"gc of other keys":  {"SET gc on; " + ended + "PUT o/2 12; PUT p 1; PUT p 2; PUT p 3; " + resume, "", "50"},
		"collected delete": {
			"SET gc on; " + ended + "PUT o/2 12; DELETE o/2; PUT p 1; PUT p 2; " + resume,
			"COLLECTED_BACKLOG", "38",
		},
		"no history": {
			"SET history off; SET gc on; " + ended + "PUT o/2 1; PUT o/2 12; PUT p 1; PUT p 2; " + resume,
			"COLLECTED_BACKLOG", "50",
		},
		"collected": {
			"SET gc on; " + ended + "PUT o/2 100; PUT o/2 0; PUT o/2 0; PUT o/2 12; " + resume,
			"COLLECTED_BACKLOG", "50",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newOnEngine(t, Config{Policy: KeepGoing})
			var codes string
			for _, r := range exec(t, s, c.script) {
				for _, w := range r.Warnings {
					codes += w.Code
				}
			}
			if codes != c.code {
				t.Errorf("the warnings are %q, want %q", codes, c.code)
			}
			checkRule(t, s, nil, "PUT o/3 8; GET total => "+c.total)
		})
	}
}

func TestLongLoadKeepsBacklog(t *testing.T) {
	for _, fault := range []string{"NODES", "KILL n3"} {
		s := newOnEngine(t, Config{})
		checkRule(t, s, nil, resumeCounter+"; WHEN s OFF; PUT o/k 1; PUT o/k 2; DELETE o/k; "+fault)
		l := startLoad(s, &callState{entry: -1}, parse(t, "LOAD read CLIENTS 1 KEYS 2 FOR 1ms")[0].Node.(lang.Load))
		l.Begun = loadHistoryLimit + 1
		l.limitMemory()
		checkRule(t, s, nil, "PUT p 1; PUT p 2; PUT p 3; RECOVER ALL; "+plainCounter+"; GET m => 3")
	}
}
