package tui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/util/testutil/testsize"
)

// The keys of these tests differ in one Greek letter. Their common parts consist of letters that
// nothing else on a screen has.
const keyLetters = "αβγδεζηθ"

var (
	commonPrefix = "k" + strings.Repeat("ÞÐÞÐÞ/", 12)
	commonSuffix = strings.Repeat(":ÐÐÞÞ=", 12) + "Þ"
	// cutKey matches the pieces of a long key that has been cut.
	cutKey = regexp.MustCompile(`[kÞÐ/:=…` + keyLetters + `]*(?:[ÞÐ][/:=]?…|…[/:=]?[ÞÐ])[ÞÐ/:=…` + keyLetters + `]*`)
	// loneKey matches a key that a sentence has cut in the middle, to 60 cells or more.
	loneKey = regexp.MustCompile(`^k[^…]{19,}…[^…]`)
)

type keyShape struct{ name, prefix, suffix string }

var (
	shortKeys = keyShape{"short", "k", ""}
	longKeys  = []keyShape{
		{"prefix", commonPrefix, ""}, {"suffix", "k", commonSuffix}, {"both", commonPrefix, commonSuffix},
	}
)

// expand replaces each Greek letter of a line by its key.
func (shape keyShape) expand(line string) string {
	for _, letter := range keyLetters {
		line = strings.ReplaceAll(line, string(letter), shape.prefix+string(letter)+shape.suffix)
	}
	return line
}

// reduce is the inverse of expand. It leaves a key that has been cut.
func (shape keyShape) reduce(text string) string {
	for _, letter := range keyLetters {
		text = strings.ReplaceAll(text, shape.prefix+string(letter)+shape.suffix, string(letter))
	}
	return text
}

// keyScenario returns statements of three sessions, which wait for each other and commit on two nodes.
func keyScenario(seed uint64) []string {
	random := rand.New(rand.NewPCG(seed, 0))
	letters := []rune(keyLetters)
	key := func() string { return string(letters[random.IntN(len(letters))]) }
	modes := []string{"SET mode locking", "SET isolation serializable", "SET protocol percolator"}
	lines := []string{
		"MSET α 1 β 2", "SPLIT ε ON n3", "MSET γ 3 δ 4 ε 5 ζ 6 η 7", modes[seed%uint64(len(modes))],
		"a: BEGIN", "b: BEGIN", "c: BEGIN", "a: GET α", "b: PUT β 8", "c: GET α", "a: PUT β 9", "b: PUT α 10",
	}
	for i := range 14 {
		statements := []string{
			"GET " + key(), fmt.Sprint("PUT ", key(), " ", i), fmt.Sprint("PUT ", key(), " ", i),
			"DELETE " + key(), "CPUT " + key() + " 1 2", "COMMIT; BEGIN",
		}
		session := string(rune('a' + random.IntN(3)))
		lines = append(lines, session+": "+statements[random.IntN(len(statements))])
	}
	return append(lines, "a: COMMIT", "b: COMMIT", "c: COMMIT", "d: KILL n1 AT decision.logged", "d: MSET α 0 θ 0", "e: GET θ")
}

// factsOfKeys lists what a scene says about keys, with its marks of changes.
func factsOfKeys(s *scene.Scene) string {
	var b strings.Builder
	for _, n := range s.Nodes {
		facts := s.Step.Facts.Nodes[n.Name]
		fmt.Fprintln(&b, n.Name, n.Range, n.Changed, n.Roles, n.Locks, facts.Keys, facts.Writes, facts.Reads)
		for _, k := range n.Keys {
			fmt.Fprintln(&b, k.Name, k.Versions, k.Intent, k.Changed)
		}
		for _, r := range n.Log {
			fmt.Fprintln(&b, r.LSN, r.Type, r.Detail, view.Items(r.Writes), r.Changed)
		}
	}
	fmt.Fprintln(&b, s.WaitFor, s.Step.Focus.Keys)
	for _, r := range s.Step.Results {
		// A key with an equals sign may be a mistake.
		fmt.Fprintln(&b, r.Statement, strings.TrimSuffix(r.Answer, ", with a warning"))
	}
	for _, session := range s.Sessions {
		fmt.Fprintln(&b, session.Answer, session.Changed)
	}
	return b.String()
}

// checkKeysAreDistinct fails if the screen has a cut key without the letter in which it differs.
func (s *harness) checkKeysAreDistinct(when string) {
	s.t.Helper()
	shown := s.screen()
	// A warning, like BUSY, is a finished sentence. It has cut its only key without knowing any other.
	beforeWarnings, _, _ := strings.Cut(shown, "  warning: ")
	for _, label := range cutKey.FindAllString(beforeWarnings, -1) {
		if !strings.ContainsAny(label, keyLetters) && !loneKey.MatchString(label) {
			s.t.Fatalf("%s, %s could be any key:\n%s", when, label, shown)
		}
	}
}

