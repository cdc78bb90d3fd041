package builtin

import (
	"cmp"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
	"conclave/util/text/kvtext"
)

// This file has the string functions. A value keeps a string in its field S, and an integer in N.

// TooLong returns the error for a computed string that no row could hold.
func TooLong() *sqlerr.Error {
	return sqlerr.New(sqlerr.ProgramLimitExceeded, "the resulting string is longer than 1 MiB")
}

// text returns s as the result of a function, or an error if it is too long to store.
func text(s string) (value, *sqlerr.Error) { return checkLength(types.OfText(s)) }

// checkLength returns v, or an error if it is too long to store.
func checkLength(v value) (value, *sqlerr.Error) {
	if len(v.S) > kvtext.MaxValue {
		return value{}, TooLong()
	}
	return v, nil
}

func (r registry) defineText() {
	mapText := func(f func(string) string) body {
		return func(_ *Context, a []value) (value, *sqlerr.Error) { return text(f(a[0].S)) }
	}
	r.def("lower", "text > text", mapText(strings.ToLower), usesUnicode)
	r.def("upper", "text > text", mapText(strings.ToUpper), usesUnicode)
	r.def("initcap", "text > text", mapText(initcap), usesUnicode)
	r.def("reverse", "text > text", mapText(reverse))
	r.def("quote_ident", "text > text", mapText(QuoteIdent))
	r.def("quote_literal", "text > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return text(quoteLiteral(a[0].S))
	}).lacks("any")
	r.def("md5", "text > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return text(md5Hex(a[0].S))
	}).lacks("bytea")
	for name, f := range map[string]func(string, func(rune) bool) string{
		"btrim": strings.TrimFunc, "ltrim": strings.TrimLeftFunc, "rtrim": strings.TrimRightFunc,
	} {
		r.def(name, "text [text] > text", func(c *Context, a []value) (_ value, err *sqlerr.Error) {
			set := optional(a, 1, " ")
			trimmed := f(a[0].S, func(char rune) bool {
				if err == nil {
					err = c.spend(len(set))
				}
				return err == nil && strings.ContainsRune(set, char)
			})
			if err != nil {
				return value{}, err
			}
			return text(trimmed)
		}).lacks("bytea bytea")
	}
	r.def("length char_length character_length", "text > int4",
		func(_ *Context, a []value) (value, *sqlerr.Error) {
			return types.OfInt(int64(utf8.RuneCountInString(a[0].S))), nil
		})
	size := func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfInt(int64(len(a[0].S))), nil
	}
	r.def("octet_length", "text > int4", size)
	r.def("octet_length", "bpchar > int4", size)
	r.def("length octet_length", "bytea > int4", size)
	r.def("bit_length", "text > int4", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfInt(8 * int64(len(a[0].S))), nil
	}).lacks("bytea")
	r.def("sha256", "bytea > bytea", func(_ *Context, a []value) (value, *sqlerr.Error) {
		sum := sha256.Sum256([]byte(a[0].S))
		return value{Type: types.Bytea, S: string(sum[:])}, nil
	})
	r.def("||", "text text > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return text(a[0].S + a[1].S)
	})
	r.def("||", "bytea bytea > bytea", func(_ *Context, a []value) (value, *sqlerr.Error) {
		v, err := text(a[0].S + a[1].S)
		return value{Type: types.Bytea, S: v.S}, err
	})
	r.def("concat", "any ... > text", func(c *Context, a []value) (value, *sqlerr.Error) {
		return join(c, a, "")
	}, usesOutputFormat).CalledOnNull = true
	r.def("concat_ws", "text any ... > text", func(c *Context, a []value) (value, *sqlerr.Error) {
		if a[0].IsNull() {
			return a[0], nil
		}
		return join(c, a[1:], a[0].S)
	}, usesOutputFormat).CalledOnNull = true
	r.def("format", "text [any] ... > text", format, usesOutputFormat).CalledOnNull = true
	r.defineSubstrings()
}

