package engine

import (
	"errors"
	"strings"
	"testing"

	"conclave/engine/internal/node"
	"conclave/internal/protocol"
)

func TestBoundsOfOptions(t *testing.T) {
	for _, test := range []struct {
		rule     string
		options  Options
		numNodes int // 0 if the options are invalid
	}{
		{"the split keys give the number of nodes", Options{Splits: []string{"m"}}, 2},
		{"no split key gives one node", Options{Splits: []string{}}, 1},
		{"the keys must fit the nodes", Options{Nodes: 3, Splits: []string{"m"}}, 0},
		{"each key is checked", Options{Splits: []string{"a", strings.Repeat("m", MaxKey+1)}}, 0},
		{"one range has no split key", Options{OneRange: true, Splits: []string{"m"}}, 0},
		{"the largest cluster", Options{Nodes: MaxNodes}, MaxNodes},
		{"one node too many", Options{Nodes: MaxNodes + 1}, 0},
		{"each node may have a replica", Options{Nodes: 5, Replicas: 5, OneRange: true}, 5},
		{"replicas need their nodes", Options{Splits: []string{"m"}, Replicas: 3}, 0},
		{"replicas are odd", Options{Replicas: 2}, 0},
		{"replicas are not negative", Options{Replicas: -1}, 0},
		{"only replicas select the anchored protocol",
			Options{Settings: Settings{Protocol: Protocol(protocol.Anchored)}}, 0},
	} {
		c, err := New(test.options)
		if errors.Is(err, ErrLimit) != (test.numNodes == 0) {
			t.Errorf("%s: got %v", test.rule, err)
		} else if err == nil && len(c.NodeNames()) != test.numNodes {
			t.Errorf("%s: got the nodes %v", test.rule, c.NodeNames())
		}
	}
}

func TestReductionsNeedAllTheirConditions(t *testing.T) {
	for _, lacks := range []string{"", "versions", "history", "readers", "single replicas"} {
		o := Options{KeepVersions: lacks != "versions", History: lacks != "history"}
		if lacks == "single replicas" {
			o.Replicas = 3
		}
		h := newHarness(t, o)
		if lacks != "readers" {
			h.Explorer().TrackReadOnly()
		}
		hooks{}.Reduce(h.Explorer(), node.Reductions{On: true})
		if isOn := h.world.Reductions.On; isOn != (lacks == "") {
			t.Errorf("without %q, the reductions are on: %t", lacks, isOn)
		}
	}
}
