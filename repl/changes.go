package repl

import (
	"fmt"

	"conclave/engine"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/text/linear"
	"conclave/util/text/phrase"
)

// Changes makes a run print its committed writes, as a change feed, instead of its results.
type Changes struct {
	Prefix string
	Follow bool // flush after each change
}

// subscribe prints the changes of sess as they are committed, if Options.Changes is set.
func (r *runner) subscribe(sess *session.Sessions) {
	feed := r.opts.Changes
	if feed == nil {
		return
	}
	format := appendChangeText
	if r.opts.JSON {
		format = appendChangeJSON
	} else if linear.IsRequested(r.opts.LookupEnv) {
		format = appendChangeSentence
	}
	sess.Subscribe(feed.Prefix, func(c engine.Change) {
		r.out.lines(func(dst []byte) []byte { return format(dst, &c) })
		if feed.Follow {
			r.out.flush()
		}
		if r.out.failed() {
			sess.Interrupt() // the output is closed
		}
	})
}

// flushChanges prints the remaining changes at the end of a run, and warns if some are held back.
func (r *runner) flushChanges(sess *session.Sessions) {
	if r.opts.Changes == nil {
		return
	}
	// Publish returns why the feed is blocked, such as an undecided transaction.
	if blocked := sess.Publish(); blocked != "" {
		r.note("later changes are not shown: " + blocked)
	}
}

func appendChangeText(dst []byte, c *engine.Change) []byte {
	return fmt.Appendf(dst, "@%-5d T%-5d %s  %s -> %s\n", c.TS, c.Txn, quoteData(c.Key), quoteOrNil(c.Old),
		quoteOrNil(c.New))
}

func appendChangeSentence(dst []byte, c *engine.Change) []byte {
	return fmt.Appendf(dst, "At @%d, T%d changes %s from %s to %s.\n", c.TS, c.Txn, quoteData(c.Key),
		quoteOrNil(c.Old), quoteOrNil(c.New))
}

func quoteOrNil(v *string) string {
	if v == nil {
		return "NIL"
	}
	return quoteData(*v)
}

func appendChangeJSON(dst []byte, c *engine.Change) []byte {
	value := func(v *string) result.Optional {
		if v == nil {
			return result.Optional{Null: true}
		}
		return result.Optional{S: *v}
	}
	o := jsonWriter{dst: append(dst, '{')}
	o.key("ts").uint(c.TS)
	o.str("txn", phrase.Txn(c.Txn))
	o.key("key").data(c.Key)
	o.key("old").optional(value(c.Old))
	o.key("new").optional(value(c.New))
	return append(o.dst, "}\n"...)
}
