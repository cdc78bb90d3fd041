package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

const (
	covVotedNo    = "a node voted no on request"
	covReservedID = "a transaction got the name of its session"
)

// This is the scenario swarm on a cluster of SITES, with clients called T1, T2 and so on, no votes,
// and crashes of several nodes at once.
var sitesScenario = func() *scenario {
	s := combine("sites", &scenario{next: nextSitesFault}, swarmScenario, &scenario{
		plan: func(p *plan, _ *rand.Rand) {
			p.hasSites, p.nodes = true, p.nodes+1
			usesFolder := func(f *feature) bool { return slices.Contains(f.lines, folderLine) }
			p.features = slices.DeleteFunc(p.features, usesFolder) // SITES is refused there
		},
		setup: useSites, checkers: checkers{newSitesChecker},
	})
	s.events, s.isExtra = []string{covVotedNo, covReservedID}, true
	return s
}()

// useSites replaces the run's CLUSTER by one with as many nodes, and makes the balances of the
// accounts its initial values.
func useSites(p *plan, r *rand.Rand, lines []string) []string {
	sites := make(lang.Sites, p.nodes-1)
	for i, letter := range r.Perm(26)[:len(sites)] {
		sites[i] = []lang.Item{{Key: string(rune('a' + letter))}}
	}
	// The checker of a service expects it to have seen every write.
	hasService := slices.ContainsFunc(lines, func(l string) bool { return strings.HasPrefix(l, "WHEN") })
	var omitted []string
	for _, letter := range p.letters {
		item := lang.Item{Key: letter + "m", Value: fmt.Sprint(initialBalance), HasValue: !hasService}
		site := r.IntN(len(sites))
		sites[site] = append(sites[site], item)
		if item.HasValue {
			omitted = append(omitted, "main: PUT "+item.Key+" "+item.Value)
		}
	}
	lines = slices.DeleteFunc(lines, func(line string) bool { return slices.Contains(omitted, line) })
	first, _ := lang.ParseLine(lines[0], 0)
	cluster := first[0].Node.(lang.Cluster)
	cluster.HasNodes, cluster.Split, cluster.Sites = false, nil, sites
	lines[0] = lang.Canonical(cluster)
	return lines
}

func nextSitesFault(gen *generator) string {
	switch {
	case gen.chance(30):
		return fmt.Sprintf("VOTE %d %s", 1+gen.IntN(gen.nodes), gen.oneOf("NO", "NO", "NO", "YES"))
	case gen.chance(4):
		order := gen.Perm(gen.nodes)
		pair := fmt.Sprintf("node %d, node%d", order[0]+1, order[1]+1)
		gen.queue = append(gen.queue, "RECOVER "+pair)
		return "KILL " + pair
	}
	return ""
}

// newSitesChecker checks that the first BEGIN of session T2, and no other, is T2, and that a node
// refuses at most one transaction for each VOTE (rule P6).
func newSitesChecker() checker {
	hasBegun, isRefused, armed := map[string]bool{}, map[uint64]bool{}, 0
	onResult := func(sim *simulation, r *session.Result) {
		switch st := r.Stmt.(type) {
		case lang.Vote:
			if st.No {
				armed++
			}
		case lang.Begin:
			hasSites := sim.Cluster().Tooling().SiteKeys() != nil // the shrinker may drop them
			if !hasSites || r.Begun == nil || st.Retry || !strings.HasPrefix(r.Session, "T") {
				return
			}
			if (r.Txn == r.Session) == hasBegun[r.Session] {
				sim.fail("name", "session %s has begun %s", r.Session, r.Txn)
			}
			sim.covered.countIf(covReservedID, r.Txn == r.Session)
			hasBegun[r.Session] = true
		}
	}
	onTrace := func(sim *simulation, e *engine.TraceView) {
		if e.EventKind() == engine.TraceSend && e.MessageType() == view.MsgVote && e.Reason() == "on request" {
			sim.covered[covVotedNo]++
			isRefused[e.Txn] = true
			if len(isRefused) > armed {
				sim.fail("P6", "%s votes no on %s without a VOTE", e.Node, phrase.Txn(e.Txn))
			}
		}
	}
	return checker{onResult: onResult, onTrace: onTrace}
}
