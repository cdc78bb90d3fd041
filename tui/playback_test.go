package tui

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/style"
)

// animatedDashboard returns a dashboard with colour in which the next step delivers a PREPARE. The
// test must send the frame ticks itself.
func animatedDashboard(t *testing.T) (m *model, press func(string) tea.Cmd) {
	s := newHarness(t, latencyScript, 120, 40)
	s.pressUntil("n", "PREPARE")
	m = s.m
	m.profile, m.styles = style.True, style.New("dark", style.True)
	return m, func(key string) tea.Cmd {
		_, cmd := m.Update(keyOf(key))
		return cmd
	}
}

func TestSceneChangesAfterAnimation(t *testing.T) {
	m, press := animatedDashboard(t)
	before, now := m.scene, m.scene.Now
	m.Update(press("n")())
	if m.animation == nil || m.scene != before {
		t.Fatal("the new scene is shown before the animation")
	}
	frames, first := 0, m.View().Content
	for ; m.animation != nil; frames++ {
		if frames > 100 {
			t.Fatal("the animation does not end")
		}
		if frames == 1 && m.View().Content == first {
			t.Error("the second frame equals the first")
		}
		m.Update(animationTick{m.animation})
	}
	if frames < 3 || m.scene == before || m.scene.Now <= now || m.ui.Ahead != nil {
		t.Errorf("after %d frames the time is %v; it was %v before", frames, m.scene.Now, now)
	}
}

func TestKeyEndsAnimation(t *testing.T) {
	m, press := animatedDashboard(t)
	before := m.scene
	m.Update(press("n")())
	stale := animationTick{m.animation}
	press("l")
	if m.animation != nil || m.scene == before || m.ui.Focus.Item != 1 {
		t.Error("the key did not end the animation and take effect")
	}
	// The stale message must be ignored.
	m.Update(stale)
}

func TestTickOfAnEndedAnimationDoesNotSpeedUpTheNext(t *testing.T) {
	m, press := animatedDashboard(t)
	m.Update(press("n")())
	stale, result := animationTick{m.animation}, m.animation.result
	m.startAnimation(result)
	want := m.ui.Ahead.Part
	m.Update(stale)
	checkRule(t, "the progress", m.ui.Ahead.Part, want)
}

func TestPlaybackWaitsForTheAnimationOfAShortcut(t *testing.T) {
	s := newHarness(t, "MSET joe 1 zoe 1\nGET joe\n", 80, 24).press("p").animated()
	_, deliver := s.m.Update(keyOf(">"))
	s.m.Update(deliver())
	checkRule(t, "the delivery is animated", s.m.animation != nil, true)
	_, job := s.m.Update(s.timer)
	checkRule(t, "the earlier wait ends without a job", job == nil, true)
}

func TestNoAnimationWithoutColour(t *testing.T) {
	m, press := animatedDashboard(t)
	m.styles = style.New("plain", style.True)
	before := m.scene
	m.Update(press("n")())
	if m.animation != nil || m.scene == before {
		t.Error("the plain theme is animated")
	}
	if strings.Contains(m.View().Content, "\x1b") {
		t.Error("the plain theme has escape sequences")
	}
}

func TestWhichMessagesAreAnimated(t *testing.T) {
	inFlight := []scene.Message{{ID: 1, From: "n1", To: "n2"}, {ID: 2, From: "n1", To: "n1"}}
	for name, c := range map[string]struct {
		passed time.Duration
		after  scene.Network
		ids    []uint64
		moves  bool
	}{
		"both arrive": {0, scene.Network{Last: inFlight}, []uint64{1, 2}, true},
		"a message to self stays put": {
			0, scene.Network{Messages: inFlight[:1], Last: inFlight[1:]}, []uint64{2}, false,
		},
		"time passes without an arrival": {1, scene.Network{Messages: inFlight}, nil, true},
		"the user goes back":             {-1, scene.Network{Last: inFlight}, nil, false},
	} {
		before := scene.Scene{Now: 5, Network: scene.Network{Messages: inFlight}}
		ids, moves := arrivingMessages(&before, &scene.Scene{Now: 5 + c.passed, Network: c.after})
		if !slices.Equal(ids, c.ids) || moves != c.moves {
			t.Errorf("%s: %v arrive, and moves is %v", name, ids, moves)
		}
	}
}

