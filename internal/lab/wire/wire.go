// Package wire defines what the lab and a student's program exchange. In a step, the program reads
// one line with a node's state and an event, and answers with effects and then the new state:
//
//	{"node":"p1","nodes":["c","p1","p2"],"state":{},"event":"timeout"}
//
//	{"log":{"type":"abort","txn":"T1"}}
//	{"decide":"abort","txn":"T1"}
//	{"state":{"T1":"aborted"}}
//
// The task that `conclave lab 2pc` prints specifies the protocol. Solutions are written against it, so it is frozen.
package wire

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// The limits on the answer to one step.
const (
	MaxOutput  = 1 << 20 // bytes of standard output
	MaxLines   = 10_000
	MaxValue   = 64 << 10 // bytes of a state, a body or a record
	MaxEffects = 100
)

// Process is a running instance of a student's program.
type Process interface {
	// Ask runs one step. After an answer with a Failure, only Stop may be called.
	Ask(input string) Answer
	// Pipeline writes the inputs of the next calls of Ask ahead, which saves a round trip for each.
	// All later inputs must be written so. Answers may then have the Prints of other steps.
	Pipeline(inputs []string)
	// Finish closes the input, and returns the first effect or state that followed the last
	// answer, or "".
	Finish() string
	// Stop ends the process and its children.
	Stop()
}

// Answer is the output of one step.
type Answer struct {
	Effects []Effect
	State   string   // canonical JSON
	Prints  []string // debug output: that of standard output, then that of standard error
	Hint    string   // the first result of the function Hint for the debug output
	Failure *Failure // if not nil, the step did not end
}

// Lines returns the effects and the state in the form of the protocol.
func (a *Answer) Lines() (lines []string) {
	if a.Failure != nil {
		return []string{"(the program " + a.Failure.What + ")"}
	}
	for _, e := range a.Effects {
		lines = append(lines, e.String())
	}
	return append(lines, Effect{Kind: State, Value: a.State}.String())
}

// Failure says why a step has no valid answer.
type Failure struct {
	Kind   FailureKind
	What   string // completes "the program ...", for example "ended with exit code 1"
	Advice string // full sentences

	IsLimit bool // of time or memory, which a right program can exceed on a busy or small machine
}

// FailureKind is the class of a Failure.
type FailureKind uint8

// The kinds of failure.
const (
	Exception FailureKind = iota // the process ended with an error
	Misuse                       // the process broke the protocol or a limit
	CannotRun                    // the program does not start, whatever its input is
)

// Kind is the kind of a line of output. Its value is the key that identifies the line.
type Kind string

// The kinds of line.
const (
	Debug  Kind = ""
	Log    Kind = "log"
	Send   Kind = "send"
	Decide Kind = "decide"
	State  Kind = "state"
)

var kinds = []Kind{Log, Send, Decide, State}

// Effect is a line of output other than debug output.
type Effect struct {
	Kind  Kind
	Value string // the record, the body or the state as canonical JSON; or commit or abort
	To    string // of Send
	Txn   string // of Decide
}

// String returns the effect in the form of the protocol.
func (e Effect) String() string {
	switch e.Kind {
	case Send:
		return fmt.Sprintf(`{"send":%s,"body":%s}`, Encode(e.To), e.Value)
	case Decide:
		return fmt.Sprintf(`{"decide":%s,"txn":%s}`, Encode(e.Value), Encode(e.Txn))
	}
	return fmt.Sprintf(`{"%s":%s}`, e.Kind, e.Value)
}

// Parse parses a line of standard output. For debug output, the Kind of the result is Debug.
func Parse(line string) (Effect, error) {
	line = strings.TrimSpace(line)
	if !strings.HasPrefix(line, "{") {
		return Effect{}, nil
	}
	object, isJSON := Decode(line).(map[string]any)
	if !isJSON {
		for _, kind := range []Kind{Log, Send, Decide} {
			if strings.HasPrefix(line, `{"`+string(kind)+`":`) {
				return Effect{}, errors.New("it is not one JSON object on one line")
			}
		}
		return Effect{}, nil
	}
	present := slices.DeleteFunc(slices.Clone(kinds), func(k Kind) bool {
		_, has := object[string(k)]
		return !has
	})
	switch {
	case len(present) == 0 || isDump(object):
		return Effect{}, nil
	case len(present) > 1:
		return Effect{}, fmt.Errorf("%q and %q each need a line of their own", present[0], present[1])
	}
	return parseEffect(present[0], object)
}

// isDump reports whether an object has the key "log" or "state" only because it is a printed input
// or state: it also has keys that no effect has.
func isDump(object map[string]any) bool {
	if object[string(Send)] != nil || object[string(Decide)] != nil {
		return false
	}
	for key := range object {
		if isExtraKey(key) {
			return true
		}
	}
	return false
}

func isExtraKey(key string) bool { return !slices.Contains(kinds, Kind(key)) && key != "txn" }

func parseEffect(kind Kind, object map[string]any) (Effect, error) {
	e, value := Effect{Kind: kind}, object[string(kind)]
	switch kind {
	case Decide:
		e.Value, _ = value.(string)
		e.Txn, _ = object["txn"].(string)
		if e.Value != "commit" && e.Value != "abort" {
			return e, errors.New(`"decide" must be "commit" or "abort"`)
		}
		if e.Txn == "" {
			return e, errors.New(`it needs a "txn", such as "T1"`)
		}
		return e, nil
	case Send:
		e.To, _ = value.(string)
		if e.To == "" {
			return e, errors.New(`"send" must be the name of one node`)
		}
		body, hasBody := object["body"]
		if !hasBody {
			return e, errors.New(`it needs a "body"`)
		}
		value = body
	}
	e.Value = Encode(value)
	if len(e.Value) > MaxValue {
		return e, fmt.Errorf("it is over the limit of %d KB%s", MaxValue>>10, blameLargestField(value))
	}
	return e, nil
}

// blameLargestField returns a clause that names the largest field of an object, or "".
func blameLargestField(value any) string {
	object, _ := value.(map[string]any)
	largest, size := "", 0
	for key, field := range object {
		if n := len(Encode(field)); n > size || n == size && key < largest {
			largest, size = key, n
		}
	}
	if size == 0 {
		return ""
	}
	return fmt.Sprintf(", as the field %q keeps growing", largest)
}

// Decode returns the value of a JSON text, or nil if the text is invalid. Numbers keep their digits.
func Decode(text string) (value any) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if decoder.Decode(&value) != nil || int(decoder.InputOffset()) != len(text) {
		return nil
	}
	return value
}

// Encode returns the canonical JSON of a decoded value: compact, with sorted keys, so that equal
// values have equal texts.
func Encode(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // cannot fail for a decoded value
	return strings.TrimSuffix(text.String(), "\n")
}

// Field returns a field of a JSON object if it is a string, and otherwise "".
func Field(text, key string) string {
	object, _ := Decode(text).(map[string]any)
	field, _ := object[key].(string)
	return field
}
