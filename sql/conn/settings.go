package conn

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/sql/exec"
	"conclave/sql/internal/lazymap"
	"conclave/sql/params"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// values holds the values that SET (session) and SET LOCAL (local) have given to parameters. The
// maps are never modified, so a copy of the struct is a state to roll back to.
type values struct {
	session, local map[string]string
	version        int // differs between any two states of one connection
}

// withoutLocal drops the values of SET LOCAL. Set assigns only positive versions, so the negated
// version is unused.
func (v values) withoutLocal() values {
	if v.local != nil {
		v.local, v.version = nil, -v.version
	}
	return v
}

func (v values) lookup(name string) (string, bool) {
	if value, ok := v.local[name]; ok {
		return value, true
	}
	value, ok := v.session[name]
	return value, ok
}

// settings holds the current values, and those that every statement needs in parsed form.
type settings struct {
	values
	initial values // what RESET returns to
	// customNames lists the custom parameters that have ever been set. Without a value, such a
	// parameter is empty and no longer unknown.
	customNames []string
	lastVersion int // the highest version assigned so far

	timeouts  Timeouts
	isolation string // the default level; "" if it has not been set
	readOnly  bool
}

// defaultIsolation is the parameter for the level of new transactions. After RESET its value can be
// "", which in a script stands for Conn.SharedIsolation.
const defaultIsolation = "default_transaction_isolation"

// defaultLevel returns the level of new transactions, as PostgreSQL names it.
func (c *Conn) defaultLevel() string {
	if c.backend == nil {
		return cmp.Or(c.settings.isolation, exec.IsolationName(c.SharedIsolation))
	}
	return cmp.Or(c.settings.isolation, "read committed")
}

// OwnIsolation returns the default level that the session has set for itself, if any.
func (c *Conn) OwnIsolation() (level engine.Isolation, isSet bool) {
	if c.settings.isolation == "" {
		return level, false
	}
	return isolationLevels[c.settings.isolation], true
}

// Timeouts holds statement_timeout, lock_timeout and idle_in_transaction_session_timeout. Zero is
// no limit.
type Timeouts struct{ Statement, Lock, Idle time.Duration }

// Timeouts returns the current timeouts, which the caller enforces.
func (c *Conn) Timeouts() Timeouts { return c.settings.timeouts }

// SettingsVersion returns a number that changes whenever a setting does.
func (c *Conn) SettingsVersion() int { return c.settings.version }

// KeepAsInitial makes the current settings those that RESET returns to.
func (c *Conn) KeepAsInitial() {
	c.block = block{} // Set has opened an implicit transaction
	c.settings.initial = c.settings.values
}

// Parameters is a snapshot of what SET has changed in one connection. The zero value has no changes.
type Parameters struct {
	values      values
	customNames []string
}

// Parameters returns a snapshot, without the values of SET LOCAL.
func (c *Conn) Parameters() Parameters {
	return Parameters{c.settings.withoutLocal(), slices.Clone(c.settings.customNames)}
}

// RestoreParameters returns to a snapshot of this connection. No transaction may be open.
func (c *Conn) RestoreParameters(p Parameters) {
	c.settings.customNames = p.customNames
	c.restoreSettings(p.values)
}

// restoreSettings makes v the current values.
func (c *Conn) restoreSettings(v values) {
	s := &c.settings
	if v.version == s.version {
		return
	}
	s.values = v
	s.timeouts.Statement, _ = params.ParseDuration(c.Setting("statement_timeout"))
	s.timeouts.Lock, _ = params.ParseDuration(c.Setting("lock_timeout"))
	s.timeouts.Idle, _ = params.ParseDuration(c.Setting("idle_in_transaction_session_timeout"))
	s.isolation, _ = s.lookup(defaultIsolation)
	s.readOnly = c.Setting("default_transaction_read_only") == "on"
	c.Env.SkipsForeignKeys = c.Setting("session_replication_role") == "replica"
	c.Env.HasISOIntervals = c.Setting("IntervalStyle") == "iso_8601"
	c.Env.SearchPath, c.Env.CatalogPosition = nil, 0
	if path, isSet := s.lookup("search_path"); isSet {
		c.Env.SearchPath, c.Env.CatalogPosition = params.SearchPath(path, c.User)
	}
	// A plan is valid for one *time.Location, so an unchanged zone keeps its pointer.
	switch zone := c.Setting("TimeZone"); {
	case zone == "UTC":
		c.Env.Zone = nil
	case c.Env.Zone == nil || c.Env.Zone.String() != zone:
		c.Env.Zone = types.LoadZone(zone)
	}
}

// Setting returns the value of a parameter that exists.
func (c *Conn) Setting(name string) string {
	value, _ := c.lookUp(name)
	return value
}

// lookUp returns the current value of a parameter.
func (c *Conn) lookUp(name string) (string, *sqlerr.Error) {
	p, err := params.Find(name)
	value, isSet := c.settings.lookup(p.Name)
	switch {
	case err == nil && p.Name == defaultIsolation:
		return c.defaultLevel(), nil
	case err != nil, isSet:
		return value, err
	case p.Name == "transaction_isolation" && c.block.isOpen:
		return cmp.Or(c.block.isolation, exec.IsolationName(c.Txn.Options.Isolation)), nil
	case p.Name == "transaction_isolation":
		return c.defaultLevel(), nil
	case p.Name == "transaction_read_only":
		return params.OnOff(c.Txn.Options.ReadOnly), nil
	case strings.Contains(name, ".") && !slices.Contains(c.settings.customNames, p.Name):
		return "", params.ErrUnknown(name)
	}
	return p.Default, nil
}

