package lang

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"conclave/util/text/phrase"
)

// This file searches the text of HELP, for words that are not the title of a topic.

// maxHits is the number of topics that a search lists.
const maxHits = 6

// maxQuery is the length of the longest query, in bytes.
const maxQuery = 200

// searchablePage is the text of one topic, split into passages: sentences, and lines of tables.
type searchablePage struct {
	topic    string
	passages []string
	counts   map[string]int // how often each stem occurs
	length   int            // in words
}

var (
	searchablePages func() []searchablePage
	allTopics       func() []string
)

func init() { // avoids an initialization cycle through Help
	searchablePages = sync.OnceValue(indexPages)
	allTopics = sync.OnceValue(Topics)
}

// indexPages indexes the topics that have prose of their own. Lists of topics would match any word.
func indexPages() (pages []searchablePage) {
	topics := slices.Concat(prosePages, termWords(), SettingNames(), Codes(), Anomalies(), Lessons())
	for _, r := range rows {
		topics = append(topics, r.Word)
	}
	for _, n := range notes() {
		topics = append(topics, strings.Fields(n.name)[0])
	}
	seen := map[string]bool{}
	for _, topic := range topics {
		if seen[upper(topic)] {
			continue
		}
		seen[upper(topic)] = true
		text := helpTopic(topic)
		page := searchablePage{topic: topic, passages: passagesOf(text), counts: map[string]int{}}
		for _, stem := range stems(text) {
			page.counts[stem]++
			page.length++
		}
		pages = append(pages, page)
	}
	return pages
}

// passagesOf splits text after each sentence, paragraph and line of a table or an example.
func passagesOf(text string) (passages []string) {
	var words []string
	end := func() {
		if len(words) > 0 {
			passages = append(passages, strings.Join(words, " "))
		}
		words = nil
	}
	for line := range strings.Lines(text) {
		for word := range strings.FieldsSeq(line) {
			words = append(words, word)
			if strings.HasSuffix(word, ".") && !strings.HasSuffix(word, "..") {
				end()
			}
		}
		if line == "\n" || strings.Contains(line, "   ") {
			end()
		}
	}
	end()
	return passages
}

// stopWords are too common to search for.
var stopWords = strings.Fields("a an and can do does for how i in is it me my no not nothing of on " +
	"the to what with")

// stems returns the words of text in lower case, without stop words and common endings.
func stems(text string) (list []string) {
	isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for _, word := range strings.FieldsFunc(strings.ToLower(text), isSeparator) {
		if slices.Contains(stopWords, word) {
			continue
		}
		const minStem = 3
		for _, ending := range []string{"s", "ing", "ion", "ed", "e"} {
			if stem := strings.TrimSuffix(word, ending); len(stem) >= minStem {
				word = stem
			}
		}
		list = append(list, word)
	}
	return list
}

// score returns how well the page matches the stems of a query, or 0 if it lacks one of them. A
// stem counts more in the title, and less with each repetition and in a long page, as in BM25.
func (p *searchablePage) score(query []string) (score float64) {
	const typicalLength = 50
	for _, stem := range query {
		count := float64(p.counts[stem])
		if count == 0 {
			return 0
		}
		score += count / (count + 1 + float64(p.length)/typicalLength)
		if slices.Contains(stems(p.topic), stem) {
			score++
		}
	}
	return score
}

// excerpt returns the passage with the most stems of query, shortened around one of them to width.
func (p *searchablePage) excerpt(query []string, width int) string {
	matches := func(text string) (n int) {
		for _, stem := range query {
			if slices.Contains(stems(text), stem) {
				n++
			}
		}
		return n
	}
	best := slices.MaxFunc(p.passages, func(a, b string) int {
		const enough = 30 // of two that match equally, a sentence says more than a heading
		return cmp.Or(matches(a)-matches(b), min(len(a), enough)-min(len(b), enough))
	})
	words := strings.Fields(best)
	first := slices.IndexFunc(words, func(word string) bool { return matches(word) > 0 })
	const lead = 3 // words before the match
	if first > lead && len(strings.Join(words[:first+1], " ")) > width-len(" ...") {
		best = "... " + strings.Join(words[first-lead:], " ")
	}
	if phrase.Width(best) <= width {
		return best
	}
	return phrase.Wrap(best, width-len(" ..."))[0] + " ..."
}

// helpSearch lists the topics whose text has all the words of a query, or returns "" if none does.
func helpSearch(words string) string {
	if len(words) > maxQuery {
		return ""
	}
	query := stems(words)
	hits := slices.DeleteFunc(slices.Clone(searchablePages()), func(p searchablePage) bool {
		return p.score(query) == 0
	})
	if len(hits) == 0 {
		return ""
	}
	slices.SortStableFunc(hits, func(a, b searchablePage) int {
		return cmp.Compare(b.score(query), a.score(query))
	})
	hits = hits[:min(len(hits), maxHits)]
	column := 0
	for _, hit := range hits {
		column = max(column, len(hit.topic))
	}
	lines := []string{wrap("No topic is called "+clip(words)+". These mention it:", ""), ""}
	for _, hit := range hits {
		head := fmt.Sprintf("  HELP %-*s  ", column, hit.topic)
		lines = append(lines, head+hit.excerpt(query, helpWidth-len(head)))
	}
	return strings.Join(lines, "\n")
}
