package tui

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/webpage"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
	"conclave/util/testutil/rulefile"
)

// The files in testdata/rules have the dashboard's rules, in the format of package rulefile. A line
// acts, or checks a fact (see harness.output). In each line, \n stands for a line break, and $DIR
// for a new folder.
//
//	script TEXT      opens a script; without one, the dashboard starts at its prompt
//	run LINES        pastes lines, which run at once and do not start the clock
//	play LINE        enters a line, and lets it and the clock play to the end
//	pause N LINE     enters a line, pauses it, and moves N steps on
//	resume           lets a paused line play to the end
//	type TEXT        types text
//	paste TEXT       pastes text
//	click TEXT       turns the mouse on, and clicks on text
//	press KEY ...    presses keys; a playing line does not move meanwhile
//	size W H         resizes the screen
//	ticks N          fires the next N timers of the playback
//	stale            fires a timer that the latest one has replaced
//	wait DURATION    lets real time pass before the next key
//	stall            keeps jobs from running, as if the driver were slow
//	slow             lets a stalled job have run for a second
//	release          runs those jobs
//	reopen FLAG ...  opens a new dashboard on the cluster, with flags of dash or as DASHBOARD does
//	browser          shows the dashboard in a web page, or with "welcome" in the first page
//	action NAME TEXT presses a button of that page
//	until KEY CHECK  presses a key until a check holds
//	FACT = TEXT      checks that the fact is the text; + means that it contains the text,
//	                 and - that it does not
func TestRules(t *testing.T) {
	t.Parallel()
	rulefile.Each(t, "testdata/rules/*.txt", nil, runRule)
}

// On the default cluster, n1 has bob, n2 has joe, and n3 has zoe.
var ruleAbbreviations = strings.NewReplacer(
	"$WRITES", "BEGIN ON n1; PUT joe 1; PUT zoe 2",
	"$PUTS", "PUT a 1\nPUT a 2\nPUT a 3\nPUT a 4",
	`\n`, "\n",
)

func runRule(t *testing.T, rule rulefile.Rule) {
	lines, script := rule.Lines, ""
	if text, ok := strings.CutPrefix(lines[0].Text, "script "); ok {
		script = ruleAbbreviations.Replace(text)
		lines = lines[1:]
	}
	s := newHarness(t, script, 120, 40)
	for _, line := range lines {
		text := line.Text
		if strings.Contains(text, "$DIR") {
			text = strings.ReplaceAll(text, "$DIR", filepath.ToSlash(t.TempDir()))
		}
		if err := s.runRuleLine(ruleAbbreviations.Replace(text)); err != nil {
			t.Errorf("%s: %v", line.Place, err)
		}
	}
}

var ruleKeys = map[string]rune{
	"ctrl+d": 'd',
	"ctrl+j": 'j',
	"ctrl+o": 'o',
	"ctrl+r": 'r',
	"ctrl+s": 's',
}

func (s *harness) pressRuleKey(name string) {
	if key, ok := ruleKeys[name]; ok {
		s.ctrl(key)
	} else if letter, ok := strings.CutPrefix(name, "alt+"); ok {
		s.send(tea.KeyPressMsg{Code: rune(letter[0]), Mod: tea.ModAlt})
	} else {
		s.press(name)
	}
}

func (s *harness) reopen(flags string) {
	old, w := s.m, s.m.world
	w.skipsPauses = strings.Contains(flags, "--no-pause")
	w.Play = strings.Contains(flags, "--play") || w.skipsPauses
	w.holdsClock = strings.Contains(flags, "--hold-clock")
	w.returnsToREPL = flags == "DASHBOARD"
	_, _ = fmt.Sscanf(flags, "--step=%d", &w.startStep)
	s.m = newModel(w)
	s.m.now = old.now
	s.m.after = old.after
	s.send(tea.WindowSizeMsg{Width: old.w, Height: old.h})
	s.runCmd(s.m.Init())
}

