package console

import (
	"strings"
	"testing"

	"conclave/repl/lang"
)

// unavailable lists, by reason, the keywords that the console refuses in at least one form.
var unavailable = map[string]string{
	"the server runs it itself":         "BEGIN LOCK COMMIT ROLLBACK SAVEPOINT RELEASE PREPARE SET RESET BACKUP",
	"it replaces the clients' cluster":  "BACK CLUSTER SPREAD",
	"it controls sessions of a script":  "USE AWAIT KILL LOAD PLAY",
	"it uses files":                     "SOURCE IMPORT SAVE EXPLORE COMPARE",
	"it belongs to scripts or a prompt": "EXPECT SAY PAUSE ASK LESSON EXERCISE SCORE SCHEDULE DASHBOARD QUIT",
	"it needs sagas or services":        "SAGA DO WHEN",
	"it needs external participants":    "ENLIST UNACKNOWLEDGED",
}

func TestEveryStatementIsServedOrExcluded(t *testing.T) {
	isExcluded := map[string]bool{}
	for _, keywords := range unavailable {
		for keyword := range strings.FieldsSeq(keywords) {
			isExcluded[keyword] = true
		}
	}
	for _, row := range lang.Rows() {
		// The server runs SQL itself, and AFTER depends on the statement that it schedules.
		if _, isAfter := row.Stmt.(lang.After); isAfter || row.Group == lang.GroupSQL {
			continue
		}
		if _, err := needsAdmin(row.Stmt, ""); err != nil && !isExcluded[row.Word] {
			t.Errorf("serve refuses %s: allow it in internal/server/console/statement.go, "+
				"or exclude it in this test and in docs/reference/serve.md", row.Word)
		}
	}
}
