package terminal

import (
	"bytes"
	"image/color"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
)

// The replies to OSC 11 and to DA1 start with these prefixes.
const backgroundPrefix, attributesPrefix = "\x1b]11;", "\x1b[?"

// replyTimeout is the time after a query at which a silent terminal is no longer waited for. It
// allows for a slow connection, and delays only a quick exit on a terminal that ignores DA1.
const replyTimeout = 3 * time.Second

// backgroundQuery tracks the requests for the terminal's background colour (OSC 11).
//
// Many terminals ignore that request, so a request for the device attributes (DA1) follows it.
// Nearly all terminals answer DA1, and they answer in order, so no reply comes after that one.
type backgroundQuery struct {
	numUnanswered int
	deadline      time.Time
	report        func(isLight bool)

	// width is sent before the other requests.
	width widthQuery
}

// QueryBackground asks the terminal for its background colour, and returns at once. If the terminal answers,
// report is called on a new goroutine. The caller must hold the terminal's Keys.
func (t *Terminal) QueryBackground(report func(isLight bool)) {
	if printsSequences(t.out) {
		return
	}
	t.keys.update(func() {
		q := &t.keys.query
		q.numUnanswered++
		q.deadline = time.Now().Add(replyTimeout)
		q.report = report
	})
	t.write(ansi.RequestBackgroundColor + ansi.RequestPrimaryDeviceAttributes)
}

// isReplyDue reports whether a reply is probably in flight.
func (q *backgroundQuery) isReplyDue() bool {
	isAwaited := q.numUnanswered > 0 || q.width.isAwaited
	return isAwaited && time.Now().Before(q.deadline)
}

// takeReplies handles the whole replies in input, however late they are, and returns the rest.
func (q *backgroundQuery) takeReplies(input []byte) []byte {
	input = q.width.takeReply(input)
	for q.numUnanswered > 0 {
		var background, attributes string
		background, input = cutSequence(input, backgroundPrefix)
		if c := ansi.XParseColor(strings.TrimRight(background, "\a\x1b\\")); c != nil {
			go q.report(isLight(c))
		}
		attributes, input = cutSequence(input, attributesPrefix)
		if attributes == "" {
			break
		}
		if strings.HasSuffix(attributes, "c") {
			q.numUnanswered--
			q.width.isAwaited = false
		}
	}
	return input
}

// cutSequence removes the first sequence with a prefix from input, if all of it has arrived. body
// is that sequence without the prefix.
func cutSequence(input []byte, prefix string) (body string, rest []byte) {
	start := bytes.Index(input, []byte(prefix))
	if start < 0 {
		return "", input
	}
	end := start + sequenceLength(input[start:])
	body = strings.TrimPrefix(string(input[start:end]), prefix)
	return body, slices.Delete(input, start, end)
}

func isLight(c color.Color) bool { return color.GrayModel.Convert(c).(color.Gray).Y >= 0x80 }

// awaitReplies reads until no reply is due. It must precede a return to the terminal's original
// mode, in which a reply would be echoed and typed into the shell. Keys stay in the buffer.
func (k *keyboard) awaitReplies() {
	var timer *time.Timer
	// An error means that the terminal is gone.
	_ = k.consume(alwaysReady, func([]byte) (n int, done bool) {
		isDue := k.query.isReplyDue()
		if isDue && timer == nil {
			timer = time.AfterFunc(time.Until(k.query.deadline), func() { k.update(func() {}) })
		}
		return 0, !isDue
	})
}
