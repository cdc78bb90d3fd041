package screen

import (
	"time"

	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/widget"
)

// UI is the view state: the selection, scroll positions, overlays and input lines. It holds no
// cluster state. The zero value is the initial screen.
type UI struct {
	Focus Focus // the selection
	// Scroll is how many lines each picture is scrolled up from its default position. Events and
	// Script have their own elements, and all other pictures share that of Diagram.
	Scroll   [Panels]int
	Overlays []Overlay // the last is on top and receives the keys
	Filter   Input     // its text filters the list of events, even while the field is closed
	Command  Command
	Hints    []Hint  // keys for the bottom row, most useful first
	Help     []Group // content of the help overlay
	Ahead    *Ahead  // the animation in progress, or nil

	Opening *Opening // the title page that replaces the cards, or nil

	State State

	// The caches keep costly layouts from one frame to the next.
	diagram diagramCache
	tables  tableCache
}

// State is the prompt, the notices, and the options of the cards and the lists.
type State struct {
	Prompt       Prompt
	Terms        []Hint // the help overlay explains these terms, which are on the screen behind it
	HidesCaption bool   // in a browser, the page shows the caption beside the screen
	ShowsSteps   bool   // the steps of the account are listed in place of the results

	// HasQuestion means that the caption ends with a question, and its choices or its verdict.
	HasQuestion bool

	// IsASCII means that the symbols of each frame will be replaced by ASCII characters.
	IsASCII bool

	// JoinHelp says how to connect to the server. The help overlay starts with these lines.
	JoinHelp []string
	// NumTerminals counts the terminals that are connected to the server.
	NumTerminals int
	// Banner is an urgent message, or "". It covers the rows above the footer, even those of an overlay.
	Banner string

	// FooterNotice is a message that takes the place of the key hints, and so hides nothing of the run.
	FooterNotice string

	Feedback Feedback

	// searchedEvents supplies the list of events while that is filtered, and is otherwise nil.
	searchedEvents *Overlay
	// eventsPlace is the place to which the user has scrolled the list of events.
	eventsPlace place

	isCardSelected bool     // distinguishes a selection of the first card from the zero Focus
	cards          cardView // the size and the scroll position of the selected card
}

// Feedback is what the latest key has done to the screen that an overlay covers.
type Feedback struct {
	Notice      string
	ShowsResult bool // the key has run a statement, whose result is the scene's last
}

// SelectCard sets whether the first card counts as selected while Focus is zero. Deselecting also
// gives an enlarged card its usual size.
func (s *State) SelectCard(isSelected bool) {
	s.isCardSelected = isSelected
	if !isSelected {
		s.cards.size = usualSize
	}
}

// IsCardSelected reports whether the first card counts as selected while Focus is zero.
func (s *State) IsCardSelected() bool { return s.isCardSelected }

// UnscrollCard makes the selected card show its most important rows again.
func (s *State) UnscrollCard() { s.cards.scroll = 0 }

// Ahead is the state of an animation, which moves the messages of a scene to their positions in the
// next scene before that scene is shown.
type Ahead struct {
	Now      time.Duration // virtual time of the next scene
	Arriving []uint64      // IDs of the messages delivered or lost by then
	Part     float64       // progress, from 0 to 1
}

// Panel is a part of the screen that can be selected.
type Panel uint8

// The panels, in tab order.
const (
	Cards    Panel = iota // a box for each node
	Wire                  // the messages in flight
	Diagram               // the sequence diagram of a transaction
	Script                // the script's source
	Sessions              // the clients, each with its last statement
	Events                // the cluster's trace
	Panels                // their number
)

// Focus identifies the item that keys act on.
type Focus struct {
	Panel Panel
	Item  int // index of the node, message or session; otherwise 0
}

// Input is the content of a one-line text field.
type Input struct {
	Open   bool
	Text   string
	Cursor int // byte offset in Text
}

// Command is the command line, which ":" opens for one statement.
type Command struct {
	Input
	Candidates []string // completions for the word at the cursor
	Chosen     int      // index of the selected candidate, or -1
	Note       string   // shown above the line, such as a syntax error
}

// Prompt is what the screen shows of the prompt, which takes statements as the REPL does. While it
// is open, it receives the keys, and Command holds its line. While it is shown but closed, keys are
// shortcuts.
type Prompt struct {
	IsShown, IsOpen bool
	Label           string // such as "kv[T1*]> "
	// SearchLabel replaces Label, also on the command line, during a search of the history.
	SearchLabel  string
	Draft        string // the line while the prompt is closed
	EarlierLines string // of an unfinished SQL statement

	Suggestion, Purpose string // a statement to try next, which tab types, and what it does
	Invitation          []Invitation
	// HidesExample means that the user has begun work, or has an exercise, so no first statement is
	// suggested.
	HidesExample bool

	Note        string        // a remark, such as why virtual time does not pass
	Buttons     []ButtonGroup // the faults that a click injects or repairs
	IsClockHeld bool          // virtual time does not pass by itself
}

// Invitation is a line that tells a new user how to begin: a key to press, what it does, and a
// statement to type.
type Invitation struct{ Key, Text, Statement string }

// Hint is a key, or a term of the screen, and a short description of it.
type Hint struct{ Key, Words string }

// Group is a section of the help overlay.
type Group struct {
	Title string
	Keys  []Hint
}

// Kind selects the content of an overlay.
type Kind uint8

// The kinds of overlay. Each comment names the data that is shown, and each kind has a row in viewKinds.
const (
	HelpKeys   Kind = iota // UI.Help, followed by Text
	Words                  // Text, such as the result of WHY or HELP
	NodeLog                // Records: a node's log
	KeyHistory             // Keys, with all their versions
	TxnDiagram             // Picture: a sequence diagram
	AllEvents              // Events, or the scene's events if nil, filtered
	AllScript              // the scene's script
	AllResults             // the statements of the run with their results; see ResultsOverlay
)

// Overlay is a window on top of the panels. It owns a copy of its content.
type Overlay struct {
	Kind    Kind
	Title   string
	Text    []string
	Records []scene.Record
	Keys    []scene.Key
	Events  []scene.Event
	Picture *diagram.Diagram
	Scroll  int // lines from the top, or Bottom
	// MayCoverCaption lets a long text extend below the divider, because the user has asked for it.
	MayCoverCaption bool
	// About is the panel that the text refers to. A box about Wire keeps clear of the arrows.
	About Panel

	viewport widget.Viewport // scrolls the content; set up for each frame
	node     string          // whose log or keys it shows
	overlayState
}

// Bottom is a scroll position beyond the end of any content.
const Bottom = 1 << 30
