package sheet

import "conclave/util/text/csvfile"

// Options are the options of IMPORT. An empty field is unspecified.
type Options struct {
	File      string // the name of the file
	Prefix    string // prepended to all keys, followed by a /
	Header    string // on or off
	Separator string // comma, semicolon, tab, or the character itself
	Encoding  string // a WHATWG encoding label
	Quotes    string // on or off
	Decimal   string // comma or point

	// IsCanonical is set for the rows that SAVE has written, which have no titles or footnotes.
	IsCanonical bool
	// IsFormat6 selects the rules of format 6. See importer.Grid.
	IsFormat6 bool
}

// format returns the options with which the file is split into cells.
func (o Options) format() csvfile.Options {
	return csvfile.Options{
		Name: o.File, Separator: o.Separator, Encoding: o.Encoding, Quotes: o.Quotes, IgnoresBars: o.IsFormat6,
	}
}
