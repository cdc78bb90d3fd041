package webpage

import (
	"maps"
	"strings"
)

// Sentence is an item of View.Results.
type Sentence struct {
	Text string
	// Subject is a comparable value that identifies the event or the state that Text describes. So a result
	// whose wording changes keeps its subject, and a statement that runs twice has two.
	Subject any
	// IsReminder means that it has no subject, and is spoken with every announcement.
	IsReminder bool
}

// Texts returns the text of each sentence.
func Texts(sentences []Sentence) (texts []string) {
	for _, s := range sentences {
		texts = append(texts, s.Text)
	}
	return texts
}

// Announcement is text for a screen reader, which speaks it when Number changes.
type Announcement struct {
	Number int    `json:"number"`
	Text   string `json:"text"`
}

// Announce makes the next announcement from the sentences whose subjects the previous call did not have.
// isPartial means that the view hides some sentences, as an open question does. They are not new when they return.
func (p *Page) Announce(sentences []Sentence, isPartial bool) {
	var spoken []string
	hasNews := false
	subjects := map[any]bool{}
	if isPartial {
		maps.Copy(subjects, p.announced)
	}
	for _, s := range sentences {
		subjects[s.Subject] = true
		isNew := !s.IsReminder && !p.announced[s.Subject]
		if isNew || s.IsReminder {
			spoken = append(spoken, s.Text)
		}
		hasNews = hasNews || isNew
	}
	p.announced = subjects
	if hasNews {
		p.announcement = Announcement{Number: p.announcement.Number + 1, Text: strings.Join(spoken, " ")}
	}
}

// Announcement returns the latest announcement.
func (p *Page) Announcement() Announcement { return p.announcement }
