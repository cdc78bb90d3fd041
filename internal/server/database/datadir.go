package database

import (
	"errors"
	"path/filepath"
	"time"

	"conclave/engine"
	"conclave/sql/sqlerr"
)

// With a data folder (--data), a statement that needs a sync blocks like one that waits for a lock:
// without the mutex. The statements that arrive meanwhile share the next sync (group commit).

// Recovered returns a sentence about the data that Open found in the folder, or "". If there is
// one, Config.Init has not run.
func (db *DB) Recovered() string {
	db.mu.Lock()
	defer db.mu.Unlock()
	return db.console.Recovered()
}

// startSyncs moves the syncs of a data folder, if there is one, to the background. A goroutine runs
// the events that follow from each, until the cluster is closed.
func (db *DB) startSyncs() {
	synced := db.cluster().Tooling().SyncInBackground()
	if synced == nil {
		return
	}
	db.sequences = reservations{db.cluster(), map[string]*reservation{}}
	go func() {
		for range synced {
			db.lock()
			if !db.isClosed() {
				db.console.Settle()
			}
			db.unlock()
		}
	}()
}

// adoptPrepared lists the prepared transactions of an earlier run. The folder does not record who
// prepared them, or when.
func (db *DB) adoptPrepared() {
	if db.console.Recovered() == "" {
		return
	}
	for _, p := range db.cluster().Prepared() {
		db.prepared[p.Name] = preparedBy{at: time.Now()}
	}
}

// checkReset returns an error if RESET would discard a data folder.
func (db *DB) checkReset() *sqlerr.Error {
	db.mu.Lock()
	defer db.mu.Unlock()
	if !db.console.IsDurable() {
		return nil
	}
	return sqlerr.New(sqlerr.FeatureNotSupported, "RESET would discard the server's data folder").
		Advise("It works without --data.")
}

// backup writes a new data folder inside Config.Backups, and returns its name. The client has no
// influence on the path. Other statements wait only while the cluster copies its files in memory.
func (db *DB) backup() (name string, _ *sqlerr.Error) {
	if db.config.Backups == "" {
		return "", sqlerr.New(sqlerr.InsufficientPrivilege, "the server has no folder for backups").
			Advise("Start it with --backups DIR.")
	}
	db.backingUp.Lock()
	defer db.backingUp.Unlock()
	db.mu.Lock()
	cluster := db.cluster()
	db.mu.Unlock()
	name = time.Now().UTC().Format("20060102T150405.000000Z")
	folder := filepath.Join(db.config.Backups, name)
	err := cluster.Backup(folder)
	if err == nil {
		err = db.aliases.copyTo(folder)
	}
	switch {
	case errors.Is(err, engine.ErrUnsupported):
		return "", sqlerr.New(sqlerr.FeatureNotSupported, "%v", err)
	case err != nil:
		return "", sqlerr.New(sqlerr.IOError, "BACKUP failed: %v", err)
	}
	return name, nil
}
