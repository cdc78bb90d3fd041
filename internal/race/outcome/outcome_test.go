package outcome

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestOutputPatterns(t *testing.T) {
	for _, c := range []struct {
		samples         []string
		same, different string
	}{
		{[]string{`{"id":1,"left":4}`, `{"id":1002,"left":4}`}, `{"id":7,"left":4}`, `{"id":7,"left":3}`},
		{[]string{"17\n", "1018\n"}, "2\n", "taken\n"},
		{[]string{"ok in 1.5ms\n5 left", "ok in 2 s\n5 left"}, "ok in 900µs\n5 left", "ok in 1ms\n4 left"},
		{[]string{"start\nretry\nsold", "start\nsold"}, "start\nretry\nretry\nsold", "start\nsold out"},
		{[]string{"   9 | paid", "1010 | paid"}, "  10 | paid", "  10 | open"},
		{[]string{"code x7Kp2Q", "code 9aaB3c"}, "code kQzXwT", "code none"},
	} {
		p := learnPattern(c.samples, 0)
		if !p.matches(c.samples[0], 0) || !p.matches(c.samples[1], 0) || !p.matches(c.same, 0) ||
			p.matches(c.different, 0) {
			t.Errorf("%q: want a match of %q and none of %q", c.samples, c.same, c.different)
		}
	}
}

var (
	orders = &Table{Name: "orders", Key: []int{0}, Columns: []Column{
		{Name: "id", IsSequence: true, IsReferenced: true}, {Name: "paid_at"},
	}}
	lines = &Table{Name: "lines", Columns: []Column{{Name: "order_id", Parent: "orders.id"}, {Name: "item"}}}
)

// changes returns added rows, which are written as 1,a 2,b. A dash is NULL.
func changes(orderRows, lineRows string) Changes {
	parse := func(text string) (rows []Row) {
		for row := range strings.FieldsSeq(strings.ReplaceAll(text, "-", Null)) {
			rows = append(rows, strings.Split(row, ","))
		}
		return rows
	}
	return Changes{{Table: lines, Added: parse(lineRows)}, {Table: orders, Added: parse(orderRows)}}
}

func TestGeneratedValues(t *testing.T) {
	c := NewComparer(State{"orders": {orders, []Row{{"1", Null}}}, "lines": {Table: lines}}, []int{0})
	serial := changes("2,noon 3,noon", "2,tea 3,jam 1,egg")
	c.Learn("A", []Outcome{{Changes: serial}, {Changes: changes("1002,dusk 1003,dusk", "1002,tea 1003,jam 1,egg")}})
	for name, test := range map[string]struct {
		got    Changes
		isSame bool
	}{
		"other IDs and times":          {changes("7,dawn 4,dawn", "7,tea 4,jam 1,egg"), true},
		"both lines in one order":      {changes("2,noon 3,noon", "3,tea 3,jam 1,egg"), false},
		"a line in the existing order": {changes("2,noon 3,noon", "1,tea 3,jam 2,egg"), false},
		"a time that is missing":       {changes("2,- 3,noon", "2,tea 3,jam 1,egg"), false},
		"one more order":               {changes("2,noon 3,noon 4,noon", "2,tea 3,jam 1,egg"), false},
	} {
		if d := c.CompareRows(test.got, serial); (d == nil) != test.isSame {
			t.Errorf("%s: the difference is %v", name, d)
		}
	}
	if got := describe(c.Ignored()); got != "varying[orders.paid_at]sequences[lines.order_id orders.id]" {
		t.Errorf("ignored: %s", got)
	}
}

// The runs are hours apart, so only the distance of a timestamp from its run can be equal.
func TestTimestampsAndJSON(t *testing.T) {
	table := &Table{Name: "t", Key: []int{0}, Columns: []Column{{Name: "id"}, {Name: "value"}}}
	const day = 24 * time.Hour
	for name, format := range map[string]func(at time.Time, run int) string{
		"timestamptz":  func(at time.Time, _ int) string { return at.Format("2006-01-02 15:04:05.999999-07") },
		"whole second": func(at time.Time, _ int) string { return at.Format(time.RFC3339) },
		"milliseconds": func(at time.Time, _ int) string { return fmt.Sprint(at.UnixMilli()) },
		"JSON": func(at time.Time, run int) string {
			return fmt.Sprintf(`{"token": "t%d", "plans": [{"until": %q}]}`, run, at.Format(time.RFC3339Nano))
		},
	} {
		c, runs := NewComparer(State{"t": {Table: table}}, []int{0}), 0
		run := func(distance time.Duration) Changes {
			runs++
			start := time.Date(2026, 5, 1, runs, 0, 0, 7e8, time.UTC)
			computedAt := start.Add(time.Duration(runs%3) * 2 * time.Second)
			changes := Changes{{Table: table, Added: []Row{{"1", format(computedAt.Add(distance), runs)}}}}
			c.Observe(changes, start, start.Add(4*time.Second))
			return changes
		}
		serial := run(60 * day)
		c.Learn("A", []Outcome{{Changes: serial}, {Changes: run(60 * day)}})
		if d := c.CompareRows(run(60*day), serial); d != nil || c.OpaqueWrites(serial)[0].IsTime == (name == "JSON") {
			t.Errorf("%s: equal distances differ in %v", name, d)
		}
		for _, distance := range []time.Duration{0, 30 * day, 60*day + time.Minute} {
			if names := (Difference{Tables: c.CompareRows(run(distance), serial)}).Names(); fmt.Sprint(names) != "[t.value]" {
				t.Errorf("%s: the distance %v differs in %v", name, distance, names)
			}
		}
	}
}

func TestOnlyIdenticalCommandsExchangeAnswers(t *testing.T) {
	won, lost := &Answer{0, "won"}, &Answer{1, "lost"}
	got, want := Outcome{Answers: []*Answer{lost, won}}, Outcome{Answers: []*Answer{won, lost}}
	if NewComparer(nil, []int{0, 0}).Compare(got, want).Size() != 0 ||
		NewComparer(nil, []int{0, 1}).Compare(got, want).Size() != 2 {
		t.Error("the answers are matched wrongly")
	}
}
