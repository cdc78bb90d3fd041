package session

import "testing"

// WHY alone explains the transaction of the latest statement, in whichever session. It passes over an uneventful
// read, and after PLAY it explains the victim or the conflict.
func TestSubjectOfWhy(t *testing.T) {
	const conflict = "a: BEGIN; GET x; PUT x 2\nPUT x 3\na: COMMIT\n" // T1 of a loses to T2 of main
	for script, want := range map[string]string{
		conflict + "WHY":                                            "T1",
		conflict + "NODES; GTE x; KILL n9; WHY":                     "T1",
		conflict + "a: ROLLBACK\nb: GET x\nWHY":                     "T1",
		conflict + "GET x; BACK; WHY":                               "T1",
		conflict + "main: WHY":                                      "T2",
		conflict + "WHY main":                                       "T2",
		conflict + "GET x; SCAN; WHY":                               "T1",
		conflict + "GET x; main: WHY":                               "T3",
		conflict + "PUT y 1; WHY":                                   "T3",
		"GET x; WHY":                                                "T1",
		"PUT x 1; GET x; WHY":                                       "T1",
		"PUT x 1; GET y; WHY":                                       "T2",
		"PUT x 1; KILL n3; GET x; WHY":                              "T2",
		"a: BEGIN; PUT x 1\nGET x\nWHY":                             "T2",
		"PLAY r1(x) w2(x) c2 w1(x) c1 r3(x) c3\nWHY":                "T1",
		"PLAY r1(x) w2(x) c2 w1(x) c1 r3(x) c3\nGET x; WHY":         "T1",
		"PLAY r1(x) w2(x) c2 w1(x) c1\nPUT y 1; WHY":                "T3",
		"PLAY r1(x) r2(y) w1(y) w2(x) c1 c2 w3(z) c3\nWHY":          "T2",
		"PLAY w1(x) a1 w2(y) c2\nWHY":                               "T2",
		"SET mode locking\nPLAY r1(x) r2(y) w1(y) w2(x) c1 c2\nWHY": "T2",
		"SET mode locking\nPLAY w1(x) w2(x) w3(y) c3\nWHY":          "T2",
		conflict + "a: BEGIN\nWHY":                                  "T3",
		"BEGIN; LOCK x\na: PUT x 1\nWHY":                            "T2",
		"a: BEGIN; LOCK x\nPUT x 1\nb: DEL x\nWHY":                  "T3",
		"BEGIN; LOCK x\na: PUT x 1\nROLLBACK\nWHY":                  "T1",
	} {
		results := exec(t, newOnEngine(t, Config{}), script)
		if r := results[len(results)-1]; r.Subject != want {
			t.Errorf("%s\nexplains %s, want %s", script, r.Subject, want)
		}
	}
}

// The hint for a wildcard keeps the rest of the statement, and READ WRITE does not pass for done.
func TestNotes(t *testing.T) {
	for script, want := range map[string]string{
		"SCAN a* LIMIT 3": "* is not a wildcard. For all keys that start with a: SCAN PREFIX a LIMIT 3",
		"BEGIN READ ONLY; SET TRANSACTION READ WRITE": "T1 stays read-only: only a new transaction can be READ WRITE",
	} {
		results := exec(t, newOnEngine(t, Config{}), script)
		if notes := sentencesOf(results[len(results)-1:]); notes != want+"\n" {
			t.Errorf("%s: the notes are %q", script, notes)
		}
	}
}
