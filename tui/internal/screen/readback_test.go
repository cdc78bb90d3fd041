package screen

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/engine/view"
	"conclave/repl/lang/play"
	"conclave/repl/result"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/testutil/testsize"
)

// These tests paint random scenes, and read them back from the characters. Each item must be shown
// truly, or counted.

var plainStyles = style.New("plain", style.NoColour)

func forSeeds(t *testing.T, n int, test func(*testing.T, *rand.Rand)) {
	for seed := range testsize.Seeds(t, testsize.PickExhaustive(n, 20*n)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			test(t, rand.New(rand.NewPCG(uint64(seed), 0)))
		})
	}
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func textIf(holds bool, text string) string { return strings.Repeat(text, countIf(holds)) }

func countIf(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

func sceneOf(numNodes int) *scene.Scene {
	s := &scene.Scene{Step: scene.Step{Cards: map[string]scene.Card{}}}
	for i := range numNodes {
		s.Nodes = append(s.Nodes, scene.Node{Name: fmt.Sprint("n", i+1), State: view.NodeUp})
	}
	return s
}

func painted(s *scene.Scene, ui *UI, w, h int) *painter {
	p := newPainter(s, ui, w, h, plainStyles)
	p.paint()
	return p
}

func squeeze(text string) string { return strings.Join(strings.Fields(text), " ") }

func rowsOf(c *canvas.Canvas) (rows []string) {
	for line := range strings.Lines(c.Render(plainStyles)) {
		rows = append(rows, squeeze(line))
	}
	return rows
}

func textOf(line spans) (text string) {
	for _, s := range line {
		text += s.Text
	}
	return text
}

// findAll returns the first group of each match.
func findAll(pattern, text string) (found []string) {
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, m[1])
	}
	return found
}

// findNumber returns the first group of the only match, or 0.
func findNumber(pattern, text string) int {
	n, _ := strconv.Atoi(strings.Join(findAll(pattern, text), " "))
	return n
}

func checkEqual(t *testing.T, what string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("%s:\n got %v\nwant %v", what, got, want)
	}
}

// checkRule is like checkEqual, but lets the other cases of a table run.
func checkRule(t *testing.T, rule string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s:\n got %v\nwant %v", rule, got, want)
	}
}

func joinEach[T any](items []T, separator string, format func(T) any) string {
	var texts []string
	for _, item := range items {
		texts = append(texts, fmt.Sprint(format(item)))
	}
	return strings.Join(texts, separator)
}

func checkSameItems(t *testing.T, what string, got, want []string) {
	t.Helper()
	checkEqual(t, what, slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want)))
}

func checkInOrder(t *testing.T, rows []string, texts ...string) {
	t.Helper()
	rest := strings.Join(rows, "\n")
	for _, text := range texts {
		_, after, found := strings.Cut(rest, text)
		if !found {
			t.Fatalf("%q is missing or out of order:\n%s", text, strings.Join(rows, "\n"))
		}
		rest = after
	}
}

func TestRaftArrowsStandForExactlyTheirMessages(t *testing.T) {
	arrow := regexp.MustCompile(
		`([n\d ]+)├─* (Vote|Append)(?: ×(\d))?(, lost)? ─[▸✗](╌?)╌*([n\d ]+)`)
	forSeeds(t, 100, func(t *testing.T, r *rand.Rand) {
		s := &scene.Scene{Raft: new(scene.Raft)}
		s.Raft.Table.Range = "r2"
		var got, want []string
		for _, id := range r.Perm(12) {
			ends := r.Perm(3)
			m := scene.Message{
				ID:    uint64(id + 1),
				From:  fmt.Sprint("n", ends[0]),
				To:    fmt.Sprint("n", ends[1]),
				Range: "r2",
				RPC:   pick(r, "Vote", "Append", "Append"),
				Fate:  pick(r, "", scene.Arrived, scene.Arrived, scene.Lost),
			}
			if m.Fate == "" {
				m.Range = pick(r, "r1", "r2", "r2")
				s.Network.Messages = append(s.Network.Messages, m)
			} else {
				s.Raft.Finished = append(s.Raft.Finished, m)
			}
			if m.Range == "r2" {
				want = append(want, fmt.Sprintln(m.From, m.To, m.RPC, m.Fate))
			}
		}
		draw := func(h int) string {
			p := &painter{s: s, ui: new(UI), c: canvas.New(80, h)}
			p.drawRPCs(p.c.All())
			return p.c.Text()
		}
		all, few := draw(12), draw(3)
		for _, m := range arrow.FindAllStringSubmatch(all, -1) {
			times, _ := strconv.Atoi(m[3])
			fate := map[string]string{"": scene.Arrived, ", lost": scene.Lost}[m[4]+m[5]]
			for from := range strings.FieldsSeq(m[1]) {
				for _, to := range slices.Repeat(strings.Fields(m[6]), max(times, 1)) {
					got = append(got, fmt.Sprintln(from, to, m[2], fate))
				}
			}
		}
		checkSameItems(t, all, got, want)
		checkEqual(t, "omitted arrows", findNumber(`^\+(\d+)`, few),
			max(strings.Count(all, "├")-3, 0))
		checkEqual(t, "arrows in flight", strings.Count(few, "▸╌"),
			min(strings.Count(all, "▸╌"), 3))
	})
}

