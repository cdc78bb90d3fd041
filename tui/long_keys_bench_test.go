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

// BenchmarkScanOfSimilarKeys plays a SCAN that locks 3,000 similar keys, and a write that waits for it.
func BenchmarkScanOfSimilarKeys(b *testing.B) {
	const numKeys = 3000
	keyOf := func(i int) string {
		return fmt.Sprintf("tenant:acme-corporation:region:%d:shard:%d:bucket:%d:slot:%d:profile:settings",
			1+i/512, 1+i/64%8, 1+i/8%8, 1+i%8)
	}
	var puts []string
	for i := range numKeys {
		puts = append(puts, "PUT "+keyOf(i)+" 1")
	}
	for b.Loop() {
		s := newHarness(b, "", 120, 40).enterAtOnce(puts...)
		start := processTime()
		s.enter("a: BEGIN; SCAN FOR UPDATE").screen()
		s.enter("b: PUT " + keyOf(77) + " 2").screen()
		b.ReportMetric(milliseconds(processTime()-start), "cpu-ms")
	}
}
