package tui

import (
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"testing"

	"conclave/explain/rafttable"
	"conclave/explain/sequence"
	"conclave/repl/course/lesson"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/util/draw/cells"
	"conclave/util/testutil/testsize"
)

// A tone is only a colour. These tests give each tone the value of another, and expect the same
// uncoloured screens and diagrams, and the same speed of playback. They change global tables, so
// they must not be parallel.

func TestTonesOfLessonsAreOnlyColour(t *testing.T) {
	for i, l := range testsize.Sample(t, lesson.Course(os.DirFS("../scripts")), 13) {
		t.Run(l.Name, func(t *testing.T) {
			checkTones(t, i, func(observe func(*harness)) {
				s := newHarness(t, l.Name, 80, 24)
				// A LOAD advances on ticks.
				s.ticks = 5000
				for !s.m.driver.Ended() {
					observe(s.press("space"))
				}
			})
		})
	}
}

func TestTonesOfRandomRunsAreOnlyColour(t *testing.T) {
	for seed := range testsize.Seeds(t, testsize.Scale(2, 8, 60)) {
		t.Run(fmt.Sprint("seed_", seed), func(t *testing.T) {
			checkTones(t, seed, func(observe func(*harness)) {
				r := rand.New(rand.NewPCG(uint64(seed), 68))
				s := newHarness(t, "", 80, 24).enter(randomSetup(r, 3))
				for range 10 {
					s.m.driver.Enter(parseScript(t, randomFaultOrTxn(r, 3)+"\n").Statements())
					s.m.refreshScene()
					observe(s)
				}
			})
		})
	}
}

func TestTonesOfAPlayingCommitAreOnlyColour(t *testing.T) {
	faults := []string{"", "KILL n1 AT decision.sent.first; ", "KILL n1 AT votes.in; ", "KILL n2; "}
	for i, fault := range faults {
		checkTones(t, i, func(observe func(*harness)) {
			s := newHarness(t, "", 80, 24).start(fault+transfer, 0)
			observe(s)
			for s.m.driver.UnderWay() {
				s.send(tick{s.m.playback.generation, s.m.playback.frames})
				observe(s)
			}
		})
	}
}

func TestTonesOfDeadlocksAreOnlyColour(t *testing.T) {
	for i, policy := range []string{"detect", "wound-wait", "wait-die"} {
		checkTones(t, i, func(observe func(*harness)) {
			s := newHarness(t, "", 80, 24).enter("SET deadlock " + policy)
			observe(s.enter("a: BEGIN; LOCK bob; b: BEGIN; LOCK zoe"))
			observe(s.enter("a: LOCK zoe"))
			observe(s.enter("b: LOCK bob"))
		})
	}
}

// checkTones plays a scenario twice, and compares the output wherever the scenario calls observe.
// The second run has permuted tables. The first run permutes the tones of each finished scene,
// which covers the tones that come from no table. variant selects the permutations.
func checkTones(t *testing.T, variant int, play func(observe func(*harness))) {
	var want [][]string
	compare := func(permuted string, step int, got []string) {
		if step >= len(want) || len(got) != len(want[step]) {
			t.Fatalf("step %d: permuting %s changes the number of pictures", step, permuted)
		}
		for i, original := range want[step] {
			if got[i] != original {
				t.Fatalf("step %d: permuting %s changes\n%s\nto\n%s",
					step, permuted, original, got[i])
			}
		}
	}
	play(func(s *harness) {
		step := len(want)
		want = append(want, s.uncolouredOutput())
		restore := permuteTones(variant+step, s.m.scene, &s.m.scene.Step.Facts)
		defer restore()
		compare("the scene", step, s.uncolouredOutput())
	})

	restore := permuteTones(variant, &sequence.Tones, &rafttable.RoleTones,
		&scene.StatusTones, &scene.StateTones, &scene.CoordinatorTones)
	defer restore()
	step := 0
	play(func(s *harness) {
		compare("the tables", step, s.uncolouredOutput())
		step++
	})
	if step != len(want) {
		t.Errorf("permuting the tables changes the number of steps from %d to %d", len(want), step)
	}
}

// permuteTones gives another value to each tone that the pointers lead to.
func permuteTones(variant int, pointers ...any) (restore func()) {
	rotate := func(by int) {
		isDone := map[any]bool{}
		for _, pointer := range pointers {
			rotateTones(reflect.ValueOf(pointer), by, isDone)
		}
	}
	by := 1 + variant%(numTones-1)
	rotate(by)
	return func() { rotate(numTones - by) }
}

func (s *harness) uncolouredOutput() []string {
	// roundSize is 0 until playback starts.
	s.m.lineProgress.roundSize = max(s.m.lineProgress.roundSize, 1)
	output := []string{s.m.eventTime().String()}
	for _, size := range [][2]int{{120, 40}, {80, 24}} {
		s.m.w, s.m.h = size[0], size[1]
		output = append(output, s.screen())
	}
	for _, d := range append([]*diagram.Diagram{s.m.scene.Diagram}, s.m.scene.Step.Diagrams...) {
		if d != nil {
			output = append(output, d.Text(100), d.Mermaid())
		}
	}
	return output
}

const numTones = int(cells.Bad) + 1

// rotateTones changes each tone that exported fields lead to. isDone has the addresses of those
// that it has changed.
func rotateTones(v reflect.Value, by int, isDone map[any]bool) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() && !isDone[v.Interface()] {
			isDone[v.Interface()] = true
			rotateTones(v.Elem(), by, isDone)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				rotateTones(v.Field(i), by, isDone)
			}
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			rotateTones(v.Index(i), by, isDone)
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			rotateTones(value, by, isDone)
			v.SetMapIndex(key, value)
		}
	case reflect.Uint8:
		if tone, isTone := v.Addr().Interface().(*cells.Tone); isTone && !isDone[tone] {
			isDone[tone] = true
			*tone = cells.Tone((int(*tone) + by) % numTones)
		}
	}
}
