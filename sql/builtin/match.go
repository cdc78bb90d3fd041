package builtin

import (
	"io"
	"strings"
	"unicode/utf8"

	"conclave/sql/sqlerr"
)

// Matching a pattern takes time in proportion to its length times that of the text. The matchers
// therefore count their work, and poll, so that a timeout or a cancel request ends them.

// Poller is asked during a long computation whether that must end.
type Poller interface{ Poll() error }

// workPerPoll is the number of steps, each of a few nanoseconds, between two polls.
const workPerPoll = 1 << 18

// spend counts steps of work, and returns an error if the statement must end.
func (c *Context) spend(steps int) *sqlerr.Error {
	c.work += steps
	if c.work < workPerPoll || c.Poller == nil {
		return nil
	}
	c.work = 0
	err, _ := c.Poller.Poll().(*sqlerr.Error)
	return err
}

// findAll returns the submatch indexes of the first n matches in s, or of all if n is negative.
// Unlike package regexp, it also finds an empty match directly after another.
func (c *Context) findAll(re *matcher, s string, n int) (all [][]int, err *sqlerr.Error) {
	cost := len(re.String()) // the steps for one character
	if strings.Count(re.String(), "{") > strings.Count(re.String(), emptyClass) {
		cost *= 100 // a counted repetition is expanded
	}
	mayBeEmpty := func() bool { return re.MatchString("") || strings.Contains(re.String(), `\b`) }
	if len(s)*cost < workPerPoll && (n == 1 || (len(s) < 256 && !mayBeEmpty())) {
		return re.FindAllStringSubmatchIndex(s, n), c.spend((len(s) + 64) * cost)
	}
	// Only a search in a reader can be stopped. To continue after a match, it starts one character
	// early, with a pattern that skips that character; so ^ and \b see what precedes.
	var later *matcher
	for at := 0; at <= len(s) && len(all) != n; {
		_, skipped := utf8.DecodeLastRuneInString(s[:at])
		if at > 0 && later == nil {
			if later, err = newMatcher("(?s:.)(?:"+re.String()+")", re.isLongest); err != nil {
				return nil, err
			}
			re = later
		}
		r := &pollingReader{context: c, rest: s[at-skipped:], cost: cost}
		m := re.FindReaderSubmatchIndex(r)
		if m == nil || r.err != nil {
			return all, r.err
		}
		for i := range m {
			if m[i] >= 0 {
				m[i] += at - skipped
			}
		}
		if at > 0 {
			_, size := utf8.DecodeRuneInString(s[m[0]:])
			m[0] += size
		}
		all, at = append(all, m), m[1]
		if m[0] == m[1] {
			_, size := utf8.DecodeRuneInString(s[at:])
			at += max(size, 1)
		}
	}
	return all, nil
}

// pollingReader reads a string, and ends early if its statement must.
type pollingReader struct {
	context *Context
	rest    string
	cost    int
	err     *sqlerr.Error
}

func (r *pollingReader) ReadRune() (rune, int, error) {
	if r.err == nil {
		r.err = r.context.spend(r.cost)
	}
	if r.rest == "" || r.err != nil {
		return 0, 0, io.EOF
	}
	char, size := utf8.DecodeRuneInString(r.rest)
	r.rest = r.rest[size:]
	return char, size, nil
}
