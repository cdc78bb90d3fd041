package engine_test

import (
	"errors"
	"slices"
	"testing"

	"conclave/engine"
)

func TestOptionsNameTheNodes(t *testing.T) {
	c, err := engine.New(engine.Options{Names: "order store"})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(c.Kill("STORE"), c.Kill("n1")); err != nil {
		t.Fatal(err)
	}
	all, live := c.NodeNames(), c.LiveNodes()
	if !slices.Equal(all, []string{"order", "store", "n3"}) || !slices.Equal(live, []string{"n3"}) {
		t.Errorf("of %v, %v are up", all, live)
	}
	for _, o := range []engine.Options{
		{Names: "a b c d"}, {Names: "a A"}, {Names: "n2"}, {Names: "a b c", Dir: t.TempDir()},
	} {
		if _, err := engine.New(o); err == nil {
			t.Errorf("%+v is accepted", o)
		}
	}
}
