// Package shellword quotes the arguments of a command that the user is meant to paste into a shell.
package shellword

import (
	"runtime"
	"strings"

	"conclave/util/text/lazy"
)

// Quote returns s as one word for this system's shells.
func Quote(s string) string {
	if runtime.GOOS == "windows" {
		return quoteWindows(s)
	}
	return quotePOSIX(s)
}

// CanPaste reports whether this system's shells all read back the words of a command, which Quote
// has quoted. A command for which it is false must not be printed.
func CanPaste(command string) bool { return runtime.GOOS != "windows" || canPasteOnWindows(command) }

func canPasteOnWindows(command string) bool { return !specialInWindowsQuotes().MatchString(command) }

var (
	// Within double quotes, PowerShell expands $ and `, ends the string at a curly quote, and does not
	// know \". cmd expands %NAME%, and ends the command at a line break.
	specialInWindowsQuotes = lazy.Regexp("[$`“”„\r\n]|%.*%|" + `\\"`)
	// zsh expands a word that starts with =.
	plainPOSIX = lazy.Regexp(`^[\w@%+:,./-][\w@%+=:,./-]*$`)
	// In PowerShell, a comma builds an array, and @ expands one.
	plainWindows = lazy.Regexp(`^[\w%+=:./-]+$`)
	// A Windows program takes backslashes literally, unless a quote follows them.
	backslashesBeforeQuote = lazy.Regexp(`(\\*)("|$)`)
)

func quotePOSIX(s string) string {
	switch {
	case plainPOSIX().MatchString(s):
		return s
	case strings.Contains(s, "'") && !strings.ContainsAny(s, "\"$`\\!"):
		return `"` + s + `"`
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// quoteWindows uses double quotes, the only ones that both cmd and PowerShell know.
func quoteWindows(s string) string {
	if plainWindows().MatchString(s) {
		return s
	}
	s = backslashesBeforeQuote().ReplaceAllString(s, "$1$1$2")
	return `"` + strings.ReplaceAll(s, `"`, `\"`) + `"`
}
