package fuzz

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// compareSavedRuns lets the old program run and save scripts. The new program replays each saved run, and must end
// with the same keys and values.
func compareSavedRuns(t *testing.T) {
	var none corrections
	for _, s := range []*scenario{sqlScenario, sagaScenario, serviceScenario} {
		none.compare(t, s.name, 20, func(t *testing.T, seed uint64) string {
			return diffSavedRun(t, nil, slices.DeleteFunc(s.simulate(seed).lines, unreleased.MatchString))
		})
	}
	none.compare(t, "shop", 400, func(t *testing.T, seed uint64) string {
		r := rand.New(rand.NewPCG(seed, 0))
		file := randomCSV(r, pick(r, csvForms...))
		return diffSavedRun(t, map[string]string{"data.csv": file.text()}, shopScript(r, file))
	})
}

// diffSavedRun describes how the data after a replay differs from the data of the run that was saved.
func diffSavedRun(t *testing.T, files map[string]string, lines []string) string {
	folder := folderWith(t, files)
	want := finalData(t, *oldProgram, folder, append(lines, "saver: SAVE run.kv"))
	// A saved run must not depend on the files that it has imported.
	for name := range files {
		if err := os.Remove(filepath.Join(folder, name)); err != nil {
			t.Fatal(err)
		}
	}
	saved, err := os.ReadFile(filepath.Join(folder, "run.kv"))
	if err != nil {
		t.Fatal(err)
	}
	got := finalData(t, *newProgram, folder, []string{"SOURCE run.kv"})
	if maps.Equal(got, want) {
		return ""
	}
	maps.DeleteFunc(want, func(key, value string) bool {
		replayed, exists := got[key]
		if !exists || replayed != value {
			return false
		}
		delete(got, key)
		return true
	})
	return fmt.Sprintf("these keys differ\n%s: %q\n%s: %q\nThe saved run:\n%s", *oldProgram, want, *newProgram, got, saved)
}

// finalData runs a script, and returns all keys and values after it. The script must leave no key locked.
func finalData(t *testing.T, program, folder string, lines []string) map[string]string {
	output, _ := runProgram(t, program, folder, append(lines, "final: SCAN"), "--json", "--keep-going")
	for line := range bytes.Lines(output) {
		var result struct {
			Session, Status string
			Pairs           [][2]string
		}
		if err := json.Unmarshal(line, &result); err != nil {
			t.Fatalf("%s: %v", program, err)
		}
		if result.Session == "final" && result.Status == "ok" {
			data := map[string]string{}
			for _, pair := range result.Pairs {
				data[pair[0]] = pair[1]
			}
			return data
		}
	}
	t.Fatalf("%s: the final SCAN has failed:\n%s\nThe script:\n%s", program, output, strings.Join(lines, "\n"))
	return nil
}

// shopScript returns a script in which sagas, services, key writes and SQL change the rows of the same tables. The
// scenarios keep those apart, but the rules for a table's keys are where versions differ most.
func shopScript(r *rand.Rand, file *csvFile) []string {
	lines := []string{
		fmt.Sprintf("CREATE TABLE stock (k TEXT PRIMARY KEY, qty INT%s) LAYOUT COLUMNS;",
			pick(r, "", " CHECK (qty >= 0)", " NOT NULL CHECK (qty >= 0)")),
		"INSERT INTO stock VALUES ('pen', 5), ('ink', 1);",
	}
	if r.IntN(2) == 0 {
		lines = append(lines, "WHEN restock PREFIX order/ DO INCR stock/{key}/qty {value}"+pick(r, "", " ELSE INCR skipped"))
	}
	lines = append(lines, "ann: SAGA trip"+pick(r, "", " TIMEOUT 5s"), "ann: DO PUT seat ann UNDO PUT seat free")
	importAt := r.IntN(4)
	for i := range 4 + r.IntN(6) {
		if i == importAt {
			lines = append(lines, file.importLines(r)...)
		}
		lines = append(lines, randomShopLine(r))
	}
	return append(lines,
		"ann: "+pick(r, "SAGA CANCEL", "SAGA END", "GET seat"), "ddl: ROLLBACK", "RECOVER ALL", "ADVANCE 30s")
}

func randomShopLine(r *rand.Rand) string {
	item := pick(r, "pen", "pen", "ink", "cap")
	amount := pick(r, -7, -2, 2, 3)
	return pick(r,
		fmt.Sprintf("ann: DO INCR stock/%[1]s/qty %[2]d UNDO INCR stock/%[1]s/qty %[3]d", item, amount, -amount),
		fmt.Sprintf("ann: DO INCR stock/%[1]s/qty %[2]d UNDO INCR stock/%[1]s/qty %[3]d", item, amount, -amount),
		fmt.Sprintf("bob: PUT order/%s %d", item, amount),
		fmt.Sprintf("bob: INCR stock/%s/qty %d", item, amount),
		fmt.Sprintf("bob: DELETE stock/%s/%s", item, pick(r, "k", "qty")),
		fmt.Sprintf("bob: DELETE FROM stock WHERE k = '%s';", item),
		"bob: UPDATE stock SET qty = 0;",
		pick(r, "ddl: BEGIN; CREATE INDEX ON stock (qty);", "ddl: COMMIT", "ddl: ROLLBACK"),
		pick(r, "KILL n2", "KILL n3", "RECOVER ALL", "ADVANCE 6s"))
}
