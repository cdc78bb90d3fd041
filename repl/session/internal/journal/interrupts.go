package journal

// Interrupts records where the user's Ctrl-C has stopped a statement, so that a replay stops it at the same
// point. Wall-clock time cannot name that point, so it is counted in the statement's own work. A statement
// notices an interrupt in one of two places:
//
//   - Between two events of the cluster. The point is the number of events that have run. A replay gives
//     these numbers to the cluster, which stops there again (see EventStops).
//   - In a SQL computation, such as a join, which runs no events. It polls for an interrupt from time to
//     time, and the point is the number of the poll. A replay counts its polls, and stops at FirstPoll.
//
// One Ctrl-C can stop a statement more than once: a join may stop at its third poll, and the wait for the
// rollback that follows may stop after event 40.
type Interrupts struct {
	// Stops has each point at which the statement stopped, in order. It is empty if there was no interrupt.
	Stops []Stop

	// FirstPoll is the number of the first poll that noticed the interrupt, counted from 1 in each
	// statement. All later polls notice it too. It is 0 if no poll did.
	FirstPoll int

	// CameTooLate is true if the statement took effect despite its Stops, as a COMMIT does whose decision
	// was already logged. SAVE then writes the statement as one that ran to its end.
	CameTooLate bool

	// Elapsed is how long the statement had run at its first stop.
	Elapsed Elapsed
}

// Stop is a point at which a statement noticed an interrupt.
type Stop struct {
	// Events is the number of events that the cluster had run.
	Events uint64
	// IsAtPoll is true if a SQL computation stopped, and false if a run of events did.
	IsAtPoll bool
}

// IsCutShort reports whether an interrupt has kept the statement from running to its end.
func (i *Interrupts) IsCutShort() bool { return len(i.Stops) > 0 && !i.CameTooLate }

// EventStops returns the event counts at which a replay must stop running events.
func (i *Interrupts) EventStops() (counts []uint64) {
	for _, stop := range i.Stops {
		if !stop.IsAtPoll {
			counts = append(counts, stop.Events)
		}
	}
	return counts
}
