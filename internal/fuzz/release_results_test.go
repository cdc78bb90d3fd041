package fuzz

import (
	"bytes"
	"encoding/json"
	"maps"
	"strings"
	"testing"

	"conclave/repl/lang"
)

// comparedResult is a result of --json without its wording.
type comparedResult struct {
	// line is the last line of the script that had been run.
	line int
	text string
}

// wordedKeys are the keys of a result that hold only sentences or advice.
var wordedKeys = []string{"text", "summary", "steps", "rule", "warnings", "left_out"}

// parseResults reads the output of --json.
func parseResults(output []byte) (results []comparedResult, err error) {
	decoder := json.NewDecoder(bytes.NewReader(output))
	decoder.UseNumber()
	lastLine := 0
	for decoder.More() {
		var result map[string]any
		if err := decoder.Decode(&result); err != nil {
			return nil, err
		}
		if number, hasLine := result["line"].(json.Number); hasLine && result["file"] == "-" {
			line, _ := number.Int64()
			lastLine = max(lastLine, int(line))
		}
		removeWording(result)
		text, err := json.Marshal(result)
		if err != nil {
			return nil, err
		}
		results = append(results, comparedResult{lastLine, string(text)})
	}
	return results, nil
}

// removeWording keeps the data of a result. In the tables that inspect the cluster, it takes a cell
// of several words for a description.
func removeWording(result map[string]any) {
	for _, key := range wordedKeys {
		delete(result, key)
	}
	if failure, hasFailed := result["error"].(map[string]any); hasFailed {
		result["error"] = failure["code"]
	}
	rows, _ := result["rows"].([]any)
	if statement, _ := result["statement"].(string); len(rows) == 0 || isSQL(statement) {
		return
	}
	for _, row := range rows {
		cells, _ := row.(map[string]any)
		maps.DeleteFunc(cells, func(column string, cell any) bool {
			text, _ := cell.(string)
			return column != "key" && column != "value" && strings.Contains(text, " ")
		})
	}
}

func isSQL(statement string) bool {
	stmts, _ := lang.ParseLine(statement+";", 1)
	return len(stmts) > 0 && lang.TreeOf(stmts[0].Node) != nil
}

// difference is the first pair of results in which two runs differ.
type difference struct {
	line      int
	want, got string
}

// compareResults returns the first difference of two runs, or nil. Each run ends with its exit code,
// so a shorter run differs there.
func compareResults(want, got []comparedResult) *difference {
	for i := range min(len(want), len(got)) {
		if want[i].text != got[i].text {
			return &difference{max(want[i].line, got[i].line), want[i].text, got[i].text}
		}
	}
	return nil
}

func TestComparisonIgnoresOnlyWording(t *testing.T) {
	for _, c := range []struct {
		old, new string
		differs  bool
	}{
		{`{"error":{"code":"BUSY","message":"a"}}`, `{"error":{"code":"BUSY","message":"b","fix":"c"}}`, false},
		{`{"error":{"code":"BUSY"}}`, `{"error":{"code":"LOCKED"}}`, true},
		{`{"text":"a"}`, `{"text":"b"}`, false},
		{`{"txn":"T3"}`, `{"txn":"T4"}`, true},
		{`{"time":"1ms"}`, `{"time":"2ms"}`, true},
		{`{"commit_ts":9007199254740992}`, `{"commit_ts":9007199254740993}`, true},
		{`{"statement":"TXNS","rows":[{"a":"b c"}]}`, `{"statement":"TXNS","rows":[{"a":"b d"}]}`, false},
		{`{"statement":"TXNS","rows":[{"a":"b"}]}`, `{"statement":"TXNS","rows":[{"a":"c"}]}`, true},
		{`{"statement":"SELECT a FROM t","rows":[{"a":"b c"}]}`, `{"statement":"SELECT a FROM t","rows":[{"a":"b d"}]}`, true},
	} {
		want, oldErr := parseResults([]byte(c.old))
		got, newErr := parseResults([]byte(c.new))
		if oldErr != nil || newErr != nil {
			t.Fatal(oldErr, newErr)
		}
		if differs := compareResults(want, got) != nil; differs != c.differs {
			t.Errorf("%s and %s: differs is %v", c.old, c.new, differs)
		}
	}
}
