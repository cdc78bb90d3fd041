package screen_test

import (
	"strings"
	"time"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// randomText generates user text, including control characters that a real scene never contains.
func randomText(t *rapid.T) string {
	return strings.Join(rapid.SliceOfN(rapid.SampledFrom([]string{
		"bob", "n1", " ", "日本語", "e\u0301", "\u0301", "👩‍👩‍👧", "🇩🇪", "שלום", "مرحبا", "❤\ufe0f",
		"क्षि",
		"a long word that goes on ", "\x1b[31m", "\x00", "\xff", "\u202e", "ﷺ", "T4", " => ", "\"",
		"\t",
		"PUT", "SAY", strings.Repeat("x", 300),
	}), 0, 6).Draw(t, "text"), "")
}

func randomTexts(t *rapid.T, limit int) []string {
	return randomList(t, limit, randomText)
}

// randomList generates up to limit items.
func randomList[T any](t *rapid.T, limit int, gen func(*rapid.T) T) []T {
	n := rapid.IntRange(0, limit).Draw(t, "n")
	out := make([]T, n)
	for i := range out {
		out[i] = gen(t)
	}
	return out
}

func randomNumber(t *rapid.T) int {
	return rapid.SampledFrom([]int{0, 1, 2, 7, 99, 12345678}).Draw(t, "number")
}

func randomTime(t *rapid.T) time.Duration {
	return time.Duration(rapid.SampledFrom([]int64{0, 1, 1500, 12400000, 5e9, 9e15}).
		Draw(t, "time"))
}

func randomBool(t *rapid.T) bool { return rapid.Bool().Draw(t, "yes") }

func randomTone(t *rapid.T) diagram.Tone {
	return diagram.Tone(rapid.IntRange(0, 4).Draw(t, "tone"))
}

func randomScene(t *rapid.T, diagrams []*diagram.Diagram) *scene.Scene {
	s := &scene.Scene{
		Protocol: randomText(t), Isolation: randomText(t), Seed: uint64(randomNumber(t)),
		Now:  randomTime(t),
		Mode: scene.Mode(rapid.IntRange(0, 5).Draw(t, "mode")), Speed: float64(randomNumber(t)),
		Notice: randomText(t), Nodes: randomList(t, 12, randomNode),
		Events:  randomList(t, 9, randomEvent),
		Caption: randomTexts(t, 4), Waits: randomBool(t), NewFrom: uint64(randomNumber(t)),
		Sessions: randomList(t, 6, randomSession),
		Diagram:  rapid.SampledFrom(diagrams).Draw(t, "picture"),
	}
	for i := range s.Nodes {
		s.Nodes[i].Name = "n" + string(rune('1'+i))
	}
	s.Network = scene.Network{Messages: randomList(t, 9, randomMessage), Hidden: randomNumber(t),
		Last: randomList(t, 4, randomMessage), Faults: randomTexts(t, 3)}
	if randomBool(t) {
		s.Network.Cuts = []scene.Cut{{Nodes: []string{"n1"}}, {Nodes: []string{"n2", "n3"}}}
	}
	s.Script = scene.Script{Name: randomText(t), Lines: randomList(t, 12, randomLine),
		Done: randomNumber(t)}
	s.Script.All = randomNumber(t)
	s.Script.Next = rapid.IntRange(0, len(s.Script.Lines)).Draw(t, "next")
	s.Alarms = randomList(t, 3, func(t *rapid.T) scene.Alarm {
		return scene.Alarm{Words: randomText(t), Tone: randomTone(t)}
	})
	s.Step = scene.Step{
		Number:      randomNumber(t),
		Count:       randomNumber(t),
		Next:        randomText(t),
		IsRequested: randomBool(t),
		Waiting:     randomTexts(t, 3),
		Omitted:     randomNumber(t),
		Results: randomList(t, 6, func(t *rapid.T) scene.Result {
			return scene.Result{
				Session:   randomText(t),
				Txn:       randomText(t),
				Statement: randomText(t),
				Answer:    randomText(t),
				Detail:    randomText(t),
				Tone:      randomTone(t),
				Status:    randomStatus(t),
				IsNew:     randomBool(t),
			}
		}),
	}
	s.Step.Focus.Nodes, s.Step.Focus.Keys = []string{"n9", "n2"}, randomTexts(t, 3)
	addRandomFacts(t, s)
	return s
}

func addRandomFacts(t *rapid.T, s *scene.Scene) {
	facts := &s.Step.Facts
	facts.Nodes = map[string]scene.NodeFacts{}
	for _, n := range s.Nodes {
		node := scene.NodeFacts{HasDiskFault: randomBool(t)}
		for _, role := range n.Roles {
			if randomBool(t) {
				node.OpenTxns = append(node.OpenTxns, role.Txn)
			}
		}
		facts.Nodes[n.Name] = node
	}
	facts.SessionStatus = map[string]scene.Status{}
	for _, session := range s.Sessions {
		facts.SessionStatus[session.Name] = randomStatus(t)
	}
	kinds := rapid.SampledFrom([]sequence.Kind{sequence.Message, sequence.Lost, sequence.Refused})
	for _, m := range s.Network.Last {
		facts.Tail.Messages = append(facts.Tail.Messages, sequence.Event{
			Kind: kinds.Draw(t, "kind"), Subject: sequence.SubjectCluster, Labels: []string{m.Words},
			From: m.From, To: m.To, Seq: 1 << 40, EndSeq: 1 << 40, Time: m.At, EndTime: m.At,
		})
	}
}

func randomStatus(t *rapid.T) scene.Status {
	return scene.Status(rapid.IntRange(0, int(scene.Failed)).Draw(t, "status"))
}

func randomNode(t *rapid.T) scene.Node {
	return scene.Node{
		Range: randomText(t),
		State: rapid.SampledFrom([]string{"up", "down", "recovering", "cut off",
			""}).
			Draw(t, "state"),
		Tone:   randomTone(t),
		Reason: randomText(t),
		Armed:  randomTexts(t, 2),
		Roles: randomList(t, 3, func(t *rapid.T) scene.Role {
			return scene.Role{
				Txn:     uint64(randomNumber(t)),
				Part:    randomText(t),
				Phase:   randomText(t),
				Detail:  randomText(t),
				Tone:    randomTone(t),
				Changed: randomBool(t),
			}
		}),
		RolesHidden: randomNumber(t),
		Keys:        randomList(t, 5, randomKey),
		KeysHidden:  randomNumber(t),
		Locks: randomList(t, 3, func(t *rapid.T) scene.Lock {
			return scene.Lock{
				Key:     randomText(t),
				Holder:  uint64(randomNumber(t)),
				Mode:    "exclusive",
				Waiters: randomTexts(t, 3),
				Changed: randomBool(t),
			}
		}),
		LocksHidden: randomNumber(t),
		Log:         randomList(t, 6, randomRecord),
		LogBefore:   randomNumber(t),
		Story:       randomTexts(t, 2),
	}
}

func randomKey(t *rapid.T) scene.Key {
	k := scene.Key{Name: randomText(t), Older: randomNumber(t), Changed: randomBool(t),
		Versions: randomList(t, 3, func(t *rapid.T) scene.Version {
			return scene.Version{
				Value: randomText(t), TS: uint64(randomNumber(t)), Deleted: randomBool(t),
			}
		})}
	if randomBool(t) {
		k.Intent = &scene.Intent{Txn: uint64(randomNumber(t)), Value: randomText(t),
			InDoubt: randomBool(t), Read: randomBool(t)}
	}
	return k
}

func randomRecord(t *rapid.T) scene.Record {
	return scene.Record{LSN: uint64(randomNumber(t)), Type: randomText(t),
		Txn: uint64(randomNumber(t)), Detail: randomText(t),
		Synced: randomBool(t), Lost: randomBool(t), Changed: randomBool(t)}
}

func randomMessage(t *rapid.T) scene.Message {
	nodes := rapid.SampledFrom([]string{"n1", "n2", "n3", "n9", "n77", ""})
	return scene.Message{From: nodes.Draw(t, "from"), To: nodes.Draw(t, "to"), Words: randomText(t),
		Sent: randomTime(t), At: randomTime(t), Tone: randomTone(t), Changed: randomBool(t),
		Fate: rapid.SampledFrom([]string{"", "arrived", "lost", "refused", "answered: so"}).
			Draw(t, "fate")}
}

func randomSession(t *rapid.T) scene.Session {
	return scene.Session{Name: randomText(t), Current: randomBool(t), Txn: randomText(t),
		Open: randomBool(t), Statement: randomText(t),
		Answer: randomText(t), Tone: randomTone(t), Changed: randomBool(t)}
}

func randomEvent(t *rapid.T) scene.Event {
	return scene.Event{Time: randomTime(t), Node: randomText(t), Words: randomText(t),
		Txn:  uint64(randomNumber(t)),
		Tone: randomTone(t), IsStep: randomBool(t)}
}

func randomLine(t *rapid.T) scene.Line {
	return scene.Line{Number: randomNumber(t), Text: randomText(t),
		State: scene.LineState(rapid.IntRange(0, 3).
			Draw(t, "state")), Answers: randomList(t, 2, func(t *rapid.T) scene.Answer {
			return scene.Answer{Session: randomText(t), Words: randomText(t), Tone: randomTone(t)}
		})}
}

func randomUI(t *rapid.T, s *scene.Scene, diagrams []*diagram.Diagram) *screen.UI {
	ui := &screen.UI{
		Focus: screen.Focus{Panel: screen.Panel(rapid.IntRange(0, int(screen.Panels)-1).
			Draw(t, "panel")), Item: randomNumber(t)},
	}
	for i := range ui.Scroll {
		ui.Scroll[i] = randomNumber(t)
	}
	ui.Filter = screen.Input{Open: randomBool(t), Text: randomText(t), Cursor: randomNumber(t)}
	ui.Hints = randomList(t, 9, func(t *rapid.T) screen.Hint {
		return screen.Hint{Key: randomText(t), Words: randomText(t)}
	})
	ui.Help = randomList(t, 3, func(t *rapid.T) screen.Group {
		return screen.Group{Title: randomText(t),
			Keys: []screen.Hint{{Key: randomText(t), Words: randomText(t)}}}
	})
	if randomBool(t) {
		ui.Command = screen.Command{Input: ui.Filter, Candidates: randomTexts(t, 12),
			Chosen: randomNumber(t) - 1,
			Note:   randomText(t)}
		ui.Command.Open = true
	}
	ui.Overlays = randomList(t, 2, func(t *rapid.T) screen.Overlay {
		return screen.Overlay{
			Kind:    screen.Kind(rapid.IntRange(0, 6).Draw(t, "kind")),
			Title:   randomText(t),
			Text:    randomTexts(t, 5),
			Records: randomList(t, 6, randomRecord),
			Keys:    randomList(t, 4, randomKey),
			Picture: rapid.SampledFrom(diagrams).Draw(t, "picture"),
			Scroll:  randomNumber(t),
		}
	})
	return ui
}
