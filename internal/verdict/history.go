package verdict

import "conclave/internal/text/phrase"

// This file has the limits of a check of a history.

// PartialHistory means that transactions ran before those of the checked history.
type PartialHistory struct {
	notChecked
	// First is the ID of the first transaction in the history. It is 0 if the history is empty.
	First uint64
}

// Message implements Limit.
func (l PartialHistory) Message() string {
	subject := "earlier transactions"
	if l.First != 0 {
		subject = "transactions earlier than " + phrase.Txn(l.First)
	}
	return subject + " were not checked, because their history was not kept"
}
