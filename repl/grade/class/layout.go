package class

import (
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"conclave/util/text/lazy"
)

// Layout is the way in which a platform names the files of a class.
type Layout string

// The layouts.
const (
	Moodle      Layout = "Moodle"
	Blackboard  Layout = "Blackboard"
	Brightspace Layout = "Brightspace"
	Canvas      Layout = "Canvas"
	GitHub      Layout = "GitHub Classroom"
	Plain       Layout = "plain folder"
)

// prefixRule matches the prefix that a platform puts before the name of a student's file. The
// groups name and id identify the student, and the group attempt one of the student's uploads.
type prefixRule struct {
	layout  Layout
	pattern func() *regexp.Regexp
}

var prefixRules = []prefixRule{
	// Jo Doe_17_assignsubmission_file/a.kv (Moodle's mod/assign/classes/downloader.php)
	{Moodle, lazy.Regexp(`^(?P<name>.*?)(_(?P<id>\d+))?_assignsubmission_[a-z]*_?`)},
	// HW1_jdoe_attempt_2026-10-01-10-00-00_a.kv, in which "attempt" may be translated
	{Blackboard, lazy.Regexp(`^(?P<name>.+?_.+?)_\pL+_(?P<attempt>\d{4}(-\d\d){5})(_|\.txt$|$)`)},
	// 11-77 - Jo Doe - Oct 1, 2026 1002 AM/a.kv, or with " - " in place of the slash
	{Brightspace, lazy.Regexp(`^(?P<id>\d+)-\d+ - (?P<name>.+?) ?- (?P<attempt>[^-]*\d{4}.*?)( - |$)`)},
	// doejo_LATE_103_9003_a.kv, doejo_103_text.html, anon_x7Kq2_9003_a.kv (Canvas's
	// lib/content_zipper.rb). The file's number needs three digits, so that a date does not match.
	{Canvas, lazy.Regexp(`^((?P<name>[\pL\pM\d_-]*?)_)??((?i:LATE)_)?(?P<id>\d+|anon_[[:alnum:]]+)_` +
		`(\d{3,}_|(text|link)\.html$)`)},
}

const assignmentWords = `hw|homework|assignment|exercise|ex|lab|pset|ps|project|sheet|task|week`

// numberedTitle matches hw_1_ and cs101_1_, which resemble Canvas's name and number of a student.
var numberedTitle = lazy.Regexp(`(?i)^(` + assignmentWords + `|[a-z]{2,4}\d{3,4})_\d\d?_`)

// label is what the name of a file or folder says about its owner.
type label struct {
	layout            Layout
	name, id, attempt string
	file              string // the rest, which is the name that the student gave the file
}

// key is equal for all labels of one student.
func (l label) key() string { return string(l.layout) + "/" + l.name + "/" + l.id }

// parseLabel applies the first rule that matches a name.
func parseLabel(rules []prefixRule, name string) (label, bool) {
	for _, rule := range rules {
		if rule.layout == Canvas && numberedTitle().MatchString(name) {
			continue
		}
		pattern := rule.pattern()
		if m := pattern.FindStringSubmatchIndex(name); m != nil {
			group := func(g string) string { return string(pattern.ExpandString(nil, g, name, m)) }
			return label{rule.layout, group("$name"), group("$id"), group("$attempt"), name[m[1]:]}, true
		}
	}
	return label{}, false
}

// rulesFor orders the rules by how many entries each matches. A student can make a name look like
// another platform's too, but only the real platform's rule matches every name.
func rulesFor(entries []*entry) []prefixRule {
	var rules []prefixRule
	matches := map[Layout]int{}
	for _, rule := range prefixRules {
		names, prefixes := map[string]bool{}, map[string]bool{}
		for _, e := range entries {
			if prefix := rule.pattern().FindString(e.name); prefix != "" {
				names[e.name], prefixes[prefix] = true, true
			}
		}
		// Canvas numbers each file, so hw_1_2026_jdoe.kv and hw_1_2026_aroe.kv are not from Canvas.
		isTitle := rule.layout == Canvas && len(names) > 1 && len(prefixes) == 1
		if !isTitle {
			rules, matches[rule.layout] = append(rules, rule), len(names)
		}
	}
	slices.SortStableFunc(rules, func(a, b prefixRule) int { return matches[b.layout] - matches[a.layout] })
	return rules
}

// Owner returns a key of the student whom a platform has put into the name of a file, or "".
func Owner(name string) string {
	if l, ok := parseLabel(prefixRules, name); ok {
		return l.key()
	}
	return ""
}

// repeatNumber matches what Canvas adds to a name that the student has uploaded before: data-1.csv.
var repeatNumber = lazy.Regexp(`-\d+(\.[^.]*)$`)

// Renamed returns the name that a platform has given to a file that was uploaded with script, or
// "". siblings are the sorted names in the folder of script.
func Renamed(file, script string, siblings []string) (renamed string) {
	own, _ := parseLabel(prefixRules, script)
	for _, name := range siblings {
		if !strings.Contains(name, own.name) {
			continue // faster than parsing
		}
		switch l, _ := parseLabel(prefixRules, name); {
		case l.key() != own.key() || l.attempt != own.attempt:
		case l.file == file:
			return name
		case l.layout == Canvas && repeatNumber().ReplaceAllString(l.file, "$1") == file:
			renamed = name
		}
	}
	return renamed
}

// handoutTitle matches what a teacher calls a document: hw1, README. No script or folder depends on it.
var handoutTitle = lazy.Regexp(`(?i)^(` + assignmentWords + `|handout|syllabus|slides|solutions?|rubric|report|essay|` +
	`readme|licen[cs]e|notes?|instructions|requirements|roster|students|data)[-_ \d]*$`)

// IsHandout reports whether a document is named like a handout, instead of after a student.
func IsHandout(file string) bool { return handoutTitle().MatchString(stem(filepath.Base(file))) }

var documentExtensions = []string{".pdf", ".doc", ".docx", ".odt", ".rtf", ".pages"}

func isDocument(name string) bool {
	return slices.Contains(documentExtensions, strings.ToLower(path.Ext(name)))
}

// stem returns the name of a file without its extension, which may be .kv.txt.
func stem(name string) string {
	name = strings.TrimSuffix(name, path.Ext(name))
	if strings.EqualFold(path.Ext(name), ".kv") {
		return stem(name)
	}
	return name
}

// addUsernames adds to each student of a layout the name without the assignment's title: jdoe for
// hw-1-jdoe. Both parts can contain the separator, so the title is any prefix of most of the names.
func addUsernames(students []*Student, layout Layout, separator rune) {
	students = slices.DeleteFunc(slices.Clone(students), func(s *Student) bool { return s.Layout != layout })
	if layout == Plain && len(students) == 1 {
		return // nothing shows that the name has a title
	}
	prefixes := map[string]int{}
	for _, s := range students {
		for i, r := range s.Names[0] {
			if r == separator {
				prefixes[s.Names[0][:i]]++
			}
		}
	}
	for _, s := range students {
		name := s.Names[0]
		for i, r := range name {
			if r != separator || 2*prefixes[name[:i]] <= len(students) {
				continue
			}
			// Alone, hw1-ann-lee must not match lee. Only a number continues its title.
			lastWord := name[strings.LastIndexByte(name[:i], byte(separator))+1 : i]
			if len(students) == 1 && len(s.Names) > 1 && strings.Trim(lastWord, "0123456789") != "" {
				break
			}
			s.Names = append(s.Names, name[i+1:])
		}
	}
}
