//go:build unix

package race

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
	"conclave/util/text/shellword"
)

func needPsql(t *testing.T) {
	testsize.NeedFull(t)
	bypassPsqlWrapper(t)
	if _, err := exec.LookPath("psql"); err != nil {
		t.Skip("needs psql")
	}
}

// A heartbeat commits after the fault is armed, and before the command does.
func TestFaultsSpareAPoll(t *testing.T) {
	needPsql(t)
	failures := filepath.Join(t.TempDir(), "failures")
	r := race(t, Options{
		App: programs("heartbeat " + shellword.Quote(failures))[0], Ready: programs("await_heartbeat")[0],
		Commands: programs("await_heartbeat; add 1 5; echo ok"), Replay: schedule("A:conflict@1"),
	})
	if fmt.Sprint(r.kinds()) != "[fault]" {
		t.Errorf("the fault has missed the command: %+v", r)
	}
	if text, _ := os.ReadFile(failures); strings.Contains(string(text), "ERROR") {
		t.Errorf("the fault has hit the poll: %s", text)
	}
}

// Each run includes the poll exactly once, so only the watch after the serial runs can find it.
func TestPollIsFoundAlthoughRunsAgree(t *testing.T) {
	needPsql(t)
	r := race(t, Options{
		App: programs("slow_poll 'SELECT max(balance) FROM accounts'")[0], Ready: "true",
		Commands: programs("during_one_poll add 1 5"), Replay: schedule("A"),
	})
	if r.Code != 2 || !strings.Contains(r.Stderr, "polls the table accounts") {
		t.Errorf("want no verdict because of the poll, got %+v", r)
	}
}
