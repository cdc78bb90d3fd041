package lang

import "strings"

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

var (
	aliases = helpList("aliases") // other names for a topic
	notes   = helpList("notes")   // terms that have no lesson
)

// relatedWords returns the words of aliases and notes.
func relatedWords() (words []string) {
	for _, a := range aliases() {
		words = append(words, strings.Fields(a.text)...)
	}
	for _, n := range notes() {
		words = append(words, strings.Fields(n.name)...)
	}
	return words
}

// helpRelated explains a word of aliases or notes. An alias of a glossary term shows only the
// definition, without the statements and settings of the same name.
func helpRelated(word string) string {
	for _, a := range aliases() {
		if !hasTopic(a.text, word) {
			continue
		}
		if text := helpTerm(a.name); text != "" && a.name == lowered(a.name) {
			return text
		}
		text, _ := Help(a.name)
		return text
	}
	for _, n := range notes() {
		if hasTopic(n.name, word) {
			return wrap(n.text, "")
		}
	}
	return ""
}
