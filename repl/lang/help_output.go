package lang

import (
	"cmp"
	"strings"

	"conclave/engine/protocol"
)

// outputPage is a HELP page that lists one kind of output value: a fixed word or phrase that the
// program prints. Scripts compare these values, so they cannot be renamed; HELP maps them to the
// names used in the literature, and back. TestHelpExplainsOutputValues checks that none is missing.
type outputPage struct {
	word    string // the HELP topic
	noun    string // what one value is called
	shownBy string
	values  func() []helpEntry // the tag is the standard name; see also standardName
}

const messageKindsPage = "MESSAGE-KINDS"

var outputPages = []outputPage{
	{messageKindsPage, "Message", "MESSAGES, TRACE and DIAGRAM", helpList("message-kinds")},
	{"RECORD-TYPES", "Log record", "WAL, STATUS and TRACE", helpList("record-types")},
	{"EVENTS", "Event", "TRACE", helpList("events")},
	{"REASONS", "Reason", "MESSAGES and TRACE", helpList("reasons")},
	{"STATES", "State", "tables, results and the dashboard", helpList("states")},
	{"COLUMNS", "Column", "tables and JSON rows", helpList("columns")},
	{"COUNTERS", "Counter", "STATS", helpList("counters")},
}

// MessageKinds returns the kinds of message, as TRACE prints them. It is no part of the supported API.
func MessageKinds() []string {
	return namesOf(helpList("message-kinds")(), func(e helpEntry) string { return e.name })
}

// standardName returns the name of v in the literature, or "" if that is the printed name.
func (p *outputPage) standardName(v helpEntry) string {
	if name := protocol.MessageName(v.name); p.word == messageKindsPage && name != v.name {
		return name
	}
	return v.tag
}

// list returns the whole page.
func (p *outputPage) list() string {
	const width = 14
	lines := []string{p.word + ", as shown by " + p.shownBy, ""}
	for _, v := range p.values() {
		name, text := v.name, v.text
		if standard := p.standardName(v); standard != "" {
			text = "(" + standard + ") " + text
		}
		if len(name) > width {
			lines, name = append(lines, name), ""
		}
		lines = append(lines, tableRow("%-*s  ", text, width, name))
	}
	return joinTrimmed(lines)
}

// words returns the printed and standard names of the page's values as HELP topics.
func (p *outputPage) words() (words []string) {
	for _, v := range p.values() {
		words = append(words, hyphenate(v.name))
		if standard := p.standardName(v); standard != "" && !sameTopic(standard, v.name) {
			words = append(words, standard)
		}
	}
	return words
}

// helpOutput explains every output value whose printed or standard name is word.
func helpOutput(word string) string {
	var parts []string
	for _, p := range outputPages {
		for _, v := range p.values() {
			standard := p.standardName(v)
			if !sameTopic(v.name, word) && !sameTopic(cmp.Or(standard, v.name), word) {
				continue
			}
			title := p.noun + " " + v.name
			if standard != "" {
				title += " (standard name: " + standard + ")"
			}
			parts = append(parts, title+"\n\n"+wrap(v.text+" Listed in HELP "+p.word+".", "  "))
		}
	}
	return strings.Join(parts, "\n\n")
}
