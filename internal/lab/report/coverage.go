package report

import (
	"conclave/internal/lab/check"
	"conclave/util/text/phrase"
)

// extent returns the few words of a headline on what a stage that has passed has covered.
func extent(r check.Result) string {
	switch {
	case r.Covered == r.Stage.MaxFaults:
		return faultsText("up to ", r.Covered)
	case len(r.Narrow) > 0 && r.Narrow[0].MaxFaults > 0:
		return phrase.Count(r.Narrow[0].MaxFaults, "fault") + ", some orders"
	}
	return "at the limit"
}

var orderTexts = map[check.Order]string{
	check.AnyOrder:     "every order of delivery",
	check.OneOvertakes: "the oldest message first, except that one may overtake",
	check.OldestFirst:  "the oldest message first",
}

// coverage writes what a stage that has passed has covered, unless that is all of its runs.
func (t *text) coverage(r check.Result) {
	if r.Stage.IsBasic() && r.Outage < check.MaxOutage {
		t.paragraph("Stage %d followed outages for only %d rounds, because a state kept changing.", r.Stage.Number, r.Outage)
	}
	if r.Covered == r.Stage.MaxFaults {
		return
	}
	scopes := r.Narrow
	if r.Covered >= 0 {
		scopes = append([]check.Scope{{Order: check.AnyOrder, MaxFaults: r.Covered}}, scopes...)
	}
	if len(scopes) == 0 {
		t.paragraph("Stage %d has too many runs to try all. It covered only the shortest.", r.Stage.Number)
		return
	}
	t.paragraph("Stage %d has too many runs to try all. It covered:", r.Stage.Number)
	for _, s := range scopes {
		text := faultsText("up to ", s.MaxFaults) + ", with " + orderTexts[s.Order]
		if s.Order != check.AnyOrder && s.Timeouts == 0 {
			text += ", and timeouts in turn"
		}
		t.wrap("- %s", text)
	}
}
