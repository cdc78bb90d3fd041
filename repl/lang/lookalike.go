package lang

import (
	"slices"
	"strings"

	"conclave/util/text/kvtext"
	"conclave/util/text/lazy"
)

// This file handles input that only looks like the language: no-break spaces, curly quotes,
// full-width letters and a pasted prompt. Unambiguous input is accepted. Anything else is an error
// that says what to write, or gets a warning (typos.go).

// toASCII replaces full-width characters, dashes and arrows with their ASCII equivalents.
func toASCII(word string) string {
	if kvtext.ClassesOf(word)&kvtext.NotPlainASCII == 0 {
		return word
	}
	word = strings.Map(func(r rune) rune {
		if r >= 0xff01 && r <= 0xff5e { // full-width
			return r - 0xff01 + '!'
		}
		return r
	}, word)
	return strings.NewReplacer("−", "-", "–", "-", "—", "--", "⇒", "=>", "→", "=>").Replace(word)
}

// quotedOrComment matches the parts of a statement in which any character is allowed.
var quotedOrComment = lazy.Regexp(`"(?:[^"\\]|\\.)*"|'[^']*'|(?:^|\s)(?:#|--).*`)

// semicolonHint returns an addition to the error message of a statement whose source has an
// unquoted full-width semicolon, or "".
func semicolonHint(src string) string {
	if !strings.Contains(src, "；") ||
		!strings.Contains(quotedOrComment().ReplaceAllString(src, " "), "；") {
		return ""
	}
	return " (； is a full-width semicolon: write ; to end a statement)"
}

// promptPattern matches the prompt, and captures its session name.
var promptPattern = lazy.Regexp(
	`^[ \t]*kv(?: ([^][()> \t]+))?(?:\[T[0-9]+[*!]?\])?(?:\([0-9]+/[0-9]+\))?>`)

// skipPrompt skips a prompt that was pasted with its statement, and adopts the prompt's session.
func (p *Parser) skipPrompt() {
	rest := strings.TrimLeft(p.lex.src[p.lex.i:], " \t")
	if !strings.HasPrefix(rest, "kv") {
		return
	}
	at := promptPattern().FindStringSubmatch(p.lex.src[p.lex.i:])
	if at == nil || at[1] != "" && !ValidName(at[1]) {
		return
	}
	p.lex.skip(len(at[0]))
	p.session, p.pasted, p.prompted = at[1], true, true
}

// Typing tells the parser that the next line was typed, and not pasted together with the previous
// lines.
func (p *Parser) Typing() { p.pasted = false }

// mayBeOutput reports whether the line has no prompt, and follows one that was pasted with its prompt.
func (p *Parser) mayBeOutput() bool { return p.pasted && !p.prompted }

// rejectPastedOutput replaces the errors of a line with a single one. The line follows statements
// that were pasted with their prompt and does not parse, so it is probably their output.
func (p *Parser) rejectPastedOutput(out []Statement, line string, lineNo int) {
	p.out, p.errs = out, nil
	p.fail(Pos{lineNo, 1}, "this looks like pasted output: delete the line, "+
		"or start it with #")
	p.errs[0].Answer = clip(strings.Join(strings.Fields(line), " "))
}

// isWriteKeyword reports whether t starts a write statement.
func isWriteKeyword(t token) bool {
	return t.kind == kWord && slices.ContainsFunc(byWord[upper(t.text)], (*Row).writesKeys)
}

// fileNameHint returns a better error message for an unquoted file name with a space, as in SAVE my
// run.kv, or "".
func fileNameHint(c *cursor, toks []token) string {
	errPos := c.err.Pos
	rows := byWord[upper(toks[0].text)]
	i := slices.IndexFunc(toks, func(t token) bool { return t.pos == errPos })
	if len(rows) == 0 || !strings.Contains(rows[0].Form, " file") || i < 2 {
		return ""
	}
	name, hasExtension := toks[i-1].text, false
	for _, t := range toks[i : len(toks)-1] {
		if hasExtension && foldIn(t.text, rows[0].Options()) {
			break
		}
		name += " " + t.text
		hasExtension = hasExtension || strings.Contains(t.text, ".")
	}
	if !hasExtension {
		return ""
	}
	c.suggested = replacement{at: toks[i-1].pos, old: name, new: kvtext.Quoted(name)}
	return "quote a file name that contains a space: " + kvtext.Quoted(name)
}

// assignmentHint returns a better error message for PUT alice=100, or "".
func assignmentHint(toks []token) string {
	if foldIn(toks[0].text, []string{"AFTER", "DO", "WHEN"}) {
		toks = toks[max(0, slices.IndexFunc(toks, isWriteKeyword)):]
	}
	if toks[0].kind != kWord || !fold(toks[0].text, "PUT") {
		return ""
	}
	var args []string
	for _, t := range toks[1 : len(toks)-1] {
		args = append(args, toASCII(t.text))
	}
	words := strings.Fields(strings.Replace(strings.Join(args, " "), "=", " ", 1))
	if len(words) != 2 || !strings.Contains(strings.Join(args, ""), "=") {
		return ""
	}
	return "write the key and value without =: PUT " + Quote(words[0]) + " " + Quote(words[1])
}
