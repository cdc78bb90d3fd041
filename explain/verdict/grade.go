package verdict

// DroppedEvents means that a task forbids an event, and that the event log lacks some.
type DroppedEvents struct{ gap }

// Message implements Limit.
func (DroppedEvents) Message() string {
	return "some events were not checked, because one statement had too many to keep"
}
