package terminal

import (
	"bytes"
	"errors"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"conclave/util/text/kvtext"
)

// keyboard is the only reader of standard input for the life of the process. The editor, PAUSE and
// the dashboard all get their keys from it. It reads only on demand, so typeahead stays in the
// terminal's input queue or in the field raw, and is never lost.
type keyboard struct {
	src io.Reader

	mu        sync.Mutex
	changed   sync.Cond // broadcast when a field below changes
	raw       []byte    // bytes read but not yet consumed
	scan      scanner
	err       error
	wanted    bool // a consumer is waiting for input
	reading   bool // readLoop is blocked in Read
	stopping  bool // PAUSE must return without a key
	dropped   bool // Ctrl-C has discarded a line in canonical mode, which readLine has yet to report
	canonical int  // pending bytes typed in canonical mode, before Terminal.Hold

	numReads int  // the reads that have returned input
	lastByte byte // of the latest such read
	query    backgroundQuery
}

var errStopped = errors.New("stopped")

func newKeyboard(src io.Reader) *keyboard {
	k := &keyboard{src: src}
	k.changed.L = &k.mu
	go k.readLoop()
	return k
}

// readLoop reads from the terminal whenever a consumer is waiting. It has its own goroutine because
// a terminal read cannot be cancelled, and an interrupted PAUSE must still return.
func (k *keyboard) readLoop() {
	buf := make([]byte, 4096)
	for {
		k.mu.Lock()
		for !k.wanted {
			k.changed.Wait()
		}
		k.wanted, k.reading = false, true
		k.mu.Unlock()
		start := time.Now()
		n, err := k.src.Read(buf)
		k.mu.Lock()
		for i := range buf[:min(n, k.canonical)] {
			if buf[i] == 0 {
				buf[i] = 'd' - 'a' + 1 // Ctrl-D, which canonical mode stores as NUL
			}
		}
		k.canonical -= min(n, k.canonical)
		if n > 0 {
			k.receive(buf[:n], time.Since(start))
		}
		k.err, k.reading = err, false
		k.changed.Broadcast()
		k.mu.Unlock()
		if err != nil {
			return
		}
	}
}

// introducerTimeout is how long a bare introducer such as ESC [ may still become a sequence. It is
// the default of GNU Readline's keyseq-timeout.
const introducerTimeout = 500 * time.Millisecond

// receive buffers input that has arrived after a silence.
func (k *keyboard) receive(input []byte, silence time.Duration) {
	hasConsumedEscape := len(k.raw) == 0 && k.lastByte == 0x1b
	wasAltKey := isBareIntroducer(k.raw) && silence > introducerTimeout && !k.scan.pasting
	hasConsumedReturn := len(k.raw) == 0 && k.lastByte == '\r'
	k.lastByte = input[len(input)-1]
	switch {
	// CR LF ends one line, even if it is split between two reads.
	case hasConsumedReturn && input[0] == '\n':
		input = input[1:]
	// What was taken for the Escape key was the start of a report.
	case hasConsumedEscape && startsReport([]byte{0x1b}, input):
		k.raw = []byte{0x1b}
	// No such Alt key is bound.
	case wasAltKey && !startsReport(k.raw, input):
		k.raw = nil
	}
	k.raw = k.query.takeReplies(append(k.raw, input...))
	k.scan.isReplyDue = k.query.isReplyDue()
	k.numReads++
}

// startsReport reports whether two reads together start a report that the dashboard asks for.
func startsReport(first, second []byte) bool {
	both := slices.Concat(first, second)
	return hasPrefix(both, sgrMousePrefix, backgroundPrefix, attributesPrefix)
}

// consume calls parse on the buffered input until parse is done, reading more as needed. parse
// returns the number of bytes that it used. consume waits while ready returns false, and fails if
// ready returns an error. It calls both under the lock.
func (k *keyboard) consume(ready func() (bool, error),
	parse func(raw []byte) (n int, done bool)) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	for {
		ok, err := ready()
		if err != nil {
			return err
		}
		for ok {
			n, done := parse(k.raw)
			k.raw = k.raw[n:]
			if done {
				return nil
			}
			if n == 0 {
				break
			}
		}
		if ok && k.err != nil {
			return k.err
		}
		if ok && !k.reading {
			k.wanted = true
			k.changed.Broadcast()
		}
		k.changed.Wait()
	}
}

func alwaysReady() (bool, error) { return true, nil }

// readToken returns the next key or run of text, for the line editor. During a search, Escape is a
// key. If a read brings neither, the token is zero, so that the editor can draw before it waits.
func (k *keyboard) readToken(searching bool) (tok token, err error) {
	k.mu.Lock()
	readsBefore := k.numReads
	k.mu.Unlock()
	err = k.consume(alwaysReady, func(raw []byte) (n int, done bool) {
		k.scan.searching = searching
		tok, n = k.scan.next(raw)
		return n, tok != token{} || (n == 0 && k.numReads > readsBefore)
	})
	return tok, err
}

const ctrlC = '\x03'