func (r registry) defineSubstrings() {
	r.def("substring substr", "text int [int] > text", substring).lacks("bytea int4 [int4]")
	r.def("overlay", "text text int [int] > text", overlay).lacks("bytea bytea int4 [int4]")
	r.def("left", "text int > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return text(left(a[0].S, a[1].N))
	})
	r.def("right", "text int > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return text(reverse(left(reverse(a[0].S), a[1].N)))
	})
	r.def("lpad", "text int [text] > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return pad(a, true)
	})
	r.def("rpad", "text int [text] > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return pad(a, false)
	})
	r.def("repeat", "text int > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		// The count is capped just above what fits, so that text fails without a huge allocation.
		return text(strings.Repeat(a[0].S,
			int(min(max(a[1].N, 0), int64(kvtext.MaxValue/max(len(a[0].S), 1)+1)))))
	})
	r.def("ascii", "text > int4", func(_ *Context, a []value) (value, *sqlerr.Error) {
		// The appended NUL makes the result 0 for an empty string.
		first, _ := utf8.DecodeRuneInString(a[0].S + "\x00")
		return types.OfInt(int64(first)), nil
	})
	r.def("chr", "int > text", func(c *Context, a []value) (value, *sqlerr.Error) {
		if a[0].N == 0 && c.Postgres {
			return value{}, sqlerr.New(sqlerr.ProgramLimitExceeded, "null character not permitted")
		}
		if n := a[0].N; n < 0 {
			return value{}, sqlerr.New(sqlerr.InvalidParameter, "the number of a character is negative")
		} else if n > unicode.MaxRune || !utf8.ValidRune(rune(n)) {
			return value{}, sqlerr.New(sqlerr.ProgramLimitExceeded, "there is no character %d", n)
		}
		return text(string(rune(a[0].N)))
	})
	r.def("translate", "text text text > text", translate)
	r.def("encode", "bytea text > text", encode)
	r.def("decode", "text text > bytea", decode)
}

func (r registry) definePatterns() {
	strpos := func(_ *Context, a []value) (value, *sqlerr.Error) {
		i := strings.Index(a[0].S, a[1].S)
		// The added space makes positions start at 1, and gives 0 if there is no match.
		return types.OfInt(int64(utf8.RuneCountInString((" " + a[0].S)[:i+1]))), nil
	}
	r.def("strpos", "text text > int4", strpos)
	r.def("position", "text text > int4", strpos).lacks("bytea bytea")
	r.def("starts_with", "text text > bool", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return types.OfBool(strings.HasPrefix(a[0].S, a[1].S)), nil
	})
	r.def("replace", "text text text > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		if a[1].S == "" {
			return a[0], nil
		} else if strings.Count(a[0].S, a[1].S)*len(a[2].S) > kvtext.MaxValue {
			return value{}, TooLong()
		}
		return text(strings.ReplaceAll(a[0].S, a[1].S, a[2].S))
	})
	r.def("split_part", "text text int > text", splitPart)
	// ~~ is LIKE and ~~* is ILIKE. The overload for bpchar, which is char(n), keeps the padding.
	for _, signature := range []string{"text text > bool", "bpchar text > bool"} {
		for _, not := range []string{"", "!"} {
			r.def(not+"~~", signature, func(c *Context, a []value) (value, *sqlerr.Error) {
				matches, err := c.like(a[0].S, a[1].S)
				return types.OfBool(matches == (not == "")), err
			}).lacks("bytea bytea")
			r.def(not+"~~*", signature, func(c *Context, a []value) (value, *sqlerr.Error) {
				matches, err := c.like(strings.ToLower(a[0].S), strings.ToLower(a[1].S))
				return types.OfBool(matches == (not == "")), err
			}, usesUnicode)
		}
	}
	r.def("like_escape", "text text > text", likeEscape).lacks("bytea bytea")
	r.def("to_hex", "int8 > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return text(strconv.FormatUint(uint64(a[0].N), 16))
	})
	r.def("to_hex", "int4 > text", func(_ *Context, a []value) (value, *sqlerr.Error) {
		return text(strconv.FormatUint(uint64(uint32(a[0].N)), 16))
	})
}

func (r registry) defineRegexps() {
	for _, op := range []string{"~", "~*", "!~", "!~*"} {
		match := func(c *Context, a []value) (value, *sqlerr.Error) {
			re, err := c.compile(a[1].S, strings.Repeat("i", strings.Count(op, "*")), a[0].S, needsExistence)
			if err != nil {
				return value{}, err
			}
			matches, err := c.findAll(re, a[0].S, 1)
			return types.OfBool((matches != nil) != (op[0] == '!')), err
		}
		r.def(op, "text text > bool", match, usesUnicode)
		r.def(op, "bpchar text > bool", match, usesUnicode)
	}
	r.def("regexp_replace", "text text text [text] > text", regexpReplace, usesUnicode).
		lacks("text text text int4 [int4] [text]")
	r.def("substring", "text text > text", func(c *Context, a []value) (value, *sqlerr.Error) {
		groups, err := regexpMatch(c, a)
		return append(groups, value{})[0], err
	}, usesUnicode).lacks("text text text")
	r.def("regexp_match", "text text [text] > _text", func(c *Context, a []value) (value, *sqlerr.Error) {
		groups, err := regexpMatch(c, a)
		if groups == nil {
			return value{}, err
		}
		return types.OfArray(types.Text, groups), nil
	}, usesUnicode)
}

