package repair

import "strings"

// Diagnosis is the part of an error that is true only while the faults last. It follows the
// symptom, which is what the client saw.
type Diagnosis struct {
	Need Need
	Plan Plan
	// Stated is the kind of obstacle that the symptom has named already, or None.
	Stated Kind
	// Alternative is the argument of Plan.Instruction.
	Alternative string
	// Effect decides whether the repair leads to a retry.
	Effect Effect
}

// Effect says what failed work has left in the data.
type Effect uint8

// The effects of failed work. A retry is safe only after the first.
const (
	NothingCommitted Effect = iota
	MayHaveCommitted
	PartlyCommitted
)

// Instruction says what to do about the faults, or returns "".
func (d Diagnosis) Instruction() string {
	switch {
	case d.Effect == NothingCommitted || !d.Plan.HasRepair():
		return d.Plan.Instruction(d.Alternative)
	case d.Effect == MayHaveCommitted:
		return d.Plan.Line() + " settles the outcome."
	}
	return d.Plan.Line() + " ends the outage, but does not complete the commit."
}

// Text returns the faults and the instruction, or "" if no fault is in the way.
func (d Diagnosis) Text() string {
	return strings.TrimSpace(d.Plan.Faults(d.Stated) + " " + d.Instruction())
}

// Symptom returns the message of an error up to its diagnosis. It can be quoted after the repair.
func (d Diagnosis) Symptom(message string) string {
	text := d.Text()
	if end := strings.Index(message, text); text != "" && end >= 0 {
		return strings.TrimSpace(message[:end])
	}
	return message
}

// ForRetry returns the diagnosis for work that is safe to repeat even if it has committed, such as
// a step of a saga, whose record shows whether it is done.
func (d Diagnosis) ForRetry() Diagnosis {
	if d.Effect == MayHaveCommitted {
		d.Effect = NothingCommitted
	}
	return d
}
