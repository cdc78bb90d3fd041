package diagram

import (
	"fmt"
	"strings"
	"testing"
)

// builtDiagram returns a diagram without a chart, as a lab report builds it. n1 is in doubt from its second row to its fourth.
func builtDiagram() *Diagram {
	d := &Diagram{Txn: 7, Columns: []Column{{Name: Client}, {Name: "n1"}, {Name: "n2"}}}
	for i, item := range []Item{
		{Kind: Leaves, From: 1, To: 2, Other: 2},
		{Kind: Synced, From: 1, IsUnforced: true},
		{Kind: Arrives, From: 1, To: 2, Other: 0},
		{Kind: Arrives, From: 1, To: 2, Other: 0, Tone: Doubt},
		{Kind: Across, IsRepeatCount: true},
		{Kind: Across, Tone: Bad},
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

func TestSymbolsOfADiagramWithoutAChart(t *testing.T) {
	text := builtDiagram().Text(80)
	for _, want := range []string{"· row1", "⋮ row4", "═ row5 ═", "· not forced"} {
		if !strings.Contains(text, want) {
			t.Errorf("the text lacks %q:\n%s", want, text)
		}
	}
}
