// Package check implements `conclave check`. It reads transaction histories from files and reports
// their isolation anomalies. A file is either in the format of SAVE HISTORY (see package history)
// or a Jepsen history. Jepsen histories in JSON or text are converted to EDN first.
//
//	history.jsonl ──▶ history.Read ──▶ engine.Judge  ──▶ "ok history.jsonl: ...", or the anomalies
//	history.edn   ──▶ jepsen.Read  ──▶ History.Judge ──▶ the same
//
// No cluster is started. The checker and the names of the anomalies are documented in
// engine/internal/check.
package check
