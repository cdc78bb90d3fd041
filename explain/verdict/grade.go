package verdict

// DroppedEvents means that a task was graded on an event log that lacks some events.
type DroppedEvents struct{ gap }

// Message implements Limit.
func (DroppedEvents) Message() string {
	return "some events were not checked, because one statement had too many to keep"
}
