package service

import (
	"fmt"
	"strconv"
	"strings"

	"conclave/engine"
	"conclave/engine/planted"
	"conclave/repl/lang"
	"conclave/repl/once"
)

// positionPrefix is the prefix of the keys that store the consumer offsets.
const positionPrefix = "when/"

// Position is a consumer offset: the last change that a service has processed. It includes the key
// because one commit may change several.
type Position struct {
	TS  uint64
	Key string // "" before the first change
}

// String returns the consumer offset as it is stored.
func (p Position) String() string {
	if p.Key == "" {
		return strconv.FormatUint(p.TS, 10)
	}
	return strconv.FormatUint(p.TS, 10) + " " + p.Key
}

// ParsePosition is the inverse of Position.String. A value that does not start with a timestamp
// gives false and the zero Position, which precedes all changes.
func ParsePosition(value string) (_ Position, ok bool) {
	number, key, _ := strings.Cut(value, " ")
	ts, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return Position{}, false
	}
	return Position{ts, key}, true
}

// NameOfKey returns the name of the service that would store its position in a key, if there is one.
func NameOfKey(key string) (name string, ok bool) { return strings.CutPrefix(key, positionPrefix) }

// covers reports whether c is at or before p.
func (p Position) covers(c *engine.Change) bool {
	return c.TS < p.TS || c.TS == p.TS && c.Key <= p.Key
}

// Service is a change feed consumer started by WHEN.
type Service struct {
	lang.When
	Feed     *Feed
	Position Position // the last one acknowledged; the stored one may be a change ahead
}

// New returns a service that reacts to the changes after timestamp now.
func New(st lang.When, source Source, now uint64) *Service {
	return &Service{When: st, Feed: NewFeed(source, st.Prefix, now), Position: Position{TS: now}}
}

// Key returns the key that stores the service's position.
func (s *Service) Key() string { return positionPrefix + s.Name }

// Next returns the reaction to the next change, or nil if none is available. Every reaction writes
// a position, so reacting to those writes would never end. A service therefore skips its own
// position, and sees those of other services only if its prefix starts with positionPrefix.
func (s *Service) Next() *Reaction {
	for c := s.Feed.Next(); c != nil; c = s.Feed.Next() {
		isPosition := strings.HasPrefix(c.Key, positionPrefix) &&
			!strings.HasPrefix(s.Prefix, positionPrefix)
		if !isPosition && c.Key != s.Key() && !s.Position.covers(c) {
			return &Reaction{service: s, Change: *c}
		}
		s.Feed.Take()
	}
	return nil
}

// Reaction is a service's response to one change. It implements once.Program.
type Reaction struct {
	Change engine.Change
	// Tries holds the DO branch, and then the ELSE branch if DO failed. Once the reaction has
	// finished they are what ran: none if the change had been processed before.
	Tries []Try

	service         *Service
	maybeCommitted  []Try // Tries of the last attempt with an unknown outcome
	conflicts       int   // attempts lost to a conflict or deadlock
	writesCommitted bool  // only for the mutant ServiceOffsetNotAtomic
}

// Try is one branch of a reaction: its expanded writes, and its permanent error if it failed.
type Try struct {
	Writes lang.Writes
	Err    error
}

// Key returns the key that stores the service's position.
func (r *Reaction) Key() string { return r.service.Key() }

// State returns a fingerprint of the reaction, as once.Program requires.
func (r *Reaction) State() string {
	return fmt.Sprint(r.Change.TS, r.Change.Key, len(r.Tries), r.allFailed(), r.conflicts)
}

// Doing describes the change: its key and timestamp.
func (r *Reaction) Doing() string {
	return fmt.Sprintf("%s @%d", lang.Quote(r.Change.Key), r.Change.TS)
}

// Read returns the writes of the next transaction, given the stored position. It returns nil if
// that position shows that the change was processed, such as by an attempt whose reply was lost.
func (r *Reaction) Read(value string) lang.Writes {
	if stored, _ := ParsePosition(value); stored.covers(&r.Change) {
		r.Tries = r.maybeCommitted
		r.service.Position = r.position()
		return nil
	}
	writes := r.writes()
	if r.writesCommitted {
		writes = nil
	} else if planted.Active(planted.ServiceOffsetNotAtomic) && writes != nil {
		return writes
	}
	return once.With(writes, r.Key(), r.position().String())
}

func (r *Reaction) position() Position { return Position{r.Change.TS, r.Change.Key} }

// size returns the bytes of the keys and values in the branches that the reaction has tried.
func (r *Reaction) size() (bytes int) {
	for _, try := range r.Tries {
		for _, st := range try.Writes {
			bytes += sizeOf(st)
		}
	}
	return bytes
}

// allFailed reports whether every branch tried so far has failed permanently.
func (r *Reaction) allFailed() bool {
	return len(r.Tries) == 0 || r.Tries[len(r.Tries)-1].Err != nil
}

// writes returns the writes of DO or, if that has failed, of ELSE. If both have failed it returns
// nil, and the change is skipped.
func (r *Reaction) writes() lang.Writes {
	for r.allFailed() {
		// The first branch is DO and the second is ELSE. There is no third.
		template := [...]lang.Writes{r.service.Do, r.service.Else, nil}[len(r.Tries)]
		if template == nil {
			return nil
		}
		r.Tries = append(r.Tries, expand(template, r.service.Prefix, &r.Change))
	}
	return r.Tries[len(r.Tries)-1].Writes
}

// maxImmediateRetries is how often a reaction is retried without backoff after a conflict.
const maxImmediateRetries = 10

// Ended takes the outcome of a transaction, and returns what to do next: run another transaction at
// once (Again), run one after a delay (Retry), or finish (Over). once.IsConflict means that the
// transaction lost a conflict or a deadlock, and once.IsPermanent that a retry would fail too.
func (r *Reaction) Ended(err error) once.Next {
	switch {
	case err == nil && planted.Active(planted.ServiceOffsetNotAtomic) && !r.writesCommitted:
		r.writesCommitted = true
		return once.Again
	case err == nil:
		r.service.Position = r.position()
		return once.Over
	case once.IsPermanent(err) && !r.allFailed():
		r.Tries[len(r.Tries)-1].Err = err
		return once.Again
	case once.IsConflict(err) && r.conflicts < maxImmediateRetries:
		r.conflicts++
		return once.Again
	case once.Unknown(err):
		r.maybeCommitted = append([]Try(nil), r.Tries...)
	}
	return once.Retry
}
