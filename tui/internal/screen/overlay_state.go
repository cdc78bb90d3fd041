package screen

// overlayState is the part of an Overlay that package panel does not export.
type overlayState struct {
	filter Input // of the records, keys or results; the events use UI.Filter
	// numOmitted counts the records or keys that the node has, but the overlay lacks.
	numOmitted int

	results *resultList // of AllResults
	cursor  int         // the index in results.rows of the selected row
}

// SetOmitted records how many records or keys of its node an overlay lacks.
func SetOmitted(o *Overlay, n int) { o.numOmitted = n }
