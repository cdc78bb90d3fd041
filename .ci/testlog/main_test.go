package main

import (
	"strings"
	"testing"
)

const run = `{"Action":"output","Package":"p","Test":"TestA","Output":"quiet\n"}
{"Action":"pass","Package":"p","Test":"TestA"}
{"Action":"output","Package":"p","Test":"TestB","Output":"no tmux\n"}
{"Action":"skip","Package":"p","Test":"TestB"}
{"Action":"output","Package":"p","Test":"TestC","Output":"got 1, want 2\n"}
{"Action":"fail","Package":"p","Test":"TestC"}
{"Action":"output","Package":"p","Test":"TestD","Output":"timed out\n"}
{"Action":"output","Package":"p","Output":"FAIL p\n"}
{"Action":"fail","Package":"p"}
not JSON
`

func TestPrintResults(t *testing.T) {
	var out strings.Builder
	printResults(&out, events(strings.NewReader(run)))
	if want := "no tmux\ngot 1, want 2\nFAIL p\ntimed out\nnot JSON\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}

func TestPrintsACrashAfterATestThatPassed(t *testing.T) {
	const run = `{"Action":"output","Package":"p","Test":"TestA","Output":"panic: test timed out\n"}
{"Action":"output","Package":"p","Test":"TestA","Output":"goroutine 1\n"}
{"Action":"pass","Package":"p","Test":"TestA"}
`
	var out strings.Builder
	printResults(&out, events(strings.NewReader(run)))
	if want := "panic: test timed out\ngoroutine 1\n"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}

func TestCheckSkips(t *testing.T) {
	for _, test := range []struct {
		log, patterns string
		want          bool
	}{
		{run, "", false},
		{run, "p.Test # a prefix is not enough\n", false},
		{run, "p.TestB # by hand\n", true},
		{run + `{"Action":"pass","Package":"p","Test":"TestB"}`, "", true},
		{run + `{"Action":"pass","Package":"q","Test":"TestB"}`, "", false},
		{"", "", false},
	} {
		var out strings.Builder
		if checkSkips(&out, events(strings.NewReader(test.log)), test.patterns) != test.want {
			t.Errorf("with %q, want %t:\n%s", test.patterns, test.want, &out)
		}
	}
}
