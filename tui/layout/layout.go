package layout

// The minimum screen size.
const (
	LeastWidth  = 60
	LeastHeight = 16
)

// Part is a part of the screen that can have the focus.
type Part uint8

// The parts, in tab order.
const (
	Cards Part = iota
	Wire       // the messages between the nodes
	Diagram
	Script
	Sessions
	Events
	Parts
)