// readLine returns the next line from a terminal in canonical mode. Except in modeLine, Ctrl-C is a
// signal, whose handler calls Terminal.Dropped, or Terminal.Stop during a PAUSE.
func (k *keyboard) readLine() (line string, err error) {
	k.mu.Lock()
	wasStopping := k.stopping
	k.mu.Unlock()
	unlessInterrupted := func() (bool, error) {
		if !k.dropped && (wasStopping || !k.stopping) {
			return true, nil
		}
		k.dropped = false
		// Ctrl-D may have sent the start of the discarded line already.
		k.raw = k.raw[:bytes.LastIndexByte(k.raw, '\n')+1]
		return false, ErrInterrupted
	}
	err = k.consume(unlessInterrupted, func(raw []byte) (int, bool) {
		n := bytes.IndexAny(raw, "\n"+string(ctrlC)) + 1
		line = string(raw[:n])
		return n, n > 0
	})
	line, isInterrupted := strings.CutSuffix(strings.TrimSuffix(line, "\n"), string(ctrlC))
	if isInterrupted {
		err = ErrInterrupted
	} else if len(line) >= CanonicalLineSize() {
		err = ErrLineCut
	} else if strings.Contains(line, "\x1b") {
		err = ErrEscapeSequence
	}
	return kvtext.EscapeExceptTabs(strings.TrimSuffix(line, "\r")), err
}

// CanonicalLineSize returns the length in bytes at which a terminal in canonical mode cuts a line.
func CanonicalLineSize() int {
	switch runtime.GOOS {
	case "darwin", "dragonfly", "freebsd", "netbsd", "openbsd":
		return 1023 // MAX_CANON includes the newline
	}
	return 4095
}

// escapeTimeout is how long an ESC that has arrived alone may still become a sequence.
const escapeTimeout = 30 * time.Millisecond

// readRawKey returns the bytes of the next key, escape sequence or whole paste, for the dashboard.
func (k *keyboard) readRawKey(ready func() (bool, error)) (key []byte, err error) {
	// An ESC that has arrived alone is not the prefix of an Alt key.
	isLoneEscape := false
	// These are the values of numReads at which the latest timer was started, and one has expired.
	timedRead, expiredRead := -1, -1
	err = k.consume(ready, func(raw []byte) (n int, done bool) {
		isLoneEscape = string(raw) == "\x1b" || (isLoneEscape && hasPrefix(raw, "\x1b"))
		isAmbiguous := isLoneEscape && (len(raw) == 1 || isBareIntroducer(raw))
		switch {
		case isAmbiguous && expiredRead != k.numReads && k.err == nil:
			if read := k.numReads; read != timedRead {
				timedRead = read
				k.afterEscapeTimeout(func() { expiredRead = max(expiredRead, read) })
			}
			return 0, false
		case isLoneEscape && !startsSequence(raw):
			n = 1
			key = raw[:1:1]
		default:
			n, key = nextRawKey(raw)
		}
		return n, len(key) > 0
	})
	return key, err
}

// afterEscapeTimeout calls update with expire when a pending ESC counts as the Escape key.
func (k *keyboard) afterEscapeTimeout(expire func()) {
	timeout := escapeTimeout
	if k.query.isReplyDue() {
		timeout = introducerTimeout
	}
	time.AfterFunc(timeout, func() { k.update(expire) })
}

// hasBuffered reports whether a key or text has been read but not yet consumed. Other input, such
// as the end of a paste, does not count.
func (k *keyboard) hasBuffered() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	scan := k.scan
	for raw := k.raw; ; {
		tok, n := scan.next(raw)
		if n == 0 || tok != (token{}) {
			return n > 0
		}
		raw = raw[n:]
	}
}

// restartPaste makes the rest of a paste that the editor has begun a paste of its own. A pasted
// line may open the dashboard, and the editor then never sees the end of the paste.
func (k *keyboard) restartPaste() {
	k.update(func() {
		if k.scan.pasting {
			k.scan.pasting = false
			k.raw = append([]byte(pasteBegin), k.raw...)
		}
	})
}

// update runs change under the lock, and makes a blocked consume look at its ready function and
// the input again.
func (k *keyboard) update(change func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	change()
	k.changed.Broadcast()
}

// waitForKey waits for a key during PAUSE and returns its name, or "" if the wait was stopped. If
// the user starts typing a line, the input is left unread and the result is typedText.
func (k *keyboard) waitForKey() (name string) {
	// An error means that the wait was stopped or the terminal closed; name is then empty.
	_ = k.consume(k.unlessStopped, func(raw []byte) (int, bool) {
		tok, n := k.scan.next(raw)
		switch name = tok.key; {
		case strings.HasPrefix(tok.text, " "):
			name, n = "space", 1
		case tok.text != "", name == "up": // Up recalls a line from the history
			name, n = typedText, 0
		}
		return n, name != ""
	})
	return name
}

// typedText is returned in place of a key name when the user has started typing a line.
const typedText = "text"

// waitForEnter is waitForKey for a terminal in canonical mode.
func (k *keyboard) waitForEnter() (name string) {
	_ = k.consume(k.unlessStopped, func(raw []byte) (int, bool) {
		n := bytes.IndexByte(raw, '\n') + 1
		if name = keyEnter; len(bytes.TrimSpace(raw[:n])) > 0 {
			name, n = typedText, 0
		}
		return n, n > 0 || name == typedText
	})
	return name
}

func (k *keyboard) unlessStopped() (bool, error) {
	if k.stopping {
		return false, errStopped
	}
	return true, nil
}

// setStopping makes waitForKey return without a key. The flag stays set until the next line runs,
// so that it also ends a PAUSE that is about to start.
func (k *keyboard) setStopping(on bool) { k.update(func() { k.stopping = on }) }
