// Package remote defines the private protocol between `conclave connect` and `conclave serve`.
//
// A terminal is a PostgreSQL connection with the startup parameter Parameter. It sends each line as a
// Query that holds a Request in JSON. The server answers with notices, each of which holds a Reply in
// JSON, and then with ReadyForQuery:
//
//	Request  BEGIN; LOCK k
//	Reply    ok            T2 began at 2, n1 coordinates
//	Reply    waiting       for k: T1 of ann holds it
//	Reply    resumed ...   (after T1 has ended)
//	ReadyForQuery
//
// The server parses the line and formats its results, so that it alone decides what may run. Ctrl-C is
// an ordinary cancel request.
package remote

import (
	"time"

	"conclave/engine/protocol/nodename"
	"conclave/repl/session"
)

const (
	// Parameter has Version as its value. Its name has no dot, because PostgreSQL accepts any dotted setting.
	Parameter = "conclave_terminal"
	// Version changes only if an earlier release would misunderstand a message. An optional field or a dotted
	// parameter does not change it.
	Version = "1"

	// NameParameter has the name that the terminal asks for. Unlike application_name, it is not limited to ASCII.
	NameParameter = "conclave.terminal_name"
	// AddressParameter has the server's host and port as the terminal has dialled them.
	AddressParameter = "conclave.server_address"
)

// SilenceTimeout is how long a server may send nothing before the user is told, or a terminal that quits gives up.
// It is longer than the time for which a server lets one of conclave's statements compute.
const SilenceTimeout = 3 * time.Second

// Kind says what a Request asks for.
type Kind string

// The kinds of request.
const (
	// Greet asks for the first Status, and for notes on the server.
	Greet Kind = "greet"
	// Run runs the statements of Line.
	Run Kind = "run"
	// RefusePaste reports the statements of a paste that has not run, so that COMMIT can warn of its writes.
	RefusePaste Kind = "refuse-paste"
	// KeepFailed follows a line that another connection has cancelled. The user may have typed further statements
	// of its transaction, which must fail, and not commit one by one.
	KeepFailed Kind = "keep-failed"
	// End rolls back the open transaction.
	End Kind = "end"
)

// Request is a message of the terminal.
type Request struct {
	Kind Kind
	// Line is not a string, because JSON would replace invalid UTF-8.
	Line []byte
	// IsTyped means that the line comes from a keyboard, and not from a pipe.
	IsTyped bool
	// Paste identifies the paste to which the line belongs. It is 0 for any other line.
	Paste   int
	Display Display

	// The remaining fields are for Conn.Exchange, and are not sent.

	// Quits means that the terminal is about to exit. Exchange then gives up after SilenceTimeout, or at Ctrl-C.
	Quits bool `json:"-"`
	// OnSilence, unless it is nil, is called when a statement has had no reply for SilenceTimeout. A statement
	// that has said what it waits for has had one.
	OnSilence func() `json:"-"`
}

// Display describes where the terminal prints results.
type Display struct {
	// Width is 0 unless the output is a screen.
	Width     int
	HasColour bool
	// Term and ColorTerm are the variables TERM and COLORTERM, which select the palette.
	Term, ColorTerm string
	// IsLinear asks for pictures and tables as sentences.
	IsLinear bool `json:",omitempty"`
	// IsASCII asks for ASCII characters in place of the symbols of pictures.
	IsASCII bool `json:",omitempty"`
}

// Reply is a message of the server. Its texts are escaped.
type Reply struct {
	// Text is a formatted result, in whole lines. It may be "".
	Text   string
	IsHelp bool
	// EndsStatement means that Text is the final result of the line's next statement.
	EndsStatement bool
	// Failure is set if that statement has failed.
	Failure *Failure
	// Warnings are those of a line that was not typed. Otherwise they are a part of Text.
	Warnings []Warning
	// Note is a remark that is not a result, or "".
	Note   string
	Status Status
}

// Failure is the error of a statement.
type Failure struct{ Code, Message string }

// Warning is the warning of a statement. Fix may be "".
type Warning struct{ Message, Fix string }

// Status is the state of the terminal's session.
type Status struct {
	session.Standing
	Nodes, LiveNodes []string
	// Fix is what Tab types on an empty line, or "".
	Fix     string
	HasQuit bool
	// WasCancelled means that Ctrl-C, or pg_cancel_backend, has cut the current line short.
	WasCancelled bool
	// HasPasteStopped means that the server will run no more of the current paste.
	HasPasteStopped bool
	// Names has the names of the nodes, with which the terminal parses a paste.
	Names nodename.Table `json:",omitempty"`
}

// Conn is the terminal's end of a connection.
type Conn interface {
	// Address returns the server's host and port.
	Address() string
	// Exchange sends a request, and calls receive with each reply. It returns nil after the last one.
	Exchange(request *Request, receive func(*Reply)) *Loss
	// Interrupt ends the wait of the running statement. It may be called from any goroutine.
	Interrupt()
}

// Loss says that the connection has ended.
type Loss struct {
	// WasSent means that the server may have received the request.
	WasSent bool
	// Reason is the server's last message, or "".
	Reason string
	// HasGivenUp means that the terminal has hung up on a silent server, which may not know that yet.
	HasGivenUp bool
}
