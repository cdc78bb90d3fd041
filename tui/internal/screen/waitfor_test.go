package screen

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// graphOf returns a graph with a transaction for each digit of txns. In waits, "12" means that T1
// waits for T2.
func graphOf(txns string, cycleLen int, waits string) *scene.WaitGraph {
	node := func(digit byte) scene.WaitNode {
		return scene.WaitNode{ID: uint64(digit), Name: "T" + string(digit)}
	}
	g := &scene.WaitGraph{CycleLen: cycleLen}
	for i := range txns {
		g.Txns = append(g.Txns, node(txns[i]))
	}
	for pair := range strings.FieldsSeq(waits) {
		g.Waits = append(g.Waits,
			scene.WaitEdge{
				From: node(pair[0]), To: node(pair[1]), Mode: "X", Key: "A", Node: "n1",
			})
	}
	return g
}

func TestOrderOfTheBoxes(t *testing.T) {
	for _, c := range []struct {
		rule, txns  string
		cycleLen    int
		waits, want string
	}{
		{"a chain leads to the right", "1234", 0, "21 32 43", "4321"},
		{"chains are in the order of their IDs", "4321", 0, "34 12", "1234"},
		{"a cycle keeps its order", "312", 3, "12 23 31", "312"},
		{"its waiters join the nearer end", "12345", 2, "12 21 41 34 52", "34125"},
		{"a second cycle follows", "3412", 2, "12 21 34 43", "3412"},
		{"two waiters surround their blocker", "12345", 0, "15 45 23", "15423"},
		{"a box needs a wait with another box", "123", 0, "13 29", "13"},
	} {
		order := orderTxns(graphOf(c.txns, c.cycleLen, c.waits), len(c.txns))
		checkRule(t, c.rule,
			joinEach(order, "", func(n *scene.WaitNode) any { return n.Name[1:] }), c.want)
	}
}

// Package tui reads whole graphs back from their characters. These are narrow, and may omit
// transactions.
func TestNarrowGraphHasEachWaitBetweenItsBoxes(t *testing.T) {
	forSeeds(t, 200, func(t *testing.T, r *rand.Rand) {
		waits := "12 23 31"
		for range r.IntN(10) {
			ends := r.Perm(6)
			pair := fmt.Sprintf(" %d%d", ends[0]+1, ends[1]+1)
			waits += textIf(!strings.Contains(" "+waits, pair), pair)
		}
		g := graphOf("123654", 3, waits)
		for i := range g.Waits {
			g.Waits[i].Key = pick(r, "A", "A", "A", "B", "accounts/row/17")
			g.Waits[i].IsOver = r.IntN(5) == 0
		}
		w, h := 57+r.IntN(40), 4+r.IntN(6)
		l := fitGraph(g, nil, w, h)
		if l == nil {
			return
		}
		var want []string
		for _, e := range g.Waits {
			hasBox := func(n scene.WaitNode) bool {
				return slices.ContainsFunc(l.boxes, func(b waitBox) bool { return *b.txn == n })
			}
			if hasBox(e.From) && hasBox(e.To) || waitInk(g, &e) == style.Bad {
				want = append(want, fmt.Sprintln(e.From.Name, e.To.Name, l.format.label(&e),
					e.IsOver, waitInk(g, &e)))
			}
		}
		c := canvas.New(w, h)
		l.draw(c.All())
		text := c.Render(plainStyles)
		checkSameItems(t, text, waitsOf(l, c.All()), want)
		checkEqual(t, "whole boxes", strings.Count(text, "╮"), len(l.boxes))
	})
}

// waitsOf returns the waits of a layout, with the directions, labels and dashes that an area has in
// their places.
func waitsOf(l *graphLayout, a canvas.Area) (waits []string) {
	read := func(from, to, y int) (text string) {
		for x := from; x < to; x++ {
			text += a.Sign(x, y)
		}
		return strings.Trim(text, " ─╌┴│┊")
	}
	nameAt := func(x int) string {
		return l.boxes[slices.IndexFunc(l.boxes, func(b waitBox) bool {
			return b.x < x && x < b.x+b.w-1
		})].txn.Name
	}
	for i, b := range l.boxes {
		if b.arrow == nil {
			continue
		}
		from, to := b.x+b.w, l.boxes[i+1].x
		waiter, blocker := b.txn.Name, l.boxes[i+1].txn.Name
		if read(from, to, 1) == "◂" {
			waiter, blocker = blocker, waiter
		}
		waits = append(waits,
			fmt.Sprintln(waiter, blocker, read(from, to, 0), read(from, to, 2),
				a.Sign(from+1, 1) == "╌", waitInk(l.graph, b.arrow)))
	}
	for _, arc := range l.arcs {
		for _, from := range arc.ports {
			for _, to := range arc.ports {
				if a.Sign(from.x, boxRows-1) == "┬" && a.Sign(to.x, boxRows-1) == "▴" {
					isDashed := a.Sign(to.x, arc.y-1) == "┊" || (arc.y == boxRows && arc.isOver)
					waits = append(waits,
						fmt.Sprintln(nameAt(from.x), nameAt(to.x),
							read(arc.left()+1, arc.right(), arc.y), isDashed, arc.ink))
				}
			}
		}
	}
	return waits
}

func TestLegendAndBoxesOfTheWaitForGraph(t *testing.T) {
	draw := func(g *scene.WaitGraph, h int) []string {
		return drawn(80, h, func(a canvas.Area) { drawWaitFor(a, g, nil) })
	}
	checkInOrder(t, draw(graphOf("12", 2, "12 21"), 5), "a cycle: deadlock", "╰─", "─ X(A) at n1 ─")
	checkInOrder(t, draw(graphOf("123", 0, "12 32"), 4), "T1 │─", "▸│ T2 │◂", "─│ T3")
	g := graphOf("123", 0, "12 23")
	checkInOrder(t, draw(g, 2), "waits for; S shared", "… 1 more", "T1 ─ X(A) n1 ─▸ T2")
	g.Waits[1] = scene.WaitEdge{From: g.Txns[1], To: g.Txns[2], Key: "B", IsOver: true}
	g.Txns[1] = scene.WaitNode{ID: '2', Name: "bob", Label: "T9", Attempt: "retry", Fate: "dies"}
	g.Rules = []string{"first", "second"}
	checkInOrder(t, draw(g, 5), "was prevented", "─T9─", "╮ B ╭", "bob retry ✗ dies │╌",
		"╯ at n1 ╰", "╯ ╰", "✗ second; 1 earlier")
	checkInOrder(t, draw(g, 4), "✗ second; 1 earlier")
	checkRule(t, "rows for the title, the boxes and the rules",
		painterWithCards().waitForPicture(g).wantedHeight, 1+boxRows+2)
	checkRule(t, "colours", fmt.Sprint(waitInk(g, &g.Waits[0]), waitInk(g, &g.Waits[1])),
		fmt.Sprint(style.Doubt, style.Dim))
	checkInOrder(t, draw(graphOf("12", 0, "21"), 2), "T2 ─ X(A) n1 ─▸ T1")
}
