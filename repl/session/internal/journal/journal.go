// Package journal stores the statements of a run compactly, in order.
//
// Runs are deterministic, so replaying a prefix of the journal rebuilds the cluster as it was. BACK
// and SAVE in package session are built on that. An entry therefore also keeps what a replay could
// not reproduce: the rows that an IMPORT read, and the points at which the user interrupted.
package journal

import (
	"bytes"
	"encoding/binary"

	"conclave/engine/blobs"
	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session/internal/stmt"
)

// Journal is an append-only list of entries. A run may have millions, so each is stored as its
// canonical text after a header that is usually two bytes.
//
// Copies share storage, and each copy sees only its own entries, whatever is appended to another.
// Taking a prefix is therefore free.
type Journal struct {
	texts     blobs.List
	count     int
	templates []*template // one for each page
	shared    *shared
	Base      *Base   // the starting state; nil is the state at start-up
	Spread    *Spread // the latest SPREAD that is in effect, or nil
	Dropped   bool    // the limit was reached: the journal is empty and stays so
}

// pageEntries is the number of entries in a page. They share one template.
const pageEntries = 256

// template is the first entry of a page, without its statement. Most other entries of the page
// differ from it only in their line.
type template struct {
	Entry
	kind Traits
}

// shared is the data common to all copies of a journal.
type shared struct {
	interner
	extras map[uint64]*Extra    // by entry ID
	nodes  map[uint64]lang.Stmt // by entry ID: the statements that have no text that can be parsed
}

// interner numbers the strings that repeat: session names and paths.
type interner struct {
	list  []string
	index map[string]uint64
}

func (in *interner) intern(s string) uint64 {
	const first = 4 // a linear search of the first few nearly always succeeds
	for n, word := range in.list[:min(first, len(in.list))] {
		if word == s {
			return uint64(n)
		}
	}
	n, known := in.index[s]
	if !known {
		n = uint64(len(in.list))
		in.list, in.index[s] = append(in.list, s), n
	}
	return n
}

// Flags in the first byte of an encoded entry.
const (
	flagNamed byte = 1 << iota
	flagSourced
	flagArrow
	flagLesson
	flagNodeNames    // the header ends with the names of the nodes
	flagOldFormat    // the header has the statement's format, which is not the latest
	flagLikeTemplate // the header holds only a line offset; the rest is as in the template
)

// Len returns the number of entries.
func (j *Journal) Len() int { return j.count }

// Append adds an entry whose statement has the given canonical text.
func (j *Journal) Append(e *Entry, text string) {
	if j.shared == nil {
		j.shared = &shared{
			interner{index: map[string]uint64{}}, map[uint64]*Extra{}, map[uint64]lang.Stmt{},
		}
	}
	kind := TraitsOf(e.Statement.Node)
	if e.Steered {
		kind |= Steered
	}
	if j.count%pageEntries == 0 {
		st := lang.Statement{
			Pos: e.Statement.Pos, Session: e.Statement.Session, Arrow: e.Statement.Arrow, Format: e.Statement.Format,
		}
		j.templates = append(j.templates, &template{kind: kind, Entry: Entry{
			Statement: st, Named: e.Named, At: e.At, Sourced: e.Sourced, Steered: e.Steered, ID: e.ID,
			Names: e.Names,
		}})
	}
	if text == "" || len(text) > lang.MaxLine {
		text = ""
		j.shared.nodes[e.ID] = e.Statement.Node
	}
	if e.Stops != nil || e.Result != nil {
		r := j.extraByID(e.ID)
		r.Stops, r.Elapsed, r.Result = e.Stops, e.Elapsed, e.Result
	}
	j.texts.Add(func(b []byte) []byte {
		tmpl, offset := j.templateFor(j.count)
		if tmpl.matches(e, kind, offset) {
			b = binary.AppendVarint(append(b, flagLikeTemplate), int64(e.At.Line-tmpl.At.Line-offset))
		} else {
			b = j.appendHeader(b, tmpl, e, kind)
		}
		return append(b, text...)
	})
	j.count++
}

