package diagram

import (
	"fmt"
	"strings"
	"testing"

	"conclave/explain/sequence"
)

// builtDiagram returns a diagram as a caller would build it. n1 is in doubt from its second row to its fourth.
func builtDiagram() *Diagram {
	d := &Diagram{Txn: 7, Columns: []Column{{Name: Client}, {Name: "n1"}, {Name: "n2"}}}
	for i, item := range []Item{
		{Kind: Leaves, From: 1, To: 2, Other: 2},
		{Kind: Synced, From: 1, Tone: Dim},
		{Kind: Arrives, From: 1, To: 2, Other: 0},
		{Kind: Arrives, From: 1, To: 2, Other: 0, Tone: Doubt},
		{Kind: Again, Tone: Dim},
		{Kind: Again, Tone: Bad},
		{Kind: Crash, From: 2},
	} {
		item.Labels = []string{fmt.Sprint("row", i)}
		row := Row{Seq: uint64(i + 1), Items: []Item{item}, Lives: make([]Life, 3)}
		if i == 1 || i == 2 {
			row.Lives[1] = InDoubt
		}
		d.Rows = append(d.Rows, row)
	}
	return d
}

func TestTonesOfABuiltDiagramKeepTheirMeaning(t *testing.T) {
	text := builtDiagram().Text(80)
	for _, want := range []string{"· row1", "⋮ row4", "═ row5 ═", "· not forced"} {
		if !strings.Contains(text, want) {
			t.Errorf("the text lacks %q:\n%s", want, text)
		}
	}
}

func TestChartOfABuiltDiagram(t *testing.T) {
	chart := sequence.OfDiagram(builtDiagram())
	want := []sequence.Event{
		{Kind: sequence.Synced, From: "n1", Txn: 7, Effect: sequence.Routine, IsUnforced: true},
		{Kind: sequence.Message, From: "n1", To: "n2", Txn: 7},
		{Kind: sequence.Arrival, From: "n1", To: "n2", Txn: 7, Effect: sequence.Undecided},
		{Kind: sequence.RepeatCount, Txn: 7, Effect: sequence.Routine},
		{Kind: sequence.Partition, Txn: 7, Effect: sequence.Failure},
		{Kind: sequence.Crash, From: "n2"},
	}
	for i := range want {
		seq := uint64(i + 2)
		want[i].Seq, want[i].EndSeq, want[i].Origin = seq, seq, seq
		want[i].Labels = []string{fmt.Sprint("row", i+1)}
	}
	if fmt.Sprint(chart.Events) != fmt.Sprint(want) {
		t.Errorf("the events are\n%v, want\n%v", chart.Events, want)
	}
	if got := fmt.Sprint(chart.Doubts); got != "[{n1 2 4}]" {
		t.Errorf("the doubts are %s", got)
	}
}
