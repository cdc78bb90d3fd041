package pgwire

import (
	"regexp"
	"testing"
)

func TestWhyNamesTheCauseOfARollback(t *testing.T) {
	runScripts(t, map[string]string{
		"fault at the commit": `
			FAULT conflict; BEGIN; ` + charge + `; COMMIT => 40001
			WHY => ~was rolled back, because of the injected FAULT conflict.
			FAULT unknown-aborted; BEGIN; ` + charge + `; COMMIT => 40003
			WHY => ~because of the injected FAULT unknown-aborted.`,
		"fault at a statement": `
			FAULT deadlock; BEGIN; ` + charge + ` => 40P01
			ROLLBACK; WHY => ~because of the injected FAULT deadlock.
			FAULT conflict-statement; ` + charge + ` => 40001
			WHY => ~because of the injected FAULT conflict-statement.`,
		"fault that a savepoint has undone": `
			FAULT deadlock; BEGIN; SAVEPOINT s; ` + charge + ` => 40P01
			ROLLBACK TO s; ROLLBACK; WHY => ~was rolled back, and changed nothing.`,
		"error after an earlier fault": `
			FAULT deadlock; ` + charge + ` => 40P01
			INSERT INTO accounts SELECT * FROM accounts => 23505
			WHY => ~because a statement failed with UNIQUE`,
	})
}

func TestWhyNamesAFaultAfterItsConnectionHasGone(t *testing.T) {
	s := startServer(t, Config{})
	c := s.connect()
	c.script("FAULT disconnect-aborted; BEGIN; " + charge + " => UPDATE 1")
	txn := regexp.MustCompile(`T\d+`).FindString(c.run("WHY"))
	c.wantReplies("EOF", parseUnnamed("COMMIT"), bindUnnamed, runUnnamed, syncMessage)
	s.connect().script("WHY " + txn + " => ~because of the injected FAULT disconnect-aborted.")
}
