package exec

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// A schema change has two parts. This file computes the new descriptors: a descriptor is a table's
// schema, stored as SQL text under the table's name. To lock or read one, the run halts until that
// key operation is done, and define then starts again from the beginning. In the second part,
// ddl_migrate.go rewrites the rows and index entries to match.

// definer computes the edits of a statement that works on whole tables: DDL, TRUNCATE or LOCK TABLE.
type definer struct {
	*Executor
	edits    []*edit
	used     []*schema.Table   // the schemas and types that new objects depend on
	counters map[string]*int64 // by key, the values drawn from each new or restarted sequence
	summary  []string
	notices  []string
	migrator *migrator // applies the edits
	// typedParents has the names after REFERENCES as they were typed, by their stored names.
	typedParents map[string]parse.Name
	// sequenceUsers has the tables that named any sequence before the statement. It is nil until needed.
	sequenceUsers []*schema.Table
	// freeNames has the new names that the statement has found free.
	freeNames []catalog.NewName
	// lockedTables has the tables of LOCK TABLE.
	lockedTables []*schema.Table
	// resumed has the counters that ALTER SEQUENCE has read, by key.
	resumed map[string]bool
	// remarks has sentences that follow the summary.
	remarks []string
}

// edit is the change of one table. before is nil for CREATE TABLE, and after for DROP TABLE.
type edit struct {
	name          string
	before, after *schema.Table
	text          string // the CREATE TABLE as it was typed
	truncates     bool
	rewrites      bool                  // every row is stored anew
	validates     bool                  // every row must be checked against new constraints
	added         []string              // the new columns
	converted     map[string]*bind.Expr // the new values of columns whose type changes
	counts        map[string]int64      // by column, the counters that RESTART sets
	oldNames      map[string]string     // the former names of renamed columns
	newNames      map[string]string     // those of renamed constraints; "" for a dropped one
	relabeled     *relabeling           // the RENAME VALUE that its rows must follow
	addedLabel    *string               // of ADD VALUE
	follows       bool                  // it only follows the change of a type or a sequence
	movedFrom     *schema.Table         // for a renamed table, its former schema; before is nil

	// isOtherSide is set if the statement edits the table only because a foreign key links it to another.
	isOtherSide bool
	// replacesKey is set if the edit replaces a referenced column, and leaves the check of the children to COMMIT.
	replacesKey bool
	// detached is the sequence of a column that the edit creates as an object.
	detached sequenceRef
	// droppedSequences has the columns whose sequences DROP SEQUENCE names.
	droppedSequences map[string]bool
}

// source returns the table from which the rows come, or nil.
func (e *edit) source() *schema.Table { return cmp.Or(e.before, e.movedFrom) }

// copiesDatabase reports whether the edit is part of CREATE DATABASE with a template.
func (e *edit) copiesDatabase() bool {
	return e.movedFrom != nil && e.movedFrom.Database() != e.after.Database()
}

// edit is editObject for a table.
func (d *definer) edit(name string) *edit {
	if e := d.find(name); e != nil {
		return e
	}
	d.lockForEdit(name)
	if d.table(name) == nil {
		return nil
	}
	return d.editObject(name)
}

// editObject locks what has a stored name, and returns its edit. It returns nil if there is nothing,
// or if the run is halted.
func (d *definer) editObject(name string) *edit {
	if e := d.find(name); e != nil {
		return e
	}
	d.lockTable(name, engine.Exclusive)
	t := d.object(name)
	if t == nil || d.halted {
		return nil
	}
	d.edits = append(d.edits, &edit{name: name, before: t, after: t.Clone(), newNames: map[string]string{}})
	return d.edits[len(d.edits)-1]
}

func (d *definer) find(name string) *edit {
	if i := slices.IndexFunc(d.edits, func(e *edit) bool { return e.name == name }); i >= 0 {
		return d.edits[i]
	}
	return nil
}

