package fuzz

import (
	"fmt"
	"math/rand/v2"
)

// theme biases a seed of the general scenario. Some bugs do damage only when four or five rare
// conditions coincide, which a thousand seeds with a uniform mix never produce. Half of all seeds
// therefore have a theme that makes one such set of conditions frequent.
type theme uint8

const (
	noTheme theme = iota

	// Many serializable transactions read the same two keys and write one of them.
	themeWriteSkew

	// Lock leases expire because a round trip takes longer than a lease, and the former holder has
	// relied on its lock (P2.2, also after a wait). The transaction must be READ COMMITTED, since
	// P2.3 would catch it at other levels. Its PREPARE must wait for a key that it has not locked,
	// while another transaction locks and writes the key that it had locked.
	themeLeaseExpiry

	// PREPAREs are sent one at a time, and an in-doubt participant queries its peers before the
	// coordinator can reply (rule D4 in docs/internals/protocol.md). A peer that has not yet seen the
	// transaction replies ABORTED, and must remember that reply even if it crashes before its
	// PREPARE arrives.
	themeEarlyInquiry

	// A coordinator that is not a participant crashes after sending its decision to only some
	// participants. The outcome that one participant then reports to another (D4) must survive its
	// own crash and a checkpoint (W5).
	themePartialDecision

	// Links duplicate every message and disks are briefly full, so a request that was rejected for
	// a transient reason arrives again (P5, C6).
	themeDuplicates

	numThemes
)

// chooseTheme chooses a theme and returns the number of key prefixes to use.
func (p *plan) chooseTheme(r *rand.Rand) (keys int) {
	p.theme = noTheme + 1 + theme(r.IntN(int(numThemes)-1))
	p.nodes, keys = 2+r.IntN(2), 2
	switch p.theme {
	case themeWriteSkew:
		p.level, p.stepping, p.sameClientRate = "SERIALIZABLE", 1000, 0
		p.faultRate /= 4
	case themeLeaseExpiry:
		keys, p.level, p.locks, p.sameClientRate = 4, "READ COMMITTED", true, 300+r.IntN(600)
		p.faultRate /= 2
	case themeEarlyInquiry:
		p.nodes, p.stepping, p.restartRate = 3, 1000, 200+r.IntN(600)
	case themePartialDecision:
		p.nodes, p.restartRate = 3, 300+r.IntN(600)
		p.points = []string{"decision.logged", "client.told", "decision.sent.first", "decision.sent"}
		p.favour(faultCrash)
	case themeDuplicates:
		p.stepping, p.nodes = 1000, 2
		p.favour(faultDisk)
	}
	return keys
}

// themeSettings returns the theme's statements, which run after the accounts are created.
func (p *plan) themeSettings(r *rand.Rand) (lines []string) {
	switch p.theme {
	case themeLeaseExpiry:
		lines = []string{"SET lock-lease " + pick(r, "10ms", "40ms")}
		return append(lines, p.delays(pick(r, "10ms", "40ms"))...)
	case themeEarlyInquiry:
		lines = []string{
			"SET prepare ordered", "SET inquiry " + pick(r, "10ms", "40ms"), "SET vote-timeout 3s",
			"LATENCY " + pick(r, "1ms 2ms", "1ms 10ms", "1ms 10ms"),
		}
		for range 2 + r.IntN(3) {
			lines = append(lines, p.randomLink(r, "DELAY n%d n%d "+pick(r, "40ms", "100ms", "300ms")))
		}
	case themeDuplicates:
		for range 1 + r.IntN(3) {
			lines = append(lines, p.randomLink(r, fmt.Sprintf("DUP n%%d n%%d %d", manyMessages)))
		}
	}
	return lines
}

// delays returns statements that delay every link. Timeouts allow for LATENCY but not for DELAY
// (U2).
func (p *plan) delays(by string) (lines []string) {
	for from := 1; from <= p.nodes; from++ {
		for to := 1; to <= p.nodes; to++ {
			if from != to {
				lines = append(lines, fmt.Sprintf("DELAY n%d n%d %s", from, to, by))
			}
		}
	}
	return lines
}

// randomLink fills format with the numbers of two distinct random nodes.
func (p *plan) randomLink(r *rand.Rand, format string) string {
	from := r.IntN(p.nodes)
	to := (from + 1 + r.IntN(p.nodes-1)) % p.nodes
	return fmt.Sprintf(format, from+1, to+1)
}
