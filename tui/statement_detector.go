package tui

import (
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/screen"
)

// If a user types "get" while the single keys are on, the g runs the script to its end by accident:
// a shortcut acts at once, without waiting to see whether a word follows. When the letters turn out
// to start a statement, the detector undoes what they did, and moves them to the prompt. These are
// the signs:
//
//	"get"    three letters start a keyword, however slowly they were typed
//	"pa"     two letters start a keyword, and the second is no shortcut
//	"bo"     the last letter is no shortcut; its burst may start a session's name ("bob: GET x")
//	"qu"     q has opened the quit dialog, and the next letter does not answer it
//
// A burst is a run of letters that were typed without a pause. A session's name that consists of
// shortcuts is left to the sessionNameDetector.
const (
	maxBurstGap       = 400 * time.Millisecond // between two letters of a burst
	maxTwoLetterGap   = 3 * time.Second        // between the letters of "pa"
	maxEarlierLetters = 16                     // that are kept from before the current burst
)

// statementDetector watches the letters that act as single keys.
type statementDetector struct {
	m       *model
	letters []typedLetter // since the last key that was not a letter
}

// typedLetter is a letter that was pressed as a single key.
type typedLetter struct {
	r           rune
	at          time.Time
	before      undoPoint
	startsBurst bool
	startsWord  bool // it starts a statement together with any next letter
}

func (d *statementDetector) reset() { *d = statementDetector{m: d.m} }

// ignoreGap makes the next letter count as typed right after the last one.
func (d *statementDetector) ignoreGap() {
	if n := len(d.letters); n > 0 {
		d.letters[n-1].at = d.m.now()
	}
}

// startWordAtLastLetter is called by the quit dialog, for the q of "qu".
func (d *statementDetector) startWordAtLastLetter() {
	if n := len(d.letters); n > 0 {
		d.letters[n-1].startsWord = true
	}
}

// mode records each letter on its way to the shortcuts, and takes the letter if it belongs to a
// statement.
func (d *statementDetector) mode(shortcuts modeStack) mode {
	return mode{
		name: "statement detector", paste: d.m.prompt.handlePaste,
		otherKey: func(msg tea.KeyPressMsg) (tea.Cmd, bool) {
			if !isText(msg) || !isLetter(firstRune(msg)) {
				d.reset()
			} else if word := d.addLetter(firstRune(msg), shortcuts.hasKey(msg)); word != nil {
				return d.moveToPrompt(word), true
			}
			return nil, false
		},
	}
}

// addLetter records a letter. If the last letters start a statement, it returns them, and otherwise
// nil.
func (d *statementDetector) addLetter(r rune, isShortcut bool) (word []typedLetter) {
	// If there is no previous letter, the zero time makes the gap long.
	var previous typedLetter
	if n := len(d.letters); n > 0 {
		previous = d.letters[n-1]
	}
	gap := d.m.now().Sub(previous.at)
	letter := typedLetter{
		r: r, at: d.m.now(), before: newUndoPoint(d.m), startsBurst: gap > maxBurstGap,
	}
	if letter.startsBurst {
		d.letters = lastN(d.letters, maxEarlierLetters)
	}
	d.letters = append(d.letters, letter)

	minLength := 3
	if !isShortcut && gap <= maxTwoLetterGap {
		minLength = 2
	}
	keywordStart := d.findKeywordStart(minLength)
	switch {
	case keywordStart != nil:
		return keywordStart
	case !isShortcut:
		return d.lastBurst()
	case previous.startsWord:
		return []typedLetter{previous, letter}
	}
	return nil
}

// lastN returns the last n elements of list, or all if it has fewer.
func lastN[T any](list []T, n int) []T { return list[max(len(list)-n, 0):] }

func (d *statementDetector) lastBurst() []typedLetter {
	for i := range slices.Backward(d.letters) {
		if d.letters[i].startsBurst {
			return d.letters[i:]
		}
	}
	return nil
}

// findKeywordStart returns the longest suffix of the letters, of at least minLength, that starts a
// keyword, or nil. Letters that were typed slowly must also be cased like a word.
func (d *statementDetector) findKeywordStart(minLength int) []typedLetter {
	burstLength := len(d.lastBurst())
	for suffix := d.letters; len(suffix) >= minLength; suffix = suffix[1:] {
		text := textOf(suffix)
		isWord := len(suffix) <= burstLength || hasWordCase(text)
		if isWord && isKeywordPrefix(text) {
			return suffix
		}
	}
	return nil
}

// isLetter reports whether r is an ASCII letter.
func isLetter(r rune) bool { return ('a' <= r && r <= 'z') || ('A' <= r && r <= 'Z') }

// hasWordCase reports whether letters are cased like a word: get, Get or GET. "PRe" is not, and is
// taken for three shortcuts.
func hasWordCase(letters string) bool {
	return letters == strings.ToUpper(letters) || letters[1:] == strings.ToLower(letters[1:])
}

// isKeywordPrefix reports whether a statement keyword starts with letters.
func isKeywordPrefix(letters string) bool {
	return slices.ContainsFunc(lang.Keywords(), func(w string) bool {
		return strings.HasPrefix(w, strings.ToUpper(letters))
	})
}

func textOf(letters []typedLetter) string {
	var text []rune
	for _, l := range letters {
		text = append(text, l.r)
	}
	return string(text)
}

// moveToPrompt opens the prompt with word on its line. All its letters but the last have acted as
// shortcuts.
func (d *statementDetector) moveToPrompt(word []typedLetter) tea.Cmd {
	if len(word) > 1 {
		return word[0].before.undoAndType(textOf(word))
	}
	d.m.prompt.open(textOf(word))
	return nil
}

// undoPoint is everything that a shortcut can change, as it was before a key.
type undoPoint struct {
	m *model
	// place is nil if a job was running, so that the position in the run was unknown.
	place          *drive.Place
	ui             screen.UI
	chosenTheme    string
	state          playState
	speed          float64
	pickedChoice   int
	numScreenshots int
}

func newUndoPoint(m *model) undoPoint {
	u := undoPoint{
		m: m, ui: m.ui, chosenTheme: m.chosenTheme, state: m.playback.state,
		speed: m.playback.speed, pickedChoice: m.questions.picked, numScreenshots: len(m.screenshots),
	}
	// Shortcuts scroll and remove the overlays in place.
	u.ui.Overlays = slices.Clone(m.ui.Overlays)
	if !m.jobs.isBusy {
		u.place = m.place
	}
	return u
}

// undoAndType undoes the shortcuts since u, and opens the prompt with text. Playback is paused for
// the typing.
func (u undoPoint) undoAndType(text string) (cmd tea.Cmd) {
	m := u.m
	if m.load != nil {
		// The LOAD goes on, without the statements of the shortcuts.
		m.load.queued = nil
	} else if m.jobs.isBusy || m.playback.state == runningToEnd {
		m.stop()
	}
	m.ui = u.ui
	// The animation of that moment has ended.
	m.ui.Ahead = nil
	m.chooseTheme(u.chosenTheme)
	m.playback.state = u.state
	m.playback.halt()
	m.playback.speed = u.speed
	m.questions.picked = u.pickedChoice
	m.screenshots.removeAfter(u.numScreenshots)
	if u.place != nil {
		cmd = m.submit(func(d *drive.Driver) error { return d.Undo(u.place) })
	}
	m.prompt.open(text)
	return cmd
}