// editExisting is like edit, but a missing table is an error or, with IF EXISTS, a notice.
func (d *definer) editExisting(name parse.Name, ifExists bool) *edit {
	e := d.edit(d.names().locate(name))
	if e == nil && name.Schema == parse.StoredName {
		name = cmp.Or(d.typedParents[name.Is], d.Catalog.NameOf(name.Is))
	}
	if e == nil && ifExists {
		d.skip("there is no table " + schema.FormatName(name.Is))
	} else if e == nil && !d.halted {
		d.fail(d.noTable(name))
	}
	return e
}

// skip records why IF EXISTS or IF NOT EXISTS left something undone.
func (d *definer) skip(why string) { d.notices = append(d.notices, why) }

// report adds a summary line, such as "table t created".
func (d *definer) report(kind, name, what string) {
	d.summary = append(d.summary, kind+" "+schema.FormatName(name)+" "+what)
}

// define is the step that computes the edits of a statement.
func define(r *Executor) {
	if parse.ConstraintModeOf(r.Statement) != parse.NotDeferrable {
		deferrer{r}.setConstraints()
		return
	}
	r.ddl = &definer{Executor: r}
	r.ddl.define()
}

func (d *definer) define() {
	st := d.Statement
	d.Tag = commandTags[st.Kind]
	switch st.Kind {
	case parse.CreateTable:
		if st.Query != nil {
			d.createTableAs()
		} else {
			d.createTable(st)
		}
	case parse.CreateIndex:
		d.createIndex()
	case parse.DropTable:
		d.dropTables()
	case parse.DropIndex:
		d.dropIndexes()
	case parse.AlterTable:
		if parse.ObjectOf(st) != nil {
			d.defineObjects(st)
		} else {
			d.alterTable()
		}
	case parse.Truncate:
		d.truncate()
	case parse.LockTable:
		d.lockTables()
	default:
		d.checkNamedObjects()
		d.Tag = st.Command
		d.summary = []string{"nothing to do: " + st.Command + " has no effect here"}
	}
	d.seal()
	if d.halted {
		return
	}
	d.Told = append(d.summary, d.remarks...)
	d.Notices = d.notices
	d.step = migrate
	for _, why := range d.Notices {
		d.Told = append(d.Told, "nothing to do: "+why)
	}
	if st.Explain {
		d.step = explainDefinition
	}
}

// seal completes the edits: it links the foreign keys, and computes the descriptors.
func (d *definer) seal() {
	d.detachSequences()
	d.nameRelations()
	pending := d.Txn.Pending()
	for i := 0; i < len(d.edits) && !d.halted; i++ { // the list can grow
		d.rejectPending(pending, d.edits[i])
		d.followDependencies(d.edits[i])
	}
	numOwnEdits := len(d.edits)
	for i := 0; i < len(d.edits) && !d.halted; i++ {
		d.edits[i].isOtherSide = i >= numOwnEdits
		d.linkParents(d.edits[i])
		d.checkChildren(d.edits[i])
	}
	d.counters = map[string]*int64{}
	for _, e := range d.edits {
		if t := e.after; t != nil && !d.halted {
			d.resolveRules(e)
			t.Seal(e.text)
			d.useCanonicalKeys(e)
			d.setExpressionsVersion(e)
			d.resetSequences(e)
			d.lockImpliedModes(e)
			_, err := bind.RulesOf(t, d.Env.Postgres)
			d.fail(err)
			d.fail(t.ValidateIndexes())
			if d.Catalog.Shared && hasDeferrableIndex(t) {
				d.fail(sqlerr.Unsupported("deferrable unique constraints on this store"))
			}
		}
	}
}

