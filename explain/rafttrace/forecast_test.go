package rafttrace_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine"
	"conclave/engine/tooling"
	"conclave/explain/rafttrace"
)

// randomLogs returns logs that satisfy Log Matching: in each term, one log grows, and some others copy a part of it.
func randomLogs(random *rand.Rand, n int) (logs [][]tooling.StagedEntry) {
	for range n {
		logs = append(logs, []tooling.StagedEntry{{Term: 1}})
	}
	for term := range uint64(5) {
		leader := random.IntN(n)
		log := append(slices.Clip(logs[leader]), slices.Repeat([]tooling.StagedEntry{{Term: term + 2}}, 1+random.IntN(3))...)
		logs[leader] = log
		for range random.IntN(n) {
			logs[random.IntN(n)] = log[:1+random.IntN(len(log))]
		}
	}
	return logs
}

// The engine's own elections are the oracle for who can win, and for the entries that a winner has.
func TestForecastAgreesWithElections(t *testing.T) {
	const numNodes = 5
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 0))
		logs := randomLogs(random, numNodes)
		down, cutOff := fmt.Sprint("n", 1+random.IntN(numNodes)), fmt.Sprint("n", 1+random.IntN(numNodes))
		var sure []tooling.StagedEntry
		for i := range numNodes {
			c, err := engine.New(engine.Options{Nodes: numNodes, Replicas: numNodes, OneRange: true})
			if err != nil {
				t.Fatal(err)
			}
			if err := c.Tooling().StageLogs(logs); err != nil {
				t.Fatal(err)
			}
			if seed%2 == 0 {
				c.Kill(down)
			}
			if seed%3 == 0 {
				c.Partition([][]string{{cutOff}})
			}
			if !c.Tooling().IsClockHeld() {
				t.Errorf("seed %d: a fault has released the clock", seed)
			}
			forecast := rafttrace.ForecastOf(c, rafttrace.Group(c, "r1"))
			candidate := forecast.Candidates[i]
			c.Lead("k", candidate.Node)
			hasWon := rafttrace.Group(c, "r1").Leader == candidate.Node
			if hasWon != candidate.CanWin {
				t.Errorf("seed %d, logs %v: %+v, but it has won: %t", seed, logs, candidate, hasWon)
			}
			if !candidate.IsDown && c.Tooling().IsClockHeld() {
				t.Errorf("seed %d: LEAD has not released the clock", seed)
			}
			if !hasWon {
				continue
			}
			prefix := logs[i][:forecast.SureIndex]
			if sure != nil && !slices.Equal(prefix, sure) {
				t.Errorf("seed %d, logs %v: winners differ up to #%d", seed, logs, forecast.SureIndex)
			}
			sure = prefix
		}
	}
}
