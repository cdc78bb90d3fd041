package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"conclave/engine"
	"conclave/util/text/phrase"
)

// maxLine is the maximum length of a line in bytes.
const maxLine = 64 << 20

// line is the union of all object types in the file.
type line struct {
	Txn    *txnID `json:"txn"`
	Level  string `json:"level"`
	Start  uint64 `json:"start"`
	Answer string `json:"answer"`
	// a timestamp for a transaction, a boolean for a decision
	Commit  json.RawMessage `json:"commit"`
	Began   uint64          `json:"began"`
	AsOf    bool            `json:"asof"`
	Ended   uint64          `json:"ended"`
	Ops     []op            `json:"ops"`
	Install *data           `json:"install"`
	Node    string          `json:"node"`
	Value   *data           `json:"value"`
	TS      uint64          `json:"ts"`
	Decided *txnID          `json:"decision"`
	Guess   bool            `json:"guess"`
	Range   *[2]data        `json:"range"`
	Down    bool            `json:"down"`
	Cut     uint64          `json:"cut"`
	InDoubt []txnID         `json:"indoubt"`
	Version *data           `json:"version"`
	Partial bool            `json:"partial"`
}

type op struct {
	Read  *data    `json:"read"`
	Write *data    `json:"write"`
	Scan  *[2]data `json:"scan"`
	Value *data    `json:"value"`
	From  txnID    `json:"from"`
	TS    uint64   `json:"ts"`
	At    uint64   `json:"at"`
	Found []found  `json:"found"`
}

type found struct {
	Key   data   `json:"key"`
	Value *data  `json:"value"`
	From  txnID  `json:"from"`
	TS    uint64 `json:"ts"`
}

// data is a key or value, which uses this format's escapes.
type data string

// UnmarshalText decodes the escapes.
func (d *data) UnmarshalText(b []byte) error {
	plain, err := unescape(string(b))
	*d = data(plain)
	return err
}

func unescape(s string) (string, error) {
	if !strings.Contains(s, `\`) {
		return s, nil
	}
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		switch {
		case s[i] != '\\':
			b.WriteByte(s[i])
		case strings.HasPrefix(s[i+1:], `\`):
			b.WriteByte('\\')
			i++
		case strings.HasPrefix(s[i+1:], "x") && len(s) >= i+4:
			c, err := strconv.ParseUint(s[i+2:i+4], 16, 8)
			if err != nil {
				return "", fmt.Errorf("%q has an unknown escape: write a backslash twice", s)
			}
			b.WriteByte(byte(c))
			i += 3
		default:
			return "", fmt.Errorf("%q has an unknown escape: write a backslash twice", s)
		}
	}
	return b.String(), nil
}

// txnID is a transaction, written as "T4" or 4.
type txnID uint64

// UnmarshalJSON accepts both forms.
func (t *txnID) UnmarshalJSON(b []byte) error {
	n, ok := phrase.ParseTxn(strings.Trim(string(b), `"`))
	if !ok {
		return fmt.Errorf("%s is not a transaction name such as T1", b)
	}
	*t = txnID(n)
	return nil
}

// Read parses a history. Errors include the line number.
func Read(r io.Reader) (*engine.History, error) {
	h := &engine.History{}
	seen := map[uint64]int{}
	scanner := bufio.NewScanner(r)
	scanner.Buffer(nil, maxLine)
	for no := 1; scanner.Scan(); no++ {
		text := bytes.TrimSpace(scanner.Bytes())
		if len(text) == 0 {
			continue
		}
		var l line
		err := jsonv2.Unmarshal(text, &l, jsonOptions)
		if err == nil {
			err = l.addTo(h)
		}
		if err == nil && l.isTxn() {
			id := uint64(*l.Txn)
			if first := seen[id]; first != 0 {
				err = fmt.Errorf("%s already appears on line %d", phrase.Txn(id), first)
			}
			seen[id] = no
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", no, explainJSONError(err, text))
		}
	}
	if err := scanner.Err(); err != nil {
		return nil, err
	}
	if len(h.Txns) == 0 {
		return nil, errors.New(`the history has no transactions: expected lines like {"txn":"T1",...}`)
	}
	return h, nil
}

// jsonOptions rejects invalid UTF-8 and unpaired surrogates. Replacing them all with U+FFFD would make distinct
// keys equal.
var jsonOptions = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false))

// explainJSONError rewords the error of a line for users.
func explainJSONError(err error, line []byte) error {
	var typeErr *json.UnmarshalTypeError
	var syntax *json.SyntaxError
	switch {
	case !utf8.Valid(line):
		return errors.New(`this line is not UTF-8: save the history as UTF-8. In a key or value, write a byte as \\xff`)
	case bytes.IndexByte(line, 0) >= 0:
		return errors.New("this line has a NUL byte: save the history as UTF-8")
	case errors.As(err, &typeErr) && typeErr.Field != "":
		return fmt.Errorf("%s cannot be a %s", typeErr.Field, typeErr.Value)
	case errors.As(err, &typeErr):
		return fmt.Errorf("expected a JSON object, found %s", typeErr.Value)
	case errors.As(err, &syntax):
		return fmt.Errorf("invalid JSON: %w", err)
	}
	return err
}