func TestPlayingLineMovesTheMessageThatArrivesNext(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("DELAY n1 n2 9ms; DELAY n1 n3 4ms\n")
	s.m.profile, s.m.styles = style.True, style.New("dark", style.True)
	ahead := s.start("MSET joe 1 zoe 1", 0).m.ui.Ahead
	if ahead == nil || ahead.Now != 4*time.Millisecond ||
		!slices.Equal(ahead.Arriving, []uint64{2}) {
		t.Errorf("the screen moves on to %+v, want m2 at 4ms", ahead)
	}
}

// The following tests cover how long scenes stay on the screen. Most give the model a scene that is
// built by hand.

const milli = time.Millisecond

// checkRule fails the test unless two values are printed alike.
func checkRule(t *testing.T, rule string, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%s:\n got %+v\nwant %+v", rule, got, want)
	}
}

func (s *harness) animated() *harness {
	s.m.profile = style.True
	s.m.styles = style.New("dark", style.True)
	return s
}

// arrivingAt returns a message from n1 to n2 for each time.
func arrivingAt(times ...time.Duration) (messages []scene.Message) {
	for i, at := range times {
		messages = append(messages, scene.Message{ID: uint64(i + 1), From: "n1", To: "n2", At: at})
	}
	return messages
}

func TestLengthOfAnAnimation(t *testing.T) {
	inState := func(state playState, speed float64) func(*model, *jobResult) {
		return func(m *model, _ *jobResult) { m.playback.state, m.playback.speed = state, speed }
	}
	withTimer := func(deadline int64) func(*model, *jobResult) {
		return func(m *model, _ *jobResult) {
			m.scene.Network.Messages = nil
			m.scene.Raft = new(scene.Raft)
			m.scene.Raft.Table.Replicas = []view.RaftReplica{{}, {Deadline: deadline}, {}}
		}
	}
	toItself := func(m *model, _ *jobResult) { m.scene.Network.Messages[0].To = "n1" }
	for rule, c := range map[string]struct {
		passed, want time.Duration
		change       func(*model, *jobResult)
	}{
		"there is a minimum":                {milli, minAnimation, inState(manual, 1)},
		"there is a maximum":                {time.Second, maxAnimation, inState(manual, 1)},
		"a manual step ignores the speed":   {10 * milli, 600 * milli, inState(manual, 4)},
		"paused playback keeps its speed":   {10 * milli, 150 * milli, inState(scriptPaused, 4)},
		"playback animates an instant":      {0, 2 * minAnimation, inState(scriptPlaying, 0.5)},
		"it has at least one frame":         {0, animationFrame, inState(scriptPlaying, 32)},
		"playback has shown the time":       {milli, 0, inState(scriptPlaying, 1)},
		"a step of a paused line has one":   {0, minAnimation, inState(linePaused, 4)},
		"a playing line has none":           {0, 0, inState(linePlaying, 1)},
		"a run to the end has none":         {0, 0, inState(runningToEnd, 1)},
		"any election timer runs down":      {milli, minAnimation, withTimer(9)},
		"a timer needs time to pass":        {0, 0, withTimer(9)},
		"a table without a timer is still":  {milli, 0, withTimer(0)},
		"a slow message to self takes time": {milli, minAnimation, toItself},

		"not before quitting": {change: func(m *model, _ *jobResult) { m.isQuitting = true }},
		"not before a job": {
			change: func(m *model, _ *jobResult) { m.jobs.queue = make([]job, 1) },
		},
		"not on a small screen": {change: func(m *model, _ *jobResult) { m.h = 5 }},
		"not under an overlay":  {change: func(m *model, _ *jobResult) { m.toggleHelp() }},
		"not without colour": {
			change: func(m *model, _ *jobResult) { m.profile = style.NoColour },
		},
		"not before a notice": {
			change: func(_ *model, r *jobResult) { r.err = noticeError("no") },
		},
	} {
		m := newHarness(t, "", 80, 24).animated().m
		m.scene = &scene.Scene{Now: time.Minute, Network: scene.Network{Messages: arrivingAt(0)}}
		result := jobResult{
			scene: &scene.Scene{
				Now: time.Minute + c.passed, Network: scene.Network{Last: arrivingAt(0)},
			},
		}
		c.change(m, &result)
		var length time.Duration
		if m.startAnimation(result) != nil {
			length = time.Duration(math.Round(float64(animationFrame) / m.ui.Ahead.Part))
			checkRule(t, "it leads to the time of the next scene", m.ui.Ahead.Now, result.scene.Now)
			checkRule(t, "it moves the messages that arrive", len(m.ui.Ahead.Arriving),
				len(m.scene.Network.Messages))
		}
		checkRule(t, rule, length, c.want)
	}
}

