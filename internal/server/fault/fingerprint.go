package fault

import (
	"hash/maphash"
	"strconv"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/types"
	"conclave/util/text/lazy"
)

// Bounds on the integers that are kept of a statement's result, and of a fingerprint.
const (
	MaxSerials = 128
	maxNumbers = 512
)

var sequenceCall = lazy.Regexp(`(?i)\b(nextval|currval|lastval)\s*\(`)

// Serials returns the fields of a statement's result that may be new values of a sequence, for
// Statement.Serials. Those are the integers that an INSERT or a call of nextval returns.
func Serials(text string, effect Effect, rows []types.Row) (serials []int64) {
	switch {
	case len(rows) == 0:
		return nil
	case effect == Insert:
	case len(rows[0]) != 1 || rows[0][0].Type != types.Int || !containsFold(text, "val"),
		!sequenceCall().MatchString(text):
		return nil
	}
	for _, row := range rows {
		for _, v := range row {
			if len(serials) == MaxSerials {
				return serials
			}
			if v.Type != types.Int {
				v.N = 0 // it keeps the positions of the others
			}
			serials = append(serials, v.N)
		}
	}
	return serials
}

// fingerprint is what a repetition of a transaction has in common with it.
//
// A retry gets new serial values, and uses them in its later statements. They cannot be recognized
// in one transaction alone, where order 1 may have a quantity of 1. So from the first serial on,
// numbers are left out of the hash, and are compared in pairs.
type fingerprint struct {
	sum              uint64
	serials, numbers []int64
}

// matches reports whether the numbers of two fingerprints with the same sum differ only where each
// has its own value of the same serial.
func (p *fingerprint) matches(q *fingerprint) bool {
	if len(p.numbers) != len(q.numbers) {
		return false
	}
	renewed := map[[2]int64]bool{}
	for i := range min(len(p.serials), len(q.serials)) {
		renewed[[2]int64{p.serials[i], q.serials[i]}] = true
	}
	for i, n := range p.numbers {
		if n != q.numbers[i] && !renewed[[2]int64{n, q.numbers[i]}] {
			return false
		}
	}
	return true
}

var hashSeed = maphash.MakeSeed()

// generated matches the values that an application makes anew for each attempt: a timestamp, as SQL
// or JSON writes it, and a UUID.
var generated = lazy.Regexp(`\d{4}-\d\d-\d\d[ T]\d\d:\d\d(:\d\d(\.\d+)?)?` +
	`( ?(Z|UTC|[+-]\d\d(:?\d\d){0,2}))?|[[:xdigit:]]{8}(-?[[:xdigit:]]{4}){3}-?[[:xdigit:]]{12}`)

// hasher computes a fingerprint.
type hasher struct {
	hash maphash.Hash
	fingerprint
}

// addStatement adds a statement without its comments, timestamps and UUIDs. If isShape is set, it
// leaves out all constants and parameters.
func (h *hasher) addStatement(s *loggedStatement, isShape bool) {
	for t := range parse.Scan(s.Text, false) {
		switch {
		case t.Class == parse.Word, t.Class == parse.QuotedName:
			h.hash.WriteString(t.Text)
			h.hash.WriteByte(0)
		case isShape:
		case t.Class == parse.String:
			h.addConstant(generated().ReplaceAllLiteralString(t.Text, ""))
		default:
			h.addConstant(t.Text)
		}
	}
	if isShape {
		return
	}
	maphash.WriteComparable(&h.hash, s.digest)
	for _, v := range s.Args {
		switch v.Type {
		case types.Timestamp, types.TimestampTZ:
		case types.Int:
			h.addConstant(strconv.FormatInt(v.N, 10))
		default:
			maphash.WriteComparable(&h.hash, [2]int64{int64(v.Type), v.N})
			h.addConstant(generated().ReplaceAllLiteralString(v.S, ""))
		}
	}
}

// addConstant adds the text of a value. A serial can be a part of it, as in JSON.
func (h *hasher) addConstant(text string) {
	const digits = "0123456789"
	for len(h.serials) > 0 && len(h.numbers) < maxNumbers {
		start := strings.IndexAny(text, digits)
		if start < 0 {
			break
		}
		rest := strings.TrimLeft(text[start:], digits)
		end := len(text) - len(rest)
		n, err := strconv.ParseInt(text[start:end], 10, 64)
		if err == nil && (text[start] != '0' || end == start+1) {
			h.numbers, end = append(h.numbers, n), start
		}
		h.hash.WriteString(text[:end])
		h.hash.WriteByte(1)
		text = rest
	}
	h.hash.WriteString(text)
	h.hash.WriteByte(0)
}

// fingerprints returns those of the transaction. The first covers its writes. The second is for a
// transaction that computes its updates from what it reads: it covers its reads and inserts, but
// only the shape of its updates. A transaction has none if the log lacks what it wrote, as with
// COPY.
func (t *Txn) fingerprints() []fingerprint {
	var writes, reads hasher
	for _, h := range []*hasher{&writes, &reads} {
		h.hash.SetSeed(hashSeed)
		h.hash.WriteString(t.Database)
		maphash.WriteComparable(&h.hash, t.omitted)
	}
	hasRead, hasWrite := false, false
	for i := range t.statements {
		s := &t.statements[i]
		switch {
		case s.Effect == Read, s.Effect == Call && !s.isWrite:
			hasRead = true
			reads.addStatement(s, false)
		case s.Effect != Control:
			hasWrite = hasWrite || s.isWrite && !isCopy(s.Text)
			writes.addStatement(s, false)
			reads.addStatement(s, s.Effect == Write)
		}
		writes.serials = append(writes.serials, s.Serials...)
		reads.serials = writes.serials
	}
	writes.sum, reads.sum = writes.hash.Sum64(), reads.hash.Sum64()
	switch {
	case !hasWrite:
		return nil
	case hasRead:
		return []fingerprint{writes.fingerprint, reads.fingerprint}
	}
	return []fingerprint{writes.fingerprint}
}

func isCopy(text string) bool {
	scanner := parse.NewScanner(text, false)
	first, _ := scanner.Next()
	return first.IsWord("COPY")
}
