package lang

// Sagas, the change feed, and the services that consume it.
type (
	// Saga is SAGA name [TIMEOUT duration].
	Saga struct {
		Name       string `is:"saga"`
		HasTimeout bool
		Timeout    Dur `from:"1"`
	}
	SagaEnd    struct{} // SAGA END
	SagaCancel struct{} // SAGA CANCEL
	Sagas      struct{} // SAGAS
	// Do is DO writes [UNDO writes].
	Do struct{ Writes, Undo Writes }
	// Changes is CHANGES [FROM ts] [PREFIX p] [LIMIT n].
	Changes struct {
		HasFrom, HasPrefix, HasLimit bool

		From   Num `from:"0"`
		Prefix string
		Limit  Num `from:"1"`
	}
	// When is WHEN name PREFIX p [RESUME | FROM NOW] DO writes [ELSE writes], or WHEN name OFF.
	When struct {
		Name, Prefix string
		Do, Else     Writes
		Off          bool
		Resume       bool
		FromNow      bool
		// IsDurable makes the statement run as in a data folder. SAVE writes this option, and HELP does not show it.
		IsDurable bool
	}
	Whens struct{} // WHENS
	// KillClient is KILL session.
	KillClient struct {
		Session string `is:"client"`
	}
	// RecoverService is RECOVER service.
	RecoverService struct {
		Service string `is:"service"`
	}
)

// IsClient reports whether KILL and RECOVER read word as a session name, and not as a node or
// keyword.
func IsClient(word string) bool {
	_, node := parseID('n', word)
	return ValidName(word) && !node &&
		!foldIn(word, []string{"ALL", "CLEAR", "COORDINATOR", "LEADER"})
}

// The argument kinds of these statements.
var (
	aClient = &arg{description: "a session", offer: OfferSession, matches: IsClient,
		read: (*cursor).session}
	aService = &arg{description: "a service", offer: OfferService, matches: IsClient,
		read: (*cursor).session}
	aSaga = &arg{description: "the name of a saga", offer: OfferSaga, read: (*cursor).name,
		limit: func(l *limits, name string) { l.key("saga/" + name) }}
)

func (d Do) read(c *cursor) Stmt {
	d.Writes = c.writes(false)
	if c.accept("UNDO") {
		d.Undo = c.writes(false)
	}
	return d
}

func (d Do) write(w *writer) {
	w.emit(d.Writes.String())
	w.emitIf(d.Undo != nil, kw("UNDO"), d.Undo)
}

func (d Do) limits(l *limits) { l.writes(d.Writes, d.Undo) }

func (s When) read(c *cursor) Stmt {
	s.Name = c.session(aService)
	s.Off = c.oneOf("PREFIX", "OFF") == "OFF"
	if s.Off {
		return s
	}
	s.Prefix = c.text(kindOfName["p"])
	s.Resume = c.accept("RESUME")
	s.FromNow = !s.Resume && c.accept("FROM")
	if s.FromNow {
		c.require("NOW")
	}
	// An error must not offer this option, as it would after a call of accept that fails.
	s.IsDurable = fold(c.peek().text, "DURABLE") && c.accept("DURABLE")
	c.require("DO")
	s.Do = c.writes(true)
	if c.accept("ELSE") {
		s.Else = c.writes(true)
	}
	return s
}

func (s When) write(w *writer) {
	if s.Off {
		w.emit(s.Name, "OFF")
		return
	}
	w.emit(s.Name, "PREFIX", quoteInStatement(s.Prefix))
	w.emitIf(s.Resume, kw("RESUME"))
	w.emitIf(s.FromNow, kw("FROM"), kw("NOW"))
	w.emitIf(s.IsDurable, kw("DURABLE"))
	w.emit("DO", s.Do.String())
	w.emitIf(s.Else != nil, kw("ELSE"), s.Else)
}

func (s When) limits(l *limits) {
	l.key("when/" + s.Name)
	l.prefix(s.Prefix)
	l.writes(s.Do, s.Else)
}

// StepSaga is STEP SAGA name.
type StepSaga struct {
	Name string `is:"saga"`
}
