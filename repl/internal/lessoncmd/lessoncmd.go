// Package lessoncmd marks the options of `conclave lesson`, whose script goes on after an error such as
// CONFLICT. Other callers of repl.Begin stop there.
package lessoncmd

// Mark is embedded in repl.Options. It has no exported field or method, so it adds nothing to the API of that type.
type Mark struct{ isSet bool }

func (m *Mark) mark() *Mark { return m }

// Options is a type that embeds a Mark.
type Options interface{ mark() *Mark }

// Set marks the options.
func Set(o Options) { o.mark().isSet = true }

// IsSet reports whether Set has been called on the options.
func IsSet(o Options) bool { return o.mark().isSet }
