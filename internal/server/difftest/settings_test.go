//go:build unix

package difftest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// outputSetting is a setting that changes how values are read or written.
type outputSetting struct{ name, value string }

// This zone has daylight saving time, and an offset that is no whole number of hours.
var otherZone = outputSetting{"TimeZone", "America/St_Johns"}

var outputSettings = []outputSetting{otherZone, {"IntervalStyle", "iso_8601"}, {"extra_float_digits", "3"}}

// in returns a URL whose connections start with the setting, so that RESET keeps it.
func (o outputSetting) in(url string) string { return url + "&" + o.name + "=" + o.value }

// file has the answers of PostgreSQL that the setting changes.
func (o outputSetting) file() string { return "settings/" + o.name + ".answers" }

// scripts returns the recorded scripts. Unless tests run in full, it leaves out those in which the
// setting changes no answer.
func (o outputSetting) scripts(t *testing.T) []script {
	changes := readRecordings(t, o.file())
	return slices.DeleteFunc(recordedScripts(t), func(s script) bool {
		return !testsize.IsFull() && !slices.ContainsFunc(changes, func(c recording) bool { return c.name == s.name })
	})
}

func TestOutputSettingsOfPostgres(t *testing.T) {
	checkRecordings(t, "settings/transfers.answers", recordTransfers(t, startPostgres(t)))
	for _, setting := range outputSettings {
		t.Run(setting.name, func(t *testing.T) {
			url := setting.in(startPostgres(t))
			var changes []recording
			for _, s := range recordedScripts(t) {
				changes = appendChanges(t, changes, s.recorded(t), s.record(t, url, emptyPostgres))
			}
			changes = appendChanges(t, changes, readRecordings(t, "errors/fields.answers")[0], recordErrors(t, url))
			changes = appendChanges(t, changes, readRecordings(t, "settings/transfers.answers")[0], recordTransfers(t, url))
			checkRecordings(t, setting.file(), changes...)
		})
	}
}

func TestRecordedAnswersUnderOutputSettings(t *testing.T) {
	transfers := readRecordings(t, "settings/transfers.answers")[0]
	requireAnswers(t, recordTransfers(t, startConclave(t)), transfers)
	for _, setting := range outputSettings {
		t.Run(setting.name, func(t *testing.T) {
			url := setting.in(startConclave(t))
			changes := readRecordings(t, setting.file())
			for _, s := range setting.scripts(t) {
				s.compare(t, url, s.recorded(t).withChanges(changes))
			}
			requireAnswers(t, recordErrors(t, url), readRecordings(t, "errors/fields.answers")[0].withChanges(changes))
			requireAnswers(t, recordTransfers(t, url), transfers.withChanges(changes))
		})
	}
}

// transferred has a value of each type whose text depends on a setting.
var transferred = []struct{ typeName, text string }{
	{"timestamptz", "2024-07-01 01:02:03.5"},
	{"timestamptz[]", "{2024-01-01}"},
	{"timestamp", "2024-07-01 01:02:03"},
	{"interval", "1 year 2 days -03:04:05.5"},
	{"interval[]", "{1 day}"},
	{"float8", "0.30000000000000004"},
}

// recordTransfers sends values as parameters and with COPY, and fetches them in each format.
func recordTransfers(t *testing.T, url string) recording {
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c := connect(t, url)
	r := recording{name: "transfers"}
	for _, v := range transferred {
		mustRun(t, c, "BEGIN; CREATE TABLE sent (v "+v.typeName+")")
		must(c.ExecParams(t.Context(), "INSERT INTO sent VALUES ($1)", [][]byte{[]byte(v.text)}, nil, nil, nil).Close())
		must(c.CopyFrom(t.Context(), strings.NewReader(v.text+"\n"), "COPY sent FROM STDIN"))
		for code, format := range []string{"text", "binary"} {
			rows := c.ExecParams(t.Context(), "TABLE sent", nil, nil, nil, []int16{int16(code)}).Read()
			must(nil, rows.Err)
			r.add(v.typeName+", SELECT as "+format, fmt.Sprintf("%+q", rows.Rows))
		}
		for _, format := range []string{"text", "csv", "binary"} {
			var data bytes.Buffer
			must(c.CopyTo(t.Context(), &data, "COPY sent TO STDOUT (FORMAT "+format+")"))
			r.add(v.typeName+", COPY as "+format, fmt.Sprintf("%+q", data.Bytes()))
		}
		mustRun(t, c, "ROLLBACK")
	}
	return r
}
