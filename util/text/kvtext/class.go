package kvtext

// Class is a bit set that classifies a byte.
type Class uint8

// The classes.
const (
	EndsBare      Class = 1 << iota // ends a bare word: white space, a quote or a semicolon
	EndsQuoted                      // ends a run of text in "...": a double quote or a backslash
	EndsRaw                         // ends '...': a single quote
	NotPlainASCII                   // a control character, or part of a multi-byte character
	Punctuation                     // an operator or a separator of other languages, which may get a word a warning
)

// Classes is a lookup table, because the lexer classifies every byte of scripts with millions of
// lines.
var Classes = func() (all [256]Class) {
	for c := range all {
		if c < ' ' || c >= 0x7f {
			all[c] = NotPlainASCII
		}
	}
	for _, c := range " \t;\"'" {
		all[c] |= EndsBare
	}
	for _, c := range "+-*/=,:" {
		all[c] |= Punctuation
	}
	all['"'] |= EndsQuoted
	all['\\'] |= EndsQuoted
	all['\''] |= EndsRaw
	return all
}()

// ClassesOf returns the union of the classes of the bytes of s.
func ClassesOf(s string) (all Class) {
	for i := range len(s) {
		all |= Classes[s[i]]
	}
	return all
}
