package pasted

import (
	"html"
	"regexp"
	"strings"

	"golang.org/x/text/unicode/norm"

	"conclave/repl/lang/notation"
	"conclave/util/text/lazy"
)

// rowBreak ends a line of the plain text inside a line of the source.
const rowBreak = "\v"

// rule replaces each match of a pattern.
type rule struct {
	pattern     func() *regexp.Regexp
	replacement string
}

func rewrite(text string, rules []rule) string {
	for _, r := range rules {
		text = r.pattern().ReplaceAllString(text, r.replacement)
	}
	return text
}

// mergedCell marks an HTML cell that shifts other cells out of their columns.
const mergedCell = "merged cell"

var htmlRules = []rule{
	{lazy.Regexp(`(?i)<td\b[^<>]*(?:rowspan\W+(?:[2-9]|1[0-9])[^<>]*>|colspan\W+[2-9][^<>]*>(?:\s|&nbsp;)*</td>)`), "|" + mergedCell + ". "},
	{lazy.Regexp(`(?i)\s*<t[dh]\b[^<>]*>\s*`), "|"},
	{lazy.Regexp(`(?i)\s*(?:</?tr\b[^<>]*>|</table>)`), "|" + rowBreak},
	{lazy.Regexp(`(?i)<li\b[^<>]*>`), rowBreak + "- "},
	{lazy.Regexp(`(?i)</?(?:table|p|div|li|pre)\b[^<>()]*>`), rowBreak},
	{lazy.Regexp(`(?i)\s*</t[dh]>|</?(?:thead|tbody|su[bp]|em|strong|span|code|[ou]l|[biu])\b[^<>()]*>`), ""},
}

var latexTableRules = []rule{
	{lazy.Regexp(`\\begin\{\w+\}(?:\{(?:[^{}]|\{[^{}]*\})*\})?|\\end\{\w+\}|(?:\\\\)+(?:\[\w+\])?`), rowBreak},
	{lazy.Regexp(`&`), "|"},
}

var markupRules = []rule{
	// LaTeX
	{lazy.Regexp(`\\(?:times|cdot)\b`), "*"},
	{lazy.Regexp(`\\(?:gets|leftarrow)\b|: =`), ":="},
	{lazy.Regexp(`\\(?:to|(?:long)?[rR]ightarrow|prec)\b`), "→"},
	{lazy.Regexp(`\\[lc]?dots\b`), "..."},
	{lazy.Regexp(` &=`), " ="},
	{lazy.Regexp(`\\item\b`), rowBreak + "-"},
	{lazy.Regexp(`\\(?:q?quad|[lr]angle)\b|\\[\\,;: ]|[&~]`), " "},
	{lazy.Regexp(`\\(?:begin|end|cline)\{[^{}]*\}|\\(?:(?:math|text)[a-z]*|[a-z]+rule|hline|left|right|operatorname|emph|rm|it|bf)\b`), ""},
	{lazy.Regexp(`(?m)\\[([] ?| ?\\[])]|\\!|\\?[{}$]|\\$`), ""},
	// AsciiMath: angle brackets, and the delimiter ´, which NFKC has turned into a space and an accent
	{lazy.Regexp(`\(:|:\)| \x{301}`), ""},
	// Markdown
	{lazy.Regexp(`\\([_.*])`), "$1"},
	{lazy.Regexp(`(?m)^ *\x60{3}\w*$|^[ _*|]+$|^(?:>|#+)(?: |$)|\*\*|[\x60"“”\x{200b}\x{feff}]`), ""},
	{lazy.Regexp(`\B\*(\pL[^*]*)\*\B`), "$1"},
	{lazy.Regexp(`[│┃║]`), "|"},
	// Names and steps that span several cells
	{lazy.Regexp(`(?i)(transaction)  (T_?[0-9]+:?)`), "$1 $2 "},
	{lazy.Regexp(`([([]) +(\w+) +([])])`), "$1$2$3  "},
	{lazy.Regexp(`([|\t] *(?i:r|w|read|write)) *[|\t] *(\pL)\b`), "$1($2)"},
	// The marks for a question
	{lazy.Regexp(`(?i)[([] *(?:[0-9][0-9.+x= ]*(?:m|marks?|points?|pts?\.?)|marks?:? *[0-9]+) *[])]|\b[0-9]+ (?:marks?|points?|pts)\b`), ""},
}