func TestTimeOfAnEventOfALine(t *testing.T) {
	countdown := func(started, deadline time.Duration) drive.Status {
		return drive.Status{
			IsClockRunning: true, IsCountdown: true, Started: started, Deadline: deadline,
		}
	}
	for rule, c := range map[string]struct {
		status      drive.Status
		isUnsettled bool
		want        time.Duration
	}{
		"five votes share a round":    {isUnsettled: true, want: 200 * milli},
		"a decision is twice as fast": {want: 100 * milli},
		"the clock is twice as fast": {
			drive.Status{IsClockRunning: true}, true, 100 * milli,
		},
		"the rest of an event is short": {
			status: drive.Status{IsMidEvent: true, IsClockRunning: true}, want: 50 * milli,
		},
		"a step of a schedule": {
			status: drive.Status{IsBetweenSteps: true}, want: time.Second,
		},
		"a quarter of a timer is left": {
			status: countdown(7*time.Second, 11*time.Second), want: countdownTime / 4,
		},
		"a timer that has nearly run down": {
			status: countdown(0, 10*time.Second+1), want: minCountdownTime,
		},
	} {
		s := newHarness(t, "", 80, 24)
		s.m.scene.Now = 10 * time.Second
		s.m.scene.Step.Facts.HasUnsettledCommit = c.isUnsettled
		s.m.status = c.status
		s.m.playback.speed = 2
		// The last message of a round is no slower than the first.
		for _, inFlight := range []int{5, 1} {
			s.m.scene.Network.Messages = make([]scene.Message, inFlight)
			s.m.startEventTimer()
			total := s.delays[len(s.delays)-1] * time.Duration(s.m.playback.frames)
			checkRule(t, rule, total.Round(time.Microsecond), c.want/2)
		}
	}
}

func TestFactsThatSetThePace(t *testing.T) {
	s := newHarness(t, "", 80, 24).enter("BEGIN ON n2; PUT bob 1; PUT zoe 2")
	var seen []string
	note := func() {
		facts := &s.m.scene.Step.Facts
		seen = append(seen, fmt.Sprint(facts.Coordinators, facts.HasUnsettledCommit))
	}
	note()
	for s.pauseAt("COMMIT", 0); s.m.hasLineInFlight(); s.press("right") {
		note()
	}
	note()
	checkRule(t, "open, undecided or in doubt, known to all, ended", slices.Compact(seen),
		[]string{"[] false", "[n2] true", "[n2] false", "[] false"})
}

func TestWhenTheRestOfALineRunsAtOnce(t *testing.T) {
	clock := drive.Status{IsClockRunning: true}
	for rule, c := range map[string]struct {
		play       lineProgress
		status     drive.Status
		sinceFault time.Duration
		want       bool
	}{
		"not before eight seconds": {
			play: lineProgress{elapsed: 8*time.Second - 1}, sinceFault: maxFaultTime - 1,
		},
		"after eight seconds": {
			play: lineProgress{elapsed: 8 * time.Second}, want: true,
		},
		"soon after a fault":                {sinceFault: maxFaultTime, want: true},
		"the fault's time covers the clock": {status: clock, sinceFault: maxFaultTime, want: true},
		"the clock has its own time": {
			play: lineProgress{elapsed: time.Hour}, status: clock,
		},
		"a line after the clock has too": {
			play: lineProgress{elapsed: time.Hour, isClock: true},
		},
		"the clock has more time": {
			play: lineProgress{elapsed: maxClockTime - 1, isClock: true}, status: clock,
		},
		"the clock has a limit": {
			play: lineProgress{elapsed: maxClockTime, isClock: true}, status: clock, want: true,
		},
		"the suggested commit must pause": {
			play: lineProgress{elapsed: time.Hour, pausesAtCommit: true},
		},
		"each step of a schedule has time": {
			lineProgress{elapsed: time.Hour}, drive.Status{IsBetweenSteps: true}, time.Hour, false,
		},
	} {
		for _, isResumed := range []bool{false, true} {
			s := newHarness(t, "", 80, 24)
			s.m.lineProgress = c.play
			s.m.status = c.status
			s.m.playback = playback{state: linePaused, speed: 1, pause: new(linePause)}
			s.m.faultTimeLimit = faultTimeLimit{isRunning: true, elapsed: c.sinceFault}
			if isResumed {
				s.runCmd(s.m.togglePause())
				checkRule(t, "a pause gives the line its time again: "+rule, len(s.delays), 1)
			} else {
				s.runCmd(s.m.startEventTimer())
				checkRule(t, rule, s.delays == nil, c.want)
			}
		}
	}
}