func TestResultsKeepTheirSessionsAndAnswers(t *testing.T) {
	forSeeds(t, 60, func(t *testing.T, r *rand.Rand) {
		s := sceneOf(1)
		s.Step.Omitted = r.IntN(2)
		numOld := r.IntN(8)
		for i := range 8 {
			s.Step.Results = append(s.Step.Results, scene.Result{
				Session:   pick(r, "ann", "bob"),
				Txn:       pick(r, "T1", "T2"),
				Statement: fmt.Sprint("s", i),
				Answer:    fmt.Sprint("a", i),
				IsNew:     i >= numOld,
				IsTrivial: r.IntN(3) == 0,
			})
		}
		for _, ago := range r.Perm(r.IntN(7)) {
			s.Sessions = append(s.Sessions, scene.Session{Name: fmt.Sprint("w", ago), Ago: ago})
			s.Step.Waiting = append(s.Step.Waiting, fmt.Sprint("w", ago))
		}
		text := painted(s, new(UI), 100, 24+r.IntN(16)).c.Text()
		t.Log("\n" + text)
		shown := findAll(`\bs(\d)`, text)
		checkEqual(t, "statements", strings.Join(shown, ""), "01234567"[8-max(len(shown), 1):])
		checkEqual(t, "omitted results", findNumber(`(\d+) earlier`, text),
			max(8-numOld-len(shown), 0)+s.Step.Omitted)
		for _, want := range s.Step.Results[8-len(shown):] {
			mark := textIf(want.IsNew, "▸") + textIf(!want.IsNew, " ")
			pattern := fmt.Sprintf(`(?m)^[%s↑] %s +(%s +)?(s.*)?%s( +→ %s%s)`,
				mark, want.Session, want.Txn, want.Statement, want.Answer,
				textIf(want.IsTrivial, "|;"))
			checkEqual(t, pattern, len(findAll(pattern, text)), 1)
		}
		waiting := findAll(`\bw(\d)`, text)
		checkEqual(t, "waiting sessions", len(waiting)+findNumber(`(\d+) more waiting`, text),
			len(s.Sessions))
		for i, ago := range waiting {
			checkEqual(t, "the longest wait comes first", ago, len(s.Sessions)-1-i)
		}
	})
}

func TestScrollingMovesAWindowOverTheLines(t *testing.T) {
	forSeeds(t, 20, func(t *testing.T, r *rand.Rand) {
		s, ui := sceneOf(1), new(UI)
		var lines []string
		for i := range 25 + r.IntN(30) {
			lines = append(lines, fmt.Sprint("line", i))
			s.Events = append(s.Events, scene.Event{Words: lines[i]})
		}
		top := 0
		kind := pick(r, "table", "events", "overlay")
		switch kind {
		case "table":
			s.Step.Tables = []*result.Result{{Statement: "HELP", Text: strings.Join(lines, "\n")}}
		case "events":
			ui.Focus.Panel = Events
			top = len(lines)
		case "overlay":
			ui.Overlays = []Overlay{{Kind: NodeLog}, {Kind: AllEvents}}
		}
		for range 6 {
			text := painted(s, ui, 60, 20).c.Text()
			shown := findAll(`(line\d+)`, text)
			top = max(min(top, len(lines)-len(shown)), 0)
			end := top + max(len(shown), 1)
			checkEqual(t, kind, shown, lines[top:end])
			if kind == "overlay" {
				checkInOrder(t, []string{text},
					fmt.Sprintf(" %d–%d of %d ", top+1, end, len(lines)))
			} else {
				checkEqual(t, "above", findNumber(`(\d+) above`, text), top)
				checkEqual(t, "below", findNumber(`(\d+) below`, text), len(lines)-end)
			}
			by := pick(r, 1, 3, len(shown), Bottom) * pick(r, 1, -1)
			hasMore := (by < 0 && top > 0) || (by > 0 && end < len(lines))
			checkEqual(t, "can scroll", CanScroll(s, ui, 60, 20, by > 0, plainStyles),
				hasMore && kind != "events")
			if max(by, -by) == len(shown) {
				ScrollPage(s, ui, 60, 20, by > 0, plainStyles)
			} else {
				ScrollBy(s, ui, 60, 20, by, plainStyles)
			}
			top += by
		}
	})
}

