package schema

import "conclave/internal/sql/parse"

// ReplaceInDefault replaces the name of a sequence in the default of c.
//
// Deprecated: ALTER SEQUENCE ... RENAME TO changes the defaults that name the sequence.
func (c *Column) ReplaceInDefault(old, value string) {
	isOld := func(name parse.Name) bool { return name == ParseName(old) }
	Stored{Text: &c.DefaultText, Expr: &c.DefaultExpr}.renameSequences(isOld, value)
}
