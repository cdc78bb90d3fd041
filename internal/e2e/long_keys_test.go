package e2e

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl"
)

// settingsURL returns a key that differs from the others only beyond its first and last 60 bytes.
func settingsURL(user int) string {
	return fmt.Sprintf("https://example.com/api/v2/regions/eu-west-1/tenants/acme/customers/%05d/"+
		"settings/notifications/channels/email/subscriptions/newsletter/weekly", user)
}

func checkContains(t *testing.T, output string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(output, want) {
			t.Errorf("the output lacks %s:\n%s", want, output)
		}
	}
}

func TestWALHasWholeKeys(t *testing.T) {
	a, b := settingsURL(1), settingsURL(2)
	// The first value looks like the second key once WAL has cut both.
	script := fmt.Sprintf("MSET %s %s %s 2\nDELETE %[1]s\nSPLIT %[3]s\nWAL n1 => detail=\"@4 one phase https://example.com/api… deleted\"\n", a, a, b)
	printed := run(t, repl.Options{}, script)
	checkContains(t, printed.stdout, a+"=https://example.com/api…, "+b+"=2\n", a+" deleted\n", "at "+b+", r4")
	if printed.code != 0 {
		t.Errorf("the value of detail has changed:\n%s%s", printed.stdout, printed.stderr)
	}
	checkContains(t, run(t, repl.Options{JSON: true}, script).stdout,
		`"detail":"@2 one phase https://example.com/api…=https://example.com/api…, https://example.com/api…=2"`,
		fmt.Sprintf(`"writes":[{"key":%q,"value":%[1]q},{"key":%q,"value":"2"}]}`, a, b),
		fmt.Sprintf(`"writes":[{"key":%q,"deleted":true}]}`, a))
}

func TestWALCountsOmittedWrites(t *testing.T) {
	script := "MSET"
	for i := range 70 {
		script += fmt.Sprintf(" a%02d 1", i)
	}
	script += "\nWAL n1\n"
	checkContains(t, run(t, repl.Options{}, script).stdout, "a03=1, … 66 more\n")
	checkContains(t, run(t, repl.Options{JSON: true}, script).stdout, `{"key":"a63","value":"1"}],"more_writes":6}`)
}

func TestSentencesTellKeysApart(t *testing.T) {
	a, b := settingsURL(41), settingsURL(42)
	deadlock := fmt.Sprintf("SET mode locking\nx: BEGIN; PUT %s 1\ny: BEGIN; PUT %s 1\nx: GET %[2]s\n", a, b)
	for script, wants := range map[string][]string{
		deadlock + "WHY x":                                      {"/00042/"},
		deadlock + "y: GET " + a + "\nWHY y":                    {"/00041/"},
		"BEGIN ON n3; GET " + a + "; GET " + b + "\nDIAGRAM T1": {"00041", "00042"},
		"MSET " + a + " 1 " + b + " 2 z 3\nTIMELINE":            {"00041", "00042"},
		fmt.Sprintf("PUT k %s\nCPUT k %s other\n", a, b):        {"/00041/", "/00042/"},
	} {
		wide := run(t, repl.Options{KeepGoing: true}, script)
		checkContains(t, wide.stdout+wide.stderr, wants...)
	}
}