// templateFor returns the template of entry i, and the offset of i in its page.
func (j *Journal) templateFor(i int) (tmpl *template, offset int) {
	return j.templates[i/pageEntries], i % pageEntries
}

// matches reports whether the entry at offset in the page differs from the template only in its
// line.
func (t *template) matches(e *Entry, kind Traits, offset int) bool {
	st, tmpl := &e.Statement, &t.Statement
	sameKind := kind == t.kind && e.flags() == t.flags() && e.Names == t.Names
	sameSource := st.Session == tmpl.Session && e.At.File == t.At.File && e.At.Dir == t.At.Dir
	samePosition := st.Pos.Line-e.At.Line == tmpl.Pos.Line-t.At.Line && st.Pos.Col == tmpl.Pos.Col
	isSameShape := sameKind && sameSource && samePosition && st.Format == tmpl.Format
	return isSameShape && e.ID == t.ID+uint64(offset)
}

// appendHeader encodes every field of an entry except its text.
func (j *Journal) appendHeader(b []byte, tmpl *template, e *Entry, kind Traits) []byte {
	b = append(b, e.flags(), byte(kind))
	b = binary.AppendUvarint(b, e.ID-tmpl.ID)
	b = binary.AppendVarint(b, int64(e.At.Line-tmpl.At.Line))
	b = binary.AppendVarint(b, int64(e.Statement.Pos.Line-e.At.Line))
	b = binary.AppendUvarint(b, uint64(e.Statement.Pos.Col))
	for _, word := range [...]string{e.Statement.Session, e.At.File, e.At.Dir} {
		b = binary.AppendUvarint(b, j.shared.intern(word))
	}
	if e.flags()&flagOldFormat != 0 {
		b = binary.AppendUvarint(b, uint64(e.Statement.Format))
	}
	if e.Names != "" {
		b = binary.AppendUvarint(b, j.shared.intern(string(e.Names)))
	}
	return b
}

func (e *Entry) flags() (f byte) {
	if e.Named {
		f |= flagNamed
	}
	if e.Sourced {
		f |= flagSourced
	}
	if e.Statement.Arrow {
		f |= flagArrow
	}
	if e.At.IsLesson {
		f |= flagLesson
	}
	if e.Names != "" {
		f |= flagNodeNames
	}
	if e.Statement.Format != saveformat.Latest {
		f |= flagOldFormat
	}
	return f
}

// Prefix returns the first n entries.
func (j *Journal) Prefix(n int) Journal {
	pages, cut := (n+pageEntries-1)/pageEntries, *j
	cut.texts, cut.count, cut.templates = j.texts.To(n), n, j.templates[:pages:pages]
	return cut
}

// Extra returns the rarely used fields of entry i for update, allocating them if necessary.
func (j *Journal) Extra(i int) *Extra { return j.extraByID(j.ID(i)) }

func (j *Journal) extraByID(id uint64) *Extra {
	if j.shared.extras[id] == nil {
		j.shared.extras[id] = new(Extra)
	}
	return j.shared.extras[id]
}

// Traits returns the traits of entry i.
func (j *Journal) Traits(i int) Traits {
	b := j.texts.At(i)
	if b[0] == flagLikeTemplate {
		tmpl, _ := j.templateFor(i)
		return tmpl.kind
	}
	return Traits(b[1])
}

// Entry decodes entry i.
func (j *Journal) Entry(i int) Entry {
	e, text := j.decodeHeader(i)
	if e.Statement.Node == nil {
		line, _ := lang.ParseLineFor(string(text), e.Statement.Pos.Line, e.Names)
		e.Statement.Node = line[0].Node
	}
	e.Statement.SetNames(e.Names)
	return e
}

