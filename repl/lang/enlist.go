package lang

// The statements for external participants, which only conclave-stores can run.
type (
	// Enlist is ENLIST participant operation [payload].
	Enlist struct {
		Participant, Operation string
		HasPayload             bool
		Payload                string
	}
	// Unacknowledged is UNACKNOWLEDGED.
	Unacknowledged struct{}
)
