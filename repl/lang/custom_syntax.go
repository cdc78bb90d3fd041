package lang

import (
	"math"
	"slices"
	"strings"

	"conclave/util/text/phrase"
	"conclave/util/text/synonym"
)

// This file parses and formats statements that implement customSyntax: BEGIN, whose options keep
// their order; PARTITION, with its groups; and SET, whose value depends on the setting.

var beginOptions = []string{"OPTIMISTIC", "PESSIMISTIC", "LOCKING", "READ", "ONLY", "ON", "AS",
	"OF", "ISOLATION", "COMMITTED", "SNAPSHOT", "SERIALIZABLE", "PRIORITY", "HIGH", "NORMAL", "LOW",
	"RETRY"}

// read parses options until none matches.
func (b Begin) read(c *cursor) Stmt {
	for {
		at := c.peek()
		option, ok := b.option(c)
		if !ok {
			// READ WRITE is the default, except in a retry.
			if b.Retry && c.hadReadWrite {
				b.Order = append(b.Order, BeginReadOnly)
			}
			return b
		}
		if slices.Contains(b.Order, option) {
			c.failf(at.pos, "BEGIN has %s twice", optionWords[option])
		}
		b.Order = append(b.Order, option)
	}
}

// optionWords names BEGIN's options in errors.
var optionWords = map[BeginOption]string{
	BeginMode: "OPTIMISTIC, PESSIMISTIC or LOCKING", BeginReadOnly: "READ ONLY", BeginOn: "ON node",
	BeginAsOf: "AS OF", BeginIsolation: "an isolation level", BeginPriority: "PRIORITY",
	beginRetry: "RETRY",
}

// option parses one option. ok is false if the next token starts none.
func (b *Begin) option(c *cursor) (option BeginOption, ok bool) {
	c.resolveSynonym(SettingValues("mode"))
	switch {
	case c.accept("OPTIMISTIC"):
		b.Mode = Optimistic
		return BeginMode, true
	case c.accept("PESSIMISTIC"):
		b.Mode = Pessimistic
		return BeginMode, true
	case c.accept("LOCKING"):
		b.Mode = TwoPhaseLocking
		return BeginMode, true
	case c.accept("ON"):
		b.HasNode, b.Node = true, c.node(aLiveNode)
		return BeginOn, true
	case c.accept("AS"):
		c.require("OF")
		b.HasAsOf, b.AsOf = true, c.timestamp()
		return BeginAsOf, true
	case c.accept("PRIORITY"):
		b.Priority = lowered(c.oneOf("HIGH", "NORMAL", "LOW"))
		return BeginPriority, true
	case c.accept("RETRY"):
		b.Retry = true
		return beginRetry, true
	case c.accept("ISOLATION"):
		b.IsolationWord = true
		b.Isolation = Isolation(lowered(c.oneOf("READ", "SNAPSHOT", "SERIALIZABLE")))
	case c.accept("SNAPSHOT"):
		b.Isolation = Snapshot
	case c.accept("SERIALIZABLE"):
		b.Isolation = Serializable
	case c.accept("READ"):
		if c.oneOf("ONLY", "COMMITTED") == "ONLY" {
			b.ReadOnly = true
			return BeginReadOnly, true
		}
		b.Isolation = ReadCommitted
	default:
		return 0, false
	}
	// ISOLATION READ is only the first half of a level.
	if b.Isolation == "read" {
		c.require("COMMITTED")
		b.Isolation = ReadCommitted
	}
	return BeginIsolation, true
}

func (b Begin) write(w *writer) {
	order := b.Order
	if len(order) == 0 { // built in code
		set := [...]bool{
			BeginMode: b.Mode != "", BeginReadOnly: b.ReadOnly, BeginOn: b.HasNode,
			BeginAsOf: b.HasAsOf, BeginIsolation: b.Isolation != "", BeginPriority: b.Priority != "",
			beginRetry: b.Retry,
		}
		for o, is := range set {
			if is {
				order = append(order, BeginOption(o))
			}
		}
	}
	for _, o := range order {
		switch o {
		case BeginMode:
			w.emit(upper(string(b.Mode)))
		case BeginReadOnly:
			w.emitIf(b.ReadOnly, kw("READ ONLY"))
			w.emitIf(!b.ReadOnly, kw("READ WRITE"))
		case BeginOn:
			w.emit("ON", b.Node.Name(w.names))
		case BeginAsOf:
			w.emit("AS", "OF", b.AsOf.String())
		case BeginIsolation:
			w.emitIf(b.IsolationWord, kw("ISOLATION"))
			w.emit(upper(string(b.Isolation)))
		case BeginPriority:
			w.emit("PRIORITY", upper(b.Priority))
		case beginRetry:
			w.emit("RETRY")
		}
	}
}

func (b Begin) limits(l *limits) {
	if b.HasAsOf {
		l.num("a timestamp", b.AsOf, 0, math.MaxInt64)
	}
}

func (s Partition) read(c *cursor) Stmt {
	c.dropCommas()
	seen := map[NodeID]bool{}
	for s.Groups = [][]NodeID{nil}; ; {
		at, last := c.peek(), len(s.Groups)-1
		node := c.node(aNode)
		if seen[node] {
			c.failf(at.pos, "%s is listed twice: a node can be in only one group", node.Name(c.names))
		}
		seen[node] = true
		s.Groups[last] = append(s.Groups[last], node)
		if c.peek().kind == kPipe {
			c.take()
			s.Groups = append(s.Groups, nil)
		} else if !c.more() {
			return s
		} else {
			c.want("|", "")
		}
	}
}