// resetSequences starts a counter for each sequence that is new or restarts, and for the row numbers of a
// renamed table.
func (d *definer) resetSequences(e *edit) {
	t := e.after
	for i := range t.Columns {
		col := &t.Columns[i]
		if col.Sequence == nil {
			continue
		}
		// An existing column keeps its counter, except with RESTART. The hidden row number never
		// restarts.
		count, restarts := e.counts[col.Name]
		if old := e.sourceOf(col); old >= 0 && !restarts {
			key := e.source().SequenceKey(&e.source().Columns[old])
			if key == t.SequenceKey(col) {
				d.reserveCounter(t, col)
				continue
			}
			if d.Txn.CanWriteCounter(key) { // no value must be drawn after the read
				d.lockTable(key, engine.Exclusive)
			}
			count = d.latestCount(key)
		}
		// Values are drawn in separate transactions. If this one has drawn some, its own write of
		// the counter would conflict with them, so the sequence moves to a new key: the next epoch.
		for !d.mayWriteCounter(t, col) && !col.Hidden {
			editSequence(col, func(s *schema.Sequence) { s.Epoch++ })
			t.Seal("")
		}
		if key := t.SequenceKey(col); d.Txn.CanWriteCounter(key) {
			d.counters[key] = &count
		} else if count != 0 {
			d.fail(sqlerr.Unsupported(
				"reusing the name of a table without a primary key in the transaction that inserted into it"))
		}
	}
}

// sourceOf returns the old column from which a column takes its values, or -1 if it is new.
func (e *edit) sourceOf(col *schema.Column) int {
	if e.source() == nil || slices.Contains(e.added, col.Name) {
		return -1
	}
	return e.source().Column(cmp.Or(e.oldNames[col.Name], col.Name))
}

func (d *definer) createTable(typed *parse.Statement) {
	st, definition := *typed, *typed.Definition
	st.Definition = &definition
	st.Prefix, st.Fields = d.creationPrefix(st.Table), slices.Clone(st.Fields)
	name := st.Prefix + st.Table.Is
	st.Table.Is, d.Name = name, name
	d.lockTable(name, engine.Exclusive)
	old := d.object(name)
	if old != nil && st.If {
		d.skip("the table " + d.names().format(name) + " already exists")
		return
	}
	for i := range st.Fields {
		d.fail(sqlerr.ReportPosition(d.resolveType(&st.Fields[i].Decl)))
	}
	st.Constraints = d.resolveParents(st.Constraints, name, st.Prefix)
	st.Constraints = withoutRepeatedKeys(st.Constraints)
	t, err := schema.New(&st, d.Env.Postgres)
	switch {
	case d.halted:
	case err != nil:
		d.fail(err)
	case old != nil || d.isKeyTaken:
		d.claimName(st.Table)
	default:
		text, isFormat4 := parse.CutFormat4(st.Text)
		d.Catalog.HasFormat4Table = d.Catalog.HasFormat4Table || isFormat4
		d.edits = append(d.edits, &edit{name: name, after: t, text: text})
		d.report("table", name, "created")
	}
}

// createTableAs runs CREATE TABLE ... AS. It sets r.root to the INSERT of the query's rows.
func (d *definer) createTableAs() {
	st := *d.Statement
	if st.Params > 0 {
		d.fail(sqlerr.Unsupported("parameters in CREATE TABLE AS"))
		return
	}
	d.isBinding = true
	bound, err := bind.Bind(st.Query, d.names(), d.Env, nil)
	d.isBinding = false
	d.fail(err)
	if d.halted {
		return
	}
	st.Definition, st.Text = &parse.Definition{If: st.If}, ""
	for _, c := range bound.Query.Columns {
		if c.Decl.Kind == types.Void {
			d.fail(sqlerr.New(sqlerr.InvalidTableDef, "a column cannot have the type void"))
		}
		st.Fields = append(st.Fields,
			parse.Field{Name: parse.Name{Is: c.Name}, Decl: parse.TypeName{Type: c.Decl}})
	}
	d.createTable(&st)
	if d.edits == nil || d.Statement.NoData {
		d.Tag = "CREATE TABLE AS"
		return
	}
	t := d.edits[0].after
	d.plan = plan.Build(bound, !d.Catalog.Shared)
	d.slots, d.Tag = make([]types.Value, bound.Slots), "SELECT"
	d.insertRows(t, t.Visible(), nil, true)
	in := d.root.(*insert)
	in.Source, in.input = bound.Query, d.open(d.plan.Root)
}

