package database

import "conclave/engine"

// diskWatch reports the first I/O error of a data folder, once, and an offset that makes the folder
// grow. The DB's mutex guards it.
type diskWatch struct {
	report     func(message string)
	isReported bool
}

// OnDiskError has report called when the data folder first fails, with the mutex held. Otherwise
// the report of Close names the error. report also gets each Console.TakeGCNotice.
func (db *DB) OnDiskError(report func(message string)) {
	db.lock()
	defer db.unlock()
	if path, _ := db.cluster().Dir(); path != "" {
		db.disk.report = report
	}
}

func (w *diskWatch) check(db *DB) {
	if w.report == nil || w.isReported {
		return
	}
	if notice := db.console.TakeGCNotice(); notice != "" {
		w.report(notice)
	}
	if e, hasFailed := db.cluster().DiskError().(*engine.Error); hasFailed {
		w.isReported = true
		w.report(e.Message)
	}
}

// closingLine returns the line of the final report for the error of closing the folder.
func (w *diskWatch) closingLine(err error) string {
	if w.isReported {
		return ""
	}
	return err.Error() + "\n"
}
