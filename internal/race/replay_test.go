//go:build unix

package race

import (
	"fmt"
	"strings"
	"testing"
)

func TestSearchFollowsAReplayThatPasses(t *testing.T) {
	needPsql(t)
	const uselessLock = "sql 'SELECT id FROM accounts WHERE id = 1 FOR UPDATE' >/dev/null; "
	for _, c := range []struct {
		program, schedule string
		code              int
		note              string
	}{
		{"lost_update", "A1,B,A", 1, "The replay of A1,B,A found 1 race, so no search followed it."},
		{uselessLock + "lost_update", "A1,B,A", 1, "found nothing. The search for races that followed it found 1 race."},
		{"lock_row", "A1,B,A", 0, "found nothing. The search for races that followed it found nothing either."},
		{"optimistic", "A1,B,A", 0, "found 1 conflict. The search for races that followed it found nothing else."},
		{"add 1 5 && add 2 5", "A:conflict@2", 2, "found 1 partial failure, so no search followed it."},
		{"retrying add 1 5", "A:conflict@1", 1, "found nothing. The search for faults that followed it found 1 fault."},
		// The fix has made one transaction of two.
		{"implicit 1 2", "A:conflict@2", 0, "has not fired"},
		// The search for races, which would find the lost update, does not follow a fault.
		{"lost_update", "A:conflict@1", 0, "The search for faults that followed it found nothing either."},
	} {
		r := race(t, Options{Commands: programs(c.program), Replay: schedule(c.schedule)})
		if r.Code != c.code || !strings.Contains(fmt.Sprint(r.Notes), c.note) {
			t.Errorf("%+v: got %+v", c, r)
		}
	}
}

func TestReplayCommandHasTheFlagsOfTheSearch(t *testing.T) {
	opts := Options{RunLimit: 9, Preemptions: &one, Accept: []string{"race-1"}, AllowsIncomplete: true}
	const want = "--run-limit 9 --preemptions 1 --accept race-1 --allow-incomplete"
	if got := strings.Join(opts.replayFlags(), " "); got != want {
		t.Errorf("got %s", got)
	}
}
