package layout

// The minimum screen size, in columns and rows.
const (
	LeastWidth  = 60
	LeastHeight = 16
)

// Part is a part of the screen that the user can select.
type Part uint8

// The parts, in tab order.
const (
	Cards    Part = iota // a box for each node
	Wire                 // the messages between the nodes
	Diagram              // the sequence diagram of a transaction
	Script               // the script's source
	Sessions             // the clients, each with its last statement
	Events               // the cluster's trace
	Parts                // the number of parts
)