func (s *harness) runRuleLine(line string) error {
	verb, text, _ := strings.Cut(line, " ")
	argument, rest, _ := strings.Cut(text, " ")
	s.ticks = 0
	switch verb {
	case "run":
		for pasted := range strings.Lines(text + "\n") {
			s.paste(pasted)
		}
	case "play":
		s.enter(text)
	case "pause":
		steps, err := strconv.Atoi(argument)
		s.pauseAt(rest, steps)
		return err
	case "resume":
		s.resume()
	case "type":
		s.press(text)
	case "paste":
		s.paste(text)
	case "click":
		s.m.world.Mouse = true
		s.clickOn(text)
	case "press":
		for name := range strings.FieldsSeq(text) {
			s.pressRuleKey(name)
		}
	case "size":
		s.send(tea.WindowSizeMsg{Width: number(argument), Height: number(rest)})
	case "ticks":
		s.ticks = number(text) - 1
		s.send(s.timer)
	case "stale":
		latest := s.timer.(tick)
		s.send(tick{latest.generation - 1, latest.frame})
	case "wait":
		gap, err := time.ParseDuration(text)
		later := s.m.now().Add(gap)
		s.m.now = func() time.Time { return later }
		return err
	case "stall":
		s.isStalled = true
		s.stalled = nil
	case "slow":
		s.m.jobs.startedAt = s.m.jobs.startedAt.Add(-time.Second)
	case "release":
		s.isStalled = false
		s.runCmd(tea.Batch(s.stalled...))
	case "reopen":
		s.reopen(text)
	case "browser":
		s.outer = newPageModel(s.m,
			&webpage.Page{
				SetForeground: func(any) {},
				Show:          func(webpage.View) {},
				IsWelcome:     text == "welcome",
			})
		s.runCmd(s.outer.Init())
	case "action":
		s.send(webpage.Action{Name: argument, Text: rest})
	case "until":
		for i := 0; i < 100 && s.checkFact(rest) != nil; i++ {
			s.press(argument)
		}
		return s.checkFact(rest)
	default:
		return s.checkFact(line)
	}
	return nil
}

// output returns a fact, or else what is displayed: "text" is the screen with single spaces,
// "card.n1" is a part of that, and "panel" is what a web page gets, as JSON without quotes.
func (s *harness) output(name string) (text string) {
	kind, node, _ := strings.Cut(name, ".")
	switch kind {
	case "text":
		text = s.screen()
	case "card":
		text = cardOf(s.screen(), node)
	case "panel":
		s.outer.(*pageModel).page.Show = func(v webpage.View) {
			data, _ := json.Marshal(v)
			text = strings.ReplaceAll(string(data), `"`, "")
		}
		s.screen()
	default:
		return s.fact(name)
	}
	return strings.Join(strings.Fields(text), " ")
}

func (s *harness) checkFact(check string) error {
	name, rest, _ := strings.Cut(check, " ")
	sign, text, _ := strings.Cut(rest, " ")
	got := s.output(name)
	holds := map[string]bool{
		"=": got == text, "+": strings.Contains(got, text), "-": !strings.Contains(got, text),
	}
	if _, isKnown := holds[sign]; !isKnown {
		return fmt.Errorf("want a verb, or a fact followed by =, + or -: %s", check)
	}
	if !holds[sign] {
		return fmt.Errorf("want %s\ngot: %s", check, got)
	}
	return nil
}

// fact describes one part of the dashboard for TestRules. A name such as n1.log selects a part of a
// card. A fact is a list with | between its items, in which ▸ marks what has changed.
func (s *harness) fact(name string) string {
	shown := s.m.displayedScene()
	f := facts{}
	switch name {
	case "screen":
		return s.screen()
	case "delay":
		// This is the delay until the next frame.
		return s.delays[len(s.delays)-1].String()
	case "quit":
		return fmt.Sprint(s.quit)
	}
	f.addInput(s.m)
	f.addStep(shown)
	f.addPictures(shown)
	for _, n := range shown.Nodes {
		if strings.HasPrefix(name, n.Name) {
			f.addCard(n, shown.Step.Cards[n.Name])
		}
	}
	text, ok := f[name]
	if !ok {
		s.t.Fatalf("the dashboard has no fact %s", name)
	}
	return strings.Join(strings.Fields(text), " ")
}

// facts holds descriptions by name.
type facts map[string]string

