//go:build linux

package tui

import (
	"fmt"
	"strings"
	"testing"
)

// BenchmarkLongKeys is BenchmarkView for three cards that are full of URLs and JSON.
func BenchmarkLongKeys(b *testing.B) {
	var lines strings.Builder
	for i := range 300 {
		fmt.Fprintf(&lines, `PUT %s://example.com/api/v2/customers/eu-west-1/%05d/settings/email '{"name":"Ann","visits":%d}'`+"\n",
			[]string{"https", "mqtt", "wss"}[i%3], i, i)
	}
	s := newHarness(b, "", 200, 60)
	s.m.driver.Enter(parseScript(b, lines.String()).Statements())
	s.m.driver.Enter(parseScript(b, "PUT bob 1\n").Statements())
	benchmarkFrames(b, s)
}
