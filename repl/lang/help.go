package lang

import (
	"slices"
	"strings"

	"conclave/engine/crashpoint"
	"conclave/engine/protocol/anomaly"
	"conclave/util/text/phrase"
)

// helpWidth is the maximum line width of help text. It fits a dashboard overlay on an 80-column
// screen.
const helpWidth = 72

// Help returns the text of HELP word, or of HELP alone if word is "". If word is not a topic, the
// text lists the topics that mention it, and ok is false if none does. The text has no trailing
// newline and no line wider than 72 columns.
func Help(word string) (text string, ok bool) {
	if word == "" {
		return helpFile("overview")(), true
	}
	text = helpTopic(word)
	if text == "" {
		text = helpSearch(word)
	}
	return text, text != ""
}

// helpTopic returns the text of a topic, or "". A word is explained as a keyword, a synonym or a
// lesson only if it has no entry of its own.
func helpTopic(word string) string {
	parts := sections(word, helpStatement, helpPage, helpSetting, helpRule, helpPoint, helpCode,
		helpAnomaly, helpTerm)
	isPrimary := len(parts) > 0
	if singular, isPlural := strings.CutSuffix(lowered(word), "s"); isPlural && !isPrimary {
		parts = sections(singular, helpTerm) // "transactions" is also the name of a counter
	}
	parts = append(parts, sections(word, helpOutput)...)
	if !isPrimary {
		parts = append(parts,
			sections(word, helpRelated, helpOption, helpSynonym, helpDialect, helpLesson)...)
	}
	return strings.Join(parts, "\n\n")
}

var hyphenator = strings.NewReplacer(", ", "-", ",-", "-", " ", "-")

// hyphenate joins the words of a phrase into one bare word.
func hyphenate(words string) string {
	if !strings.ContainsAny(words, ", ") {
		return words
	}
	return hyphenator.Replace(words)
}

// sameTopic reports whether a and b are equal apart from case and how their words are joined.
func sameTopic(a, b string) bool { return fold(hyphenate(a), hyphenate(b)) }

// hasTopic reports whether word is in a space-separated list of topics.
func hasTopic(list, word string) bool { return foldIn(hyphenate(word), strings.Fields(list)) }

// findTopic returns the element of topics that the user meant by typed, or "". It also accepts the
// plural of a topic, and a value together with its column, as in type=EMPTY.
func findTopic(topics []string, typed string) string {
	_, value, _ := strings.Cut(typed, "=")
	for _, word := range []string{typed, value, strings.TrimSuffix(lowered(typed), "s")} {
		if i := slices.IndexFunc(topics, func(t string) bool { return sameTopic(t, word) }); i >= 0 {
			return topics[i]
		}
	}
	return ""
}

// sections calls each function with word and returns the non-empty results.
func sections(word string, funcs ...func(string) string) (parts []string) {
	for _, section := range funcs {
		if part := section(word); part != "" {
			parts = append(parts, part)
		}
	}
	return parts
}

// Options returns the keywords that can appear after the statement's first keyword.
func (r *Row) Options() []string {
	words := r.Words
	for _, l := range r.leaves {
		if l.kind == nil && l.word != "=" && !l.isHidden {
			words = append(words, l.word)
		}
	}
	return words
}

// Topics returns every word that HELP explains, in its canonical spelling.
func Topics() []string {
	words := slices.Concat(Keywords(), pageWords(), SettingNames(), Points(), Codes(), Anomalies(),
		termWords(), ruleNames())
	words[slices.Index(words, "RAFT")] = "raft"         // RAFT is also the glossary term "raft"
	words[slices.Index(words, "HISTORY")] = "history"   // and HISTORY is also a setting
	words[slices.Index(words, "deadlock")] = "DEADLOCK" // and the setting is also an error code
	for _, r := range rows {
		words = append(words, r.Options()...)
	}
	words = slices.Concat(words, Lessons(), synonyms(), relatedWords(), dialectTopics())
	for _, p := range outputPages {
		words = append(words, p.words()...)
	}
	var out []string
	seen := map[string]bool{}
	for _, w := range words {
		if !seen[upper(w)] {
			seen[upper(w)] = true
			out = append(out, w)
		}
	}
	return out
}

func helpStatement(word string) string {
	var parts []string
	for _, r := range byWord[upper(word)] {
		parts = append(parts, strings.Join(r.forms(), "\n")+"\n\n"+wrap(r.Text, "  ")+
			"\n\n  Example\n    "+strings.ReplaceAll(r.Example, "\n", "\n    "))
	}
	return strings.Join(parts, "\n\n")
}

func helpSetting(word string) string {
	for _, s := range settings {
		if fold(s.Name, word) {
			form := phrase.Hang("SET "+s.Name+" ", s.form(), helpWidth)
			return form + "\n\n" + wrap("Setting (default "+s.Default+"): "+s.Summary+".", "  ")
		}
	}
	return ""
}

// form returns the syntax of the setting's value.
func (s Setting) form() string {
	switch {
	case s.Max:
		return "min [max]"
	case s.Count:
		return strings.Join(append(slices.Clone(s.Values), "n"), " | ")
	case len(s.Values) == 0:
		return "duration"
	}
	if len(s.Values) > maxListedValues {
		return s.Default + " | name"
	}
	return strings.Join(s.Values, " | ")
}

func helpPoint(word string) string {
	for _, p := range crashpoint.All() {
		if !fold(p.Name, word) {
			continue
		}
		exceptions, qualifier := exceptionsAt(p), ""
		if exceptions != nil {
			qualifier = ", by default"
		}
		text := p.Name + "\n\n" + wrap("A crash point for KILL ... AT and BREAK. Durable at this "+
			"point"+qualifier+": "+p.Durable+".", "  ")
		if p.ClientHas != "" {
			text += "\n" + wrap("The client has received: "+p.ClientHas+".", "  ")
		}
		for _, exception := range exceptions {
			text += "\n" + wrap(exception, "  ")
		}
		return text
	}
	return ""
}

func helpCode(word string) string {
	for _, c := range codes {
		if fold(c.Code, word) {
			return "ERROR " + c.Code + "\n\n" + wrap("Error: "+c.Summary+".", "  ")
		}
	}
	return ""
}

func helpAnomaly(word string) string {
	for _, a := range anomaly.Kinds {
		if fold(a.Name, word) {
			return "CHECK ANOMALY " + a.Name + "\n\n" + wrap("Anomaly: "+a.Summary()+".", "  ")
		}
	}
	return ""
}

// helpOption explains a keyword by the statements in which it appears.
func helpOption(word string) string {
	var in []string
	for _, r := range rows {
		if foldIn(word, r.Options()) && !slices.Contains(in, r.Word) {
			in = append(in, r.Word)
		}
	}
	switch len(in) {
	case 0:
		return ""
	case 1:
		return upper(word) + " is a keyword of " + in[0] + ".\n\n" + helpStatement(in[0])
	}
	return wrap(upper(word)+" is a keyword of "+phrase.And(in)+".", "")
}

// wrap word-wraps text into indented lines.
func wrap(text, indent string) string { return fill(strings.Fields(text), " ", indent) }

// fill packs items into indented lines, as many per line as fit.
func fill(items []string, sep, indent string) string {
	return indent + strings.Join(phrase.Fill(items, sep, helpWidth-len(indent)), "\n"+indent)
}

// maxListedValues is the number of a setting's values that fit in its usage line.
const maxListedValues = 8
