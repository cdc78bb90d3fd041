package repl

import (
	"slices"
	"strings"

	"conclave/repl/lang"
)

// addArguments adds what the grammar allows after the preceding words: names from the catalog
// first, then keywords.
func (c *completion) addArguments() {
	var words []string
	// An offer is what the grammar allows next: a keyword, or a class of names such as OfferKey.
	// OfferLive and OfferDead stand for the nodes that are up and down.
	offers := lang.NextFor(c.preceding(), c.NodeNames())
	if i := slices.Index(offers, lang.OfferLive); i > 0 { // KILL is usually followed by a node
		offers = slices.Concat(offers[i:i+1], offers[:i], offers[i+1:])
	}
	for _, offer := range offers {
		switch offer {
		case lang.OfferKey, lang.OfferSession, lang.OfferService, lang.OfferSaga:
			// The prefix stops at a backslash, because the escape may be incomplete.
			prefix, _, _ := strings.Cut(unquoted(c.typed), `\`)
			c.addQuoted(c.Names(offer, prefix)...)
		case lang.OfferNode, lang.OfferLive, lang.OfferDead, lang.OfferTxn, lang.OfferLesson,
			lang.OfferExercise, lang.OfferRange:
			c.addNames(c.Names(offer, "")...)
		case lang.OfferPoint:
			c.addNames(lang.Points()...)
		case lang.OfferTable:
			for _, t := range c.Tables() {
				c.addQuoted(t.Name)
			}
		case lang.OfferFile:
			c.addFiles()
		case lang.OfferSetting:
			c.addNames(lang.SettingNames()...)
		case lang.OfferTimer:
			c.addNames(lang.Timers()...)
		case lang.OfferLoad:
			c.addNames(lang.Workloads()...)
		// The configurations that COMPARE can run a script under.
		case lang.OfferUnder:
			c.addNames(lang.UnderNames()...)
		case lang.OfferTopic:
			c.addNames(lang.Topics()...)
		case lang.OfferExpect:
			c.addKeywords(lang.ExpectWords()...)
		default:
			words = append(words, string(offer))
		}
	}
	c.addKeywords(words...)
}

// addNames adds names without adapting their case.
func (c *completion) addNames(words ...string) {
	for _, w := range words {
		c.add(w)
	}
}

func (c *completion) addFiles() {
	found := c.Names(lang.OfferFile, unquoted(c.typed))
	for _, f := range found {
		c.noSpace = c.noSpace || strings.HasSuffix(f, "/")
	}
	c.addQuoted(found...)
}
