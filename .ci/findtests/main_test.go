package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestSelected(t *testing.T) {
	const tests = "package p; func TestA() { x.a() }; func FuzzB() { b() }"
	for _, c := range []struct{ rule, otherFile, want string }{
		{"a test matches itself", "func TestC() { size() }", "TestC"},
		{"a method counts", "func (T) a() { size() }", "TestA"},
		{"calls are followed, also in a cycle", "func b() { c() }; func c() { b(); size() }", "FuzzB"},
		{"each variable of a group counts alone", "var (x = size(); b = 1)", "TestA"},
		{"a local variable is no declaration of the package", "func c() { var b = size() }", ""},
		{"init runs before all tests", "func init() { size() }", "TestA FuzzB"},
		{"TestMain runs before all tests", "func TestMain() { size() }", "TestA FuzzB TestMain"},
	} {
		p := newTestPackage(regexp.MustCompile(`size\(`))
		for _, source := range []string{tests, "package p; " + c.otherFile} {
			if err := p.addFile("p_test.go", []byte(source)); err != nil {
				t.Fatal(err)
			}
		}
		if got := strings.Join(p.selected(), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.rule, got, c.want)
		}
	}
}
