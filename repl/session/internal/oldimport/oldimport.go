// Package oldimport turns the file of an IMPORT in a saved run of format 5 or older into canonical rows.
//
// Those formats have the file as the user gave it, so a replay must guess as the version that saved it did. Later
// formats have the canonical rows themselves, and need no rules here. Do not correct these rules: a saved run must
// import the same rows in every version.
//
// The options LEGACY, FORMAT3 and FORMAT5 select the rules. The session sets them from the statement's format.
// lang.Migrate marks an IMPORT whose header was refused, so the rules need only tell how an accepted file was read.
package oldimport

import (
	"bytes"
	"cmp"
	"slices"

	"conclave/repl/lang"
	"conclave/sql/importer"
	"conclave/util/text/csvfile"
	"conclave/util/text/lazy"
	"conclave/util/text/textfile"
)

// Format returns the format whose rules read the file of st: 2, 3 or 5. isOld is false if today's rules do.
func Format(st lang.Import) (format int, isOld bool) {
	switch {
	case st.IsLegacy:
		return 2, true
	case st.IsFormat3:
		return 3, true
	}
	return 5, st.IsFormat5
}

// split returns the cells of the file src of st.
func split(st lang.Import, src []byte) (*csvfile.File, *csvfile.Error) {
	format, _ := Format(st)
	o := csvfile.Options{
		Name: st.File, Separator: st.Separator, Encoding: st.Encoding, Quotes: string(st.Quotes),
		SplitsCRCRLF: format <= 3, TrimsQuoted: format == 2, KeepsEmptyStrings: format > 2 && st.Table != "",
		IgnoresBars: true,
	}
	if format == 2 {
		o.Encoding = cmp.Or(o.Encoding, guessEncoding(src))
		o.Quotes = cmp.Or(o.Quotes, "on")
	}
	return csvfile.Read(src, o)
}

func guessEncoding(src []byte) string {
	firstNUL := bytes.IndexByte(src, 0)
	switch {
	case textfile.Check(src) == nil:
		return ""
	case firstNUL < 0:
		return "windows-1252"
	case firstNUL%2 == 1:
		return "utf-16le"
	}
	return "utf-16be"
}

func isWide(line importer.Line) bool { return csvfile.Filled(line.Cells) > 1 }

// Keys returns an IMPORT of keys that writes, by today's rules, what st has written from the file src.
func Keys(st lang.Import, src []byte) (lang.Import, *csvfile.Error) {
	file, err := split(st, src)
	if err != nil {
		return st, err
	}
	lines := file.Rows[max(0, slices.IndexFunc(file.Rows, isWide)):]
	header := lang.OnOff("on")
	if len(lines) > 0 && startsWithNumber(lines) {
		header = "off"
	}
	return lang.Import{
		File: st.File, Prefix: st.Prefix, Header: cmp.Or(st.Header, header), Separator: "comma", Quotes: "on",
		HasData: true, Data: csvfile.Format(lines),
	}, nil
}

var (
	yearPattern    = lazy.Regexp(`^(?:19|20)\d\d$`)
	missingPattern = lazy.Regexp(`(?i)\p{Nd}|^(?:n/?a|nan|nil|null|none|[-+]?inf(?:inity)?|#.*|\PL*)$`)
)

// startsWithNumber reports whether the first of lines has a number in a column without text. Among more than two
// cells, a year is a name.
func startsWithNumber(lines []importer.Line) bool {
	for c, cell := range lines[0].Cells {
		isText := func(line importer.Line) bool { return !missingPattern().MatchString(line.Cell(c)) }
		isName := len(lines[0].Cells) > 2 && yearPattern().MatchString(cell)
		if importer.LooksNumeric(cell) && !isName && !slices.ContainsFunc(lines[1:], isText) {
			return true
		}
	}
	return false
}