// regexpMatch returns the groups of the first match of a[1] in a[0], or the whole match if the
// pattern has none. It returns nil if there is no match.
func regexpMatch(c *Context, a []value) (groups []value, err *sqlerr.Error) {
	re, err := c.compile(a[1].S, optional(a, 2, ""), a[0].S, needsGroups)
	if err != nil {
		return nil, err
	}
	matches, err := c.findAll(re, a[0].S, 1)
	if matches == nil {
		return nil, err
	}
	m := matches[0]
	if len(m) > 2 {
		m = m[2:]
	}
	for span := range slices.Chunk(m, 2) {
		if groups = append(groups, value{}); span[0] >= 0 {
			groups[len(groups)-1] = types.OfText(a[0].S[span[0]:span[1]])
		}
	}
	return groups, nil
}

// overlay puts a[1] in place of a[3] characters of a[0], from the position a[2].
func overlay(_ *Context, a []value) (value, *sqlerr.Error) {
	runes, count := []rune(a[0].S), int64(utf8.RuneCountInString(a[1].S))
	if len(a) > 3 {
		count = a[3].N
	}
	if a[2].N < 1 {
		return value{}, sqlerr.New(sqlerr.SubstringError, "the position must be at least 1")
	}
	n := int64(len(runes))
	end := min(max(min(a[2].N-1, kvtext.MaxValue)+min(count, kvtext.MaxValue), 0), n)
	return text(string(runes[:min(a[2].N-1, n)]) + a[1].S + string(runes[end:]))
}

// translate replaces each character that is in a[1] with the one at the same position in a[2], or
// removes it if a[2] is shorter.
func translate(_ *Context, a []value) (value, *sqlerr.Error) {
	to, replacements := []rune(a[2].S), map[rune]rune{}
	for i, r := range slices.Backward([]rune(a[1].S)) { // the first occurrence counts
		replacements[r] = -1
		if i < len(to) {
			replacements[r] = to[i]
		}
	}
	return text(strings.Map(func(r rune) rune { return cmp.Or(replacements[r], r) }, a[0].S))
}

// optional returns the string argument i, or otherwise if the call omits it.
func optional(a []value, i int, otherwise string) string {
	if i < len(a) {
		return a[i].S
	}
	return otherwise
}