func TestLongListsShowTheirCurrentItem(t *testing.T) {
	forSeeds(t, 40, func(t *testing.T, r *rand.Rand) {
		n := 9 + r.IntN(30)
		at := pick(r, 0, 8, n-1, r.IntN(n))
		s := sceneOf(1)
		s.Saga = &scene.Saga{Current: at}
		command := Command{Open: true, Chosen: at}
		for i := range n {
			step := scene.ScheduleStep{Text: fmt.Sprintf("w%d(item)", i), State: play.Pending}
			if i < at {
				step.State = pick(r, play.Done, play.Skipped)
			}
			s.Step.Schedule.Steps = append(s.Step.Schedule.Steps, step)
			s.Saga.Steps = append(s.Saga.Steps,
				scene.SagaStep{Number: i + 1, Key: fmt.Sprint("k", i), Node: "n1"})
			s.Sessions = append(s.Sessions, scene.Session{Name: fmt.Sprint("c", i)})
			command.Candidates = append(command.Candidates, fmt.Sprint("word", i))
		}
		steps := s.Step.Schedule.Steps
		// The current step matters more than an earlier step that waits.
		if r.IntN(2) == 0 {
			steps[0].State = play.Waiting
			steps[at].IsCurrent = true
		}
		p := painted(s, new(UI), 80, 24)
		checkInOrder(t, rowsOf(p.c), fmt.Sprint("3 of ", n),
			fmt.Sprintf("%d k%d on n1", at+1, at), steps[at].Text)
		text := textOf(slices.Concat(p.schedule...))
		checkEqual(t, "mark of earlier steps", strings.HasPrefix(text, "PLAY…"),
			!strings.Contains(text, steps[0].Text))
		checkEqual(t, "mark of later steps", strings.HasSuffix(text, "…"),
			!strings.Contains(text, steps[n-1].Text))
		checkInOrder(t, rowsOf(painted(s, &UI{Focus: Focus{Sessions, at}}, 80, 24).c),
			fmt.Sprintf("▸ c%d ", at))
		rows := rowsOf(painted(s, &UI{Command: command}, 80, 24).c)
		checkInOrder(t, rows, fmt.Sprintf("▸ word%d ", at), fmt.Sprint("… ", n-8, " more"))
	})
}

func TestClickFindsTheMessageOrOfferThatIsDrawn(t *testing.T) {
	forSeeds(t, 8, func(t *testing.T, r *rand.Rand) {
		s, ui := sceneOf(3), new(UI)
		// The permutation is the order of arrival.
		for i, id := range r.Perm(3 + r.IntN(12)) {
			m := scene.Message{
				ID:    uint64(id + 1),
				From:  "n2",
				To:    pick(r, "n1", "n2", "n3"),
				Words: fmt.Sprint("msg", i+1),
			}
			s.Network.Messages = append(s.Network.Messages, m)
			offer := Button{Label: fmt.Sprint("é", i), Statement: fmt.Sprint(i)}
			ui.State.Prompt.Buttons = append(ui.State.Prompt.Buttons,
				ButtonGroup{Subject: "n1→n2", Buttons: []Button{offer}})
		}
		ui.Focus = Focus{Wire, r.IntN(3)}
		text := painted(s, ui, 80, 24).c.Text()
		checkInOrder(t, []string{text}, fmt.Sprintf("[msg%d]", ui.Focus.Item+1), "[é0]", "[é2]")
		for y, row := range strings.Split(text, "\n") {
			checkEqual(t, row, MessageAt(s, ui, 80, 24, 40, y, plainStyles),
				findNumber(`msg(\d+)`, row)-1)
			for _, statement := range findAll(`é(\d+)`, row) {
				before, _, _ := strings.Cut(row, "[é"+statement+"]")
				last := len(statement) + 2
				dx := pick(r, -1, 0, last, last+1)
				offer, _ := ButtonAt(s, ui, 80, 24, len([]rune(before))+dx, y, plainStyles)
				checkEqual(t, row, offer.Statement, textIf(dx == 0 || dx == last, statement))
			}
		}
	})
}
