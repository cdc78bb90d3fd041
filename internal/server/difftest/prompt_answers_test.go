//go:build unix

package difftest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// The prompt must give PostgreSQL's recorded answers, apart from those in testdata/prompt. The flag
// -update rewrites these files. Each line that it adds is a new difference from PostgreSQL, so review it.

// recordedAnswer matches the columns, the rows and the tag of an answer.
var recordedAnswer = regexp.MustCompile(`^\[(?:"(?:[^"\\]|\\.)*" ?)*\] (\[.*\]) ([A-Z0-9 ]*)$`)

// asStatuses returns the recording of a script with its answers in the format of statusOf.
func (r recording) asStatuses() recording {
	r.steps = slices.Clone(r.steps)
	for i, step := range r.steps {
		parts := recordedAnswer.FindStringSubmatch(step.answer)
		if parts == nil {
			continue
		}
		rows, tag := parts[1], parts[2]
		switch tag {
		case "ROLLBACK":
			r.steps[i].answer = "rolled back"
		case "SHOW":
			r.steps[i].answer = rows + " 1"
		default:
			r.steps[i].answer = fmt.Sprint(rows, " ", pgconn.NewCommandTag(tag).RowsAffected())
		}
	}
	return r
}

// sqlState matches the status after an error that has a SQLSTATE.
var sqlState = regexp.MustCompile(`^error \d`)

// unboundedRecursions identifies the statements that are left out, because a script would take seconds
// to reach its limit of rows.
var unboundedRecursions = []string{"SELECT i * 2 % 11 FROM n", "SELECT (s || 'a')::varchar(9) FROM r"}

// record runs a script. An error without a SQLSTATE counts as any error that want has in its place.
func (p *prompt) record(s script, want recording) recording {
	r := recording{name: s.name}
	for i, text := range s.statements {
		wanted := want.answer(p.t, i, text)
		if slices.ContainsFunc(unboundedRecursions, func(part string) bool { return strings.Contains(text, part) }) {
			r.add(text, wanted)
			continue
		}
		got := p.run(0, text)
		if strings.HasPrefix(got, "error") && strings.HasPrefix(wanted, "error") && !sqlState.MatchString(got) {
			got = wanted
		}
		r.add(text, got)
	}
	return r
}

func TestRecordedAnswersAtPrompt(t *testing.T) {
	// The file of conclave's dialect has only what differs from the postgres dialect.
	var ofPostgres, ofConclave []recording
	for _, s := range recordedScripts(t) {
		want := s.recorded(t).asStatuses()
		got := newPrompt(t, "postgres").record(s, want)
		ofPostgres = appendChanges(t, ofPostgres, want, got)
		ofConclave = appendChanges(t, ofConclave, got, newPrompt(t, "conclave").record(s, got))
	}
	checkRecordings(t, "prompt/postgres.answers", ofPostgres...)
	checkRecordings(t, "prompt/conclave.answers", ofConclave...)
}

// TimeZone is the only output setting of a script that changes results.
func TestRecordedAnswersAtPromptInOtherZone(t *testing.T) {
	ofZone := readRecordings(t, otherZone.file())
	ofPrompt := readRecordings(t, "prompt/postgres.answers")
	setZone := "SET TIME ZONE '" + otherZone.value + "'"
	var changes []recording
	for _, s := range otherZone.scripts(t) {
		want := s.recorded(t).withChanges(ofZone).asStatuses().withChanges(ofPrompt)
		p := newPrompt(t, "postgres")
		p.mustRun(setZone)
		changes = appendChanges(t, changes, want, p.record(s, want))
	}
	checkRecordings(t, "prompt/zone.answers", changes...)
}

func TestRecordedSchedulesAtPrompt(t *testing.T) {
	files := readSchedules(t)
	var changes []recording
	for _, file := range slices.Sorted(maps.Keys(files)) {
		want := readRecordings(t, file)
		for i, sc := range files[file] {
			p := newPrompt(t, "postgres")
			for _, text := range sc.setup {
				p.mustRun(text)
			}
			got := recording{name: strings.TrimSuffix(file, ".answers") + ": " + sc.name}
			for _, step := range sc.steps {
				got.add(step, p.playStep(step))
			}
			changes = appendChanges(t, changes, want[i], got)
		}
	}
	checkRecordings(t, "prompt/schedules.answers", changes...)
}
