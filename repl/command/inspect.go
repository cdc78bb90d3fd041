package command

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"

	"conclave/engine"
	"conclave/explain/recordtext"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/result/walrows"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// exitDamaged is the exit code of `conclave inspect` for a damaged folder.
const exitDamaged = 1

// Inspect returns the command `conclave inspect`.
func Inspect() *Command {
	return &Command{
		Name:    "inspect",
		Summary: "print and verify the logs in a --data folder",
		Usage:   []string{"inspect FOLDER"},
		Help: `Prints the ranges of the stopped cluster in FOLDER, and each node's log records
since its last checkpoint. It verifies every checksum, and that the files belong
together. It changes nothing. A torn tail, which a crash can leave and the next
start truncates, is not damage.`,
		Tail: `The exit code is 1 if a file is damaged, and 2 if the folder is in use or holds
no cluster.`,
		Flags: func(o *repl.Options, f *flag.FlagSet) {
			f.BoolVar(&o.JSON, "json", false, "print one JSON object")
		},
		Run: runInspect,
	}
}

func runInspect(o *repl.Options, args []string) int {
	if len(args) != 1 || args[0] == "" {
		return Usage(o, "inspect", "inspect takes one folder")
	}
	dir, err := engine.InspectDir(session.AtHome(args[0]))
	if err != nil && !errors.Is(err, engine.ErrCorrupt) {
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(messageOf(err)))
		return exitUsage
	}
	report := newDirReport(args[0], &dir, err)
	var text []byte
	if o.JSON {
		text, _ = json.Marshal(report) // its types all have an encoding
		text = append(text, '\n')
	} else if err == nil {
		text = report.appendText(nil, repl.NewText(o.LookupEnv))
	}
	code := o.Print(string(text))
	for _, damage := range report.Damage {
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(damage))
		code = max(code, exitDamaged)
	}
	return code
}

// messageOf returns the sentence of an engine's error, without the name of its kind.
func messageOf(err error) string {
	if e, ok := errors.AsType[*engine.Error](err); ok {
		return e.Message
	}
	return err.Error()
}

// dirReport is the output of `conclave inspect`. docs/reference/storage.md lists the JSON keys.
type dirReport struct {
	Dir      string        `json:"dir"`
	OK       bool          `json:"ok"`
	Damage   []string      `json:"damage"`
	Format   int           `json:"format,omitempty"`
	Replicas int           `json:"replicas,omitempty"`
	Ranges   []rangeReport `json:"ranges"`
	Logs     []logReport   `json:"logs"`
}

type rangeReport struct {
	Range string   `json:"range"`
	From  userData `json:"from,omitempty"`
	To    userData `json:"to,omitempty"`
	Node  string   `json:"node"`
}

type logReport struct {
	Node            string         `json:"node"`
	File            string         `json:"file"`
	Bytes           int64          `json:"bytes"`
	CheckpointLSN   uint64         `json:"checkpoint_lsn"`
	CheckpointBytes int64          `json:"checkpoint_bytes"`
	TornTail        string         `json:"torn_tail,omitempty"`
	Damaged         bool           `json:"damaged"`
	Records         []recordReport `json:"records"`
}

type recordReport struct {
	Offset int64    `json:"offset"` // -1 if damage hides it
	LSN    uint64   `json:"lsn"`
	Range  string   `json:"range,omitempty"`
	Type   string   `json:"type"`
	Txn    string   `json:"txn,omitempty"`
	Synced bool     `json:"synced"`
	Forced bool     `json:"forced"`
	Detail userData `json:"detail,omitempty"`

	Writes     json.RawMessage `json:"writes,omitempty"`
	MoreWrites int             `json:"more_writes,omitempty"` // the number that Writes omits

	printedDetail string // Detail with whole keys
}

func newRecordReport(rec *engine.RecordView, offset int64) recordReport {
	r := recordReport{
		Offset: offset, LSN: rec.LSN, Range: rec.Range, Type: rec.Type, Txn: phrase.Txn(rec.Txn),
		Synced: rec.Synced, Forced: rec.Forced, Detail: userData(rec.Detail),
		MoreWrites:    walrows.NumOmitted(&rec.Payload),
		printedDetail: recordtext.WithWholeKeys(rec.Detail, &rec.Payload),
	}
	if rec.Payload.NumWrites > 0 {
		r.Writes = walrows.AppendWrites(nil, &rec.Payload)
	}
	return r
}

