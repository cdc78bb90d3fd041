// Package version holds the version that the program reports.
package version

// Default is the version of a build that is not a release.
const Default = "0.1"

// Name is the version of this build. GoReleaser has the linker set it to the tag, without the "v".
var Name = Default

// LinkerFlag returns the flag that gives another build the version of this one.
func LinkerFlag() string { return "-X=conclave/util/text/version.Name=" + Name }
