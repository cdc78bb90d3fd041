package drive

import (
	"conclave/repl/load"
	"conclave/tui/scene"
)

// Glimpse returns the scene during a LOAD whose progress is r.
func (d *Driver) Glimpse(limits Room, r *load.Report) *scene.Scene {
	d.chart = r.SoFar()
	clear(d.cache.downCards)
	d.cache.isLoadRunning = true
	s := d.Scene(limits)
	d.cache.isLoadRunning = false
	s.Step.Tables, s.Step.Marks = nil, nil
	return s
}

// CloseChart removes a result table from later scenes, or else the LOAD chart.
func (d *Driver) CloseChart() {
	if d.tables == nil {
		d.chart = nil
	}
	d.tables, d.marks = nil, nil
}

// Changed records that the user intervened during a LOAD, so the script's expectations may fail.
func (d *Driver) Changed() { d.intervened = true }

// Stopped reports whether the current action was interrupted. It may be called from any goroutine.
func (d *Driver) Stopped() bool { return d.stopped.Load() }