// allSettings returns the names and values of the parameters, by name.
func (c *Conn) allSettings() (rows []types.Row) {
	for _, p := range params.All {
		rows = append(rows, types.Row{types.OfText(p.Name), types.OfText(c.Setting(p.Name))})
	}
	slices.SortFunc(rows, func(a, b types.Row) int {
		return strings.Compare(strings.ToLower(a[0].S), strings.ToLower(b[0].S))
	})
	return rows
}

// showColumns returns the columns of SHOW. name is "" for ALL.
func showColumns(name string) ([]schema.Column, *sqlerr.Error) {
	if name == "" {
		return TextColumns("name", "setting"), nil
	}
	p, err := params.Find(name)
	if err != nil {
		return nil, adviseOnLevel(err.Advise("CONCLAVE SHOW lists the settings of the cluster."), name)
	}
	return TextColumns(p.Name), nil
}

func (c *Conn) show(name string) (Result, *sqlerr.Error) {
	columns, err := showColumns(name)
	switch {
	case err != nil:
		return Result{}, err
	case name == "":
		return Result{columns, c.allSettings(), "SHOW"}, nil
	}
	value, err := c.lookUp(name)
	return Result{columns, []types.Row{{types.OfText(value)}}, "SHOW"}, err
}

// needsSocket has the advice for the parameters that a script cannot change. Its time is virtual,
// and its transactions take their options from the key-value language.
var needsSocket = map[string]string{
	"IntervalStyle":                       "Intervals are printed in one style here.",
	"statement_timeout":                   "Ctrl-C stops a statement.",
	"idle_in_transaction_session_timeout": "KILL ends a session.",
	"lock_timeout":                        "SET lock-timeout applies to all sessions.",
	"default_transaction_read_only":       "BEGIN READ ONLY starts a read-only transaction.",
	"transaction_isolation":               "Use SET TRANSACTION.",
	"transaction_read_only":               "Use SET TRANSACTION.",
}

// Set changes a parameter for the session, or with isLocal until the end of the transaction.
func (c *Conn) Set(name, value string, isLocal bool) *sqlerr.Error {
	s := &c.settings
	p, err := params.Find(name)
	isNewName := strings.Contains(name, ".") && !slices.Contains(s.customNames, p.Name)
	switch {
	case err != nil && c.backend != nil:
		return adviseOnLevel(err, name)
	case err != nil:
		return err
	case p.Check == nil:
		return sqlerr.New(sqlerr.CannotChangeParameter, "parameter %q cannot be changed", p.Name)
	case len(name)+len(value) > maxSettingSize, len(s.session)+len(s.local) >= maxSettings,
		isNewName && len(s.customNames) >= maxSettings:
		return sqlerr.New(sqlerr.ProgramLimitExceeded, "the settings are too long or too many")
	}
	c.startTxn()
	canonical, ok := p.Check(value)
	switch advice := needsSocket[p.Name]; {
	case !ok:
		return p.ErrValue(value)
	case c.backend == nil && advice != "" && canonical != p.Default:
		return sqlerr.Unsupported(p.Name+" outside conclave serve").Advise("%s", advice)
	case p.Name == "transaction_isolation":
		return c.setModes(parse.Modes{Isolation: canonical})
	case p.Name == "transaction_read_only":
		return c.setModes(parse.Modes{ReadOnly: canonical})
	}
	if isNewName {
		s.customNames = append(s.customNames, p.Name)
	}
	c.assign(p.Name, canonical, isLocal)
	return nil
}

// assign is Set for a name and a value that have been checked.
func (c *Conn) assign(name, value string, isLocal bool) {
	s := &c.settings
	s.lastVersion++
	v := values{maps.Clone(s.session), maps.Clone(s.local), s.lastVersion}
	delete(v.local, name)
	if isLocal {
		lazymap.Set(&v.local, name, value)
	} else {
		lazymap.Set(&v.session, name, value)
	}
	c.restoreSettings(v)
}

// reset gives a parameter, or all for "", the value that it had when the connection started.
func (c *Conn) reset(name string, isLocal bool) *sqlerr.Error {
	if name == "" {
		c.resetAll()
		return nil
	}
	p, err := params.Find(name)
	if err != nil {
		return err
	}
	value, isSet := c.settings.initial.lookup(p.Name)
	if p.Name == defaultIsolation {
		c.startTxn()
		c.assign(p.Name, value, isLocal)
		return nil
	}
	if !isSet {
		value = p.Default
	}
	if strings.HasPrefix(p.Name, "transaction_") {
		value = c.Setting("default_" + p.Name)
	}
	return c.Set(name, value, isLocal)
}

func (c *Conn) resetAll() { c.restoreSettings(c.settings.initial) }

// setDefaultModes runs SET SESSION CHARACTERISTICS.
func (c *Conn) setDefaultModes(m parse.Modes) (err *sqlerr.Error) {
	if m.Priority != "" {
		return sqlerr.Unsupported("a default priority").Advise("Give PRIORITY in each BEGIN.")
	}
	if m.Isolation != "" {
		err = c.Set(defaultIsolation, m.Isolation, false)
	}
	if m.ReadOnly != "" && err == nil {
		err = c.Set("default_transaction_read_only", m.ReadOnly, false)
	}
	return err
}
