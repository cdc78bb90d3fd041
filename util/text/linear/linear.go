// Package linear supports linear text: output for screen readers, in which nothing depends on a symbol or on a
// column.
//
// Code that draws a picture into a text also words the picture from the same data, and attaches the two to the
// text's owner as an [Alternative]. A result has its alternatives whatever the environment says, so a session
// behaves the same for all users. A printer in linear mode then calls [Apply]:
//
//	drawing  ├─ GET ─▸ r1 on n1
//	words    GET goes to r1 on n1.
package linear

import (
	"slices"
	"strings"
)

// Variable is the environment variable that asks for linear text.
const Variable = "CONCLAVE_ACCESSIBLE"

// IsRequested reports whether the environment asks for linear text. As with GH_ACCESSIBLE_PROMPTER of the GitHub
// CLI, every value does, except for the empty one and the usual ways to say no. lookup may be nil, as in the
// repl.Options of another program.
func IsRequested(lookup func(string) (string, bool)) bool {
	if lookup == nil {
		return false
	}
	value, _ := lookup(Variable)
	return !slices.Contains([]string{"", "0", "false", "no", "off"}, strings.ToLower(strings.TrimSpace(value)))
}

// Alternative is a picture in a text, and the words that can take its place.
type Alternative struct{ Drawing, Words string }

// Attachment lets the type that embeds it carry the alternatives of its text. It has no exported field or method,
// so it adds nothing to the API of that type.
type Attachment struct{ alternatives []Alternative }

func (a *Attachment) linearText() *Attachment { return a }

// Holder is a type that embeds an Attachment.
type Holder interface{ linearText() *Attachment }

// Add attaches alternatives. A copy of the holder keeps those that it had.
func Add(h Holder, alternatives ...Alternative) {
	a := h.linearText()
	a.alternatives = append(slices.Clip(a.alternatives), alternatives...)
}

// Of returns the alternatives that are attached to h.
func Of(h Holder) []Alternative { return h.linearText().alternatives }

// Apply returns text with each of the drawings replaced by its words.
func Apply(text string, alternatives []Alternative) string {
	for _, a := range alternatives {
		if a.Drawing != "" {
			text = strings.ReplaceAll(text, a.Drawing, a.Words)
		}
	}
	return text
}

// Mode lets the printer that embeds it be switched to linear text. Like Attachment, it adds nothing to an API.
type Mode struct{ isOn bool }

func (m *Mode) linearMode() *Mode { return m }

// Printer is a type that embeds a Mode, such as repl.Text.
type Printer interface{ linearMode() *Mode }

// SetMode turns linear text on or off.
func SetMode(p Printer, isOn bool) { p.linearMode().isOn = isOn }

// IsOn reports whether a printer's mode is linear text.
func IsOn(m Mode) bool { return m.isOn }

// These functions word a *diagram.Diagram and a *load.Report. Those packages set them when they are initialized,
// because a method would be public API.
var OfDiagram, OfLoad func(picture any) string

// Sentence returns s with a full stop, unless it has its end mark already.
func Sentence(s string) string {
	if strings.HasSuffix(s, ".") || strings.HasSuffix(s, "?") || strings.HasSuffix(s, ":") {
		return s
	}
	return s + "."
}

// WaitChain words a path in the wait-for graph: "T1 waits for T2, which waits for T3".
func WaitChain(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return names[0] + " waits for " + strings.Join(names[1:], ", which waits for ")
}
