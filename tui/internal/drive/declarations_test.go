package drive

import (
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// A lesson runs on its own cluster, and its settings end at a typed RESET, also after going back.
func TestLessonSettingsEndAtReset(t *testing.T) {
	for _, name := range []string{"in-doubt", "no-protocol", "routes", "without"} {
		t.Run(name, func(t *testing.T) {
			sess, err := session.New(session.Config{Replicas: 3})
			if err != nil {
				t.Fatal(err)
			}
			d := New(sess, nil)
			enter := func(line string) {
				stmts, _ := lang.ParseLine(line, 1)
				d.Enter(stmts)
			}
			enter("SET sync 2ms")
			script, _ := loadScript(t, "../../../scripts/"+name+".kv")
			d.Load(script)
			for !d.Ended() && d.Failed() == nil {
				d.Next()
			}
			if failure := d.Failed(); failure != nil {
				t.Fatal(failure.Message)
			}
			enter("RESET; BACK; RESET")
			own := map[string]string{"sync": "2ms", "protocol": "two-phase", "latency": "0s", "without": "nothing"}
			for setting, want := range own {
				if got := sess.Setting(setting); got != want {
					t.Errorf("%s is %s, want %s", setting, got, want)
				}
			}
		})
	}
}

func TestLessonNamesTheInvariantThatItSetsAside(t *testing.T) {
	sess, err := session.New(session.Config{})
	if err != nil {
		t.Fatal(err)
	}
	d := New(sess, nil)
	stmts, _ := lang.ParseLine("INVARIANT m SUM = 0", 1)
	d.Enter(stmts)
	script, _ := loadScript(t, "../../../scripts/in-doubt.kv")
	d.Load(script)
	if got, want := d.action.notice, "your invariant m is set aside, and not checked until your next RESET"; got != want {
		t.Errorf("the notice is %q, want %q", got, want)
	}
}