func describeEach[T any](items []T, describe func(T) string) string {
	var texts []string
	for _, item := range items {
		if text := describe(item); text != "" {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, " | ")
}

func textIf(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

var toneNames = map[diagram.Tone]string{
	diagram.Good: "(good)", diagram.Bad: "(bad)", diagram.Doubt: "(doubt)",
}

func (f facts) addInput(m *model) {
	command, prompt := m.ui.Command, &m.ui.State.Prompt
	f["line"] = textIf(command.Open,
		command.Text[:command.Cursor]+"^"+command.Text[command.Cursor:])
	f["candidates"] = strings.Join(command.Candidates, " | ")
	f["error"] = command.Note
	f["filter"] = m.ui.Filter.Text
	f["note"] = cmp.Or(prompt.Note, screen.StopSentence(m.displayedScene()))
	f["suggestion"] = prompt.Suggestion + " " + prompt.Purpose
	f["offers"] = describeEach(prompt.Buttons, func(g screen.ButtonGroup) string {
		return describeEach(g.Buttons, func(o screen.Button) string { return o.Statement })
	})
	f["hints"] = describeEach(m.hints(), func(h screen.Hint) string {
		return h.Key + " " + h.Words
	})
	f["overlays"] = describeEach(m.ui.Overlays, func(o screen.Overlay) string { return o.Title })
	// The offset is that of the picture, or of the top overlay.
	f["scroll"] = fmt.Sprint("by ", m.ui.Scroll[screen.Diagram])
	if n := len(m.ui.Overlays); n > 0 {
		f["scroll"] = fmt.Sprint("by ", m.ui.Overlays[n-1].Scroll)
	}
	panels := []string{"cards", "messages", "diagram", "script", "sessions", "events"}
	f["selection"] = panels[m.ui.Focus.Panel]
	if i := m.selectedCard(); i >= 0 {
		f["selection"] = m.scene.Nodes[i].Name
	}
}

func (f facts) addStep(s *scene.Scene) {
	f["header"] = s.Protocol + " | " + s.Isolation
	f["mode"] = []string{"paused", "playing", "held", "ended", "failed", "free"}[s.Mode]
	f["time"] = s.Now.String()
	f["speed"] = fmt.Sprint(s.Speed)
	f["notice"] = s.Notice
	f["caption"] = strings.Join(s.Caption, " | ")
	f["step"] = fmt.Sprintln(s.Step.Number, "of", s.Step.Count, textIf(s.OffScript, "off script"))
	f["next"] = s.Step.Next
	f["subject"] = fmt.Sprint("T", s.Step.Subject)
	if a := s.Step.Facts.Account; a != nil {
		f["account"] = fmt.Sprint("T", a.Txn, textIf(s.Step.IsEnding, " ending"))
	}
	f["waiting"] = strings.Join(s.Step.Waiting, " | ")
	f["alarms"] = describeEach(s.Alarms, func(a scene.Alarm) string {
		return a.Words + " " + toneNames[a.Tone]
	})
	f["changed"] = describeEach(s.Nodes, func(n scene.Node) string {
		return textIf(n.Changed, n.Name)
	})
	f["down"] = describeEach(s.Nodes, func(n scene.Node) string {
		return textIf(n.State == "down", n.Name)
	})
	f["timers"] = describeEach(s.Step.Timers, func(t scene.Timer) string {
		return fmt.Sprintln(t.Node, t.Label, t.Started, t.Deadline)
	})
	f["marks"] = describeEach(s.Step.Marks, func(m scene.Mark) string {
		return m.Node + " " + m.Name
	})
	f["results"] = describeEach(s.Step.Results, func(r scene.Result) string {
		return fmt.Sprintln(textIf(r.IsNew, "▸"), r.Txn, r.Statement, "→", r.Answer,
			toneNames[r.Tone], r.Detail)
	})
	f["sessions"] = describeEach(s.Sessions, func(r scene.Session) string {
		return fmt.Sprintln(textIf(r.Changed, "▸"), r.Name, r.Txn, r.Statement, "→", r.Answer,
			toneNames[r.Tone], r.More)
	})
	f["recency"] = describeEach(s.Sessions, func(r scene.Session) string {
		return fmt.Sprintln(r.Name, r.Ago)
	})
	f["lines"] = describeEach(s.Script.Lines, func(l scene.Line) string {
		state := []string{"pending", "running", "ran", "wrong"}[l.State]
		return state + " " + describeEach(l.Answers, func(a scene.Answer) string { return a.Words })
	})
}

func (f facts) addPictures(s *scene.Scene) {
	message := func(m scene.Message) string {
		return fmt.Sprintln(textIf(m.Changed, "▸"), m.From+"→"+m.To, m.Words, m.Fate)
	}
	f["messages"] = describeEach(s.Network.Messages, message)
	f["finished"] = describeEach(s.Network.Last, message)
	f["links"] = strings.Join(s.Network.Faults, " | ")
	f["schedule"] = describeEach(s.Step.Schedule.Steps, func(step scene.ScheduleStep) string {
		return fmt.Sprintln(textIf(step.IsCurrent, "▸"), step.Text, step.Result)
	})
	f["order"] = s.Step.Schedule.Order + " | " + s.Step.Schedule.Values
	f["replicas"] = describeEach(s.Groups, func(g scene.Group) string {
		return describeEach(g.Copies, func(c scene.Copy) string {
			return fmt.Sprintln(textIf(c.Changed, "▸"), g.Name, c.Node, c.Role)
		})
	})
	f["picture"] = strings.Repeat("table ", len(s.Step.Tables)) +
		textIf(s.Timeline != nil, "timeline ") + textIf(s.Load != nil, "chart ")
	if s.Raft != nil {
		f["picture"] += s.Raft.Table.Range
		f["raft"] = describeEach(s.Raft.Finished, func(m scene.Message) string {
			return m.Range + " " + m.RPC
		})
	}
	if s.Timeline != nil {
		f["timeline"] = fmt.Sprint(*s.Timeline)
	}
	if s.Saga != nil {
		f["picture"] += "saga"
		f["saga"] = s.Saga.Name + " " + s.Saga.State + ": " +
			describeEach(s.Saga.Steps, func(step scene.SagaStep) string {
				return fmt.Sprintln(textIf(step.Number == s.Saga.Current+1, "▸"), step.Key,
					step.Node, step.State)
			})
	}
	f["graph"] = describeEach(s.WaitFor, func(w scene.WaitEdge) string {
		return fmt.Sprintf("%s→%s %s(%s) %s %s",
			w.From.Name, w.To.Name, w.Mode, w.Key, w.Node, textIf(w.IsOver, "over"))
	})
	if g := s.Step.WaitGraph; g != nil {
		f["boxes"] = describeEach(g.Txns, func(n scene.WaitNode) string {
			return fmt.Sprintln(n.Name, n.Label, n.Attempt, n.Fate)
		})
		f["cycle"] = fmt.Sprint(g.CycleLen)
		f["victims"] = strings.Join(g.Rules, " | ")
	}
}

func (f facts) addCard(n scene.Node, card scene.Card) {
	f[n.Name] = fmt.Sprintln(card.Phase.Role, card.Phase.State,
		textIf(card.Phase.Role == "", card.Service))
	f[n.Name+".title"] = n.Range
	f[n.Name+".state"] = fmt.Sprintln(n.State, toneNames[n.Tone], n.Reason,
		textIf(card.WillVoteNo, "will vote no"))
	f[n.Name+".reason"] = strings.Join(card.Reason, " | ")
	f[n.Name+".story"] = strings.Join(n.Story, " | ")
	f[n.Name+".hidden"] = fmt.Sprintln(n.KeysHidden, "keys", n.LocksHidden, "locks", n.RolesHidden,
		"roles", n.LogBefore, "records")
	f[n.Name+".services"] = fmt.Sprintln(n.Services, n.StaleRoutes, "stale")
	c := n.Clock
	f[n.Name+".clock"] = textIf(c.Shown,
		fmt.Sprintln(textIf(c.Changed, "▸"), c.Offset, "±", c.Error, c.Rate,
			textIf(c.Jumped != 0, "jumped")))
	f[n.Name+".keys"] = describeEach(n.Keys, describeVersions)
	f[n.Name+".reads"] = describeEach(slices.Sorted(maps.Keys(card.Reads)),
		func(key string) string {
			return key + " " + card.Reads[key].Value + textIf(card.Reads[key].Deleted, "deleted")
		})
	f[n.Name+".locks"] = describeEach(n.Locks, func(l scene.Lock) string {
		return fmt.Sprintf("%s %s T%d %s %v",
			textIf(l.Changed, "▸"), l.Key, l.Holder, l.Mode, l.Waiters)
	})
	f[n.Name+".roles"] = describeEach(n.Roles, func(r scene.Role) string {
		return fmt.Sprintf("%s T%d %s %s %s %s",
			textIf(r.Changed, "▸"), r.Txn, r.Part, r.Phase, r.Detail, r.Unsent)
	})
	f[n.Name+".log"] = describeEach(n.Log, func(r scene.Record) string {
		return fmt.Sprintln(textIf(r.Changed, "▸"), r.Type, r.TxnName, r.Detail,
			textIf(!r.Synced, "unsynced"), textIf(r.Lost, "lost"))
	})
}

func describeVersions(k scene.Key) string {
	text := textIf(k.Changed, "▸ ") + k.Name
	if i := k.Intent; i != nil {
		value := textIf(!i.Deleted, i.Value) + textIf(i.Deleted, "deleted") + textIf(i.Read, "read")
		text += fmt.Sprintln(" ┆", value, "by", i.TxnName, textIf(i.InDoubt, "in doubt"))
	}
	for _, v := range k.Versions {
		text += fmt.Sprintf(" %s%s@%d",
			textIf(!v.Deleted, v.Value), textIf(v.Deleted, "deleted"), v.TS)
	}
	return text + textIf(k.Older > 0, fmt.Sprint(" +", k.Older))
}