func TestLongKeysChangeNoFact(t *testing.T) {
	for i, size := range [][2]int{{80, 24}, {120, 40}, {200, 50}} {
		for round := range testsize.Pick(1, 6) {
			seed := uint64(i + 4*round)
			t.Run(fmt.Sprintf("%dx%d/seed=%d", size[0], size[1], seed), func(t *testing.T) {
				lines := keyScenario(seed)
				short := newHarness(t, "", size[0], size[1])
				var want []string
				for _, line := range lines {
					want = append(want, shortKeys.reduce(factsOfKeys(short.enter(shortKeys.expand(line)).m.scene)))
				}
				for _, shape := range testsize.Pick(longKeys[len(longKeys)-1-i:][:1], longKeys) {
					s := newHarness(t, "", size[0], size[1])
					for k, line := range lines {
						s.enter(shape.expand(line))
						when := fmt.Sprintf("with a long %s, after %s", shape.name, line)
						if got := shape.reduce(factsOfKeys(s.m.scene)); got != want[k] {
							t.Fatalf("%s, the scene has\n%s\nand with short keys\n%s", when, got, want[k])
						}
						s.checkKeysAreDistinct(when)
					}
					s.press("esc", "e").checkKeysAreDistinct("in the steps of WHY")
					s.press("e", "2").checkKeysAreDistinct("on a selected card")
				}
			})
		}
	}
}

// unwrapped returns the screen without the borders of an overlay, and without any white space.
func (s *harness) unwrapped() string {
	return strings.Join(strings.Fields(strings.ReplaceAll(s.screen(), "│", "")), "")
}

func TestLogAndKeysViewsShowAll(t *testing.T) {
	shape := longKeys[2]
	value := strings.Repeat("v", 600) + "end"
	s := newHarness(t, "", 80, 60)
	s.enter(shape.expand("MSET α 1 β 2 γ 3 δ 4 ε 5 ζ 6 η " + value))
	for _, view := range []string{"log", "keys"} {
		if view == "log" {
			s.press("esc", "2")
		}
		shown := shape.reduce(s.press("enter").shows(view + " of n2").unwrapped())
		for _, want := range append(strings.Split("αβγδεζη", ""), value) {
			if !strings.Contains(shown, want) {
				t.Errorf("the %s view lacks %s:\n%s", view, want, s.screen())
			}
		}
	}
}

func TestLogViewStatesItsLimits(t *testing.T) {
	statement := "MSET a00 " + strings.Repeat("v", 5000)
	for i := 1; i < 70; i++ {
		statement += fmt.Sprintf(" a%02d 1", i)
	}
	s := newHarness(t, "", 200, 50).enter(statement).press("esc", "1", "enter")
	s.shows("a63=1, … 6 more").hides("a64")
	if !strings.Contains(s.unwrapped(), "a00="+strings.Repeat("v", 4000)+"…(cutat4,000characters)") {
		t.Errorf("the value is not cut at the limit:\n%s", s.screen())
	}
}

func TestJSONHasNoBackslashes(t *testing.T) {
	s := newHarness(t, "", 160, 50)
	s.enter(`MSET ann '{"name":"Ann"}' b NIL c "" d '"NIL"' e "x\ty"`, "GET ann", "GET f")
	s.shows(`ann={"name":"Ann"}`, `→ {"name":"Ann"}`, `b="NIL"`, `c=""`, `d='"NIL"'`, `e="x\ty"`, "→ NIL").hides(`\"`)
	s.shows(`, b="NIL", c="", `)
	s.enter("VERSIONS ann").shows(`'{"name":"Ann"}'`).hides(`\"`)
	s.enter("CREATE TABLE doc (id INT PRIMARY KEY, body TEXT);", `INSERT INTO doc VALUES (1, '{"a": 1}');`)
	s.shows(`body='{"a": 1}'`).hides(`\"`)
}

func TestWideValueOutsideFocusIsCut(t *testing.T) {
	wide := func(word string) string { return `"` + strings.Repeat(word+" ", 12) + `end"` }
	s := newHarness(t, "", 120, 50)
	s.enter("PUT ann "+wide("older"), "PUT bob "+wide("newer"), "PUT max 1", "PUT zoe 1", "GET bob")
	s.shows(`end" @4`).hides(`end" @2`)
}

func TestTablesWrapLongValues(t *testing.T) {
	s := newHarness(t, "", 80, 40).enter(`PUT blog '` + strings.Repeat("lorem ipsum ", 20) + `the  end'`)
	s.enter("VERSIONS blog").shows(`"lorem ipsum`, "txn  node", "T1   n1", `end"`)
	s.enter("GET blog").shows(`end"`)
	s.enter("SCAN a c").shows(`end"`)
}
