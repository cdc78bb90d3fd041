//go:build unix

package race

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
	"conclave/util/text/shellword"
)

var spellings = flag.String("spellings", "schema+quotes+comments+extended cte+block view+prepare function",
	"the rewritings of TestSpellings; + combines them, and embedded selects that back end")

// The verdict on a program is the same in every spelling of its statements. Unless tests are
// exhaustive, a program gets at most one spelling, which depends on its name.
func TestSpellings(t *testing.T) {
	url := startPostgres(t)
	all := strings.Fields(*spellings)
	for i, c := range slices.Concat(verdicts, examplePrograms(t)) {
		if c.opts.Replay != nil { // a schedule counts the steps of one spelling
			continue
		}
		if !c.isRespelled() && !testsize.IsExhaustive() {
			continue
		}
		mayBeQuick := c.kinds != "" || len(c.opts.Commands) > 2 // one preemption finds most bugs
		if mayBeQuick && c.opts.Preemptions == nil {
			c.opts = quickly(c.opts)
		}
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newSpeller(t, url, fmt.Sprint("program", i), c.opts.Init)
			for _, spelling := range testsize.EveryNth(t, all, len(all)) {
				if c.needsUpstream && strings.Contains(spelling, "embedded") {
					continue
				}
				if i >= len(verdicts) { // the examples read the number of rows that they have changed
					spelling += "+returning"
				}
				t.Run(spelling, func(t *testing.T) {
					if strings.Contains(spelling, "function") && len(s.sent) == 0 {
						race(t, s.respell(t, c.opts, strings.ReplaceAll(spelling, "function", ""))) // to learn which functions it needs
					}
					r := race(t, s.respell(t, c.opts, spelling))
					if strings.Join(r.kinds(), " ") != c.kinds || r.Code != min(len(c.kinds), 1) || !r.Complete {
						t.Errorf("want the kinds %q and a complete search, got %+v", c.kinds, r)
					}
				})
			}
		})
	}
}

// examplePrograms builds examples/races, and returns each of its bugs and fixes.
func examplePrograms(t *testing.T) (all []verdictCase) {
	const dir = "../../examples/races/"
	program := filepath.Join(t.TempDir(), "races")
	if out, err := exec.Command("go", "build", "-o", program, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, e := range []struct{ calls, only, kinds string }{
		{"withdraw 60", "races", "race"},
		{"signup ann@example.com", "races", "race"},
		{"leave alice,leave bob", "races", "race"},
		{"transfer 1 2,transfer 2 1", "races", "error"},
		{"charge order-17", "faults", "fault"},
		{"order 7", "races", "race"},
	} {
		for _, flags := range []string{"", "-fixed "} {
			c := verdictCase{name: "example " + flags + e.calls, kinds: e.kinds, needsUpstream: true}
			c.opts = Options{Only: e.only, Init: []string{"testdata/before-examples.sql", dir + "schema.sql"}}
			if flags != "" {
				c.kinds, c.opts.Init = "", append(c.opts.Init, dir+"unique.sql")
			}
			// Like psql, it then takes its server from PGPORT, and sends simple queries.
			prefix := "DATABASE_URL=default_query_exec_mode=simple_protocol " + shellword.Quote(program) + " " + flags
			for call := range strings.SplitSeq(e.calls, ",") {
				c.opts.Commands = append(c.opts.Commands, prefix+call)
			}
			all = append(all, c)
		}
	}
	return all
}
