package exec_test

import (
	"strings"
	"testing"
	"unicode"

	"conclave/repl/session"
)

// hasVersions returns a check of the version in the descriptor of each table. "" stands for none.
func hasVersions(t *testing.T, versions map[string]string) func(*session.Sessions) {
	return func(s *session.Sessions) {
		for table, want := range versions {
			descriptor := execLine(t, s, "GET "+table).Value.S
			_, rest, _ := strings.Cut(descriptor, " EXPRESSIONS ")
			if version, _, _ := strings.Cut(rest, ";"); version != want || descriptor == "" {
				t.Errorf("after a restart, the descriptor of %s is %q, want the version %q", table, descriptor, want)
			}
		}
	}
}

func TestDataFolderWithChangedExpressions(t *testing.T) {
	checkStoredFolder(t, "testdata/changed_expressions", hasVersions(t, map[string]string{
		"names": "V3", "partial": "V3", "prices": "V2", "refused": "V3", "child": "V3", "calls": "", "parent": "",
	}))
}

func TestDataFolderWithUnicode15(t *testing.T) {
	checkStoredFolder(t, "testdata/unicode_15", hasVersions(t, map[string]string{
		"uppers": "V3", "words": "V3", "child": "V3", "imported": "V3", "crashed": "V3", "twins": "", "cut": "V2",
	}))
}

func TestDataFolderWithExpressionsV3(t *testing.T) {
	checkStoredFolder(t, "testdata/expressions_v3", hasVersions(t, map[string]string{"uppers": "V3"}))
}

func TestUnicodeIsThatOfTheExpressionsVersion(t *testing.T) {
	if unicode.Version != "17.0.0" {
		t.Errorf("Unicode is %s: add a version to sql/schema/index.go, and name it in builtin.usesUnicode", unicode.Version)
	}
}
