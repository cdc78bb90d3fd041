package whytest

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// form is a phrase that an account may use.
type form struct {
	// pattern is a regular expression with placeholders. In "{was|were}", the choice must agree with the subject.
	pattern string
	// evidence returns the events that make the claim true. It is called for each subject and each $whom.
	evidence func(c *claim) events
}

const (
	nodePattern = `(?:n\d+(?: \([r\d, ]+\))?|itself|its own range)`
	listPattern = nodePattern + `(?:(?:, ` + nodePattern + `)* and (?:` + nodePattern + `|\d+ more))?`
)

var placeholders = strings.NewReplacer(
	"$whom", `(?P<whom>them|`+listPattern+`)`,
	"$nodes", `(?P<nodes>`+listPattern+`)`,
	"$node", `(?P<node>n\d+)`,
	"$ranges", `(?P<ranges>r\d+(?:(?:, r\d+)* and (?:r\d+|\d+ more))?)`,
	"$range", `(?P<range>r\d+)`,
	"$split", `(?:partial commit|lost commit|split decision):`,
	"$sides", `(?P<sides>n\d+(?: \|| n\d+)+)`,
	"$word", `(?P<word>[A-Z_]{2,}|`+nounPattern+`)s?`,
	"$key", `(?P<key>[^ ,.]+)`,
	"$self", `T0(?P<self>\d+)`,
	"$txns", `(?P<txns>T0\d+(?:(?:, | and | → )T0\d+)*)`,
	"$txn", `T0(?P<txn>\d+)`,
	"$other", `T0(?P<other>\d+)`,
	"$version", `(?P<version>@[\d.n]*\d)`,
	"$snapshot", `(?P<snapshot>@[\d.n]*\d)`,
	"$time", `(?P<time>[\d.hmµn]+s)`,
)

var (
	choice      = regexp.MustCompile(`\{([^|{}]*)\|([^|{}]*)\}`)
	subject     = regexp.MustCompile(`^` + listPattern)
	listItem    = regexp.MustCompile(nodePattern)
	rangeName   = regexp.MustCompile(`r\d+`)
	conjunction = regexp.MustCompile(`^[,;.]? ?(?:(?:and because|and|but|because|once|although|so that|so it|so they) )?`)
)

// compiledForm is a form with its regular expression, and the text with which each match begins.
type compiledForm struct {
	form
	expression *regexp.Regexp
	prefix     string
}

var grammar = sync.OnceValue(func() (forms []compiledForm) {
	for _, f := range slices.Concat(messageForms, recordForms, faultForms, situationForms, conflictForms, readForms, endingForms, omissionForms) {
		pattern := placeholders.Replace(choice.ReplaceAllString(f.pattern, `(?:(?P<plural>$2)|(?P<singular>$1))`))
		prefix := f.pattern[:strings.IndexAny(f.pattern+"$", `$({[.\`)]
		forms = append(forms, compiledForm{f, regexp.MustCompile(`^` + pattern), prefix})
	}
	return forms
})

// clause is a phrase of a text.
type clause struct {
	form
	text, subject string
	args          map[string]string // by placeholder
}

// parse divides a text into clauses. It returns the rest of the text from the first words that have no form.
func parse(text string) (clauses []clause, rest string) {
	var who string
	for text != "" {
		c := longestClause(text)
		if c.text == "" { // it may begin a sentence
			c = longestClause(strings.ToLower(text[:1]) + text[1:])
		}
		if c.text != "" {
			c.subject = who
			clauses = append(clauses, c)
			text = text[len(c.text):]
		} else if subject.MatchString(text) {
			who = subject.FindString(text)
			text = text[len(who):]
		} else {
			break
		}
		text = text[len(conjunction.FindString(text)):]
	}
	return clauses, text
}

// clauseByText caches the results of longestClause, because accounts have many sentences in common.
var clauseByText sync.Map

func longestClause(text string) (longest clause) {
	if cached, found := clauseByText.Load(text); found {
		return cached.(clause)
	}
	for _, f := range grammar() {
		if !strings.HasPrefix(text, f.prefix) {
			continue
		}
		match := f.expression.FindStringSubmatch(text)
		if match == nil || len(match[0]) <= len(longest.text) {
			continue
		}
		longest = clause{form: f.form, text: match[0], args: map[string]string{}}
		for i, name := range f.expression.SubexpNames() {
			if match[i] != "" {
				longest.args[name] = match[i]
			}
		}
	}
	clauseByText.Store(text, longest)
	return longest
}

// number returns the argument of a placeholder such as $txn.
func (c *clause) number(name string) uint64 {
	n, _ := strconv.ParseUint(c.args[name], 10, 64)
	return n
}

// actorsIn returns the actors of a list, in which "itself" is the node self. An empty list matches any actor.
func actorsIn(list, self string) (actors []actor) {
	for _, item := range listItem.FindAllString(list, -1) {
		node, ranges, _ := strings.Cut(item, " (")
		if strings.HasPrefix(node, "its") {
			node = self
		}
		if ranges == "" {
			actors = append(actors, actor{node: node})
		}
		for _, rng := range rangeName.FindAllString(ranges, -1) {
			actors = append(actors, actor{node, rng})
		}
	}
	if actors == nil {
		return []actor{{}}
	}
	return actors
}

// isListOf reports whether a list names exactly some nodes, in order. Of more than five, it names three.
func isListOf(list, self string, nodes []string) bool {
	var named []string
	for _, a := range actorsIn(list, self) {
		named = append(named, a.node)
	}
	named = slices.Compact(named)
	if len(nodes) > 5 {
		return slices.Equal(named, nodes[:3]) && strings.HasSuffix(list, " "+strconv.Itoa(len(nodes)-3)+" more")
	}
	return slices.Equal(named, nodes)
}
