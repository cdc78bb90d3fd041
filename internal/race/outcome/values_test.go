package outcome

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// Each case has the outputs of serial runs, those that are the same, and those that are different.
func TestEdgesOfPatterns(t *testing.T) {
	long := strings.Repeat("x", longTokenLength)
	for _, c := range [][3][]string{
		{{"ab", "cd"}, {"anything", "1"}, {"two words", "ab\n", ""}},
		{{"1", "cd"}, {"anything"}, {"1 1"}},
		{{"1234", "5678"}, {"9"}, {"none"}},
		{{"a12", "b34"}, {"9"}, {"not"}},
		{{"1234", "ab12"}, {"wxyz", "9"}, {"abc", "abcde", long}},
		{{long[1:] + "1", long + "2"}, {long, long + "yy"}, {long[1:]}},
		{{long[2:] + "1", long + "2"}, {long[1:]}, {long}},
		{{"(1)", "(2)"}, {"(33)"}, {"[1)", "(1]", "(1))", "((1)"}},
		{{"a,,1", "a,,2"}, {"a,,3"}, {"a,3", "a, ,3"}},
		{{"a b x c d", "a b y z c d"}, {"a b  1 2 3 c d"}, {"a b c", "a e x c d", "a b x e d", "a b x c e", "a"}},
		{{"a\nb\nc", "a\nb\nx\nb\nc"}, {"a\nb\nc", "a\nb\ny\nc"}, {"a\nb", "a\nc", "a\nb\nd"}},
		{{"a\n1\nb", "a\n2\nx\nb"}, {"a\nb", "a\nnone\nb"}, {"b\nb", "a\na"}},
		{{"", "\n1"}, {"\n\n"}, {"a"}},
	} {
		p := learnPattern(c[0], 0)
		for kind, outputs := range c {
			for _, output := range outputs {
				if p.matches(output, 0) != (kind < 2) {
					t.Errorf("after %q, the match of %q is %t", c[0], output, kind == 2)
				}
			}
		}
	}
}

func TestPatternMatchesItsSamples(t *testing.T) {
	random, parts := rand.New(rand.NewPCG(1, 1)), []string{"a", "b7", "12", " ", "  ", ",", "\n"}
	for range 2000 {
		samples := make([]string, 2+random.IntN(2))
		for i := range samples {
			for range random.IntN(5) {
				samples[i] += parts[random.IntN(len(parts))]
			}
		}
		p := learnPattern(samples, 0)
		for _, sample := range samples {
			if !p.matches(sample, 0) {
				t.Fatalf("the pattern of %q does not match %q", samples, sample)
			}
		}
	}
}

func TestParseTime(t *testing.T) {
	for want, texts := range map[int64][]string{
		1777636800: {
			"2026-05-01 12:00:00", "2026-05-01T12:00:00Z", "2026-05-01 14:00:00+02", "2026-05-01T14:30:00+02:30",
			"2026-05-01 12:00:00 UTC", "2026-05-01 14:00:00 +0200", "Fri, 01 May 2026 12:00:00 UTC",
			"2026-05-01T12:00:00.00000000000000+00:00", "1777636800", "1777636800.25", "1777636800000",
			"1777636800000000", "1777636800000000000",
		},
		1767614400 + 24*3600: {"Tue, 06 Jan 2026 12:00:00 UTC"},
		1e9:                  {"1000000000"},
		4e9 - 1:              {"3999999999"},
		0: {
			"", "2026", "1e9", "0999999999", "4000000000", "17776368000", "4000000000000000000", "2026-05-01",
			"1777636800000000000000", "2026-05-01T12:00:00.000000000000000+00:00", "not a time at all",
		},
	} {
		for _, text := range texts {
			if got, ok := parseTime(text); ok != (want != 0) || ok && got.Unix() != want {
				t.Errorf("%q: got %v, %t", text, got, ok)
			}
		}
	}
}

// Each timestamp is from a run of its own, which lasts for four seconds.
func TestClassesOfTimestamps(t *testing.T) {
	const second, ms, year = time.Second, time.Millisecond, 8766 * time.Hour
	d, start := distances{labels: map[string]string{}}, time.Date(2026, 7, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		sinceStart time.Duration
		want       string
	}{
		{-slack, "now"}, {4*second + slack, "now"},
		{-slack - ms, "now + -3s"}, {4*second + slack + ms, "now + 3s"},
		{62 * second, "now + 1m0s"},
		{66*second + 2*slack, "now + 1m0s"}, {58*second - 2*slack, "now + 1m0s"}, // the intervals touch
		{58*second - 2*slack - ms, "now + 54s"}, {70 * second, "now + 1m8s"},
		{65 * second, "now + 1m0s"}, {67 * second, "now + 1m8s"}, // the nearer of two
		{66 * second, "now + 1m0s"}, // the older of two
		{200*year + 2*second, "now + 1753200h0m0s"}, {-200*year + 2*second, "now + -1753200h0m0s"},
		{201 * year, ""}, {-201 * year, ""},
	} {
		start = start.Add(time.Hour)
		value := start.Add(c.sinceStart).Format(time.RFC3339Nano)
		d.add(value, start, start.Add(4*second))
		d.add(value, start.Add(time.Hour), start.Add(time.Hour)) // it keeps its first class
		if got := strings.TrimPrefix(d.of(value), value); got != c.want {
			t.Errorf("%v after the start: got %q, want %q", c.sinceStart, got, c.want)
		}
	}
	if d.add("0001-01-01", time.Time{}, time.Time{}); len(d.classes) != 7 || d.of("0001-01-01") != "0001-01-01" {
		t.Errorf("got %v", d)
	}
}

// A timestamp that an update only keeps has no distance from the run.
func TestOldTimestampsAreNotClassified(t *testing.T) {
	const old = "2026-04-01T00:00:00Z"
	f := newFixture()
	f.run(`plain -1|{"at":"` + old + `"} +2|` + old)
	if got := f.times.of(old); got != old {
		t.Errorf("got %s", got)
	}
}

func TestMapFields(t *testing.T) {
	for text, want := range map[string]string{
		` {"b": [1, {"c": "<x>"}], "a": null} `: `{"a":null,"b":[1,{"c":".b[].c=<x>"}]}`,
		`[12345678901234567890, 1, true]`:       `["[]=12345678901234567890",1,true]`,
		``:                                      ``, `12`: ``, `"text"`: ``, `{1,2}`: ``, `[1] x`: ``,
	} {
		got, ok := mapFields(text, func(path, value string) string {
			if value == "1" {
				return value
			}
			return fmt.Sprint(path, "=", value)
		})
		if got != want || ok != (want != "") {
			t.Errorf("%s: got %s, %t", text, got, ok)
		}
	}
}

func TestAssignmentsThatMayExtendATime(t *testing.T) {
	for assignment, want := range map[string]bool{
		"t = now()": false, "t = '2026-05-01 12:00:00+00'": false, "t = '2026-05-15 12:00:00+00'::timestamptz": false,
		"t = '2026-05-01 12:00:00.3+00'": true, "t = 1777636800300": true, "t = now() + '1 s'": false,
		"t = '2026-05-01 11:00:00+00'::timestamptz + '1 s'": true,
	} {
		if MayExtendTime(assignment, time.Unix(1777636800, 0)) != want {
			t.Errorf("%s: want %t", assignment, want)
		}
	}
}
