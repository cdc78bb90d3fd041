package session

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"conclave/repl/lang"
)

var declaringCourse = fstest.MapFS{
	"unsafe.kv": {Data: []byte("# Lesson 1: Unsafe.\nSET without forced-prepare\nRESET\n" +
		"SHOW without => value=forced-prepare\nINVARIANT coins SUM KEYS c = 0\n")},
	"replicated.kv": {Data: []byte("# Lesson 2: Raft.\nCLUSTER REPLICAS 3 LATENCY 1ms\n")},
	"nested.kv":     {Data: []byte("# Lesson 3: Nested.\nAFTER 1ms SET sync 3ms\nADVANCE 1s\nSOURCE part.kv\n")},
}

// newDeclaringSessions returns sessions whose files are in memory.
func newDeclaringSessions(t *testing.T) (s *Sessions, files map[string]string) {
	files = map[string]string{"part.kv": "SET protocol none\n"}
	s, err := New(Config{
		Lessons: declaringCourse,
		ReadFile: func(path string) ([]byte, error) {
			if text, exists := files[path]; exists {
				return []byte(text), nil
			}
			return ReadScript(path)
		},
		WriteFile: func(path string, text []byte) error {
			files[path] = string(text)
			return nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return s, files
}

// lastNotes runs a script, in which every expectation must hold, and returns the notes of its last result.
func lastNotes(t *testing.T, s *Sessions, script string) []string {
	t.Helper()
	results := exec(t, s, script)
	for _, r := range results {
		if _, isExpect := r.Stmt.(lang.Expect); r.Error != nil && (isExpect || r.Error.Code != "INVARIANT") {
			t.Errorf("%s: %s: %v", script, r.Statement, r.Error)
		}
	}
	return results[len(results)-1].Notes
}

const (
	zero        = "INVARIANT zero SUM KEYS a b = 0\n"
	isChecked   = "PUT a 1 => ERROR INVARIANT"
	isUnchecked = "PUT a 1 => OK"

	kept         = "invariant zero holds, and is checked at every commit"
	coinsDropped = "invariant coins is dropped: a lesson or an exercise declared it"
	withAllRules = "your own settings return: without nothing"
)

type declarationCase struct {
	script string
	notes  []string // of the script's last statement
	check  string
}

func runDeclarationCases(t *testing.T, cases map[string]declarationCase) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			s, _ := newDeclaringSessions(t)
			if got := lastNotes(t, s, c.script); !slices.Equal(got, c.notes) {
				t.Errorf("notes:\n got %q\nwant %q", got, c.notes)
			}
			if c.check != "" {
				lastNotes(t, s, c.check)
			}
		})
	}
}

func TestDeclarationBelongsToItsAuthor(t *testing.T) {
	runDeclarationCases(t, map[string]declarationCase{
		"a lesson's end at RESET": {
			"LESSON unsafe; RESET", []string{withAllRules, coinsDropped},
			"SHOW without => value=nothing; PUT c 1 => OK",
		},
		"a lesson's end at CLUSTER": {
			"LESSON unsafe; CLUSTER", []string{withAllRules, coinsDropped}, "SHOW without => value=nothing",
		},
		"a lesson sets the user's invariant aside": {
			zero + "LESSON unsafe",
			[]string{
				"BACK 4 undoes the lesson, and returns to your earlier work",
				"your invariant zero is set aside, and not checked until your next RESET",
			},
			isUnchecked + "; RESET; " + isChecked,
		},
		"a lesson's end once": {"LESSON unsafe; RESET; RESET", nil, ""},
		"a lesson's scheduled and sourced settings end": {
			"LESSON nested; RESET", []string{"your own settings return: protocol two-phase, sync 0s"}, "",
		},
		"a lesson's latency ends, and its replicas stay": {
			"LESSON replicated; RESET", []string{"your own settings return: latency 0s"}, "REPLICAS a => ROWS 3",
		},
		"the user's return after two lessons": {
			zero + "SET sync 1ms; LESSON unsafe; LESSON replicated; PUT a 1 => OK; DELETE a; RESET",
			[]string{"your own settings return: sync 1ms, latency 0s", kept}, isChecked,
		},
		"the user's that follow a lesson last": {
			"LESSON unsafe; SET gc on\n" + zero + "RESET", []string{withAllRules, coinsDropped, kept},
			"SHOW gc => value=on; " + isChecked,
		},
		"the user may choose a lesson's value": {
			"LESSON unsafe; SET without forced-prepare; RESET", []string{coinsDropped},
			"SHOW without => value=forced-prepare",
		},
		"the user's settings need the user's topology": {
			"SET protocol three-phase; LESSON replicated; RESET",
			[]string{
				"your own settings return: protocol three-phase, latency 0s",
				"your own nodes and ranges return too, because protocol three-phase does not work with REPLICAS 3: " +
					"only two-phase and percolator do",
			},
			"SHOW protocol => value=three-phase",
		},
		"BACK returns to a lesson's": {
			"LESSON unsafe; RESET; BACK; SHOW without => value=forced-prepare; RESET",
			[]string{withAllRules, coinsDropped}, "",
		},
		"BACK undoes the user's": {"LESSON unsafe; SET gc on; BACK; RESET", []string{withAllRules, coinsDropped}, ""},
		"BACK undoes the user's in a journal that begins after a lesson": {
			"SET journal off; LESSON unsafe; SET journal on; SET gc on; BACK; RESET",
			[]string{withAllRules, coinsDropped}, "SHOW gc => value=off",
		},
		"a new journal knows the user's": {
			"SET journal off; SET sync 1ms; LESSON replicated; PUT a 1; BACK; CLUSTER",
			[]string{"your own settings return: sync 1ms, latency 0s, journal off"}, "",
		},
		"a saved run knows a lesson's": {
			"LESSON unsafe; SAVE f.kv; CLUSTER; SOURCE f.kv; RESET", []string{withAllRules, coinsDropped}, "",
		},
	})
}

