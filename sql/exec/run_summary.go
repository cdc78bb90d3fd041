package exec

import (
	"fmt"
	"strings"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/sql/schema"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// Became summarizes the key operations that a statement was translated into: the first four, and
// the total number.
type Became struct {
	keys  [4]string
	kinds [4]engine.OpKind
	// isBatch is set for a batched read, whose key is its first.
	isBatch [4]bool
	n       int32
}

func (b *Became) add(op *engine.Op) {
	if op.Kind.OnSavepoint() {
		return
	}
	if int(b.n) < len(b.keys) {
		b.keys[b.n], b.kinds[b.n] = op.Key, op.Kind
		b.isBatch[b.n] = op.Keys != nil
	}
	b.n++
}

// String returns a summary such as "GET, PUT accounts/bob". Consecutive operations on one key name
// it once.
func (b Became) String() string {
	if b.n == 1 {
		return b.word(0) + " " + quoteShort(b.keys[0])
	}
	parts := make([]string, min(int(b.n), len(b.keys)))
	for i := range parts {
		parts[i] = b.word(i)
		if i+1 == len(parts) || b.keys[i+1] != b.keys[i] || b.isBatch[i] {
			parts[i] += " " + quoteShort(b.keys[i])
		}
	}
	if more := int(b.n) - len(parts); more > 0 {
		parts = append(parts, phrase.Number(more)+" more")
	}
	return strings.Join(parts, ", ")
}

// word returns what precedes the key of an operation.
func (b *Became) word(i int) string {
	if b.isBatch[i] {
		return "SCAN batch from"
	}
	return operation.Of(b.kinds[i]).Word
}

// quoteShort quotes a key or value, and truncates it if it is long.
func quoteShort(s string) string { return phrase.Cut(kvtext.Quote(s), 48) }

// formatOp formats an operation as a statement of the key-value language.
func formatOp(op *engine.Op) string {
	text := operation.Of(op.Kind).Word + " " + quoteShort(op.Key)
	switch {
	case op.Kind != engine.OpScan:
	case op.Keys != nil:
		text = "SCAN batch of " + phrase.Count(len(*op.Keys), "key") + " from " + quoteShort(op.Key)
	case op.To == schema.PrefixEnd(op.Key):
		text = "SCAN PREFIX " + quoteShort(op.Key)
	default:
		text += " " + quoteShort(op.To)
	}
	if op.Reverse {
		text += " REVERSE"
	}
	if op.Limit > 0 {
		text += fmt.Sprint(" LIMIT ", op.Limit)
	} else if op.Limit == unknownLimit {
		text += " LIMIT n"
	}
	switch op.Lock {
	case engine.Exclusive:
		text += " FOR UPDATE"
	case engine.Shared:
		text += " FOR SHARE"
	default:
		return text
	}
	switch op.IfLocked {
	case engine.NoWait:
		text += " NOWAIT"
	case engine.SkipLocked:
		text += " SKIP LOCKED"
	}
	return text
}
