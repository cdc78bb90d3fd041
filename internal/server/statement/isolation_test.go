package statement

import "testing"

func TestFindDefaultIsolation(t *testing.T) {
	for text, want := range map[string]string{
		"SELECT 1;\nset default_transaction_isolation = 'serializable'":                        "f:2",
		`SET SESSION "default_transaction_isolation" TO serializable`:                          "f:1",
		"SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE":              "f:1",
		"SELECT pg_catalog.set_config('default_transaction_isolation', 'serializable', false)": "f:1",

		"SET SESSION CHARACTERISTICS AS TRANSACTION READ WRITE":             "",
		"SET TRANSACTION ISOLATION LEVEL SERIALIZABLE":                      "",
		"SELECT set_config('search_path', '', false)":                       "",
		"ALTER DATABASE d SET default_transaction_isolation = serializable": "",
		"-- SET default_transaction_isolation = serializable":               "",
		"COPY t FROM STDIN;\nSET default_transaction_isolation\n\\.":        "",
	} {
		if got := NewScript("f", text).FindDefaultIsolation(); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
