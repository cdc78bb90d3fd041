package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"conclave-stores/compare"
	"conclave/repl/course/lesson"
	"conclave/repl/lang"
	"conclave/scripts"
)

// causes classifies and counts the differences in a report, by the causes listed in docs/reference/stores.md.
// A difference after a known cause counts as its consequence; one without a preceding cause fails
// the test.
func causes(
	t *testing.T, name string, r *compare.Report,
) (found []string, numDiffering, unsupported int) {
	diverged := false // an unsupported statement has changed the course of the run
	for i, d := range r.Differences {
		cause := ""
		waitsForUnsupported := strings.HasPrefix(d.Store, "WAITING") && i+1 < len(r.Differences) &&
			r.Differences[i+1].Store == "ERROR UNSUPPORTED"
		switch {
		case d.Store == "ERROR UNSUPPORTED":
			unsupported++
			// A statement that only inspects (lang.Inspects) cannot change the course of the run.
			diverged = diverged || !lang.RowOf(parse(d.Statement)[0].Node).Does.Has(lang.Inspects)
			continue
		case strings.HasSuffix(d.Store, "DEADLOCK"),
			strings.HasSuffix(d.Conclave, "DEADLOCK") && !diverged:
			cause = "victim"
		case strings.HasPrefix(d.Store, "WAITING") && !strings.HasPrefix(d.Conclave, "WAITING"):
			cause = "waits"
		case d.Store == "ERROR CONFLICT" && d.Statement != "COMMIT":
			cause = "early"
		case diverged, waitsForUnsupported:
			cause = "unsupported"
		case found == nil:
			t.Errorf("%s: no known cause: %+v", name, d)
		}
		if numDiffering++; cause != "" && !slices.Contains(found, cause) {
			found = append(found, cause)
		}
	}
	if len(r.Check.Store) > 0 {
		t.Errorf("%s: CHECK finds %v", name, r.Check.Store)
	}
	return found, numDiffering, unsupported
}

func checkGolden(t *testing.T, file, text string) {
	if *update {
		must(t, os.WriteFile(file, []byte(text), 0o666))
	} else if was, _ := os.ReadFile(file); string(was) != text {
		t.Errorf("%s does not match PostgreSQL's results: "+
			"regenerate it with -update and read the diff", file)
	}
}

// checkTable compares rows with the table in testdata/README.md whose first column has the given name.
func checkTable(t *testing.T, column, rows string) {
	const file = "testdata/README.md"
	src, err := os.ReadFile(file)
	must(t, err)
	page := string(src)
	from := strings.Index(page, "\n| "+column+" |")
	from += strings.Index(page[from:], "-|\n") + 2
	end := from + strings.Index(page[from:]+"\n", "\n\n") // the table may end the page
	checkGolden(t, file, page[:from]+rows+page[end:])
}

func TestHermitage(t *testing.T) {
	db, rows := open(t, sharedPostgres(t).newDB().url()), ""
	files, _ := filepath.Glob("testdata/hermitage/*.kv")
	for _, file := range files {
		src, err := os.ReadFile(file)
		must(t, err)
		name := strings.TrimSuffix(file, ".kv")
		rows += "\n| " + filepath.Base(name) + " |"
		var results strings.Builder
		w := tabwriter.NewWriter(&results, 0, 0, 3, ' ', 0)
		for _, level := range levels {
			script := "SET isolation " + level + "\n" + string(src)
			r := compareScript(t, db, "SET mode pessimistic\n"+script)
			fmt.Fprintln(w, "#", level)
			for _, a := range r.All[4:] { // skip the settings and the setup
				fmt.Fprintf(w, "%s: %s\t%s\n", a.Session, a.Statement, a.Store)
			}
			if !slices.Equal(r.Serial.Store, r.Serial.Conclave) {
				t.Errorf("%s, %s: CHECK finds %+v", name, level, r.Serial)
			}
			pessimistic, _, _ := causes(t, name, r)
			optimistic, _, _ := causes(t, name, compareScript(t, db, script))
			rows += " " + cmp.Or(strings.Join(pessimistic, ", "), "same") +
				" / " + cmp.Or(strings.Join(optimistic, ", "), "same")
			if len(r.Serial.Store) > 0 {
				rows += " (" + strings.Join(r.Serial.Store, ", ") + ")"
			}
			rows += " |"
		}
		w.Flush()
		checkGolden(t, name+".txt", results.String())
	}
	checkTable(t, "scenario", rows)
}

func TestHermitageEtcdMatchesEngine(t *testing.T) {
	db := open(t, sharedEtcd(t).newDB().url())
	files, _ := filepath.Glob("testdata/hermitage/*.kv")
	for _, file := range files {
		for _, level := range levels {
			r := compareScript(t, db, "SET isolation "+level+"; SOURCE "+file)
			if r.Statements < 10 || len(r.Differences) > 0 ||
				!slices.Equal(r.Serial.Store, r.Serial.Conclave) {
				t.Errorf("%s, %s:\n%s", file, level, r.Text())
			}
		}
	}
}

func TestLessons(t *testing.T) {
	if !*update {
		t.Skip("only with -update: the deadlock victim depends on timing, and so do the counts")
	}
	sharedPostgres(t).sql(t, "ALTER ROLE ann SET deadlock_timeout = '1s'") // the default
	db, rows := open(t, sharedPostgres(t).newDB().url()), ""
	for _, l := range lesson.Course(scripts.Lessons) {
		var all, counts []string
		unsupported := 0
		for _, level := range levels {
			r := compareScript(t, db, "SET isolation "+level+"; "+string(l.Source))
			found, differ, n := causes(t, l.Name+", "+level, r)
			all, counts, unsupported = append(all, found...), append(counts, fmt.Sprint(differ)), n
		}
		slices.Sort(all)
		rows += fmt.Sprintf("\n| %s | %d | %s | %s |", l.Name, unsupported, strings.Join(counts, " | "),
			strings.Join(slices.Compact(all), ", "))
	}
	checkTable(t, "lesson", rows)
}