// userData is a string that may contain any byte. It is encoded like the keys and values in the
// results of --json.
type userData string

func (d userData) MarshalJSON() ([]byte, error) {
	return lang.AppendJSON(nil, string(d), true), nil
}

// newDirReport converts the results of engine.InspectDir. manifestErr is its error, or nil.
func newDirReport(path string, dir *engine.DirView, manifestErr error) *dirReport {
	r := &dirReport{
		Dir: path, Format: dir.Format, Replicas: dir.Replicas,
		Damage: []string{}, Ranges: []rangeReport{}, Logs: []logReport{},
	}
	if manifestErr != nil {
		r.Damage = append(r.Damage, messageOf(manifestErr))
	}
	for _, v := range dir.Ranges {
		r.Ranges = append(r.Ranges, rangeReport{v.Range, userData(v.From), userData(v.To), v.Node})
	}
	for _, v := range dir.Logs {
		log := logReport{
			Node: v.Node, File: v.File, Bytes: v.Bytes, TornTail: v.TornTail, Damaged: v.Damage != nil,
			CheckpointLSN: v.CheckpointLSN, CheckpointBytes: v.CheckpointBytes, Records: []recordReport{},
		}
		for i := range v.Records {
			log.Records = append(log.Records, newRecordReport(&v.Records[i], v.Offsets[i]))
		}
		r.Logs = append(r.Logs, log)
		if log.Damaged {
			r.Damage = append(r.Damage, messageOf(v.Damage))
		}
	}
	r.OK = len(r.Damage) == 0
	return r
}

func (r *dirReport) appendText(b []byte, printer *repl.Text) []byte {
	b = fmt.Appendf(b, "%s: format %d, %s, %s of each range\n\n", lang.Escape(r.Dir), r.Format,
		phrase.Count(len(r.Logs), "node"), phrase.Count(r.Replicas, "replica"))
	ranges := result.NewTable("range", "from:d", "to:d", "node")
	for _, v := range r.Ranges {
		ranges.Add(v.Range, orAbsent(string(v.From)), orAbsent(string(v.To)), v.Node)
	}
	b = appendTable(b, printer, ranges)
	for i := range r.Logs {
		b = r.Logs[i].appendText(append(b, '\n'), printer)
	}
	var damaged []string
	for _, log := range r.Logs {
		if log.Damaged {
			damaged = append(damaged, log.Node)
		}
	}
	if len(damaged) == 0 {
		return append(b, "\nok: no damage found\n"...)
	}
	return fmt.Appendf(b, "\ndamaged: the files of %s\n", phrase.And(damaged))
}

func (log *logReport) appendText(b []byte, printer *repl.Text) []byte {
	if log.Damaged && log.Bytes == 0 {
		return fmt.Appendf(b, "%s: the files cannot be read\n", log.Node)
	}
	b = fmt.Appendf(b, "%s: a checkpoint of %s up to LSN %d, and a log of %s with %s\n", log.Node,
		phrase.Count(log.CheckpointBytes, "byte"), log.CheckpointLSN, phrase.Count(log.Bytes, "byte"),
		phrase.Count(len(log.Records), "record"))
	records := result.NewTable("offset:n", "lsn:n", "range", "type", "txn", "synced:b", "forced:b",
		"detail")
	for _, v := range log.Records {
		var offset any
		if v.Offset >= 0 {
			offset = v.Offset
		}
		records.Add(offset, v.LSN, orAbsent(v.Range), v.Type, orAbsent(v.Txn), v.Synced, v.Forced,
			orAbsent(v.printedDetail))
	}
	if len(log.Records) > 0 {
		b = appendTable(b, printer, records)
	}
	if log.TornTail != "" {
		b = append(append(b, lang.Escape(log.TornTail)...), '\n')
	}
	return b
}

// orAbsent returns the cell for a string: an absent one if it is empty.
func orAbsent(s string) any {
	if s == "" {
		return nil
	}
	return s
}

// appendTable appends a table as the prompt prints it.
func appendTable(b []byte, printer *repl.Text, t *result.Table) []byte {
	return printer.Append(b, &session.Result{Stmt: lang.Wal{}, Status: session.OK, Rows: t})
}
