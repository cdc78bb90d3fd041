package repair

import (
	"errors"
	"strings"
)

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

// Attachment lets the error type that embeds it carry a Diagnosis and an Outage. It has no exported
// field or method, so it adds nothing to the API of that type.
type Attachment struct {
	attached *attached
	outage   *Outage
}

// attached is a diagnosis with its Text.
type attached struct {
	Diagnosis
	text string
}

func (a *Attachment) attachment() *Attachment { return a }

// embedder is a type that embeds an Attachment.
type embedder interface{ attachment() *Attachment }

// Carrier is an error that embeds an Attachment.
type Carrier interface {
	error
	embedder
}

// Attach gives an error its diagnosis. It returns the Text, which the caller must append to the
// message.
func Attach(err Carrier, d Diagnosis) (text string) {
	text = d.Text()
	err.attachment().attached = &attached{d, text}
	return text
}

// Inherit is like Attach with the diagnosis of the error's cause, if that has one.
func Inherit(err Carrier, cause error) (text string) {
	err.attachment().attached = find(cause)
	return TextOf(err)
}

// InheritForRetry is like Inherit for work that is safe to repeat even if the cause has committed,
// such as a step of a saga, whose record shows whether it is done.
func InheritForRetry(err Carrier, cause error) (text string) {
	d := Of(cause)
	if d.Effect != MayHaveCommitted {
		return Inherit(err, cause)
	}
	d.Effect = NothingCommitted
	return Attach(err, d)
}

// Of returns the diagnosis of an error. It is zero if there is none.
func Of(err error) Diagnosis {
	if a := find(err); a != nil {
		return a.Diagnosis
	}
	return Diagnosis{}
}

// TextOf returns the sentences that the diagnosis has added to the message of an error, or "".
func TextOf(err error) string {
	if a := find(err); a != nil {
		return a.text
	}
	return ""
}

// Symptom returns the message of an error up to its diagnosis. It can be quoted after the repair.
func Symptom(err error, message string) string {
	text := TextOf(err)
	if end := strings.Index(message, text); text != "" && end >= 0 {
		return strings.TrimSpace(message[:end])
	}
	return message
}

func find(err error) *attached {
	for ; err != nil; err = errors.Unwrap(err) {
		if carrier, is := err.(Carrier); is {
			return carrier.attachment().attached
		}
	}
	return nil
}
