package txnname

import (
	"fmt"
	"slices"
	"strings"

	"conclave/util/text/phrase"
)

// The messages of a result or an error have IDs, but the dashboard shows names. A key or a value may look like
// an ID, and advice such as "STATUS T4" needs the ID, so a message cannot be searched for IDs. Instead, the
// result or the error keeps the sentences that mention a transaction as data.

// Sentence is a part of a message that mentions transactions.
type Sentence interface {
	// Named returns the text with the given names. With a nil Namer, that is the text in the message.
	Named(Namer) string
}

// ID is a transaction's ID, such as "T4", as an argument of a format. It marks a word that a name can replace.
type ID string

// IDOf returns the ID with the given number.
func IDOf(txn uint64) ID { return ID(phrase.Txn(txn)) }

// Named implements Sentence.
func (id ID) Named(names Namer) string {
	if txn, isTxn := phrase.ParseTxn(string(id)); isTxn {
		return names.Short(txn)
	}
	return string(id)
}

// formatted is a format with its arguments, some of which are sentences.
type formatted struct {
	format string
	args   []any
}

func (f formatted) Named(names Namer) string {
	args := slices.Clone(f.args)
	for i, arg := range args {
		if sentence, is := arg.(Sentence); is {
			args[i] = sentence.Named(names)
		}
	}
	return fmt.Sprintf(f.format, args...)
}

// Mentions holds the sentences of a message that mention transactions. A copy can add sentences
// of its own.
type Mentions struct{ latest *mention }

type mention struct {
	sentence Sentence
	earlier  *mention
}

// Add records that the message contains a sentence.
func (m *Mentions) Add(sentence Sentence) { m.latest = &mention{sentence, m.latest} }

// Sprintf is fmt.Sprintf for a part of the message. It records that part if an argument is a Sentence.
func (m *Mentions) Sprintf(format string, args ...any) string {
	isSentence := func(arg any) bool {
		_, is := arg.(Sentence)
		return is
	}
	if !slices.ContainsFunc(args, isSentence) {
		return fmt.Sprintf(format, args...)
	}
	sentence := formatted{format, slices.Clone(args)}
	m.Add(sentence)
	return sentence.Named(nil)
}

// Rename returns the message, or a part of it, with names in the recorded sentences.
func (m *Mentions) Rename(n Namer, message string) string {
	var pairs []string
	for at := m.latest; at != nil; at = at.earlier {
		pairs = append(pairs, at.sentence.Named(nil), at.sentence.Named(n))
	}
	return strings.NewReplacer(pairs...).Replace(message)
}