func quoteLiteral(s string) string {
	s = "'" + strings.ReplaceAll(s, "'", "''") + "'"
	if strings.Contains(s, `\`) {
		return "E" + strings.ReplaceAll(s, `\`, `\\`)
	}
	return s
}

// keywords lists the words that PostgreSQL quotes as identifiers, besides those that the parser
// reserves.
var keywords = strings.Fields(`all analyse analyze any array asc asymmetric authorization between
	bigint binary bit boolean both cast char character coalesce collate collation column concurrently
	create cross current_catalog current_date current_role current_schema current_time
	current_timestamp current_user dec decimal deferrable desc do else end except exists extract fetch
	float freeze full grant greatest grouping having ilike initially inner inout int integer intersect
	interval isnull join lateral leading least left localtime localtimestamp national natural nchar
	none normalize notnull nullif numeric offset only out outer overlaps overlay placing position
	precision real references returning right row session_user setof similar smallint some substring
	symmetric tablesample then time timestamp to trailing treat trim union user using values varchar
	variadic verbose when window with`)

// QuoteIdent quotes a name if PostgreSQL would, which reserves more words than parse.QuoteName.
func QuoteIdent(s string) string {
	if slices.Contains(keywords, s) || parse.QuoteName(s) == s && utf8.RuneCountInString(s) < len(s) {
		return `"` + s + `"`
	}
	return parse.QuoteName(s)
}

func md5Hex(s string) string {
	sum := md5.Sum([]byte(s))
	return hex.EncodeToString(sum[:])
}

func reverse(s string) string {
	runes := []rune(s)
	slices.Reverse(runes)
	return string(runes)
}

func initcap(s string) string {
	inWord := false
	return strings.Map(func(r rune) rune {
		first := !inWord
		if inWord = unicode.IsLetter(r) || unicode.IsDigit(r); first {
			return unicode.ToUpper(r)
		}
		return unicode.ToLower(r)
	}, s)
}

// join concatenates the text forms of the values that are not NULL.
func join(c *Context, values []value, separator string) (value, *sqlerr.Error) {
	var b []byte
	first := true
	for _, v := range values {
		if v.IsNull() || len(b) > kvtext.MaxValue {
			continue
		}
		if !first {
			b = append(b, separator...)
		}
		b, first = v.AppendText(b, c.Zone), false
	}
	return text(string(b))
}

func format(c *Context, a []value) (value, *sqlerr.Error) {
	if a[0].IsNull() {
		return a[0], nil
	}
	var b []byte
	for s, args := a[0].S, a[1:]; s != "" && len(b) <= kvtext.MaxValue; s = s[1:] {
		if s[0] != '%' {
			b = append(b, s[0])
			continue
		}
		switch s = s[1:]; {
		case strings.HasPrefix(s, "%"):
			b = append(b, '%')
			continue
		case s != "" && strings.Contains("-*123456789", s[:1]):
			return value{}, sqlerr.Unsupported("widths and positions in format")
		case s == "" || !strings.Contains("sIL", s[:1]) || len(args) == 0:
			return value{}, sqlerr.New(sqlerr.InvalidParameter,
				"format needs an argument for each of %%s, %%I and %%L, and has no other specifiers")
		case s[0] == 's':
			b = args[0].AppendText(b, c.Zone)
		case s[0] == 'I' && args[0].IsNull():
			return value{}, sqlerr.New(sqlerr.NullValueNotAllowed, "NULL is no identifier for %%I")
		case s[0] == 'I':
			b = append(b, QuoteIdent(args[0].Text(c.Zone))...)
		case args[0].IsNull():
			b = append(b, "NULL"...)
		default:
			b = append(b, quoteLiteral(args[0].Text(c.Zone))...)
		}
		args = args[1:]
	}
	return text(string(b))
}

func substring(_ *Context, a []value) (value, *sqlerr.Error) {
	runes := []rune(a[0].S)
	// Clamping to 1<<40, far beyond any string, keeps the sum below from overflowing.
	n, from := int64(len(runes)), max(min(a[1].N, 1<<40), -1<<40)-1
	to := n
	if len(a) > 2 {
		if to = from + min(a[2].N, 1<<40); a[2].N < 0 {
			return value{}, sqlerr.New(sqlerr.SubstringError,
				"the length of a substring is negative")
		}
	}
	from = min(max(from, 0), n)
	return text(string(runes[from:min(max(to, from), n)]))
}

// left returns the first n characters, or all but the last -n.
func left(s string, n int64) string {
	runes := []rune(s)
	if n < 0 {
		n += int64(len(runes))
	}
	return string(runes[:min(max(n, 0), int64(len(runes)))])
}

func pad(a []value, before bool) (value, *sqlerr.Error) {
	if a[1].N > kvtext.MaxValue {
		return value{}, TooLong()
	}
	s, fill := left(a[0].S, max(a[1].N, 0)), optional(a, 2, " ")
	missing := max(int(a[1].N)-utf8.RuneCountInString(s), 0)
	fill = left(strings.Repeat(fill, missing/max(utf8.RuneCountInString(fill), 1)+1),
		int64(missing))
	if before {
		return text(fill + s)
	}
	return text(s + fill)
}

func split(s, separator string) []string {
	switch {
	case s == "":
		return nil
	case separator == "":
		return []string{s}
	}
	return strings.Split(s, separator)
}

func splitPart(_ *Context, a []value) (value, *sqlerr.Error) {
	parts, n := split(a[0].S, a[1].S), a[2].N
	if n == 0 {
		return value{}, sqlerr.New(sqlerr.InvalidParameter, "the field position must not be zero")
	} else if n < 0 {
		n += int64(len(parts)) + 1
	}
	if n < 1 || n > int64(len(parts)) {
		return text("")
	}
	return text(parts[n-1])
}

func encode(_ *Context, a []value) (value, *sqlerr.Error) {
	switch strings.ToLower(a[1].S) {
	case "hex":
		return text(hex.EncodeToString([]byte(a[0].S)))
	case "base64":
		var lines []string
		// 57 bytes encode to a line of 76 characters, as in PostgreSQL.
		for chunk := range slices.Chunk([]byte(a[0].S), 57) {
			lines = append(lines, base64.StdEncoding.EncodeToString(chunk))
		}
		return text(strings.Join(lines, "\n"))
	}
	return value{}, sqlerr.Unsupported("encodings other than hex and base64")
}

func decode(_ *Context, a []value) (value, *sqlerr.Error) {
	switch strings.ToLower(a[1].S) {
	case "hex":
		return types.Parse(`\x`+a[0].S, types.Of(types.Bytea), nil)
	case "base64":
		b, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(a[0].S), ""))
		if err != nil {
			return value{}, sqlerr.New(sqlerr.InvalidParameter, "invalid base64 data")
		}
		return value{Type: types.Bytea, S: string(b)}, nil
	}
	return value{}, sqlerr.Unsupported("encodings other than hex and base64")
}

// likeEscape rewrites a pattern whose escape character is a[1] into one that uses the backslash.
func likeEscape(_ *Context, a []value) (value, *sqlerr.Error) {
	switch escape := a[1].S; {
	case utf8.RuneCountInString(escape) > 1:
		return value{}, sqlerr.New(sqlerr.InvalidEscape, "ESCAPE takes one character")
	case escape == "":
		return text(strings.ReplaceAll(a[0].S, `\`, `\\`))
	default:
		return text(strings.NewReplacer(escape+escape, `\`+escape, escape, `\`, `\`,
			`\\`).Replace(a[0].S))
	}
}

func regexpReplace(c *Context, a []value) (value, *sqlerr.Error) {
	flags, s := optional(a, 3, ""), a[0].S
	needs := needsSpan
	if groupReference().MatchString(a[2].S) {
		needs = needsGroups
	}
	re, err := c.compile(a[1].S, strings.ReplaceAll(flags, "g", ""), s, needs)
	if err != nil {
		return value{}, err
	}
	// Translate the replacement's \1 and \& to the ${1} and ${0} of package regexp.
	pairs := []string{"$", "$$", `\\`, `\`, `\&`, "${0}"}
	for digit := range strings.SplitSeq("123456789", "") {
		pairs = append(pairs, `\`+digit, "${"+digit+"}")
	}
	template, count := strings.NewReplacer(pairs...).Replace(a[2].S), 1
	if strings.Contains(flags, "g") {
		count = -1
	}
	matches, err := c.findAll(re, s, count)
	if err != nil {
		return value{}, err
	}
	var b []byte
	at := 0
	for _, m := range matches {
		if len(b)+strings.Count(template, "${")*(m[1]-m[0]) > kvtext.MaxValue {
			return value{}, TooLong()
		}
		b, at = re.ExpandString(append(b, s[at:m[0]]...), template, s, m), m[1]
	}
	return text(string(b) + s[at:])
}

// isPlainPattern reports whether a part of a LIKE pattern has no special character.
func isPlainPattern(s string) bool {
	for i := range len(s) {
		if s[i] == '%' || s[i] == '_' || s[i] == '\\' {
			return false
		}
	}
	return true
}

// like matches text against a LIKE pattern: % matches any sequence, _ one character, and \ escapes
// the next character. After a mismatch it backtracks only to the last %, which is sufficient.
func (c *Context) like(text, pattern string) (bool, *sqlerr.Error) {
	if n := len(pattern); n > 2 && pattern[0] == '%' && pattern[n-1] == '%' && isPlainPattern(pattern[1:n-1]) {
		return strings.Contains(text, pattern[1:n-1]), nil
	}
	t, p, backT, backP := 0, 0, 0, -1
	for t < len(text) || p < len(pattern) {
		if p < len(pattern) && pattern[p] == '%' {
			p++
			backT, backP = t, p
			continue
		}
		if p < len(pattern) && t < len(text) {
			if pattern[p] == '_' {
				_, size := utf8.DecodeRuneInString(text[t:])
				t, p = t+size, p+1
				continue
			}
			if pattern[p] == '\\' && p+1 < len(pattern) {
				p++
			} else if pattern[p] == '\\' && c.Postgres {
				return false, sqlerr.New(sqlerr.InvalidEscape, "the pattern ends with its escape character")
			}
			if pattern[p] == text[t] {
				t, p = t+1, p+1
				continue
			}
		}
		if backP < 0 || backT == len(text) {
			return false, nil
		}
		if err := c.spend(t - backT + 1); err != nil {
			return false, err
		}
		_, size := utf8.DecodeRuneInString(text[backT:])
		backT += size
		t, p = backT, backP
	}
	return true, nil
}
