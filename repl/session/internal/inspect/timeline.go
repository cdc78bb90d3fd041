package inspect

import (
	"path/filepath"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/diagram/txns"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/draw/timeline"
	"conclave/util/osfile/userfile"
	"conclave/util/text/phrase"
)

// timelineFormats maps a file extension to its renderer.
var timelineFormats = map[string]func(*timeline.Timeline) string{
	".svg": (*timeline.Timeline).SVG,
	".txt": func(t *timeline.Timeline) string { return t.Text(80) },
}

// Timeline draws overlapping transactions as text, or into a file whose extension selects the
// format.
func (in *Inspector) Timeline(x *stmt.Call, st lang.Timeline) *result.Error {
	render := timelineFormats[strings.ToLower(filepath.Ext(st.File))]
	if st.File != "" && render == nil {
		return errs.New(errcode.IO, "cannot write %s: a timeline must be .txt or .svg.", st.File)
	}
	t, err := in.findTimeline(st)
	if err != nil {
		return err
	}
	if !in.Cluster.HasHistory() {
		x.Note("versions and cycles need SET history on")
	}
	if st.File == "" {
		x.Draw(t.Text(80), timeline.Sentences(t))
		return nil
	}
	if err := in.WriteFile(x, userfile.File{Path: st.File, Data: []byte(render(t))}); err != nil {
		return err
	}
	x.Tell("the timeline is in " + st.File)
	return nil
}

func (in *Inspector) findTimeline(st lang.Timeline) (*timeline.Timeline, *result.Error) {
	run := txns.Read(in.Cluster, in.Cluster.Trace(0), in.Cluster.History(), in.Owner, in.TxnNames)
	if !st.HasTxn {
		if t := run.Latest(); t != nil {
			return t, nil
		}
		return nil, errs.New(errcode.NoTxn, "the trace has the start of no transaction.").
			Advise("BEGIN one; SET trace keeps more events.")
	}
	if _, err := in.StatusOf(uint64(st.Txn)); err != nil {
		return nil, err
	}
	if t := run.Around(uint64(st.Txn)); t != nil {
		return t, nil
	}
	return nil, errs.New(errcode.Limit, "the trace no longer has the start of %s.",
		phrase.Txn(uint64(st.Txn))).Advise("SET trace keeps more events.")
}
