package diagnosis_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/util/testutil/testsize"
)

// This file generates commits as a teacher writes them: the settings and the faults come first, and the commit then
// runs by itself. claims_test.go tries what WHY says of them.

var commitCount = flag.Int("commits", 0, "the number of generated commits on which the claims of WHY are tried")

// commit is a script in which T1 changes each of its keys from 1 to 2.
type commit struct {
	// setup has the cluster and the settings, and leaves T1 ready to commit.
	setup string
	keys  []string
	// faults precede COMMIT, and sequel follows it.
	faults []string
	sequel string
	// lateFault is a fault of the network that can take the place of the sequel.
	lateFault string
}

const twoSites = "CLUSTER SITES A=1 | B=1"

// transfer returns a commit of A on n2 and B on n3, which n1 coordinates.
func transfer(settings, sequel string, faults ...string) commit {
	setup := twoSites + "; " + settings + "; T1: BEGIN; PUT A 2; PUT B 2"
	return commit{setup: setup, keys: []string{"A", "B"}, faults: faults, sequel: sequel}
}

// replicatedTransfer is like transfer, with a replica of each range on n2, n3 and n4.
func replicatedTransfer(settings string, faults ...string) commit {
	c := transfer(settings, "", faults...)
	c.setup = strings.Replace(c.setup, twoSites, twoSites+" REPLICAS 3", 1)
	return c
}

func (c commit) script() []string {
	return slices.Concat([]string{c.setup}, c.faults, []string{"T1: COMMIT", "USE op; KILL CLEAR", c.sequel})
}

func (c commit) withFaults(faults ...string) commit {
	c.faults = faults
	return c
}

// reportedCommits have each had a false sentence.
var reportedCommits = []commit{
	transfer("SET without forced-decision", "", "KILL n1 AT decision.logged"),
	transfer("SET protocol two-phase", "", "DELAY n1 n2 30ms", "KILL n2 AT prepare.received"),
	transfer("SET protocol presumed-nothing; SET votes all", "", "DELAY n3 n1 300ms", "VOTE n2 NO"),
	transfer("SET protocol percolator; SET without primary-first", "RECOVER n2", "KILL n2 AT vote.sent"),
	transfer("SET protocol percolator; SET without forced-commit", "KILL n3; RECOVER n3"),
	transfer("SET without wait-before-abort", "", "DROP n2 n1 2"),
	transfer("SET protocol basic; SET without wait-before-commit", "ADVANCE 1s; RECOVER n1", "KILL n1 AT votes.in"),
	transfer("SET without forced-decision", "RECOVER n1", "KILL n1 AT client.told"),
	transfer("SET without wait-before-abort", "DROP n1 n3", "KILL n1 AT decision.logged"),
	transfer("SET without wait-before-abort", "PARTITION n1", "KILL n1 AT decision.logged"),
	transfer("SET without wait-before-commit", "DROP n2 n3", "KILL n1 AT votes.in"),
	transfer("SET sync 100ms", "", "DELAY n1 n3 10ms"),
	transfer("SET protocol three-phase", "", "DELAY n1 n2 300ms", "KILL n1 AT precommit.sent"),
	transfer("SET without all-votes", "", "DISK n2 FAIL"),
	transfer("SET protocol two-phase", "", "DROP n1 n2", "KILL n1 AT abort.send"),
	replicatedTransfer("SET protocol two-phase", "DROP n2 n3 999", "KILL n4 AT entry.received"),
	replicatedTransfer("SET protocol two-phase", "DELAY n2 n4 300ms", "KILL n3 AT prepare.logged"),
	replicatedTransfer("SET protocol two-phase", "DELAY n2 n4 300ms", "KILL n3 AT prepare.received"),
	replicatedTransfer("SET protocol two-phase", "DELAY n4 n3 300ms", "KILL n2 AT entry.received"),
	replicatedTransfer("SET protocol two-phase", "DROP n2 n4 999", "KILL n3 AT prepare.received"),
	replicatedTransfer("SET protocol percolator", "KILL n1 AT prepare.sent", "KILL n2 AT prepare.appended"),
	replicatedTransfer("SET protocol two-phase", "KILL n1 AT prepare.sent", "KILL n2 AT prepare.received"),
	replicatedTransfer("SET protocol percolator", "KILL n1 AT prepare.sent", "PARTITION n2"),
}

// forEachCommit runs a test on the reported commits, and on generated ones.
func forEachCommit(t *testing.T, test func(k *checker, c commit)) {
	k := &checker{t: t}
	for _, c := range reportedCommits {
		test(k, c)
	}
	for seed := range max(*commitCount, testsize.Scale(60, 500, 5000)) {
		test(k, generateCommit(k, rand.New(rand.NewPCG(uint64(seed), *pairSeed))))
	}
}