// spellingRules reduce the spellings of steps to those that the parser knows.
var spellingRules = []rule{
	{lazy.Regexp(`\bT[_ ]([0-9])`), "T$1"},
	{lazy.Regexp(`(?i)(?:\b(?:leer|ler|leia|lire|lies|lesen|leggi)|读)(_?[0-9]* ?\()`), "read$1"},
	{lazy.Regexp(`(?i)(?:escribir|escrever|escreva|[eé]crire|schreiben?|scrivi|写)(_?[0-9]* ?\()`), "write$1"},
	{lazy.Regexp(`(T[0-9]+:? (?:read|write)s?) (?:the )?(?:(?:value|balance) of|(?:data )?item) `), "$1 "},
	{lazy.Regexp(`(?i)\brolls? back\b`), "rollback"},
	{lazy.Regexp(`(?i)\b(?:begin|start)[ _]transaction\b|\b(?:begins|starts)\b|\b(?-i:BOT)\b`), "begin"},
	{lazy.Regexp(`(?i)\b(commit|abort|rollback) ?\(([0-9]+)\)`), "$1$2"},
	{lazy.Regexp(`(\pL\w*) *(?::?=|←) *((?i:r|read) ?\((\w+)\))(?: ?= ?[0-9]+)?`), "$2; $1 := $3"},
	{lazy.Regexp(`\b([0-9])([RW])([A-Z])\b`), "$2$1($3)"},
	{lazy.Regexp(`\b((?i:[sx]lock|unlock)) ([A-Z])\b`), "$1($2)"},
}

var (
	markupTable = lazy.Regexp(`(?is)<table\b.*?</table>|<tr\b.*?</tr>|\\begin\{(?:tabular|array|.?matrix)\}.*?\\end\{\w+\}`)
	wrappedStep = lazy.Regexp(`\b([rwRW][0-9]+) *\n *(\(\w+\))`)
	localCopy   = lazy.Regexp(`(\(\p{Lu}), ?\p{Ll}[0-9]\)`) // the a1 of read(A,a1)
	lineBreak   = lazy.Regexp(`(?i)<br ?/?>`)

	htmlComment  = lazy.Regexp(`(?s)<!--.*?-->`)
	latexComment = lazy.Regexp(`(?m)((?:^|[^\\])(?:\\\\)*)%.*`) // \% is a percent sign
)

// plainLines returns the lines of text that are not blank, without HTML, LaTeX and Markdown. A | separates two cells.
func plainLines(text string) (lines []*line) {
	newlinesOf := func(part string) string { // later lines keep their numbers
		return strings.Repeat("\n", strings.Count(part, "\n"))
	}
	text = htmlComment().ReplaceAllStringFunc(text, newlinesOf)
	text = wrappedStep().ReplaceAllString(text, "$1$2\n")
	if !strings.ContainsAny(text, "=←") { // the parser knows a variable only by its assignment
		text = localCopy().ReplaceAllString(text, "$1)   ")
	}
	text = markupTable().ReplaceAllStringFunc(text, func(table string) string {
		if strings.HasPrefix(table, `\`) {
			return rewrite(oneLine(latexComment().ReplaceAllString(table, "$1")), latexTableRules) + newlinesOf(table)
		}
		return oneLine(table) + newlinesOf(table)
	})
	for i, source := range strings.Split(text, "\n") {
		plain := rewrite(source, htmlRules)
		separator := rowBreak
		if strings.Contains(plain, "|") { // the break is inside a cell
			separator = "; "
		}
		plain = html.UnescapeString(lineBreak().ReplaceAllString(plain, separator))
		plain = strings.Map(notation.PlainRune, norm.NFKC.String(plain)) // NFKC turns ₂ into 2
		rows := strings.Split(rewrite(plain, markupRules), rowBreak)
		for _, row := range filter(rows, func(row string) bool { return strings.TrimSpace(row) != "" }) {
			if len(rows) > 1 {
				source = row
			}
			lines = append(lines, &line{number: i + 1, source: source, text: row})
		}
	}
	return lines
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func joinLines(lines []*line) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(" " + l.text + "\n")
	}
	return b.String()
}