func (l *line) isTxn() bool { return l.Txn != nil && l.Install == nil && l.Version == nil }

// addTo adds the line's content to h.
func (l *line) addTo(h *engine.History) error {
	switch {
	case l.Install != nil:
		v, err := l.item(*l.Install)
		h.Installs = append(h.Installs, engine.Install{Node: l.Node, Item: v})
		return err
	case l.Version != nil:
		if len(h.State) == 0 {
			return errors.New("a version must follow its range")
		}
		v, err := l.item(*l.Version)
		last := &h.State[len(h.State)-1]
		last.Versions = append(last.Versions, v)
		return err
	case l.Txn != nil:
		return l.addTxn(h)
	case l.Decided != nil:
		h.Decisions = append(h.Decisions, engine.Decision{
			Node: l.Node, Txn: uint64(*l.Decided), Commit: string(l.Commit) == "true", Guess: l.Guess,
		})
	case l.Range != nil:
		r := engine.HistoryRange{
			Lo: string(l.Range[0]), Hi: string(l.Range[1]), Node: l.Node, Down: l.Down, Cut: l.Cut,
		}
		for _, id := range l.InDoubt {
			r.InDoubt = append(r.InDoubt, uint64(id))
		}
		if n := len(h.State); n > 0 && h.State[n-1].Lo >= r.Lo {
			return errors.New("ranges must be in key order")
		}
		h.State = append(h.State, r)
	case l.Partial:
		h.Partial = true
	}
	return nil
}

func (l *line) item(key data) (engine.HistoryItem, error) {
	if l.Txn == nil {
		return engine.HistoryItem{}, errors.New(`missing "txn"`)
	}
	return item(key, l.Value, *l.Txn, l.TS), nil
}

func item(key data, value *data, from txnID, ts uint64) engine.HistoryItem {
	v := engine.HistoryItem{Key: string(key), None: value == nil}
	v.Txn, v.TS = uint64(from), ts
	if value != nil {
		v.Value = string(*value)
	}
	return v
}

var levels = map[string]engine.Level{
	"": engine.CheckSerializable, "serializable": engine.CheckSerializable,
	"snapshot": engine.CheckSnapshot, "read-committed": engine.CheckReadCommitted,
	"repeatable-read": engine.CheckRepeatableRead,
}

var outcomes = map[string]engine.HistoryOutcome{
	"": engine.HistoryOpen, "open": engine.HistoryOpen, "committed": engine.HistoryCommitted,
	"aborted": engine.HistoryAborted, "unknown": engine.HistoryUnknown,
}

func (l *line) addTxn(h *engine.History) error {
	level, validLevel := levels[l.Level]
	answer, validAnswer := outcomes[l.Answer]
	commit, err := uint64(0), error(nil)
	if l.Commit != nil {
		commit, err = strconv.ParseUint(string(l.Commit), 10, 64)
	}
	switch {
	case !validLevel:
		return fmt.Errorf("unknown level %q: use read-committed, snapshot or serializable", l.Level)
	case !validAnswer:
		return fmt.Errorf("unknown answer %q: use committed, aborted, unknown or open", l.Answer)
	case err != nil:
		return errors.New("commit must be a timestamp")
	}
	t := engine.HistoryTxn{
		ID: uint64(*l.Txn), Level: level, Start: l.Start, Answer: answer, Commit: commit,
		Began: l.Began, Ended: l.Ended, AsOf: l.AsOf,
	}
	for i := range l.Ops {
		op, err := l.Ops[i].op()
		if err != nil {
			return fmt.Errorf("operation %d: %w", i+1, err)
		}
		t.Ops = append(t.Ops, op)
	}
	h.Txns = append(h.Txns, t)
	return nil
}

func (o *op) op() (engine.HistoryOp, error) {
	op := engine.HistoryOp{At: o.At, None: o.Value == nil}
	if o.Value != nil {
		op.Value = string(*o.Value)
	}
	switch {
	case o.Read != nil:
		op.Kind, op.Key = engine.HistoryRead, string(*o.Read)
		op.From = engine.HistoryVersion{Txn: uint64(o.From), TS: o.TS}
		if !op.None && op.From.Txn == 0 {
			return op, errors.New(`a read with a value needs "from"`)
		}
	case o.Write != nil:
		op.Kind, op.Key, op.None = engine.HistoryWrite, string(*o.Write), false
		if o.Value == nil {
			op.Kind = engine.HistoryDelete
		}
	case o.Scan != nil:
		op.Kind, op.None = engine.HistoryScan, false
		op.Range = &engine.HistoryRange{Lo: string(o.Scan[0]), Hi: string(o.Scan[1])}
		for _, f := range o.Found {
			v := item(f.Key, f.Value, f.From, f.TS)
			if v.Txn == 0 {
				return op, errors.New(`each key in "found" needs "from"`)
			}
			if n := len(op.Found); n > 0 && op.Found[n-1].Key >= v.Key {
				return op, errors.New("the keys in \"found\" must be in order")
			}
			op.Found = append(op.Found, v)
		}
	default:
		return op, errors.New(`expected "read", "write" or "scan"`)
	}
	return op, nil
}
