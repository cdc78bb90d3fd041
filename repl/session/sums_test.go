package session

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

func TestSumSkipsOnlyRecords(t *testing.T) {
	const (
		total = "MSET bob 5 zoe 5; INVARIANT total SUM = 10; "
		step  = "DO INCR bob -1 & INCR zoe UNDO INCR bob & INCR zoe -1; "
		when  = "WHEN s PREFIX o/ RESUME DO INCR bob & INCR zoe -1; "
	)
	for name, script := range map[string]string{
		"saga":            total + "SAGA s; " + step + "SAGA CANCEL; CHECK => CHECK PASS",
		"expiry":          total + "SAGA s TIMEOUT 1s; " + step + "ADVANCE 2s; GET bob => 5; CHECK => CHECK PASS",
		"archived steps":  total + "SAGA s; " + strings.Repeat(step, 40) + "SAGA END; INVARIANT again SUM = 10",
		"service":         total + when + "PUT o/1 0; GET bob => 6; CHECK => CHECK PASS",
		"user's number":   total + "PUT saga/x 1 => INVARIANT; DELETE saga/x; PUT when/x 1 => INVARIANT",
		"user's text":     "PUT saga/x open; INVARIANT a SUM = 0 => NOT_INTEGER",
		"user's offset":   `PUT when/lunch "1 pm"; INVARIANT a SUM = 0 => NOT_INTEGER`,
		"replaced offset": total + when + "WHEN s OFF; PUT when/s 1 => INVARIANT",
		"written by step": total + "SAGA s; DO PUT when/s 1 => INVARIANT",
		"broken sum":      total + "PUT a 1 => INVARIANT; SAGA s => OK",
		"after RESET":     "INVARIANT none SUM = 0; RESET; SAGA s => OK; PUT a 1 => INVARIANT",
		"after BACK":      total + "GET a; BACK; " + when + "PUT o/1 0; SAGA t => OK; PUT when/x 1 => INVARIANT",
		"after SPREAD":    "MSET ann 5 bob 5; INVARIANT total SUM = 10; SPREAD; " + when + "PUT when/x 1 => INVARIANT",
	} {
		t.Run(name, func(t *testing.T) { checkRule(t, newOnEngine(t, Config{Policy: KeepGoing}), nil, script) })
	}
}

// The expected sum is that of the user's own writes, whatever sagas and services have stored beside them.
func TestSumOfGeneratedRuns(t *testing.T) {
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 0))
		var lines []string
		values := map[string]int{}
		for i := range 12 {
			key, n := []string{"a", "o/1", "saga/own", "when/own"}[r.IntN(4)], r.IntN(9)
			switch r.IntN(4) {
			case 0:
				lines = append(lines, fmt.Sprintf("SAGA s%d; DO PUT %s %d; SAGA END", i, key, n))
				values[key] = n
			case 1:
				lines = append(lines, fmt.Sprintf("WHEN w%d PREFIX o/ RESUME DO PUT seen 0", i))
			default:
				lines = append(lines, fmt.Sprintf("PUT %s %d", key, n))
				values[key] = n
			}
		}
		sum := 0
		for _, n := range values {
			sum += n
		}
		lines = append(lines, fmt.Sprintf("INVARIANT total SUM = %d => OK", sum))
		checkRule(t, newOnEngine(t, Config{Policy: KeepGoing}), nil, strings.Join(lines, "; "))
	}
}

func TestSumSkipsRecordsOfAnEarlierRun(t *testing.T) {
	dir := t.TempDir()
	for _, script := range []string{
		"MSET bob 5 when/own 100; SAGA s; WHEN idle PREFIX x DO PUT a 0; WHEN busy PREFIX o/ DO PUT a 0; PUT o/1 1",
		"INVARIANT total SUM = 106 => OK",
	} {
		s := newOnEngine(t, Config{Policy: KeepGoing, Dir: dir})
		checkRule(t, s, nil, script)
		s.End()
	}
}
