package lang

import (
	"strings"
	"sync"

	"conclave/repl/lang/obstacle"
	"conclave/util/text/synonym"
)

// Term is a glossary entry: a technical term, its definition, and the lesson that demonstrates it.
type Term struct{ Word, Text, Lesson string }

var glossary = helpList("glossary")

// Terms returns the glossary.
func Terms() (terms []Term) {
	for _, e := range glossary() {
		terms = append(terms, Term{Word: e.name, Text: e.text, Lesson: e.tag})
	}
	return terms
}

func termWords() []string { return namesOf(Terms(), func(t Term) string { return t.Word }) }

func helpTerm(word string) string {
	for _, t := range Terms() {
		if sameTopic(t.Word, word) {
			return t.Word + "\n\n" + wrap(t.Text, "  ") + "\n\n  See LESSON " + t.Lesson + "."
		}
	}
	return ""
}

// helpWords returns the page HELP WORDS.
func helpWords() string {
	return strings.Join([]string{
		"WORDS", "", fill(sorted(termWords()), "  ", "  "), "",
		"HELP word defines a term and names the lesson that demonstrates it.",
	}, "\n")
}

// notes returns the terms that have no lesson.
var notes = sync.OnceValue(func() []helpEntry {
	return parseEntries(strings.Replace(helpFile("notes")(), "{obstacles}", obstacle.Help(), 1))
})

// relatedWords returns the other names of topics, and the words of notes.
func relatedWords() (words []string) {
	for _, a := range synonym.Entries(synonym.Topic) {
		words = append(words, a.Others...)
	}
	for _, n := range notes() {
		words = append(words, strings.Fields(n.name)...)
	}
	return words
}

// helpRelated explains another name of a topic, or a word of notes. Another name of a glossary term
// shows only the definition, without the statements and settings of the same name.
func helpRelated(word string) string {
	if names := synonym.Names(synonym.Topic, hyphenate(word)); names != nil {
		name := names[0]
		if text := helpTerm(name); text != "" && name == lowered(name) {
			return text
		}
		return helpTopic(name)
	}
	for _, n := range notes() {
		if hasTopic(n.name, word) {
			return wrap(n.text, "")
		}
	}
	return ""
}
