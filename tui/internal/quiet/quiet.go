// Package quiet keeps Bubble Tea from querying the terminal before main runs.
//
// Bubble Tea's init function asks the terminal for its background colour, and waits up to five
// seconds for a reply that some terminals never send. That would delay every command, even
// --version. lipgloss skips the query if the answer has been set, so this package sets it first. Go
// initialises packages whose dependencies are ready in the order of their import paths, and this
// one imports only lipgloss, so it runs before github.com/charmbracelet/bubbletea.
// TestNoTerminalQueries in package tui checks this. The value set here does not matter, because the
// themes use no adaptive colours.
package quiet

import "github.com/charmbracelet/lipgloss"

func init() { lipgloss.SetHasDarkBackground(true) }
