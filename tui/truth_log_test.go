package tui

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
)

// This file compares the log on a card with the rows of WAL.

// checkLog checks that the card has records of the log, in the log's order.
func (k *cardCheck) checkLog() {
	log, _ := k.c.Records(k.node, 0)
	log = slices.DeleteFunc(log, func(r engine.RecordView) bool {
		return r.Type == view.RecordDamaged
	})
	shown := k.find("WAL", recordRow)
	k.hidden["record"] = len(log) - len(shown)
	// A card that omits older records has the end of the log.
	if strings.Contains(k.border, "older") {
		log = log[max(len(log)-len(shown), 0):]
	}
	rows := k.parts["WAL"]
	for y, row := range rows {
		if !recordRow.MatchString(row) {
			continue
		}
		for y++; y < len(rows) && !strings.ContainsAny(rows[y], "●·○✗"); y++ {
			row += " " + rows[y]
		}
		m := recordRow.FindStringSubmatch(row)
		i := slices.IndexFunc(log, func(r engine.RecordView) bool {
			isType := strings.Replace(m[3], "PREWRITE", "PREPARED", 1) == r.Type ||
				((m[3] == "ENTRY" || m[3] == "overwritten") && r.Uncommitted)
			isMarked := r.Synced == (m[2] != "○") &&
				(!r.Synced || r.Forced != (m[2] == "·" || strings.HasSuffix(row, "unforced")))
			isOfTxn := m[4] == "" || k.idOf(m[4]) == r.Txn
			return (m[1] == "" || m[1] == fmt.Sprint(r.LSN)) && isType && isOfTxn && isMarked
		})
		if i < 0 {
			k.failf("WAL does not have %q here", row)
		}
		log = log[i+1:]
	}
	// Equal records may make the match too early, but never too late.
	if m := newerRecords.FindStringSubmatch(k.border); m != nil && number(m[1]) > len(log) {
		k.failf("WAL has %d newer records", len(log))
	}
}

func isOutcomeType(recordType string) bool {
	return slices.Contains([]string{
		view.RecordCommit, view.RecordAbort, view.RecordCommitted, view.RecordAborted,
	}, recordType)
}

// checkOutcomes checks that the card shows no record of a transaction without its logged outcome.
func (k *cardCheck) checkOutcomes() {
	log, _ := k.c.Records(k.node, 0)
	shown := k.find("WAL", recordRow)
	for _, m := range shown {
		// A narrow card may have the transaction's name on the next row.
		isShown := slices.ContainsFunc(shown, func(other []string) bool {
			return isOutcomeType(other[3]) && (other[4] == m[4] || other[4] == "")
		})
		isLogged := slices.ContainsFunc(log, func(r engine.RecordView) bool {
			return isOutcomeType(r.Type) && !r.Uncommitted && r.Txn == k.idOf(m[4])
		})
		if m[4] != "" && isLogged && !isShown {
			k.failf("%q lacks its outcome", m[0])
		}
	}
}
