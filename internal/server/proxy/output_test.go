package proxy

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/fault"
	"conclave/internal/server/frame"
)

// Each letter of a case is a message of that type. + is a row that fills the buffer but for five bytes, r
// removes the latest result, and t its tag. The result has what is sent at once, and then on release.
func TestHeldOutput(t *testing.T) {
	for messages, want := range map[string]string{
		"TDC": "|TDC", "TDCr": "|T", "TDCt": "|TD", "TDCDCr": "|TDC", "TDsDCr": "|TDs", "DDsr": "|", "DCTr": "|DCT",
		"DSCr": "|S", "DCS1": "|DC1S", "DCt1": "|D1",
		"DCSE": "DCSE|", "DN": "DN|", "DA": "DA|", "CZ": "CZ|", "1G": "1G|", "1W": "1W|", "SNS": "SN|S",
		"+D": "|DD", "+DD": "DDD|", "1+D": "1DD|", "+DCr": "|", "+DCC": "DDC|C", "+CC": "|DCC",
	} {
		var sent []byte
		c := newConn(nil, newMemorySocket(func(p []byte) { sent = append(sent, p...) }))
		c.hold()
		for _, kind := range []byte(messages) {
			switch kind {
			case 'r':
				c.takeResult()
			case 't':
				c.takeTag()
			case '+':
				c.answer(frame.Encode(&pgproto3.DataRow{Values: [][]byte{make([]byte, maxHeld-16)}}))
			default:
				c.answer([]byte{kind, 0, 0, 0, 4})
			}
		}
		_ = c.flushOutput()
		sent = append(sent, '|', 0, 0, 0, 4)
		c.release(true)
		got := ""
		forEachMessage(t, sent, func(m frame.Message) { got += string(m.Type()) })
		if got != want || c.out.isHolding {
			t.Errorf("%s: got %s, want %s", messages, got, want)
		}
	}
}

// A queue that is never empty keeps its order, and does not grow.
func TestQueueReusesItsMemory(t *testing.T) {
	var q queue
	random, pushed, popped := rand.New(rand.NewPCG(1, 1)), 0, 0
	for range 5000 {
		if n := pushed - popped; n < 2 || n < 20 && random.IntN(2) == 0 {
			pushed++
			q.push(request{shift: pushed})
		} else if popped++; q.first().shift != popped {
			t.Fatalf("got request %d, want %d", q.first().shift, popped)
		} else {
			q.pop()
		}
		all := q.requests[:cap(q.requests)]
		kept := slices.DeleteFunc(slices.Clone(all), func(r request) bool { return r.shift == 0 })
		if len(all) > 100 || len(kept) != pushed-popped {
			t.Fatalf("%d requests are queued, but %d of %d slots are in use", pushed-popped, len(kept), len(all))
		}
	}
}

func TestIntegersOfReturnedRows(t *testing.T) {
	c := newConn(nil, newMemorySocket(nil))
	keep := func(fields ...string) {
		c.keepReturned(frame.Encode(&pgproto3.DataRow{Values: bytes.Fields([]byte(strings.Join(fields, " ")))}))
	}
	keep()
	c.keepReturned([]byte{'D', 0, 0, 0, 7, 0, 1, 0})
	keep("-12", "\x01\x02", "\x00\x00\x01\x00", "\x00\x00\x00\x00\x00\x00\x00\x07", "abc", "x", "abcde", "7")
	if got := fmt.Sprint(c.returned); got != "[[-12 258 256 7 NULL NULL NULL 7]]" {
		t.Errorf("got %s", got)
	}
	for range fault.MaxSerials {
		keep("1")
	}
	if len(c.returned) != fault.MaxSerials/8 {
		t.Errorf("%d rows are kept", len(c.returned))
	}
	oids := []byte{0, 2, 0, 0, 0, 1, 0, 0, 0, 2}
	if got := fmt.Sprint(decodeOIDs(oids), decodeOIDs(oids[:5])); got != "[1 2] []" {
		t.Errorf("got the types %s", got)
	}
}
