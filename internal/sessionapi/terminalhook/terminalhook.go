// Package terminalhook gives the prompt and the dashboard the operations of package terminal that are not
// part of its public API. Package terminal sets the variables when it is initialised.
package terminalhook

// QueryBackground asks a *terminal.Terminal for its background colour, and returns at once. If the
// terminal answers, report is called on a new goroutine. The caller must hold the terminal's Keys.
var QueryBackground func(terminal any, report func(isLight bool))

// PasteOfLine returns the number of the bracketed paste to which the last line of a *terminal.Terminal
// belongs, or 0 if that line was typed.
var PasteOfLine func(terminal any) int

// TakeRestOfPaste returns what is left of the current bracketed paste, which ReadLine then does not see.
var TakeRestOfPaste func(terminal any) string
