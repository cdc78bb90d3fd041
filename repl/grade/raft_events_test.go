package grade

import (
	"strings"
	"testing"
)

func TestRaftEvents(t *testing.T) {
	const setUp = "CLUSTER NODES 3 REPLICAS 3 RANGES 1\nLOGS 1 3 | 1 3 | 1 2 2\n"
	const submission = "LEAD ON n3; LEAD ON n1"
	for task, passes := range map[string]bool{
		`EVENT op=vote.refused node=n1 by=n3 value="older log"`:                 true,
		"EVENT op=vote.refused node=n3":                                         false,
		`EVENT op=entry.discarded node=n3 by=n1 value="index=3"`:                true,
		`EVENT op=entry.discarded value="index=1" | op=entry.discarded node=n2`: false,
		"EVENT op=vote.refused at=$r\nEVENT op=entry.discarded after=$r":        true,
		"EVENT op=vote.refused at=$r\nEVENT op=entry.discarded before=$r":       false,
		// A line that does not name the op does not see it.
		"EVENT op=vote.refused\nNO EVENT by=n3\nNO EVENT op=vote.* node=n1": true,

		"EVENT message=RequestVote from=n1\nEVENT message=ELECT from=n1":          true,
		"EVENT message=AppendEntries from=n1\nEVENT message=APPEND from=n1":       true,
		"EVENT message=RequestVote from=n3":                                       false,
		"EVENT message=PreVote from=n3\nNO EVENT message!=PreVote* to=n2 from=n3": true,
		"NO EVENT message=R*": true,
	} {
		got := gradeText(t, parse(t, setUp+"# submission\n# task (1 point): t\n"+task), t.TempDir(), submission)
		if got.Tasks[0].Passed != passes {
			t.Errorf("%s\n%+v", task, got.Tasks[0])
		}
	}
}

func TestMisspeltRaftEventsAreRefused(t *testing.T) {
	for task, want := range map[string]string{
		"NO EVENT op=vote.refuse":       "did you mean vote.refused?",
		"NO EVENT op=entry.dis*":        "no event has op=entry.dis*",
		"NO EVENT message=AppendEntris": "did you mean AppendEntries?",
	} {
		_, err := ParseRubric("r.kv", []byte("# submission\n# task (1 point): t\n"+task))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", task, err, want)
		}
	}
}
