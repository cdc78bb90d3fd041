package types

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// randomInstant returns a time in the years 1 to 9999, with any number of fractional digits.
func randomInstant(r *rand.Rand) time.Time {
	t := time.Date(1+r.IntN(9999), 1, 1+r.IntN(365), 0, 0, r.IntN(86_400), r.IntN(1e9), time.UTC)
	return t.Truncate([]time.Duration{time.Microsecond, time.Millisecond, time.Second}[r.IntN(3)])
}

func TestParseISOAgreesWithPattern(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	kinds := []Kind{Date, Timestamp, TimestampTZ}
	for i := range 20_000 {
		v := FromTime(randomInstant(r), kinds[i%len(kinds)])
		text := v.AppendText(nil, nil)
		if got, ok := ParseISO(string(text), v.Type); !ok || got != v {
			t.Fatalf("%s: got %v, %v", text, got, ok)
		}
		const noise = "0123456789 T:.+-x"
		text[r.IntN(len(text))] = noise[r.IntN(len(noise))]
		for _, kind := range append(kinds, Time) {
			if got, ok := ParseISO(string(text), kind); ok {
				want, err := parseTimeByPattern(string(text), Of(kind), time.FixedZone("", 3600))
				if got != want {
					t.Fatalf("%s as %v: got %v, want %v, %v", text, kind, got, want, err)
				}
			}
		}
	}
}

func TestTimestampTextAgreesWithLayout(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, offset := range []int{0, 3600, -12_600, 3208, -17_762} {
		zone := time.FixedZone("", offset)
		for range 1000 {
			at := randomInstant(r).In(zone)
			want := at.Format("2006-01-02 15:04:05.999999-07:00:00")
			want = strings.TrimSuffix(strings.TrimSuffix(want, ":00"), ":00")
			if got := OfTime(at).Text(zone); got != want {
				t.Fatalf("got %s, want %s", got, want)
			}
		}
	}
}
