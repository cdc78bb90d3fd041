package warning

import (
	"fmt"
	"strings"
)

// This file has the warnings on a fault whose effect is not what its user expects.

const (
	codeNotTriggered   = "NOT_TRIGGERED"
	codeBufferedWrites = "BUFFERED_WRITES"
	codeNodeDown       = "NODE_DOWN"
)

// Trigger is an armed crash point, or a breakpoint, that a commit has not reached.
type Trigger struct {
	Node         string // "" for a breakpoint of all nodes
	Point        string
	IsBreakpoint bool
}

// Miss says why a commit has not reached a Trigger. It is zero if no reason is known.
type Miss struct {
	Warning Warning
	// Reason is the clause of the warning that gives the cause, such as "n1 was the coordinator".
	Reason string
	// Setting is the SET statement under which the commit has the trigger's point, or "" if none would help.
	Setting string
	// NeedsNewCluster means that Setting must precede the first transaction of the cluster.
	NeedsNewCluster bool
}

func (t Trigger) because(format string, args ...any) Miss {
	m := Miss{Reason: fmt.Sprintf(format, args...)}
	if t.IsBreakpoint {
		m.Warning = newf(codeNotTriggered, "the breakpoint %s was not reached: %s", t.Point, m.Reason)
	} else {
		m.Warning = newf(codeNotTriggered, "the crash of %s at %s is still armed: %s", t.Node, t.Point, m.Reason)
	}
	return m
}

// OnePhase is for a commit in one range. placement says where its keys are. remedy has the statements
// after which the same commit takes two phases, or is nil.
func (t Trigger) OnePhase(placement string, remedy []string) Miss {
	m := t.because("%s, so the commit took one phase", placement)
	m.Setting = "SET one-phase off"
	if remedy == nil {
		m.Warning.Message += "; HELP placement"
		return m
	}
	m.Warning.Message += ". Repeat it after " + strings.Join(remedy, "; ")
	m.Warning = m.Warning.WithFix(Next(remedy...))
	return m
}

// NeedsSpread is OnePhase for a commit that SPREAD can run again.
func (t Trigger) NeedsSpread(placement string) Miss {
	m := t.because("%s, so the commit took one phase", placement)
	m.Setting = "SET one-phase off"
	m.Warning.Message += ". SPREAD runs it again, with the keys on different nodes"
	m.Warning = m.Warning.WithFix(Next("SPREAD"))
	return m
}

// NeedsThreePhases is for a point of three-phase commit.
func (t Trigger) NeedsThreePhases(isReplicated bool) Miss {
	if isReplicated {
		return t.because("%s needs three-phase commit, which a cluster with replicas cannot use", t.Point)
	}
	m := t.because("%s needs SET protocol three-phase", t.Point)
	m.Setting = "SET protocol three-phase"
	m.Warning = m.Warning.WithFix(Next(m.Setting))
	return m
}

// NeedsVote is for a point of two-phase commit under protocol none, where no placement of the keys reaches it.
func (t Trigger) NeedsVote() Miss {
	m := t.because("protocol none has no vote and no decision")
	m.Setting = "SET protocol two-phase"
	return m
}

// NeedsTrueTime is for the point of the commit wait. It has no fix, because the setting needs a new cluster.
func (t Trigger) NeedsTrueTime() Miss {
	m := t.because("%s needs SET timestamps truetime before the first transaction", t.Point)
	m.Setting = "SET timestamps truetime"
	m.NeedsNewCluster = true
	return m
}

// OtherCoordinator is for a point that only the coordinator reaches.
func (t Trigger) OtherCoordinator(coordinator string) Miss {
	return t.because("%s was the coordinator", coordinator)
}

// PassedByAbort is for a point that an abort does not reach. instead is the nearest point that it does reach.
func (t Trigger) PassedByAbort(instead string) Miss {
	m := t.because("this abort does not reach %s", t.Point)
	statement := "BREAK " + instead
	if !t.IsBreakpoint {
		statement = "KILL " + t.Node + " AT " + instead
	}
	m.Warning.Message += ". For an abort, use " + statement
	return m
}

// NoParticipant is for a point that only a participant reaches.
func (t Trigger) NoParticipant(reason string) Miss { return t.because("%s", reason) }

// NotAskedToVote is for a commit in which the node of a VOTE NO was no participant.
func NotAskedToVote(node, reason string) Warning {
	return newf(codeNotTriggered, "%s was not asked to vote: %s", node, reason)
}

// BufferedWrites is for a commit whose participant has crashed after a write, and has restarted before
// COMMIT. That node seems to have recovered an uncommitted write. WHY says the same.
func BufferedWrites(node, txn string) Warning {
	return newf(codeBufferedWrites,
		"The crash of %s lost no write of %s: the coordinator buffers writes until COMMIT.", node, txn)
}

// NodeDown is for a statement that has succeeded, although it has crashed a node or has not restarted one.
func NodeDown(message string) Warning { return Warning{Code: codeNodeDown, Message: message} }
