package screen

import "testing"

func TestSamplesOfTheGlossary(t *testing.T) {
	for text, want := range map[string]string{
		"LEGEND ENDS T4x":     "",
		"lsn":                 "lsn: a log record's number",
		"r1(A)":               "r1(A): T1 reads A",
		"#5+1":                "#5: a position in Raft's log; +1: 1 uncommitted in Raft",
		"──── idle cut off":   "idle: it cannot reach a quorum; cut off: a partition separates it",
		"r1(X)":               "r1(X): T1 reads X",
		"bob +2 X-locked":     "+2: and 2 more; X-locked: an exclusive lock",
		"A=90 @3":             "@3: a timestamp; 90 @3: committed at timestamp 3",
		"│ … 2 locks":         "… 2 locks: no room to list them",
		"12 in TRACE":         "12 in TRACE: events only TRACE lists",
		"order a2 c1":         "c1: T1 commits; a2: T2 aborts",
		"PUT a2 c1":           "",
		"crashed at votes.in": "votes.in: a protocol step",
		"r12 ":                "r12: a range of keys",
		"◆ COMMIT":            "COMMIT: record: the decision; ◆ ···: the decision is on disk",
		"│◆ 5 ● ":             "●: a log record on disk; ◆: decides the shown commit",
		"seed 7\n":            "seed 7: fixes all random choices",
		"conclave\nseed 7":    "",
	} {
		checkRule(t, text,
			joinEach(TermsOf(text), "; ", func(h Hint) any { return h.Key + ": " + h.Words }), want)
	}
}