// decodeHeader returns entry i without parsing its statement, and the statement's text if it has
// one.
func (j *Journal) decodeHeader(i int) (e Entry, text []byte) {
	tmpl, at := j.templateFor(i)
	b := j.texts.At(i)
	flags := b[0]
	if flags == flagLikeTemplate {
		lineDelta, n := binary.Varint(b[1:])
		e = tmpl.Entry
		e.ID += uint64(at)
		e.At.Line += at + int(lineDelta)
		e.Statement.Pos.Line += at + int(lineDelta)
		return j.withExtra(e), b[1+n:]
	}
	e.Named, e.Sourced = flags&flagNamed != 0, flags&flagSourced != 0
	e.Steered = Traits(b[1]).Has(Steered)
	b = b[2:]
	number := func() uint64 {
		v, n := binary.Uvarint(b)
		b = b[n:]
		return v
	}
	signed := func() int {
		v, n := binary.Varint(b)
		b = b[n:]
		return int(v)
	}
	e.ID = tmpl.ID + number()
	e.At.Line = tmpl.At.Line + signed()
	e.Statement.Pos = lang.Pos{Line: e.At.Line + signed(), Col: int(number())}
	e.Statement.Session = j.shared.list[number()]
	e.At.File, e.At.Dir = j.shared.list[number()], j.shared.list[number()]
	e.Statement.Format = saveformat.Latest
	if flags&flagOldFormat != 0 {
		e.Statement.Format = saveformat.Number(number())
	}
	if flags&flagNodeNames != 0 {
		e.Names = nodename.Table(j.shared.list[number()])
	}
	e.Statement.Arrow = flags&flagArrow != 0
	e.At.IsLesson = flags&flagLesson != 0
	return j.withExtra(e), b
}

// withExtra returns e with its rarely used fields filled in.
func (j *Journal) withExtra(e Entry) Entry {
	if extra := j.shared.extras[e.ID]; extra != nil {
		e.Extra = *extra
	}
	e.Statement.Node = j.shared.nodes[e.ID]
	return e
}

// Session returns the name of the session that ran entry i.
func (j *Journal) Session(i int) string {
	e, _ := j.decodeHeader(i)
	return e.Statement.Session
}

// isTypedDuring reports whether entry i was typed at the prompt after file had started.
func (j *Journal) isTypedDuring(i int, file string) bool {
	e, _ := j.decodeHeader(i)
	if e.At.File != stmt.Interactive {
		return false
	}
	for ; i > 0 && e.At.File != file; i-- {
		e, _ = j.decodeHeader(i - 1)
	}
	return e.At.File == file
}

// startsWith reports whether the text of entry i starts with the given words.
func (j *Journal) startsWith(i int, text string) bool {
	_, stored := j.decodeHeader(i)
	return string(stored) == text || bytes.HasPrefix(stored, []byte(text+" "))
}

// ID returns the ID of entry i, or 0 if there is no such entry.
func (j *Journal) ID(i int) uint64 {
	if i < 0 || i >= j.count {
		return 0
	}
	tmpl, offset := j.templateFor(i)
	b := j.texts.At(i)
	if b[0] == flagLikeTemplate {
		return tmpl.ID + uint64(offset)
	}
	id, _ := binary.Uvarint(b[2:])
	return tmpl.ID + id
}

// IndexAfter returns the index that follows the entry with the given ID, or 0 if there is none.
func (j *Journal) IndexAfter(id uint64) int {
	i := j.count
	for i > 0 && j.ID(i-1) != id {
		i--
	}
	return i
}

// Size returns the bytes that the journal holds. Spare capacity is not counted, so the figure is
// the same on every machine.
func (j *Journal) Size() (bytes int) {
	if j.shared == nil {
		return 0
	}
	for _, extra := range j.shared.extras {
		if extra.Import != nil && extra.Import.Table != nil {
			for _, p := range extra.Import.Table.Pairs {
				bytes += len(p.Key) + len(p.Value)
			}
		}
	}
	return bytes + int(j.texts.Bytes())
}
