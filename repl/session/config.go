package session

import (
	"cmp"
	"errors"
	"io/fs"

	"conclave/engine/errcode"
	"conclave/engine/protocol/nodename"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/util/osfile/userfile"
)

// Policy decides what follows a failure: an error that no EXPECT matched, or an EXPECT that did not
// hold.
type Policy uint8

// The policies.
const (
	// Prompt is for interactive use: errors are ordinary results, and nothing fails. A sourced file
	// still runs as under Stop.
	Prompt Policy = iota
	// Stop halts the script at its first failure. A file that SAVE has written first runs to its end,
	// as long as it changes nothing outside the process.
	Stop
	// KeepGoing records failures and continues.
	KeepGoing
)

// Config configures new sessions. The zero value is an interactive run on three nodes.
type Config struct {
	// Nodes, Seed and Splits are the defaults for CLUSTER. Their zero values mean 3 nodes, seed 1
	// and an even split.
	Nodes    int
	Seed     uint64
	Splits   []string
	Replicas int // default number of replicas per range; 0 means 1
	// Sites, if not nil, is the default for CLUSTER SITES. It excludes Dir.
	Sites lang.Sites
	// Names has the names of the nodes of that default cluster. It excludes Dir.
	Names nodename.Table

	// Dir, if not "", is the folder that keeps the cluster; see engine.Options. Nodes, Splits and
	// Replicas then default to the folder's. Sessions.End closes it.
	Dir string

	Policy Policy
	// Screen reports that a terminal is available for DASHBOARD. The caller opens the dashboard
	// after the statement returns.
	Screen bool
	// Pause implements PAUSE, and returns once a key is pressed. If it is nil, PAUSE does nothing.
	Pause func()
	// ReadFile reads the files that statements name. The default is ReadScript.
	ReadFile func(path string) ([]byte, error)
	// Lessons holds the scripts of LESSON. It may be nil.
	Lessons fs.FS
	// Sourced, if not nil, is called before each statement of a SOURCE or LESSON, with that
	// statement and the rest of its file.
	Sourced func(rest []lang.Statement, lesson bool)
	// WriteFile writes the files of SAVE and DIAGRAM. The default writes to disk. BACKUP writes a
	// folder, so it works only with the default.
	WriteFile func(path string, text []byte) error
	// BackedUp, if not nil, receives the path of each backup that the default WriteFile makes of a
	// file's old contents. It is for callers that do not show the notes of results, which name it too.
	BackedUp func(backup string)
	// Explore, if not nil, runs the model checker on the script src. It must return early once stop
	// returns true.
	Explore func(st lang.Explore, src []byte, config Config, stop func() bool) Explored
	// Compare, if not nil, implements COMPARE.
	Compare Comparer
	// NewCoordinator, if not nil, enables ENLIST. It is called once the store is open. isEmpty is
	// true if the store is new, so that there is nothing to recover.
	NewCoordinator func(isEmpty bool) Coordinator
	// Progress, if not nil, shows the progress of a long statement. Each line replaces the previous
	// one, and "" erases it.
	Progress func(line string)
	// Trace is the number of events kept for TRACE: 0 means 10,000, and a negative number none.
	Trace int
	// Connect, if not nil, connects to a real database that replaces the simulated cluster.
	Connect func() (Server, error)

	// Tooling is outside the supported API. Leave it zero.
	Tooling ToolingConfig

	practice  *practice   // the latest start or end of an exercise, or nil
	reviewSet SetReviewer // nil except on a server

	// observeRowRead is nil, and defaultFormat is 0, except in the grader (grading.go).
	observeRowRead func(RowRead)
	defaultFormat  saveformat.Number
}

// defaultTopology returns the topology of a CLUSTER without arguments.
func (c *Config) defaultTopology() settings.Topology {
	return settings.Topology{
		Nodes: cmp.Or(c.Nodes, 3), Seed: cmp.Or(c.Seed, 1), Splits: c.Splits, Replicas: c.Replicas,
		Sites: c.Sites, Names: c.Names,
	}
}

// forPlace returns the configuration of the clusters that a statement at the given place creates. The user's
// defaults for CLUSTER do not apply to a lesson or an exercise.
func (c Config) forPlace(at Place) Config {
	if !at.IsLesson || c.isRubric(at) {
		return c
	}
	return c.withoutClusterDefaults()
}

// withoutClusterDefaults returns the configuration without the caller's defaults for CLUSTER.
func (c Config) withoutClusterDefaults() Config {
	c.Nodes = 0
	c.Seed = 0
	c.Splits = nil
	c.Replicas = 0
	c.Sites = nil
	c.Names = ""
	return c
}

// isRubric reports whether a place is in Tooling.RubricFile.
func (c *Config) isRubric(at Place) bool {
	return c.Tooling.RubricFile != "" && at.File == c.Tooling.RubricFile
}

// defaultSettings returns the settings at start-up.
func (c *Config) defaultSettings() settings.Settings {
	initial := settings.Default()
	initial.Trace = max(0, c.Trace)
	return initial
}

// writeFile writes the output file of a statement.
func (c *Config) writeFile(call *stmt.Call, f userfile.File) *Error {
	name := f.Path
	var backup string
	var err error
	if c.WriteFile != nil {
		err = c.WriteFile(name, f.Data)
	} else {
		f.Path = AtHome(name)
		backup, err = userfile.Write(f)
	}
	if backup != "" {
		call.Note(userfile.Notice(backup))
		if c.BackedUp != nil {
			c.BackedUp(backup)
		}
	}
	if err != nil {
		return writeError(name, err)
	}
	return nil
}

// writeError returns the error of a statement that cannot write a file or a folder.
func writeError(name string, cause error) *Error {
	e := errs.New(errcode.IO, "cannot write %s: %s.", name, errs.Reason(cause))
	if errors.Is(cause, userfile.ErrDataFile) {
		return e.Advise("Choose a name outside that folder.")
	}
	return e
}

// forReplay returns the configuration for a replay, which neither pauses nor halts.
func (c *Config) forReplay() Config {
	config := *c
	config.Policy, config.Pause = Prompt, nil
	return config
}