func TestTimeSinceAFault(t *testing.T) {
	m := newHarness(t, "", 80, 24).pauseAt("PUT zoe 1", 0).m
	for rule, c := range map[string]struct {
		hadFault bool
		event    scene.TraceEvent
		typed    string
		want     string
	}{
		"an armed crash starts it": {
			false, scene.TraceEvent{Seq: 5, Kind: engine.TraceCrash}, "", "true 0s",
		},
		"a lost message starts it": {
			false, scene.TraceEvent{Seq: 6, Kind: engine.TraceLost}, "", "true 0s",
		},
		"an earlier crash does not": {
			false, scene.TraceEvent{Seq: 4, Kind: engine.TraceCrash}, "GET a", "false 1h0m0s",
		},
		"a further loss adds no time": {
			true, scene.TraceEvent{Seq: 6, Kind: engine.TraceLost}, "", "true 1h0m0s",
		},
		"each typed fault gets its time": {true, scene.TraceEvent{}, "WAL; HEAL; WAL", "true 0s"},
	} {
		m.faultTimeLimit = faultTimeLimit{isRunning: c.hadFault, elapsed: time.Hour}
		m.scene.NewFrom = 5
		m.scene.Step.Trace = []scene.TraceEvent{{Seq: 1}, c.event, {Seq: 7}}
		m.faultTimeLimit.restartOnFault(parseScript(t, c.typed+"\n").Statements())
		m.updateFaultTimeLimit()
		checkRule(t, rule, fmt.Sprint(m.faultTimeLimit.isRunning, m.faultTimeLimit.elapsed), c.want)
	}
	for _, key := range []string{"left", "enter"} {
		s := newHarness(t, "", 80, 24).pauseAt("MSET joe 1 zoe 1", 1)
		s.m.faultTimeLimit.isRunning = true
		s.m.faultTimeLimit.elapsed = time.Hour
		checkRule(t, "it ends with the key "+key, s.press(key).m.faultTimeLimit.hasExpired(), false)
	}
}

func TestFramesOfALine(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("SET latency 1ms\n").animated().
		start("MSET joe 1 zoe 1", 0)
	// Five frames take a third of a second.
	for frame := 1; frame <= 5; frame++ {
		checkRule(t, "the first message moves evenly", s.m.ui.Ahead,
			&screen.Ahead{Now: milli, Arriving: []uint64{1}, Part: float64(frame) / 5})
		s.send(s.timer)
	}
	checkRule(t, "no message moves within an event", s.m.ui.Ahead, nil)
}

func TestReturningToThePromptLeavesAMovingMessageInPlace(t *testing.T) {
	s := newHarness(t, "", 80, 24).paste("SET latency 1ms\n").animated().
		start("MSET joe 1 zoe 1", 2)
	want := s.m.ui.Ahead
	checkRule(t, "its position", s.press("esc", "esc").m.ui.Ahead, want)
}

func TestMessageThatIsDueArrivesFirst(t *testing.T) {
	s := &scene.Scene{Now: time.Minute}
	s.Network.Messages = arrivingAt(time.Minute, time.Hour)
	checkRule(t, "the displayed time does not pass it", timeToNextArrival(s), time.Duration(0))
}

func TestPlaybackWaitsForTheFirstArrival(t *testing.T) {
	for latency, want := range map[time.Duration]time.Duration{
		milli: eventDelay, 12 * milli: 720 * milli, time.Second: maxLatencyDelay,
	} {
		s := newHarness(t, threePuts, 80, 24)
		s.m.playback = playback{state: scriptPlaying, speed: 2, pause: new(linePause)}
		s.m.scene.Now = time.Minute
		s.m.scene.Network.Messages = arrivingAt(time.Hour, time.Minute+latency, time.Hour)
		s.m.startSceneTimer()
		frames := want / 2 / frameInterval
		for frame := time.Duration(1); frame < frames; frame++ {
			s.send(s.timer)
			checkRule(t, "the displayed time advances evenly", s.m.displayedScene().Now,
				time.Minute+latency*frame/frames)
		}
		checkRule(t, fmt.Sprint("the frames for ", latency), s.delays,
			slices.Repeat([]time.Duration{want / 2 / frames}, int(frames)))
		s.send(s.timer)
		checkRule(t, "the event follows the last frame", s.m.displayedScene().Now, time.Duration(0))
	}
}

