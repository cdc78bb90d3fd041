package phrase

import (
	"strconv"
	"strings"
	"time"
)

// Number formats an integer with thousands separators: "1,234,567".
func Number[N ~int | ~int64](n N) string {
	s := strconv.FormatInt(int64(n), 10)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// Count returns "1 message" or "3 messages". many is the plural, if it is irregular.
func Count[N ~int | ~int64](n N, one string, many ...string) string {
	return Number(n) + " " + Form(n, one, many...)
}

// Form returns the singular if n is 1, and the plural otherwise.
func Form[N ~int | ~int64](n N, one string, many ...string) string {
	switch {
	case n == 1:
		return one
	case len(many) > 0:
		return many[0]
	}
	return one + "s"
}

// Next returns "the next message" or "the next 3 messages".
func Next[N ~int | ~int64](n N, one string) string {
	if n == 1 {
		return "the next " + one
	}
	return "the next " + Count(n, one)
}

// And returns "n1", "n1 and n2", or "n1, n2 and n3".
func And(names []string) string { return joinList(names, " and ") }

// Or returns "n1, n2 or n3".
func Or(names []string) string { return joinList(names, " or ") }

func joinList(names []string, last string) string {
	n := len(names) - 1
	if n < 1 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:n], ", ") + last + names[n]
}

// Who returns the names followed by the matching verb form: "n1 waits", "n1 and n2 wait".
func Who(names []string, one, many string) string {
	return And(names) + " " + Form(len(names), one, many)
}

// Phases returns "no phase", "one phase", "two phases" or "three phases".
func Phases(n int) string {
	names := [...]string{"no phase", "one phase", "two phases", "three phases"}
	return names[min(max(n, 0), len(names)-1)]
}

// Txn returns the name of a transaction, such as "T4", or "" for 0.
func Txn(id uint64) string {
	if id == 0 {
		return ""
	}
	var buf [24]byte // avoids a second allocation
	return string(strconv.AppendUint(append(buf[:0], 'T'), id, 10))
}

// ParseTxn is the inverse of Txn. It also accepts a lower-case t, and a bare number.
func ParseTxn(name string) (id uint64, ok bool) {
	if name != "" && (name[0] == 'T' || name[0] == 't') {
		name = name[1:]
	}
	if id, err := strconv.ParseUint(name, 10, 64); err == nil && id != 0 {
		return id, true
	}
	return 0, false
}

// Session returns the name of a session for use in a sentence: "alice", but "session T2" for a
// name that could be taken for a transaction's.
func Session(name string) string {
	if stem := strings.TrimRight(name, "0123456789"); stem != name && strings.EqualFold(stem, "T") {
		return "session " + name
	}
	return name
}

// TxnOf names a transaction with its session, if that adds anything: "T4 of alice", "T3 of session
// T2", or "T2".
func TxnOf(txn, session string) string {
	if session == "" || session == txn {
		return txn
	}
	return txn + " of " + Session(session)
}

// Duration formats d with about three significant digits: "12.4ms", "1.25s", "0".
func Duration(d time.Duration) string {
	if d == 0 {
		return "0"
	}
	for _, unit := range [...]time.Duration{time.Second, time.Millisecond, time.Microsecond} {
		switch {
		case d >= 10*unit:
			return d.Round(unit / 10).String()
		case d >= unit:
			return d.Round(unit / 100).String()
		}
	}
	return d.String()
}
