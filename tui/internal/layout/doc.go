// Package layout has the sizes of the dashboard that depend only on the terminal.
// The regions of the screen are:
//
//	header      the script and its step, the configuration, the virtual time
//	strip       the nodes that get no card
//	cards       one per node, side by side, with its keys and its log
//	picture     a diagram with the messages in flight, or the part that the user has selected
//	divider     an alarm, and the statement that runs next
//	text        the last results, the waiting sessions, and the script's caption
//	footer      the keys that apply now, and the prompt
//
// Package screen divides the rows among the regions by their content.
package layout
