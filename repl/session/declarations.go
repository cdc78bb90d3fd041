package session

import (
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// A declaration is a setting or an invariant, and it belongs to its author. The user's last across RESET.
// Those of a lesson or an exercise (Place.IsLesson) end at the user's next RESET or CLUSTER. Until then,
// state.own has the user's declarations:
//
//	                    in force                  own
//	SET sync 1ms        sync 1ms                  nil
//	LESSON no-protocol  protocol none             sync 1ms
//	SET gc on           protocol none, gc on      sync 1ms, gc on
//	RESET               sync 1ms, gc on           nil

// declared returns the declarations in force, with the topology of the cluster.
func (s *Sessions) declared() journal.Base {
	return journal.Base{Settings: s.settings, Topology: s.origin.Topology, Invariants: s.invariants, Own: s.own}
}

// useDeclarations puts the declarations of b in force, for the cluster that is started next.
func (s *Sessions) useDeclarations(b journal.Base) {
	s.settings = b.Settings
	s.invariants = b.Invariants
	s.own = b.Own
}

// declarationsFor returns what a CLUSTER or a RESET at the given place starts from.
func (s *Sessions) declarationsFor(at Place) journal.Base {
	next := s.declared()
	switch {
	case at.IsLesson && s.own == nil:
		next.Own = new(next)
	case !at.IsLesson && s.own != nil:
		next = *s.own
		next.Topology = s.origin.Topology
	}
	return next
}

// trackAuthor keeps own up to date. It must be called before a SET or an INVARIANT at the given place
// takes effect. apply makes the same change to other declarations.
func (s *Sessions) trackAuthor(at Place, apply func(*journal.Base)) {
	switch {
	case at.IsLesson && s.own == nil:
		s.own = new(s.declared())
	case !at.IsLesson && s.own != nil:
		s.own = new(*s.own)
		apply(s.own)
	}
}

// useSettings puts set, the result of the call's SET st, in force. Without a history, there are no invariants.
func (s *Sessions) useSettings(call *callState, st lang.Set, set settings.Settings) {
	endsInvariants := st.Name == "history" && set.History == settings.KeepNone
	s.trackAuthor(call.Place, func(own *journal.Base) {
		own.Settings.Apply(st)
		own.Settings.TrackChoice(st, call.isUsersChoice())
		if endsInvariants {
			own.Invariants = nil
		}
	})
	s.settings = set
	if endsInvariants {
		s.invariants = nil
	}
}

// addInvariant records an INVARIANT that the cluster has accepted.
func (s *Sessions) addInvariant(at Place, st lang.Invariant) {
	s.trackAuthor(at, func(own *journal.Base) { own.Invariants = withInvariant(own.Invariants, st) })
	s.invariants = withInvariant(s.invariants, st)
}

// withInvariant returns a copy of list in which st replaces the invariant of its name, or comes last.
func withInvariant(list []lang.Invariant, st lang.Invariant) []lang.Invariant {
	list = slices.Clone(list)
	if i := indexOfInvariant(list, st.Name); i >= 0 {
		list[i] = st
		return list
	}
	return append(list, st)
}

func indexOfInvariant(list []lang.Invariant, name string) int {
	return slices.IndexFunc(list, func(st lang.Invariant) bool { return st.Name == name })
}

// InvariantNames returns the names of the invariants in force.
func (t Tooling) InvariantNames() (names []string) {
	for _, st := range t.sessions.invariants {
		names = append(names, st.Name)
	}
	return names
}

// usersInvariants returns the user's invariants: those in force, and those that a lesson or an exercise has set aside.
func (s *Sessions) usersInvariants() (inForce, setAside []lang.Invariant) {
	if s.own == nil {
		return s.invariants, nil
	}
	for _, st := range s.own.Invariants {
		isSame := func(other lang.Invariant) bool { return lang.Canonical(other) == lang.Canonical(st) }
		if slices.ContainsFunc(s.invariants, isSame) {
			inForce = append(inForce, st)
		} else {
			setAside = append(setAside, st)
		}
	}
	return inForce, setAside
}

// SetAsideNote names the user's invariants that a lesson or an exercise has set aside, or returns "".
func (t Tooling) SetAsideNote() string {
	_, setAside := t.sessions.usersInvariants()
	if len(setAside) == 0 {
		return ""
	}
	var names []string
	for _, st := range setAside {
		names = append(names, st.Name)
	}
	return phrase.Form(len(names), "your invariant ", "your invariants ") + phrase.And(names) +
		phrase.Form(len(names), " is", " are") + " set aside, and not checked until your next RESET"
}

// keepHoldingInvariants sets the declared invariants on a new cluster, and drops those that do not hold there.
func (s *Sessions) keepHoldingInvariants() {
	var kept []lang.Invariant
	for _, st := range s.invariants {
		if s.inspector().Invariant(new(stmt.Call), st, s.recordFilter()) == nil {
			kept = append(kept, st)
		} else {
			s.cluster.Tooling().RemoveInvariant(st.Name) // the cluster keeps even one that is false
		}
	}
	s.invariants = kept
	s.origin.Invariants = kept
	s.violations.hasInvariant = len(kept) > 0
}

// noteRestoredSettings names the user's settings that a new cluster has in place of a lesson's.
func (call *callState) noteRestoredSettings(before, now journal.Base) {
	if before.Own == nil || now.Own != nil {
		return
	}
	var restored []string
	for _, name := range lang.SettingNames() {
		own := before.Own.Settings.Value(name)
		if own != before.Settings.Value(name) && own == now.Settings.Value(name) {
			restored = append(restored, name+" "+own)
		}
	}
	if restored != nil {
		call.Note("your own settings return: " + strings.Join(restored, ", "))
	}
}

// noteInvariants says what a RESET or CLUSTER has done to each invariant. reason says why an invariant
// of the statement's author is dropped.
func (call *callState) noteInvariants(before, now journal.Base, reason string) {
	authors := before.Invariants
	if before.Own != nil && now.Own == nil {
		authors = before.Own.Invariants
		for _, st := range before.Invariants {
			if indexOfInvariant(authors, st.Name) < 0 {
				call.Note("invariant " + st.Name + " is dropped: a lesson or an exercise declared it")
			}
		}
	}
	for _, st := range authors {
		if indexOfInvariant(now.Invariants, st.Name) >= 0 {
			call.Note("invariant " + st.Name + " holds, and is checked at every commit")
		} else {
			call.Note("invariant " + st.Name + " is dropped: " + reason)
		}
	}
}

// isDeclaration reports whether the effect of st depends on its author.
func isDeclaration(st lang.Stmt) bool {
	switch st := st.(type) {
	case lang.Set, lang.Latency, lang.Invariant, lang.Cluster, lang.Reset:
		return true
	case lang.After:
		return isDeclaration(st.Then)
	}
	return false
}
