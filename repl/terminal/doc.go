// Package terminal handles interactive input. It decodes what the terminal sends into keys, and
// passes them to the line editor, to a pause, or to the dashboard.
//
//	                                 ┌── ReadLine  the prompt, edited by chzyer/readline
//	tty ── keyboard ── scanner ──────┼── Pause     waits for any key
//	       (bytes)     (keys, text)  └── Keys      the dashboard
//
// A Terminal lives as long as the process and reads only on demand, so typeahead is never lost. It
// has four modes:
//
//	original   the settings found at startup
//	edit       raw: every key is input, including Ctrl-C
//	running    a statement is running: Ctrl-C sends SIGINT, and other input waits without echo
//	line       canonical, and Ctrl-C ends the line as input; only on Linux, while a line is read
//
// Close restores the original mode, and so does Ctrl-Z while the process is stopped. With TERM=dumb
// the terminal stays in canonical mode, edits lines itself, and receives no control sequences. So it
// does with CONCLAVE_ACCESSIBLE, because a screen reader would speak the whole line after each key.
// Only the dashboard then leaves that mode.
// The modes are termios settings on Unix, console modes on Windows, and a flag in a browser.
//
// # Keys
//
// Special keys arrive as escape sequences. These vary between terminals, may be split across reads,
// and may be mixed with replies to queries. For every consumer, sequenceLength finds the end of a
// sequence by its syntax, so an unknown one is dropped whole. A bracketed paste is always text,
// whatever bytes it contains.
//
// The only queries are the dashboard's, for the background colour (background.go) and for the width of a
// symbol (symbol_width.go).
//
// # Line editing
//
// readline owns the edit buffer, the Emacs and vi key bindings, the kill buffer, history,
// incremental search and the insertion of completions. CONCLAVE_EDITOR_MODE=vi selects the vi keys.
// readline never touches the terminal, because it reads ahead, does not know bracketed paste, and
// counts an emoji as one cell. Instead, buffer (readline.go) feeds it one key at a time, and the
// editor draws the result.
//
// The editor redraws the whole line after each key. It never queries the cursor position, since a
// terminal may not answer. It counts cells to find the number of rows, and leaves the cursor's
// column to the terminal, which alone knows how wide it draws a character.
//
// Sources: ECMA-48 and xterm's ctlseqs for keys; the XDG base directory specification for the
// location of the history file.
package terminal
