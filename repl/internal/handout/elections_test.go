package handout_test

import (
	"os"
	"strings"
	"testing"
)

func TestFigure8IsDrawn(t *testing.T) {
	src, err := os.ReadFile("../../../scripts/figure-8.kv")
	if err != nil {
		t.Fatal(err)
	}
	beforeBack, _, _ := strings.Cut(string(src), "\nBACK ")
	text := mustDraw(t, "figure-8", beforeBack, 0).Text(120)
	rest := text
	for _, want := range []string{
		"election: n1 wins term 2", "election: n5 wins term 3", "pre-candidate", "RequestVote",
		"+ #2/3 no-op", "election: n1 wins term 4", "rejected", "election: n5 wins term 5",
		"#2/2 overwritten", "+ #3/5 no-op",
	} {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order:\n%s", want, text)
		}
	}
}

func TestOverwrittenEntryIsNotDrawnAsCommitted(t *testing.T) {
	text := mustDraw(t, "x", "CLUSTER REPLICAS 3 RANGES 1; PARTITION n1\n"+
		"PUT ann new => ERROR OUTCOME_UNKNOWN\nHEAL\n", 0).Text(120)
	if _, write, _ := strings.Cut(text, "PUT ann new"); write == "" || strings.Contains(write, "COMMITTED") {
		t.Errorf("the overwritten entry is drawn as committed:\n%s", write)
	}
}

func TestFollowersAreNotCalledUninvolved(t *testing.T) {
	text := mustDraw(t, "x", "CLUSTER NODES 9 REPLICAS 3\nMSET ann 1 kim 1\n", 0).Text(200)
	if strings.Contains(text, "not involved") || !strings.Contains(text, "only replicate") {
		t.Errorf("the notes are wrong:\n%s", text)
	}
	text = mustDraw(t, "x", "CLUSTER NODES 9 REPLICAS 3\nGET ann\n", 1).Text(200)
	if strings.Contains(text, "not involved") {
		t.Errorf("the followers that confirm a read are called uninvolved:\n%s", text)
	}
}
