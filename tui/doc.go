// Package tui implements the program conclave's dashboard, which shows transactions as they run, on
// a full screen and with Bubble Tea. To use a cluster from Go, import [conclave/engine] instead.
//
//	           keys
//	terminal ───────▸ model ── job ──▸ drive.Driver ──▸ session.Sessions ──▸ cluster
//	    ▲              │ ▲                  │
//	    │              │ └─── jobResult ◂───┘  with a scene: a bounded copy of the state
//	    │              ▼
//	    └──────── screen.Screen(scene, UI, w, h, styles)
//
// # Terms
//
//	world         the dashboard's configuration: its flags, its sessions and its terminal
//	run           everything that has happened to the cluster; going back undoes its end
//	driver        moves the run forward and back; it runs statements in the sessions, the cluster's
//	              clients
//	under way     the driver has run only some of a statement's events
//	event         one action of the simulated cluster, such as the delivery of a message
//	script        a .kv file or a lesson; a step of it is a statement with its captions (SAY)
//	question      an ASK statement, at which a lesson stops for the user's answer
//	off script    the user has changed the cluster, so the script's captions may be wrong
//	line          the statements that the user enters together at the prompt
//	in flight     a line that is playing or paused; a step of it is an event, or the part of one
//	              up to a point at which a node can crash
//	intervene     to run a statement, such as KILL n1, in the pause of another line
//	fault         a statement that breaks or repairs something, such as KILL or RECOVER
//	fault button  offers a fault in a pause, as [KILL n1] does; faultMenu chooses its target node or
//	              message
//	time limit    a line, and the consequences of a fault, play for some seconds at most; the rest
//	              runs at once
//	clock         the timers that fire after a line, unless the user holds the clock (ctrl-o)
//	LOAD          a statement that runs a workload for some virtual time, and draws a chart of it
//	commit point  the instant at which the decision to commit is durable, and has not been sent
//	suggestion    an example that tab puts on the empty prompt; the suggested commit is a new user's
//	              first one
//	revisit       the user has gone back into a finished commit; going forward restores the later
//	              run
//	schedule      the textbook schedule of a PLAY statement, such as r1(x) w2(x); each operation is
//	              a step
//	account       the explanation that WHY gives of a transaction: a summary and numbered steps
//	scene         a snapshot of everything that the screen shows; its Step describes what has just
//	              run
//	status        where the line in flight has stopped, and what can run next
//	card          the part of the screen that shows one node
//	picture       the area below the cards: a diagram, a table, a chart or a list
//	focus         the card or panel that keys act on; screen.Wire is the panel of the messages in
//	              flight
//	selected      chosen by the user; at the start, the first card has the focus but is not selected
//	overlay       a window above the screen, such as the help; one of kind screen.Words holds plain
//	              text
//	result list   the overlay with all statements and their results, which @ opens
//	footer        the row that lists keys; a hint is one key there, with a few words
//	notice        a one-line message, which the next key removes; a job returns it as an error, even
//	              on success
//	escape        lang.Escape replaces control characters, so that text is safe to print
//	command line  a text field that a colon opens for one line; the prompt is that field, kept open
//	in use        the user works at the prompt, and has left it only for a moment if it is closed
//	single keys   the shortcuts, such as n and K, which work unless the user is editing a text field
//	remote        a presenter's slide clicker, which sends the arrow or the page keys
//	detector      notices that single keys spell a statement, undoes them, and moves the letters to
//	              the prompt
//	pass          to go on after an error, such as CONFLICT, that the script does not expect
//	plain prompt  the REPL, outside the dashboard
//	server        `conclave serve --dash`, whose PostgreSQL clients run the transactions
//	data folder   where --data keeps the cluster on disk; the run cannot go back then
//	web page      the dashboard in a browser, beside an HTML panel that has the captions and buttons
//	welcome       the web site's first page: a guided money transfer, with its own buttons and no
//	              single keys
//
// # Model and jobs
//
// Package terminal reads the keyboard, and forwardKeys (run_input.go) sends each key to the program.
// There is one tea.Model. It gives each key to a stack of input modes (mode.go), such as a dialog,
// the prompt or the single keys. The first row of their tables whose key and condition match takes
// the key:
//
//	{keys: "n", when: condition, do: action, cmd: actionWithCommand,
//		hint: "for the footer", help: "for ?"}
//
// The footer and the help list the rows in order. A row without keys, such as a hintRow, only adds
// to those lists. The footer has room for few hints, so most have a condition. model.ui tells
// the screen what the user has selected, opened and typed.
//
// Every operation on the cluster is a job (jobs.go). Jobs run one at a time in their own
// goroutine, and only the running job may use the driver or the cluster. Meanwhile the screen shows
// the last scene, further jobs are queued in order, and esc interrupts. View therefore reads only
// immutable data, and a slow statement never blocks the keyboard. Only LOAD (load.go) and EXPLORE
// (explore.go) update the screen while they run.
//
// Automatic playback (autoplay.go) runs a script's events, with a delay that depends on the scene.
// A line from the prompt (prompt.go) plays in the same way, one job per event (line_timing.go). The
// delay is divided into frames, and a timer message, the tick, ends each frame. UI.Ahead is set
// while the messages are drawn on their way to their positions in the next scene (animation.go).
//
// If the script is a file, watchModel (watch.go) wraps the model, and reports each save. Under --watch,
// the model then gets a new driver on new sessions (reload.go).
//
// # Output
//
// A frame is adapted to the terminal (terminal_model.go), and given to Bubble Tea's renderer, which writes the
// changed cells. The output of another process therefore stays on the screen until Ctrl-L.
//
// # Packages
//
// README.md lists the packages below this one.
//
// # Determinism
//
// The dashboard contains no transaction logic. A script produces the same trace with and without
// it, and a test checks this for every lesson. Typed statements do so only under --hold-clock:
// otherwise the dashboard fires the pending timers after each line, which the plain prompt does
// not.
package tui
