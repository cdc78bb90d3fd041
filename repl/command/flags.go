package command

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"strconv"
	"strings"

	"conclave/repl"
	"conclave/repl/lang"
)

// flags returns the flags of c, including the common ones.
func (c *Command) flags(o *repl.Options) *flag.FlagSet {
	f := flag.NewFlagSet(c.Name, flag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.Bool("help", false, "show this help")
	if c.Name == "" {
		f.Bool("version", false, "print the version")
	}
	common := commonFlags{o}
	f.Func("color", "`WHEN` to colour: auto (default, heeds NO_COLOR), always, never", common.setColour)
	if c.Cluster {
		f.Func("nodes", "`N` nodes, from 1 to 99 (default 3)", common.setNodes)
		f.Func("replicas", "`N` replicas of each range: 1, 3, 5, ... (default 1)", common.setReplicas)
		f.Func("seed", "random seed `N` (default 1)", common.setSeed)
		f.Func("sites", "a coordinator, and sites with `ITEMS`: 'A=100 | B=50'", common.setSites)
		f.Func("split", "split ranges at the keys `K,K...`, one fewer than nodes", common.addSplits)
	}
	if c.Data {
		f.Func("data", "keep the cluster in the folder `DIR` (default: in memory)", common.setData)
	}
	if c.Flags != nil {
		c.Flags(o, f)
	}
	return f
}

// commonFlags parses the flags that several commands have into the Options.
type commonFlags struct{ *repl.Options }

func (o commonFlags) setColour(v string) error {
	o.Colour = repl.Colour(v)
	switch o.Colour {
	case repl.ColourAuto, repl.ColourAlways, repl.ColourNever:
		return nil
	}
	return errors.New("takes auto, always or never")
}

func (o commonFlags) setNodes(v string) (err error) {
	o.Nodes, err = strconv.Atoi(v)
	if err != nil || o.Nodes < 1 || o.Nodes > 99 {
		return errors.New("takes a number from 1 to 99")
	}
	return nil
}

func (o commonFlags) setReplicas(v string) (err error) {
	o.Replicas, err = strconv.Atoi(v)
	if err != nil || o.Replicas%2 != 1 {
		return errors.New("takes an odd number, such as 1, 3 or 5")
	}
	return nil
}

func (o commonFlags) setSeed(v string) (err error) {
	o.Seed, err = strconv.ParseUint(v, 10, 64)
	if err != nil {
		return errors.New("takes a whole number")
	}
	return nil
}

func (o commonFlags) setData(v string) error {
	o.Data = v
	if v == "" {
		return errors.New("takes the name of a folder")
	}
	return nil
}

func (o commonFlags) addSplits(v string) error {
	o.Splits = append(o.Splits, strings.Split(v, ",")...)
	return nil
}

func (o commonFlags) setSites(v string) error {
	stmts, errs := lang.ParseLine("CLUSTER SITES "+v, 0)
	if len(errs) > 0 {
		return errors.New("takes sites: " + errs[0].Message)
	}
	st, _ := stmts[0].Node.(lang.Cluster)
	if len(stmts) > 1 || lang.Canonical(st) != lang.Canonical(lang.Cluster{Sites: st.Sites, Names: st.Names}) {
		return errors.New("takes only sites, such as 'A=100 | B=50'")
	}
	if why := lang.CheckLimits(st); why != "" {
		return errors.New("takes sites: " + why)
	}
	o.Sites, o.NodeNames = st.Sites, st.Names
	return nil
}

// isBoolFlag reports whether f takes no value.
func isBoolFlag(f *flag.Flag) bool {
	s, ok := f.Value.(interface{ IsBoolFlag() bool })
	return ok && s.IsBoolFlag()
}

// spelling returns a flag as it is typed: one dash before a letter, two before a word.
func spelling(name string) string {
	if len(name) == 1 {
		return "-" + name
	}
	return "--" + name
}

// checkCluster derives --nodes from --split if it is missing, and checks that the cluster flags are
// consistent.
func checkCluster(o *repl.Options) error {
	if o.Sites != nil {
		if o.Nodes != 0 || o.Splits != nil || o.Data != "" {
			return errors.New("--sites cannot be combined with --nodes, --split or --data")
		}
		return nil
	}
	if o.Nodes == 0 && len(o.Splits) > 0 {
		o.Nodes = len(o.Splits) + 1
	}
	// A cluster has 3 nodes by default, but the one in a data folder may have more.
	if nodes := cmp.Or(o.Nodes, 3); o.Replicas > nodes && (o.Data == "" || o.Nodes != 0) {
		return fmt.Errorf("--replicas %d needs at least as many nodes, not %d: add --nodes",
			o.Replicas, nodes)
	}
	if o.Splits != nil && len(o.Splits) != o.Nodes-1 {
		return fmt.Errorf("--split takes one key fewer than there are nodes: %d for %d nodes, "+
			"not %d", o.Nodes-1, o.Nodes, len(o.Splits))
	}
	return nil
}
