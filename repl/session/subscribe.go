package session

import (
	"conclave/engine"
	"conclave/repl/internal/service"
	"conclave/repl/session/internal/errs"
	"conclave/util/text/phrase"
)

// subscriber is a consumer of the change feed of a key prefix.
type subscriber struct {
	prefix string
	notify func(engine.Change)
}

// Subscribe calls notify for each future change under prefix, in commit order, as soon as no
// earlier change can appear. The subscription carries over CLUSTER, RESET and BACK.
func (s *Sessions) Subscribe(prefix string, notify func(engine.Change)) {
	s.subscriber = &subscriber{prefix, notify}
	s.setAlarm()
}

// Publish delivers new changes to the subscriber. It returns why the feed is blocked, or "" if it
// is not.
func (s *Sessions) Publish() (blocked string) {
	for c := s.published.Next(); c != nil; c = s.published.Next() {
		if !s.replaying {
			s.subscriber.notify(*c)
		}
		s.published.Take()
	}
	switch f := s.published; {
	case f.Err != nil:
		return errs.From(f.Err).Message
	case f.Undecided != 0:
		return phrase.Txn(f.Undecided) + " is in doubt."
	}
	return ""
}

// ensureFeed opens the subscriber's feed on the current cluster, if it is not open yet. It reports
// whether there is a subscriber.
func (s *Sessions) ensureFeed() bool {
	if s.subscriber != nil && s.published == nil {
		s.published = service.NewFeed(s.cluster, s.subscriber.prefix, s.cluster.LastTS())
	}
	return s.subscriber != nil
}
