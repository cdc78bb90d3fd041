package diagram

import "conclave/explain/sequence"

// rowTimes returns each row's time for the left margin, or nil if all rows have the same time. If
// the diagram is short compared with its start time, the times are offsets such as +2ms.
func (d *Diagram) rowTimes() []string {
	if d.Empty() || d.Rows[0].Time == d.Rows[len(d.Rows)-1].Time {
		return nil
	}
	first, last := d.Rows[0].Time, d.Rows[len(d.Rows)-1].Time
	relative := first/10 > last-first
	texts := make([]string, len(d.Rows))
	for i := range d.Rows {
		if relative {
			texts[i] = "+" + sequence.FormatTime(d.Rows[i].Time-first)
		} else {
			texts[i] = sequence.FormatTime(d.Rows[i].Time)
		}
	}
	return texts
}
