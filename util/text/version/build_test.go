package version

import (
	"runtime/debug"
	"testing"
)

func TestDescribeCommit(t *testing.T) {
	inClone := func(modified string) []debug.BuildSetting {
		return []debug.BuildSetting{
			{Key: "vcs.modified", Value: modified},
			{Key: "vcs.revision", Value: "c9e38747"},
			{Key: "vcs.time", Value: "2027-01-01T10:00:00Z"},
		}
	}
	for want, settings := range map[string][]debug.BuildSetting{
		"commit    unknown\ndate      unknown\n":                                         {{Key: "GOOS", Value: "linux"}},
		"commit    c9e38747\ndate      2027-01-01T10:00:00Z\n":                           inClone("false"),
		"commit    c9e38747, with uncommitted changes\ndate      2027-01-01T10:00:00Z\n": inClone("true"),
	} {
		if got := describeCommit(settings); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