// Playback runs several events of a long statement at a time. The statement may end at any one of
// them.
func TestPlaybackSkipsNothingAfterALongStatement(t *testing.T) {
	const long = "CLUSTER NODES 9\nMSET a 1 d 1 g 1 j 1 m 1 p 1 s 1 v 1 z 1\n"
	for rest, want := range map[string]string{
		"SAY One.\nSAY\nSAY Two.\nPAUSE\n": "[ One. Two.]", "PAUSE\nSAY Late.\n": "[]",
	} {
		// There are 36 events in all.
		for _, events := range []int{33, 35} {
			s := newHarness(t, long+rest, 80, 24)
			for s.m.driver.Steps() < events && s.m.driver.Step() {
			}
			captions := []string{s.press("p").fact("caption")}
			for s.m.playback.state == scriptPlaying {
				s.send(s.timer)
				captions = append(captions, s.fact("caption"))
			}
			checkRule(t, fmt.Sprintf("the captions of %q from event %d on", rest, events),
				slices.Compact(captions), want)
		}
	}
}

func TestLoadTakesThreeToTwentySeconds(t *testing.T) {
	for length, want := range map[string]time.Duration{
		"1200ms": 3 * time.Second, "6s": 6 * time.Second, "60s": 20 * time.Second,
	} {
		s := newHarness(t, "SET latency 100ms\nLOAD read CLIENTS 1 KEYS 2 FOR "+length, 80, 24).
			press("space").loadFrames(3)
		var total time.Duration
		for _, delay := range s.delays {
			total += delay
		}
		chart := s.m.scene.Load
		checkRule(t, "a LOAD of "+length,
			(total * (chart.For / milli) / (chart.Passed / milli)).Round(milli), want)
		checkRule(t, "g runs the rest without delays",
			s.press("g").loadFrames(1).fact("delay"), "0s")
		s.press("esc").loadFrames(1)
	}
}

func TestQueuedJobsRunOnceAndInOrder(t *testing.T) {
	for _, interruptsAt := range []int{-1, 3} {
		d := newHarness(t, "", 80, 24).m.driver
		var p jobQueue
		var ran, want []int
		for i := range maxQueuedJobs + 1 {
			want = append(want, i)
			p.queue = append(p.queue, func(*drive.Driver) error {
				ran = append(ran, i)
				if i == interruptsAt {
					d.Interrupt()
				}
				return noticeOf(textIf(i < 3, strings.Repeat("!", i)))
			})
		}
		checkRule(t, "a batch keeps its last notice", p.dequeue()(d), "!!")
		checkRule(t, "the next job has no notice", p.dequeue()(d), nil)
		if interruptsAt >= 0 {
			want = slices.Delete(want, interruptsAt+1, maxQueuedJobs)
		}
		checkRule(t, "an interrupt ends only its own batch", ran, want)
	}
}

func TestPlaybackShowsTheEndingSoonAfterAFault(t *testing.T) {
	s := newHarness(t, "CLUSTER NODES 9\nMSET a 1 d 1 g 1 j 1 m 1 p 1 s 1 v 1 z 1\nPAUSE\n", 80, 24)
	s.ticks = 100
	s.press("n", ":HEAL", "enter", "p")
	checkRule(t, "the events that play, of 36", len(s.delays),
		int(maxFaultTime/(offScriptDelay+minAnimation))+1)
}

func TestLineCountsTheTimeSinceATypedFault(t *testing.T) {
	s := newHarness(t, "", 80, 24).pauseAt("MSET joe 1 zoe 1", 0)
	s.delays = nil
	s.start("HEAL", 1)
	limit := s.m.faultTimeLimit
	checkRule(t, "after one event", []any{limit.isRunning, limit.elapsed},
		[]any{true, s.delays[0] + s.delays[1]})
}

func TestPauseShowsTheVirtualTime(t *testing.T) {
	s := newHarness(t, threePuts, 80, 24).press("p")
	s.m.playback.timeOffset = milli
	checkRule(t, "the displayed time", s.press("space").fact("time"), "0s")
}
