package lang

import "testing"

func TestSavedRefusalOfFirstStatement(t *testing.T) {
	const header = "# A saved conclave run: each statement with its result.\n"
	for script, want := range map[string]Refusal{
		"SELECT 1 => ERROR SYNTAX":                    {Code: "SYNTAX"},
		"SELECT 1 => WAITING":                         {IsAfterWait: true},
		"SELECT 1 => WAITING\nb: EXPECT ERROR SYNTAX": {IsAfterWait: true},
		"SELECT 1 => WAITING\nEXPECT ERROR SYNTAX":    {Code: "SYNTAX", IsAfterWait: true},
		"SELECT 1 => WAITING\nEXPECT 1":               {},
		"SELECT 1 => 1\nEXPECT ERROR SYNTAX":          {},
		"GET a => WAITING\nEXPECT ERROR UNSUPPORTED":  {},
	} {
		stmts, errs := ParseFile("-", []byte(header+script))
		if got := RefusalOf(stmts[0]); len(errs) > 0 || got != want {
			t.Errorf("%s: got %+v, want %+v; %v", script, got, want, errs)
		}
	}
	if stmts, _ := ParseFile("-", []byte("GET a\n"+header+"GET b")); stmts[1].IsSaved {
		t.Error("a header after the first statement marks the script as saved")
	}
}