func TestInvariantLastsAcrossReset(t *testing.T) {
	runDeclarationCases(t, map[string]declarationCase{
		"an invariant lasts": {zero + "RESET; RESET", []string{kept}, isChecked + "; BACK; " + isChecked},
		"an invariant lasts on sites": {
			"CLUSTER SITES a=5 | b=-5\n" + zero + "RESET", []string{"2 keys discarded, BACK restores them", kept}, isChecked,
		},
		"a violated invariant holds again": {
			zero + isChecked + "; RESET", []string{"1 key discarded, BACK restores it", kept}, "CHECK => CHECK PASS",
		},
		"a false invariant is dropped": {
			"INVARIANT total SUM KEYS a b = 3; RESET",
			[]string{"invariant total is dropped: it does not hold on the new cluster"}, "PUT a 1 => OK; PUT b 2 => OK",
		},
		"only the latest of a name lasts": {
			"INVARIANT zero SUM KEYS z = 0\n" + zero + "RESET", []string{kept}, "PUT z 1 => OK; " + isChecked,
		},
		"CLUSTER drops an invariant": {
			zero + "CLUSTER", []string{"invariant zero is dropped: it belongs to the old cluster"}, "RESET; " + isUnchecked,
		},
		"history off discards an invariant": {zero + "SET history off; SET history on; RESET", nil, isUnchecked},
		"an invariant needs the user's history": {
			"SET history off; LESSON replicated; LATENCY 0s\n" + zero + "RESET",
			[]string{"your own settings return: history off", "invariant zero is dropped: history is off"}, isUnchecked,
		},
		"a new journal knows an invariant": {
			zero + "SET journal off; GET a; SET journal on; RESET", []string{kept}, "GET a; PUT z 1; BACK; " + isChecked,
		},
		"SAVE writes an invariant": {
			zero + "RESET; SAVE f.kv; CLUSTER; SOURCE f.kv; RESET", []string{kept}, isChecked,
		},
		"a scheduled commit is checked": {zero + "RESET", []string{kept}, "AFTER 1s PUT a 1; ADVANCE 2s => ERROR INVARIANT"},
	})
}

// The web page stores the statements of all clusters, including each RESET.
func TestStoredWorkKeepsAuthors(t *testing.T) {
	s, _ := newDeclaringSessions(t)
	lastNotes(t, s, "SET sync 1ms; INVARIANT zero SUM KEYS a = 0; LESSON unsafe; RESET; PUT a 1; PUT c 1")
	stored, err := s.Tooling().SavedWork("work.kv")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(stored["work.kv"], "PUT a 1 => ERROR INVARIANT\nPUT c 1 => OK\n") {
		t.Errorf("stored:\n%s", stored["work.kv"])
	}
	restored, files := newDeclaringSessions(t)
	maps.Copy(files, stored)
	lastNotes(t, restored, "SOURCE work.kv; SHOW sync => value=1ms; SHOW without => value=nothing")
}

// Up to format 4, the RESET of stored work dropped every invariant. BACK and storing it again keep that.
func TestFormat4ResetKeepsNoInvariant(t *testing.T) {
	s, files := newDeclaringSessions(t)
	files["old.kv"] = "# A saved conclave run: each statement with its result. Format 4.\n" +
		"INVARIANT zero SUM KEYS a = 0 => OK\nRESET => OK\nINVARIANT zero SUM KEYS a = 0 => OK\n" +
		"bob: RESET => OK\nPUT a 1 => OK\n"
	lastNotes(t, s, "SOURCE old.kv; PUT b 1; BACK; PUT a 2 => OK")
	stored, err := s.Tooling().SavedWork("work.kv")
	if err != nil {
		t.Fatal(err)
	}
	maps.Copy(files, stored)
	lastNotes(t, s, "CLUSTER; SOURCE work.kv; PUT a 3 => OK")
}

// The RESET of a task keeps the rubric's invariant, and does not bring back a student's.
func TestResetAfterSandbox(t *testing.T) {
	s, _ := newDeclaringSessions(t)
	lastNotes(t, s, "INVARIANT teachers SUM KEYS a = 0")
	s.Tooling().Sandbox(SandboxOptions{}, func() { exec(t, s, "INVARIANT students SUM KEYS b = 0") })
	lastNotes(t, s, "RESET; PUT b 1 => OK; PUT a 1 => ERROR INVARIANT")
}