func (d *definer) dropTables() {
	for _, name := range d.Statement.Names {
		e := d.edit(d.names().locate(name))
		if e == nil {
			d.editExisting(name, d.Statement.If)
			continue
		}
		// An edit without a new schema drops the table.
		e.after = nil
		d.report("table", name.Is, "dropped")
	}
}

func (d *definer) truncate() {
	st := d.Statement
	names := slices.Clone(st.Names)
	for i, name := range names {
		if located := d.names().located(name); d.names().peek(located.Is) != nil {
			names[i] = located
		}
	}
	for i := 0; i < len(names); i++ {
		e := d.editExisting(names[i], false)
		if e == nil {
			return
		}
		e.truncates = true
		d.report("table", e.name, "truncated")
		if st.Restart {
			e.restartAll()
			d.editOwned(e.name, func(string) bool { return true }, (*edit).restartAll)
		}
		for _, child := range e.before.Children {
			if slices.ContainsFunc(names, func(n parse.Name) bool { return n.Is == child }) {
				continue
			}
			names = append(names, stored(child))
			if !st.Cascade {
				d.fail(sqlerr.New(sqlerr.FeatureNotSupported,
					"%s has a foreign key that references %s", d.names().format(child),
					d.names().format(e.name)).WithCode(errcode.ForeignKey).
					Advise("TRUNCATE both at once, or add CASCADE."))
			}
		}
	}
}

// checkNamedObjects fails if VACUUM, ANALYZE, COMMENT or GRANT names something that does not exist.
// conclave's dialect does not look at their arguments.
func (d *definer) checkNamedObjects() {
	st := d.Statement
	if !d.Env.Postgres {
		return
	}
	if o := parse.ObjectOf(st); o != nil {
		d.requireObjects(o.Class)
		return
	}
	var t *schema.Table
	for _, name := range st.Names {
		t = d.table(d.names().locate(name))
		if t == nil {
			d.fail(d.noTable(name))
			return
		}
	}
	switch name := st.Index; {
	case t != nil && name.Is != "" && !t.HasConstraint(name.Is):
		d.fail(schema.NoConstraint(t, name))
	case t != nil:
		_, err := t.Resolve(st.Columns...)
		d.fail(err)
	case name.Is != "" && d.names().indexOwner(name) == "":
		if owner, _ := d.names().SequenceOwner(name); owner == nil {
			d.fail(schema.NoRelation("index or sequence", name).At(name.Pos))
		}
	}
}

// record reports the finished statement to the catalog.
func (d *definer) record() {
	d.useClocks()
	d.Txn.FollowConstraints(d.follow)
	for _, e := range d.edits {
		if e.changesDescriptor() {
			d.Catalog.WroteSchema(d.Txn, e.name, e.after, d.since)
		}
		if e.source() == nil && d.Drawn != nil { // an earlier table may have had the name
			d.Drawn.forget(e.name)
		} else if d.Drawn != nil && e.after == nil && !d.isMoved(e) {
			d.Drawn.drop(e.name)
		}
		if d.Drawn != nil {
			d.Drawn.follow(e)
		}
		d.recordCounters(e)
		if e.addedLabel != nil {
			d.Txn.AddedLabel(e.name, *e.addedLabel)
		}
		d.recordEffects(e)
		d.recordTakenPrefixes(e)
		if e.replacesKey {
			d.Catalog.ReplacedKey(d.Txn, e.name, childChecker{d.previewer()})
		}
	}
	for _, name := range d.freeNames {
		d.Txn.TookName(name)
	}
	for _, t := range d.used {
		d.Catalog.WroteRows(d.Txn, t, d.since)
	}
	for _, key := range d.migrator.resetKeys {
		d.Catalog.ResetCounterTo(d.Txn, key, *d.counters[key])
	}
	if d.IsLockTable() && !d.Statement.Share && !d.Env.Postgres {
		for _, t := range d.lockedTables {
			d.recordTableLock(t)
		}
	}
}

func (e *edit) changesDescriptor() bool {
	return e.before == nil || e.after == nil || e.before.Descriptor() != e.after.Descriptor()
}
