package database

import (
	"slices"
	"testing"

	"conclave/engine/crashpoint"
)

func TestEveryCrashPointOfACommitIsInjected(t *testing.T) {
	// exceptions has the points at which no crash is injected, each with the reason.
	exceptions := map[string]string{
		"prepare.queued":   "the transaction already holds its locks",
		"prepare.appended": "the client sees the same as at prepare.received",
		"decision.sent":    "the client has its reply, and every participant gets the decision",
		"acks.in":          "the commit is complete",
		"ack.sent":         "the participant has finished",
	}
	// The server's default settings use these protocols.
	byDefault := []crashpoint.Protocol{crashpoint.AnyCommit, crashpoint.OnePhase, crashpoint.TwoPhase}
	injected := slices.Concat(onePhasePoints, participantPoints, coordinatorPoints, onePhaseCoordinatorPoints)
	for _, p := range crashpoint.All() {
		if slices.Contains(byDefault, p.Protocol) && !slices.Contains(injected, p.Name) && exceptions[p.Name] == "" {
			t.Errorf("add %s to a list in internal/server/database/inject.go, or to this test's exceptions", p.Name)
		}
	}
	for _, name := range injected {
		if crashpoint.Lookup(name) == crashpoint.None {
			t.Errorf("%s is not a crash point", name)
		}
	}
}