// forEachCommitAndLateFault is like forEachCommit, and also runs the test with each fault that follows a commit.
func forEachCommitAndLateFault(t *testing.T, test func(k *checker, c commit)) {
	forEachCommit(t, func(k *checker, c commit) {
		test(k, c)
		if c.lateFault != "" {
			c.sequel = c.lateFault
			test(k, c)
		}
	})
}

func pick[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

func generateCommit(k *checker, random *rand.Rand) commit {
	c := generateSetup(random)
	cluster := k.replay(c.script()).s.Cluster()
	var crashes []string
	for _, v := range cluster.Trace(0) {
		if v.EventKind() == engine.TracePoint && v.Txn == 1 && v.Event != view.PointEntryCommitted {
			crashes = append(crashes, "KILL "+v.Node+" AT "+v.Event)
		}
	}
	nodes := cluster.NodeNames()
	// A sentence must show which fault it names, so no two faults have the same words.
	isUsed := map[string]bool{}
	for range pick(random, 1, 2, 2) {
		order := random.Perm(len(nodes))
		node := nodes[order[0]]
		link := node + " " + nodes[order[1]]
		crash := pick(random, crashes...)
		delay := pick(random, "30ms", "300ms", "700ms", "2s")
		choice := pick(random,
			[2]string{strings.Fields(crash)[1], crash},
			[2]string{strings.Fields(crash)[1], crash},
			[2]string{delay, "DELAY " + link + " " + delay},
			[2]string{delay, "DELAY " + link + " " + delay},
			[2]string{"DROP", "DROP " + link + pick(random, " 1", " 2", " 999")},
			[2]string{"VOTE", "VOTE " + node + " NO"},
			[2]string{"PARTITION", "PARTITION " + node})
		if words, fault := choice[0], choice[1]; !isUsed[words] {
			isUsed[words] = true
			c.faults = append(c.faults, fault)
		}
	}
	late := pick(random, nodes...)
	c.sequel = pick(random, "", "ADVANCE 3s", "ADVANCE 3s", "RECOVER ALL", "ADVANCE 3s; RECOVER ALL",
		"KILL "+late, "KILL "+late+"; RECOVER "+late)
	order := random.Perm(len(nodes))
	link := nodes[order[0]] + " " + nodes[order[1]]
	c.lateFault = pick(random, "DROP "+link, "DROP "+link+" 999", "DELAY "+link+" 2s", "PARTITION "+late)
	return c
}

// generateSetup chooses a cluster, a protocol, the settings of a textbook, and in most cases a rule to leave out.
func generateSetup(random *rand.Rand) commit {
	id := pick(random, protocol.Selectable()...)
	hasReplicas := id.Describe().AllowsReplicas && random.IntN(5) == 0
	rules := []string{"nothing", "nothing", "nothing"}
	for _, d := range safety.All() {
		if d.AppliesTo(id, hasReplicas, timestamp.Source(engine.Oracle)) {
			rules = append(rules, d.Name)
		}
	}
	settings := fmt.Sprintf("SET protocol %s; SET without %s", id, pick(random, rules...))
	if hasReplicas {
		return replicatedTransfer(settings)
	}
	if id.Describe().CoordinatorDecides {
		settings += pick(random, "", "; SET votes all") + pick(random, "", "; SET ask-peers off")
	}
	settings += pick(random, "", "", "; SET latency 1ms; SET sync 1ms")
	c := transfer(settings, "")
	switch random.IntN(4) {
	case 0:
		c.setup = strings.Replace(c.setup, twoSites, twoSites+" | C=1", 1) + "; PUT C 2"
		c.keys = append(c.keys, "C")
	case 1:
		c.setup = strings.Replace(c.setup, "BEGIN", "BEGIN ON n2", 1)
	}
	return c
}

const nodeListPattern = `(n\d+(?: \([r\d, ]+\))?(?:(?:, | and )n\d+(?: \([r\d, ]+\))?)*)`

var (
	crashedPattern = regexp.MustCompile(nodeListPattern + ` (?:crashed|was down|were down|down)`)
	lostPattern    = regexp.MustCompile(`(?:of|to) ` + nodeListPattern + ` (?:was|were) lost(?:$|[^ ]| and)`)
)

// namedFaults returns the faults of a commit for which a text has the words.
func (c commit) namedFaults(text string) []string {
	return slices.DeleteFunc(slices.Clone(c.faults), func(fault string) bool {
		words := strings.Fields(fault)
		switch words[0] {
		case "KILL", "DISK":
			return !slices.Contains(nodesMatching(crashedPattern, text), words[1])
		case "DROP":
			return !lostPattern.MatchString(text)
		case "DELAY":
			return !strings.Contains(text, "delayed by "+words[3])
		case "VOTE":
			return !strings.Contains(text, "voted no") && !strings.Contains(text, "refused to commit")
		}
		return !strings.Contains(text, "partition")
	})
}

// nodesMatching returns the nodes in the first group of each match of a pattern.
func nodesMatching(pattern *regexp.Regexp, text string) (nodes []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		nodes = append(nodes, nodesIn(match[1])...)
	}
	return nodes
}
