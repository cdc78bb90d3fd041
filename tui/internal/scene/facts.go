package scene

import (
	"conclave/explain/sequence"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/diagram"
	"conclave/repl/result"
)

// Voter is a node's participant in a transaction.
type Voter struct {
	Node string
	Txn  uint64
}

// Facts is what the screen and the playback decide by: the outcome of the step, and the state of its
// transactions. Its user text is escaped.
type Facts struct {
	// ErrorLine is the line of the unexpected error that the script passes with its next statement.
	// It is 0 if there is none.
	ErrorLine int
	// HasHiddenCaption means that the last action ran a caption which the user's change has made stale.
	HasHiddenCaption bool
	// StopAdvice says how to go on with a script that has failed. It may be "".
	StopAdvice string
	// HasPromptResults means that the results are the last ones of the plain prompt, which has just
	// opened the dashboard.
	HasPromptResults bool
	// LacksCaptions means that there is a script, and that it has no SAY.
	LacksCaptions bool

	// Account explains the state of Step.Subject, or of the victim of a deadlock that the subject
	// has just survived. It is nil without a subject, and during a LOAD.
	Account *why.Account
	// SplitLabel is "PARTIAL COMMIT", "LOST COMMIT" or "SPLIT DECISION" if Account is of a transaction whose
	// nodes disagree on its outcome, and otherwise "".
	SplitLabel string
	// LacksWrite means that Account is of a commit without a write that has failed.
	LacksWrite bool
	// IsSuccessAnnounced means that the first alarm reports a commit which every participant has
	// applied, or a completed move.
	IsSuccessAnnounced bool
	// AnnouncedSaga is the saga whose verdict is the first alarm, or "". It is for WHY, and not escaped.
	AnnouncedSaga string
	// IsCaptionOfAccount means that the account has replaced a caption that the user's changes have
	// made false.
	IsCaptionOfAccount bool

	// Coordinators lists the live nodes that coordinate a transaction which has begun to commit.
	Coordinators []string
	// HasUnsettledCommit means that a node is in doubt, or that a coordinator has begun a commit
	// and is undecided or aborting.
	HasUnsettledCommit bool

	// HasVotedYes has the prepared participants on the cards that have sent their votes.
	HasVotedYes map[Voter]bool

	IsPessimistic bool // the mode that goes with Scene.Isolation

	// Stop is a sentence on the latest event of the statement that runs event by event or is at a
	// breakpoint, or "".
	Stop string
	// ShorterStops has other wordings of Stop for a narrow screen, longest first.
	ShorterStops []string

	// StepResults returns the results of the latest step, to tell them from earlier ones with the same
	// text. It is nil if the step has none. Like Source, they are no part of the scene, and are not escaped.
	StepResults func() []*result.Result
	// PictureResults has the results of the latest step that have a picture, which the web page words.
	PictureResults []*result.Result

	Warnings []string // of the latest line or step
	Fix      string   // the line that corrects the latest mistake, or ""
	// Suggestion is the line that the latest notice proposes, or "". It corrects no mistake.
	Suggestion string
	// Hint says how the script, which has ended or stopped, can commit on several nodes. It is usually "".
	Hint string
	// AdvisedCluster is the statement with which Hint or StopAdvice ends, if it is about that.
	AdvisedCluster string

	// SessionStatus has the status of each session's latest result, by the session's name.
	SessionStatus map[string]Status
	SagaDeadline  string // of Scene.Saga: "deadline 30s", "expired at 30s" or ""

	// Tail and StepNotes are the input of the sequence diagram, beside Step.Diagrams.
	Tail sequence.Tail // the latest events of the trace
	// StepNotes[i] describes the event with which Account.Steps[i] starts.
	StepNotes []sequence.Event

	Nodes map[string]NodeFacts // by name
	// AnchorRange is the range that holds the subject's transaction record, or "".
	AnchorRange string

	HasVotingBegun bool // the subject has begun a commit in which its participants vote
	IsCommitting   bool // the subject has begun a commit that some node has yet to finish
	IsAutoOff      bool // the user has typed AUTO OFF

	// IsCurrent has the transactions whose log records are bright: those that are unfinished, that
	// of Account, and those of the latest statement.
	IsCurrent map[uint64]bool
	// DecidingLSN has, by node, the LSN of the record that is the commit point in the diagram of
	// Account's transaction.
	DecidingLSN map[string]uint64

	// FirstFrame is the scene with which the playing statement began, or nil if none is playing.
	FirstFrame *Scene

	// Source returns the state from which package drive has built the scene, to mark the changes in the
	// next one. That state is not part of the scene: its text is not escaped.
	Source func() any

	// Layout starts as a copy of the previous scene's, and screen.KeepLayout updates it. The
	// driver's state shares it, so going back restores it.
	Layout *Layout
}

// Layout has the heights of the table's parts on a screen of W columns and H rows. It is zero until
// a scene has been shown.
type Layout struct {
	W, H     int
	PartRows []int
	// IncludesForecast means that the rows were chosen for the statement that is still playing.
	IncludesForecast bool
	// MayUseReservedRows means that the log may have rows that the next commit's diagram will need.
	MayUseReservedRows bool
	// HeightToRestore is the table's height before a picture such as the wait-for graph appeared. It
	// is 0 if there is no such picture.
	HeightToRestore int
}

// Status says how a statement, or a step of a saga, has ended.
type Status uint8

// The statuses.
const (
	Neutral    Status = iota // it has a result, but has committed nothing
	Succeeded                // it has committed, or its check has passed
	Unresolved               // it waits, is being compensated, or has an unknown outcome
	Failed
)

// IsProblem reports whether the user needs an explanation of the status.
func (s Status) IsProblem() bool { return s == Unresolved || s == Failed }

// Tone returns the tone in which the status is shown.
func (s Status) Tone() diagram.Tone { return StatusTones[s] }

// IsSuccess reports whether an account is that of a commit that every participant has
// applied, and that no missing rule has harmed.
func IsSuccess(a *why.Account) bool {
	return a.State == txntrace.Committed && a.IsSettled && !a.IsHarmed
}

// IsRoutine reports whether an account is that of a commit that no fault or missing rule has affected.
func IsRoutine(a *why.Account) bool {
	return a.State == txntrace.Committed && len(a.Faults) == 0 && !a.IsHarmed
}