func (s Partition) write(w *writer) {
	for i, group := range s.Groups {
		w.emitIf(i > 0, kw("|"))
		for _, n := range group {
			w.emit(n.Name(w.names))
		}
	}
}

// setting consumes the name of a setting.
func (c *cursor) setting(a *arg) Setting {
	t, fromName := c.peek(), c.toks
	name := c.text(a)
	if s, known := settingNamed(name); known {
		return s
	}
	if message := c.explainShownWord(fromName); message != "" {
		c.failf(t.pos, "%s", message)
	}
	near, put := Nearest(name, SettingNames()), c.redisSetHint(name)
	fitsSetting := near != "" && tryParse(slices.Concat([]token{c.first}, wordsAt(t.pos, near), c.toks)) != nil
	if fitsSetting {
		c.suggest(t, near)
	} else if put != "" {
		c.suggest(&c.first, "PUT")
	}
	switch {
	case near != "" && put != "":
		c.failf(t.pos, "unknown setting %s: did you mean %s? (%s)", clip(name), near, put)
	case near != "":
		c.failf(t.pos, "unknown setting %s: did you mean %s?", clip(name), near)
	case put != "":
		c.failf(t.pos, "unknown setting %s: %s, and HELP SETTINGS lists the settings", clip(name), put)
	}
	c.failf(t.pos, "unknown setting %s: expected %s", clip(name), orList(SettingNames()))
	return Setting{}
}

// explainShownWord returns the advice that the word after SHOW, the first of toks, would get alone, or "".
// SHOW also precedes inspection statements, so the word need not be meant as a setting.
func (c *cursor) explainShownWord(toks []token) string {
	word := toks[0].text
	if c.row.Word != "SHOW" || toks[0].kind != kWord || byWord[upper(word)] != nil {
		return ""
	}
	nearKeyword := misspeltKeyword(toks)
	if !isInspection(&token{kind: kWord, text: nearKeyword}) { // SHOW latncy does not mean LATENCY
		nearKeyword = ""
	}
	message := c.explainWord(toks, nearKeyword)
	near := Nearest(word, SettingNames())
	// Nearest also completes a prefix, but LEADER is no typo of leader-lease.
	isTypo := near != "" && len(near) <= len(word)+1 && phrase.IsOneEditFrom(word, near)
	if message != "" && isTypo {
		message += " (SHOW " + near + " shows a setting)"
	}
	return message
}

func (c *cursor) settingName(a *arg) string { return c.setting(a).Name }

func (s Set) read(c *cursor) Stmt {
	setting := c.setting(kindOfName["setting"])
	s.Name = setting.Name
	if setting.Count && (len(setting.Values) == 0 || integerPattern().MatchString(c.peek().text)) {
		s.HasN, s.N = true, c.num(aNumber)
		return s
	}
	if len(setting.Values) > 0 {
		s.Word = c.settingWord(setting)
		return s
	}
	s.Min = c.dur()
	s.Max = s.Min
	if setting.Max && c.isDur() {
		s.HasMax, s.Max = true, c.dur()
	}
	return s
}

// settingWord consumes one of the setting's keyword values. READ COMMITTED can be two words.
func (c *cursor) settingWord(s Setting) string {
	t := c.peek()
	for _, v := range s.Values {
		c.want("", Offer(v))
	}
	word := c.text(&arg{description: s.describeValues()})
	if fold(word, "READ") && s.Name == "isolation" {
		c.require("COMMITTED")
		return string(ReadCommitted)
	}
	for _, v := range s.Values {
		if fold(v, strings.Replace(word, "-", " ", 1)) {
			return v
		}
	}
	if value := synonym.Resolve(word, s.Values); value != "" {
		return value
	}
	c.suggest(t, Nearest(word, s.Values))
	c.failf(t.pos, "%s must be %s, found %s", s.Name, s.describeValues(), clip(word))
	return ""
}

func (s Set) write(w *writer) {
	w.emit(s.Name)
	w.emitIf(s.Word != "", kw(s.Word))
	w.emitIf(s.HasN, s.N)
	w.emitIf(s.Word == "" && !s.HasN, s.Min)
	w.emitIf(s.HasMax, s.Max)
}

// limits checks the setting's range. Timeouts and retransmission intervals must be positive.
func (s Set) limits(l *limits) {
	switch {
	// A keyword has no range.
	case s.Word != "":
	case s.HasN && s.Name == "trace":
		l.num("trace", s.N, MinTrace, math.MaxInt32) // STEP builds its output from the trace
	case s.HasN:
		l.num(s.Name, s.N, 1, math.MaxInt32)
	case s.Name == "sync", s.Name == "lock-timeout", s.Name == "latency", s.Name == "max-offset",
		s.Name == "leader-lease":
		l.dur(s.Name, s.Min, 0)
		l.dur(s.Name, s.Max, 0)
		Latency{s.Min, s.HasMax, s.Max}.limits(l)
	default:
		l.dur(s.Name, s.Min, 1)
	}
}
