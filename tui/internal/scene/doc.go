// Package scene defines the data that the dashboard shows: a snapshot of the cluster, its sessions
// and the script, already formatted as text. Package drive builds a scene without knowing widths or
// colours, and package screen paints it without access to the engine.
//
//	drive ──▶ Scene ──▶ screen ──▶ lines of text
//
// Every list is bounded, and a field beside it (Hidden, Before) counts the omitted items. Changed
// marks what the last step changed. All user text is escaped and safe to print. A Tone selects a
// colour, and a field named Words is text for people. Transaction 0 stands for none.
//
// # Steps
//
// A step is what one key press or typed line has run, and the focus is what it is about. If a
// statement runs event by event, its step takes several key presses, each of which is an action.
// The trace lists the cluster's events, each with a sequence number. PLAY runs a textbook schedule,
// SCHEDULE judges one, and LOAD runs a workload.
//
// # Parts of the screen
//
// A card is the box of one node, and the subject is the transaction whose phase the cards show. The
// picture, such as a sequence diagram, is below the cards. Below it are the divider, a line that
// shows the first alarm (a sentence on a problem or an outcome), and the statements' results. The
// account of a transaction is WHY's explanation of its state, in numbered steps. A caption is the
// narration of a script.
package scene
