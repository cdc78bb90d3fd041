package linear

import "strings"

// Piece is a part of an output: a text, a table or a picture.
type Piece struct {
	// Text is the piece as a screen shows it.
	Text string
	Kind Kind

	words   string     // of a picture
	columns []string   // of a table
	rows    [][]string // of a table
}

// Kind says what a piece is.
type Kind uint8

// The kinds of a piece.
const (
	KindText Kind = iota
	KindTable
	KindPicture
)

// Text returns a piece that is the same on a screen and in linear text.
func Text(text string) Piece { return Piece{Text: text} }

// Table returns a piece for a table that is laid out as text. Each row has a cell for each column.
func Table(text string, columns []string, rows [][]string) Piece {
	return Piece{Text: text, Kind: KindTable, columns: columns, rows: rows}
}

// Picture returns a piece for a drawing, and for the words that say the same.
func Picture(drawing, words string) Piece {
	return Piece{Text: drawing, Kind: KindPicture, words: words}
}

// Pieces is an output. Nothing separates its pieces, so they have their own line breaks.
type Pieces []Piece

// Text returns the output as a screen shows it.
func (pieces Pieces) Text() string {
	var b strings.Builder
	for _, p := range pieces {
		b.WriteString(p.Text)
	}
	return b.String()
}

// Words returns the output as linear text.
func (pieces Pieces) Words() string {
	var b strings.Builder
	for _, p := range pieces {
		switch p.Kind {
		case KindText:
			b.WriteString(p.Text)
		case KindPicture:
			b.WriteString(p.words)
		case KindTable:
			for i, row := range p.rows {
				if i > 0 {
					b.WriteByte('\n')
				}
				b.WriteString(Row(p.columns, row))
			}
		}
	}
	return b.String()
}

// Format returns Words if the environment asks for linear text, and otherwise Text.
func (pieces Pieces) Format(lookup func(string) (string, bool)) string {
	if IsRequested(lookup) {
		return pieces.Words()
	}
	return pieces.Text()
}

// Row words a row of a table. Each cell follows the name of its column, as in "node n1; key bob." Empty cells are
// omitted. If a cell has a semicolon, full stops separate the cells instead.
func Row(columns, cells []string) string {
	var parts []string
	separator := "; "
	for i, cell := range cells {
		if strings.Contains(cell, ";") {
			separator = ". "
		}
		if cell != "" {
			parts = append(parts, strings.TrimSpace(columns[i]+" "+cell))
		}
	}
	return strings.Join(parts, separator) + "."
}
