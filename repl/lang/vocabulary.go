package lang

import (
	"slices"
	"strings"
)

// This file has the words with which a rubric names what a run has done.

// KeywordOf returns the Keyword of the statements that begin with words, or "". words may be a synonym or a spelling
// of another system, in any case: KeywordOf("del") is "DELETE". It is no part of the supported API.
func KeywordOf(words string) string {
	fields := strings.Fields(upper(words))
	if len(fields) == 0 {
		return ""
	}
	if rows := byWord[fields[0]]; len(fields) == 1 && len(rows) > 0 {
		return rows[0].Word
	}
	for _, s := range spellings[fields[0]] {
		// START TRANSACTION is the only statement that begins with START.
		isNamed := slices.Equal(s.words, fields) || (len(fields) == 1 && len(spellings[fields[0]]) == 1)
		if isNamed && s.advice == "" && s.where != inOptions {
			first, _, _ := strings.Cut(s.replacement, " ")
			if rows := byWord[strings.TrimSuffix(first, ",")]; len(rows) > 0 {
				return rows[0].Word
			}
		}
	}
	return ""
}

// RecordTypes returns the types of log record, as WAL prints them. It is no part of the supported API.
func RecordTypes() []string {
	return namesOf(helpList("record-types")(), func(e helpEntry) string { return e.name })
}
