package connect

import "testing"

// The RESET of a server returns to the settings and invariants of its start, and must say so.
func TestResetNamesDroppedInvariant(t *testing.T) {
	const declare, dropped = "INVARIANT total SUM KEYS a b = 0", "invariant total is dropped"
	s := startServer(t, serverOptions{})
	terminal := s.terminalAt("admin@"+s.address, "")
	terminal.expect(declare, "total holds")
	terminal.expect("RESET", dropped)
	terminal.expect("PUT a 1", "^ok")

	terminal.expect("DELETE a; "+declare, "total holds")
	sql, notices := s.sql("admin")
	if err := sql.Exec(t.Context(), "CONCLAVE RESET").Close(); err != nil {
		t.Fatal(err)
	}
	if len(notices) != 1 {
		t.Fatalf("%d notices, want 1", len(notices))
	}
	checkMatch(t, "the notice", <-notices, dropped)
}
