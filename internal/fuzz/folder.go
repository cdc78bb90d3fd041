package fuzz

import (
	"os"
	"path/filepath"

	"conclave/engine"
	"conclave/repl/session"
	"conclave/util/osfile/livecopy"
)

// In a simulation these two SAY lines do what --data and a restart of the process do.
const (
	// folderLine replaces the cluster by a new one in a temporary data folder.
	folderLine = "SAY the cluster is in a data folder"
	// reopenLine opens a copy of that folder, which is what killing the process would leave.
	reopenLine = "SAY a copy of the data folder is opened"
)

const covFolderOpened = "a data folder was recovered in the middle of a run"

// useFolder executes folderLine. The caller must call removeFolder at the end of the run.
func (sim *simulation) useFolder() {
	dir, err := os.MkdirTemp("", "conclave-fuzz-")
	if err == nil {
		config := sim.config
		sim.tempDir, config.Dir = dir, filepath.Join(dir, "data")
		var inFolder *session.Sessions
		if inFolder, err = session.New(config); err == nil {
			sim.sessions = inFolder
			sim.resetCheckers()
		}
	}
	if err != nil {
		sim.fail("data folder", "%v", err)
	}
}

// checkFolder executes reopenLine: the copy must agree with every outcome reported so far.
func (sim *simulation) checkFolder() {
	if sim.tempDir == "" || sim.ledger.heuristicUsed {
		return
	}
	image := filepath.Join(sim.tempDir, "copy")
	defer os.RemoveAll(image)
	var c *engine.Cluster
	err := livecopy.Folder(image, filepath.Join(sim.tempDir, "data"))
	if err == nil {
		c, err = engine.New(engine.Options{Dir: image, KeepVersions: true})
	}
	if err != nil {
		sim.fail("data folder", "%v", err)
		return
	}
	defer c.Close()
	sim.covered[covFolderOpened]++
	sim.ledger.verifyVersions(sim, c.VersionViews(""))
}

func (sim *simulation) removeFolder() {
	if sim.tempDir == "" {
		return
	}
	if !sim.engineFailed {
		_ = sim.sessions.Tooling().CloseDir() // the folder is discarded
	}
	_ = os.RemoveAll(sim.tempDir)
}
