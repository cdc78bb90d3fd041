package diagram_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/repl/diagram"
	"conclave/util/testutil/testsize"
)

// fateWords has the words that follow the label of a message that does not simply arrive.
var fateWords = map[diagram.Kind]string{
	diagram.Lost: "It is lost.", diagram.Refused: "It does not arrive", diagram.InFlight: "It is still in flight.",
}

// TestSentencesOfRandomRuns checks that the sentences alone tell each message with its ends and its fate, and
// which nodes are left in doubt.
func TestSentencesOfRandomRuns(t *testing.T) {
	for seed := range testsize.PickExhaustive(20, 80) {
		r := newRun(t, uint64(seed))
		for range 14 {
			r.act()
		}
		for txn := uint64(1); txn <= r.last; txn++ {
			if d := diagram.Of(r.Trace(0), r.NodeNames(), txn); !d.Empty() {
				checkMessagesAreTold(t, d)
				checkDoubtsAreTold(t, d)
			}
		}
	}
}

func checkMessagesAreTold(t *testing.T, d *diagram.Diagram) {
	t.Helper()
	text := d.Sentences()
	unmatched := strings.Split(text, "\n")
	for _, row := range d.Rows {
		for _, item := range row.Items {
			// An arrival may share the line of its send.
			isSend := item.Kind < diagram.LocalResult && item.Kind != diagram.Arrives
			if !isSend || item.From == item.To || strings.Contains(item.Labels[0], "→") {
				continue
			}
			head := ". " + d.Columns[item.From].Name + " to " + d.Columns[item.To].Name + ": " + item.Labels[0]
			i := slices.IndexFunc(unmatched, func(line string) bool {
				hasFailed := strings.Contains(line, fateWords[diagram.Lost]) || strings.Contains(line, fateWords[diagram.Refused])
				hasFate := strings.Contains(line, fateWords[item.Kind]) && (fateWords[item.Kind] != "" || !hasFailed)
				return strings.Contains(line, head) && hasFate
			})
			if i < 0 {
				t.Fatalf("no line has %q %s\n%s\n%s", head, fateWords[item.Kind], text, d.Text(100))
			}
			unmatched = slices.Delete(unmatched, i, i+1)
		}
	}
}

var changeOfState = regexp.MustCompile(`(n\d+) (?:(?:forces|writes) [^\n]*?, and )?(is now in doubt|is no longer in doubt|crashes)`)

func checkDoubtsAreTold(t *testing.T, d *diagram.Diagram) {
	t.Helper()
	text := d.Sentences()
	isInDoubt := map[string]bool{}
	for _, match := range changeOfState.FindAllStringSubmatch(text, -1) {
		isInDoubt[match[1]] = match[2] == "is now in doubt"
	}
	for column, life := range d.Rows[len(d.Rows)-1].Lives {
		if node := d.Columns[column].Name; isInDoubt[node] != (life == diagram.InDoubt) {
			t.Fatalf("the sentences have %s in doubt: %v\n%s\n%s", node, isInDoubt[node], text, d.Text(100))
		}
	}
}
