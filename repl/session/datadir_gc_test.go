package session

import (
	"strings"
	"testing"
)

const (
	resumeCounter = "WHEN s PREFIX o/ RESUME DO INCR m"
	plainCounter  = "WHEN s PREFIX o/ DO INCR m"
	threeChanges  = "PUT o/k 1; PUT o/k 2; DELETE o/k; PUT p 1; PUT p 2; PUT p 3"
)

// putFiller writes about 0.6 MiB.
var putFiller = "PUT filler " + strings.Repeat("x", 600<<10)

// openLargeFolder reopens a folder that has automatic gc, and the offset of resumeCounter.
func openLargeFolder(t *testing.T) *Sessions {
	config := Config{Policy: KeepGoing, Dir: t.TempDir()}
	s, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	exec(t, s, putFiller+"; "+putFiller+"; "+resumeCounter)
	s.End()
	if s, err = New(config); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.End() })
	return s
}

func TestOffsetsHoldAutomaticGC(t *testing.T) {
	for name, c := range map[string]struct {
		before string
		isHeld bool
	}{
		"after a restart":     {"NODES", true},
		"its node is down":    {"KILL n3", true},
		"ended":               {resumeCounter + "; WHEN s OFF", true},
		"ended, node is down": {"DELETE when/s; " + resumeCounter + "; KILL n3; WHEN s OFF", true},
		"failed to resume":    {"KILL n3; " + resumeCounter + " => UNAVAILABLE", true},
		"caught up":           {resumeCounter, false},
		"deleted":             {"DELETE when/s", false},
		"no offset":           {"PUT when/s soon", false},
		"explicit gc":         {"SET gc on", false},
	} {
		t.Run(name, func(t *testing.T) {
			s := openLargeFolder(t)
			checkRule(t, s, nil, c.before+"; "+threeChanges+"; RECOVER ALL")
			if n := len(s.cluster.VersionViews("p")); (n == 3) != c.isHeld {
				t.Errorf("%d of 3 versions are kept", n)
			}
			if c.isHeld {
				checkRule(t, s, nil, resumeCounter+"; GET m => 3")
			}
		})
	}
}

func TestBacklogWithoutResumeHoldsAutomaticGC(t *testing.T) {
	const backlog = "PUT o/k 1; PUT o/k 2; DELETE o/k; "
	for name, c := range map[string]struct {
		before string
		isHeld bool
	}{
		"processed":        {backlog + plainCounter, false},
		"stopped":          {plainCounter + "; KILL s; " + backlog + "NODES", true},
		"offset is down":   {backlog + "KILL n3; " + plainCounter, true},
		"feed was down":    {backlog + "KILL n2; " + plainCounter + "; RECOVER n2", false},
		"overwritten":      {backlog + plainCounter + "; PUT o/new 1", false},
		"deleted":          {backlog + plainCounter + "; DELETE when/s", false},
		"no backlog":       {plainCounter, false},
		"none, found late": {"KILL n2; " + plainCounter + "; RECOVER n2", false},
	} {
		t.Run(name, func(t *testing.T) {
			s := openLargeFolder(t)
			checkRule(t, s, nil, c.before+"; PUT p 1; PUT p 2; PUT p 3; RECOVER ALL")
			if n := len(s.cluster.VersionViews("p")); (n == 3) != c.isHeld {
				t.Errorf("%d of 3 versions are kept", n)
			}
			if c.isHeld {
				checkRule(t, s, nil, "WHEN s OFF; "+resumeCounter+"; GET m => 3")
			}
		})
	}
}

func TestGCNoticeAtClose(t *testing.T) {
	for statements, isDue := range map[string]bool{
		"NODES":                        true,
		"KILL n3":                      true,
		"BEGIN; DELETE when/s":         true,
		resumeCounter + "; KILL s":     true,
		resumeCounter + "; WHEN s OFF": true,

		resumeCounter:                false,
		plainCounter:                 false,
		"PUT o/1 1; " + plainCounter: false,
		"PUT o/1 1; " + plainCounter + "; PUT o/2 1": false,
		"SET latency 5ms; DELETE when/s":             false,
		"SET gc on":                                  false,
		"SET gc off":                                 false,
	} {
		s := openLargeFolder(t)
		exec(t, s, statements)
		notice := s.Tooling().ClosingGCNotice()
		if (notice != "") != isDue || (isDue && !strings.Contains(notice, "MiB: WHEN s ... continues")) {
			t.Errorf("after %s, the notice is %q", statements, notice)
		}
	}
}

func TestGCNoticeRepeatsWhenFolderDoubles(t *testing.T) {
	s := openLargeFolder(t)
	for i, step := range []struct {
		statements string
		isDue      bool
	}{
		{"PUT p 1", false},
		{putFiller, false},
		{putFiller + "; " + putFiller, true},
		{putFiller, false},
		{strings.Repeat(putFiller+"; ", 8) + "DELETE when/s", false},
	} {
		exec(t, s, step.statements)
		notice := s.Tooling().TakeGCNotice()
		if strings.Contains(notice, "DELETE when/s releases it") != step.isDue {
			t.Errorf("after step %d, the notice is %q", i, notice)
		}
	}
}

func TestExplicitGCNamesReleasedOffset(t *testing.T) {
	checkRule(t, openLargeFolder(t), nil, "SET gc on\n+ such as when/s\nSET gc on\n- when/s")
}
