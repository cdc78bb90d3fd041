package version

import (
	"runtime"
	"runtime/debug"
)

// Verbose returns the lines that identify this build: the version, the commit and its date, the Go
// version and the platform.
func Verbose() string {
	var settings []debug.BuildSetting
	if info, ok := debug.ReadBuildInfo(); ok {
		settings = info.Settings
	}
	return "conclave " + Name + "\n" +
		describeCommit(settings) +
		"go        " + runtime.Version() + "\n" +
		"platform  " + runtime.GOOS + "/" + runtime.GOARCH + "\n"
}

// describeCommit returns a line each for the commit and its date. Go records them only if it builds in
// a clone, and by default not for go run.
func describeCommit(settings []debug.BuildSetting) string {
	commit, date := "unknown", "unknown"
	isModified := false
	for _, setting := range settings {
		switch setting.Key {
		case "vcs.revision":
			commit = setting.Value
		case "vcs.time":
			date = setting.Value
		case "vcs.modified":
			isModified = setting.Value == "true"
		}
	}
	if isModified {
		commit += ", with uncommitted changes"
	}
	return "commit    " + commit + "\n" +
		"date      " + date + "\n"
}
