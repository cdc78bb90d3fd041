package pgcatalog

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// Each table is a virtualTable: a list of columns, and a function that calls add for each row. A
// column is written name[:type][=constant], with a letter of columnTypes. Without one it is a text, or
// a name if it is called so. add takes the values of the columns that have no constant, in order. The
// numbers among the constants are PostgreSQL's, such as 10 for the first role.

// role returns the name of the only role, which owns everything: that of the connection's user.
func (c *Catalog) role() string { return cmp.Or(c.user, "conclave") }

// schemaTables returns the tables of pg_catalog that describe the user's objects, by name.
var schemaTables = sync.OnceValue(func() map[string]virtualTable {
	tableStatistics := virtualTable{"relid:o schemaname relname n_live_tup:l=null", func(c *Catalog,
		add func(...any)) {
		for _, t := range c.tables() {
			add(oidOf(t.Name), t.Schema(), t.LocalName())
		}
	}}
	indexStatistics := virtualTable{"relid:o indexrelid:o schemaname relname indexrelname idx_scan:l=null",
		func(c *Catalog, add func(...any)) {
			for _, i := range c.indexes() {
				add(oidOf(i.table.Name), i.oid(), i.table.Schema(), i.table.LocalName(), i.name)
			}
		}}
	return map[string]virtualTable{
		"pg_class": {`oid:o relname relnamespace:o relkind relam:o relnatts:h relchecks:h relhasindex:b
relhastriggers:b relpersistence reloptions:S relowner:o=10 reltype:o=0 reltablespace:o=0 reltoastrelid:o=0 reloftype:o=0
relhasrules:b=f relrowsecurity:b=f relforcerowsecurity:b=f relispartition:b=f
relhassubclass:b=f relisshared:b=f relispopulated:b=t relreplident=d relacl:S=null
relpartbound=null reltuples:f=-1 relpages:i=0`, (*Catalog).classRows},
		"pg_attribute": {`attrelid:o attname attnum:h atttypid:o atttypmod:i attlen:h attnotnull:b atthasdef:b
attidentity attstorage attndims:i attgenerated= attisdropped:b=f attcollation:o=0 attcompression=
attstattarget:i=-1 attislocal:b=t attinhcount:i=0 atthasmissing:b=f attacl:S=null attoptions:S=null
attfdwoptions:S=null`, (*Catalog).attributeRows},
		"pg_attrdef": {"oid:o adrelid:o adnum:h adbin", (*Catalog).defaultRows},
		"pg_index": {`indexrelid:o indrelid:o indisprimary:b indisunique:b indimmediate:b indnatts:h indnkeyatts:h
indkey:v indclass:V indcollation:V indoption:v indpred indexprs indisclustered:b=f indisvalid:b=t
indisready:b=t indislive:b=t indisexclusion:b=f indcheckxmin:b=f indisreplident:b=f
indnullsnotdistinct:b=f`, (*Catalog).indexRows},
		"pg_constraint": {`oid:o conname connamespace:o contype conrelid:o conkey:a conindid:o confrelid:o confkey:a
confupdtype confdeltype confmatchtype condeferrable:b condeferred:b conbin contypid:o=0 convalidated:b=t
conparentid:o=0 connoinherit:b conislocal:b=t coninhcount:i=0`, (*Catalog).constraintRows},
		"pg_sequence": {"seqrelid:o seqtypid:o seqstart:l seqincrement:l seqmin:l seqmax:l seqcycle:b seqcache:l=1",
			(*Catalog).sequenceRows},
		"pg_depend": {"classid:o objid:o objsubid:i=0 refclassid:o refobjid:o refobjsubid:i deptype",
			(*Catalog).dependencyRows},
		"pg_description": {"objoid:o classoid:o objsubid:i description", (*Catalog).commentRows},
		"pg_type": {`oid:o typname typnamespace:o typtype:c typcategory typlen:h typelem:o typarray:o typinput:r
typowner:o=10 typdelim:c=, typbasetype:o=0 typrelid:o=0 typcollation:o=0 typnotnull:b=f typisdefined:b=t
typtypmod:i=-1 typndims:i=0 typdefault=null typacl:S=null`, (*Catalog).typeRows},
		"pg_enum": {"oid:o enumtypid:o enumsortorder:f enumlabel:n", (*Catalog).enumRows},
		"pg_opclass": {"oid:o opcname opcdefault:b opcmethod:o=403 opcnamespace:o=11",
			(*Catalog).classOfOperatorsRows},
		"pg_namespace": {"oid:o nspname nspowner:o=10 nspacl:S=null", func(c *Catalog, add func(...any)) {
			for _, name := range c.schemas() {
				add(schemaOID(name), name)
			}
		}},
		"pg_tables": {"schemaname tablename tableowner:n hasindexes:b tablespace:n=null hasrules:b=f hastriggers:b=f rowsecurity:b=f",
			func(c *Catalog, add func(...any)) {
				for _, t := range c.tables() {
					add(t.Schema(), t.LocalName(), c.role(), t.HasKey() || len(t.Indexes) > 0)
				}
			}},
		"pg_indexes": {"schemaname tablename indexname tablespace:n=null indexdef", func(c *Catalog,
			add func(...any)) {
			for _, i := range c.indexes() {
				add(i.table.Schema(), i.table.LocalName(), i.name, i.definition())
			}
		}},
		"pg_stat_all_tables": tableStatistics, "pg_stat_user_tables": tableStatistics,
		"pg_statio_all_tables": tableStatistics, "pg_statio_user_tables": tableStatistics,
		"pg_stat_all_indexes": indexStatistics, "pg_stat_user_indexes": indexStatistics,
	}
})

// accessMethods has the OID of each method that an index can name. All work as btree does.
var accessMethods = map[string]int{"btree": btreeOID, "hash": 405, "gist": 783, "gin": 2742,
	"brin": 3580, "spgist": 4000}

// serverTables returns the other tables of pg_catalog that have rows, by name.
var serverTables = sync.OnceValue(func() map[string]virtualTable {
	theOwner := func(c *Catalog, add func(...any)) { add(ownerOID, c.role()) }
	return map[string]virtualTable{
		"pg_am": {"oid:o amname amtype", func(_ *Catalog, add func(...any)) {
			add(heapOID, "heap", "t")
			for _, name := range slices.Sorted(maps.Keys(accessMethods)) {
				add(accessMethods[name], name, "i")
			}
		}},
		"pg_database": {`datname oid:o datdba:o=10 encoding:i=6 datcollate=C datctype=C datallowconn:b=t
datistemplate:b=f datconnlimit:i=-1 dattablespace:o=0 daticulocale=null datlocprovider=c datacl:S=null`,
			(*Catalog).databaseRows},
		"pg_roles": {`oid:o rolname rolsuper:b=f rolinherit:b=t rolcreaterole:b=f rolcreatedb:b=t rolcanlogin:b=t
rolreplication:b=f rolbypassrls:b=f rolconnlimit:i=-1 rolvaliduntil:t=null`, theOwner},
		"pg_user": {"usesysid:o usename usecreatedb:b=t usesuper:b=f userepl:b=f usebypassrls:b=f valuntil:t=null", theOwner},
		"pg_settings": {"name: setting", func(c *Catalog, add func(...any)) {
			for _, row := range c.conn.Settings() {
				add(row[0], row[1])
			}
		}},
		"pg_cursors": {"name: statement is_holdable:b is_binary:b=f is_scrollable:b=f", func(c *Catalog,
			add func(...any)) {
			for _, row := range c.conn.Cursors() {
				add(row[0], row[1], row[2])
			}
		}},
		"pg_sequences": {`schemaname sequencename sequenceowner:n data_type start_value:l min_value:l max_value:l
increment_by:l cycle:b cache_size:l=1 last_value:l`, (*Catalog).sequenceStateRows},
		"pg_locks": {"locktype database:o relation:o transactionid:l pid:i mode granted:b classid:o objid:o objsubid:h",
			(*Catalog).lockRows},
		"pg_prepared_xacts": {"transaction:i gid prepared:t owner database", (*Catalog).preparedRows},
		"pg_stat_activity": {"datname pid:i usename application_name: wait_event_type state query",
			(*Catalog).activityRows},
	}
})

// databaseOID returns the OID of the database with a key, which is "" for the default one.
func databaseOID(key string) int {
	if key == "" {
		return 1
	}
	return oidOf(key)
}

// databaseRows lists the databases that were created, and the default one under the name by which the
// connection has reached it.
func (c *Catalog) databaseRows(add func(...any)) {
	isListed := false
	for _, t := range c.objects(parse.ClassDatabase) {
		add(t.LocalName(), databaseOID(t.Name))
		isListed = isListed || t.LocalName() == c.database
	}
	if !isListed {
		add(c.database, databaseOID(""))
	}
	if c.database != "postgres" { // tools connect to it to create others
		add("postgres", oidOf("postgres", "database"))
	}
}

func (c *Catalog) classRows(add func(...any)) {
	for _, t := range c.tables() {
		// PostgreSQL enforces foreign keys with triggers, so psql looks for the foreign keys of a
		// table only if relhastriggers is set.
		hasTriggers := len(t.ForeignKeys)+len(t.Children) > 0
		add(oidOf(t.Name), t.LocalName(), schemaOID(t.Schema()), "r", heapOID, len(t.Visible()),
			len(t.Checks),
			t.HasKey() || len(t.Indexes) > 0, hasTriggers, persistenceOf(t), parametersOf(t))
	}
	for _, i := range c.indexes() {
		add(i.oid(), i.name, schemaOID(i.table.Schema()), "i", cmp.Or(accessMethods[i.method()], btreeOID),
			len(i.table.ElementsOf(i.Index)), 0, false, false, persistenceOf(i.table))
	}
	for _, s := range c.sequences() {
		add(s.oid(), s.name(), schemaOID(s.table.Schema()), "S", 0, 0, 0, false, false, persistenceOf(s.table))
	}
}

// persistenceOf returns pg_class.relpersistence.
func persistenceOf(t *schema.Table) string {
	if t.Storage.IsUnlogged {
		return "u"
	}
	return "p"
}

// parametersOf returns pg_class.reloptions.
func parametersOf(t *schema.Table) any {
	var list values
	for _, p := range t.Storage.Parameters {
		list = append(list, types.OfText(p))
	}
	return valueIf(list != nil, types.OfArray(types.Text, list))
}

// attributeRows lists the columns of tables and of indexes.
func (c *Catalog) attributeRows(add func(...any)) {
	addColumn := func(oid, number int, column *schema.Column, notNull, hasDefault bool, id string) {
		typ, storage, dimensions := column.Decl, "p", 0 // plain
		if typ.Size() < 0 {
			storage = "x" // extended
		}
		if typ.Kind == types.Array {
			dimensions = 1
		}
		add(oid, column.Name, number, typ.OID(), int(typ.Modifier()), int(typ.Size()), notNull,
			hasDefault, id,
			storage, dimensions)
	}
	identityCodes := map[string]string{"ALWAYS": "a", "BY DEFAULT": "d"}
	c.eachColumn(func(t *schema.Table, column *schema.Column, number int) {
		addColumn(oidOf(t.Name), number, column, column.NotNull, defaultOf(t, column) != "",
			identityCodes[identityOf(column)])
	})
	for _, i := range c.indexes() {
		names := i.table.ElementNames(i.Index)
		for n, e := range i.table.ElementsOf(i.Index) {
			column := schema.NewColumn(names[n], types.Of(types.Text))
			if e.Expr.IsColumn() {
				column.Decl = i.table.Columns[i.table.Column(e.Expr.Value.S)].Decl
			}
			addColumn(i.oid(), n+1, &column, false, false, "")
		}
	}
}

func (c *Catalog) defaultRows(add func(...any)) {
	c.eachColumn(func(t *schema.Table, column *schema.Column, number int) {
		if text := defaultOf(t, column); text != "" {
			add(oidOf(t.Name, column.Name, "default"), oidOf(t.Name), number, text)
		}
	})
}

func (c *Catalog) commentRows(add func(...any)) {
	class := oidOf("pg_catalog", "pg_class")
	c.eachColumn(func(t *schema.Table, column *schema.Column, number int) {
		if t.Comment != "" && number == 1 {
			add(oidOf(t.Name), class, 0, t.Comment)
		}
		if column.Comment != "" {
			add(oidOf(t.Name), class, number, column.Comment)
		}
	})
	for _, k := range c.constraints() {
		if text := k.table.CommentOn(schema.ConstraintComment, k.name); text != "" {
			add(k.oid(), oidOf("pg_catalog", "pg_constraint"), 0, text)
		}
	}
	for _, i := range c.indexes() {
		if text := i.table.CommentOn(schema.IndexComment, i.name); text != "" {
			add(i.oid(), class, 0, text)
		}
	}
}

// defaultClass is the operator class of an element of an index that names none.
const defaultClass = "default_ops"

func classOID(e schema.Element) int { return oidOf("pg_opclass", cmp.Or(e.Class, defaultClass)) }

// classOfOperatorsRows lists the operator classes that indexes name.
func (c *Catalog) classOfOperatorsRows(add func(...any)) {
	add(classOID(schema.Element{}), defaultClass, true)
	seen := map[string]bool{"": true}
	for _, i := range c.indexes() {
		for _, e := range i.Elements {
			if !seen[e.Class] {
				add(classOID(e), e.Class, false)
			}
			seen[e.Class] = true
		}
	}
}

func (c *Catalog) indexRows(add func(...any)) {
	for _, i := range c.indexes() {
		var numbers, classes, collations, options values
		var expressions []string
		for _, e := range i.table.ElementsOf(i.Index) {
			number := 0
			if e.Expr.IsColumn() {
				number = columnNumber(i.table, i.table.Column(e.Expr.Value.S))
			} else {
				expressions = append(expressions, e.Operand())
			}
			numbers = append(numbers, valueOf(number))
		}
		for _, e := range i.keys() {
			classes, collations = append(classes, valueOf(classOID(e))), append(collations, valueOf(0))
			options = append(options, types.OfInt(types.OfBool(e.Desc).N|types.OfBool(e.NullsFirst).N<<1))
		}
		add(i.oid(), oidOf(i.table.Name), i.isPrimary(), i.isUnique(), i.Deferral == parse.NotDeferrable,
			len(numbers), len(options), types.OfArray(types.Int2, numbers), types.OfArray(types.OID, classes),
			types.OfArray(types.OID, collations), types.OfArray(types.Int2, options),
			valueIf(i.Where.Expr != nil, i.predicate()), valueIf(expressions != nil,
				strings.Join(expressions, ", ")))
	}
}

func (c *Catalog) constraintRows(add func(...any)) {
	actionCodes := map[string]string{"": "a", "RESTRICT": "r", "CASCADE": "c", "SET NULL": "n",
		"SET DEFAULT": "d"}
	for _, k := range c.constraints() {
		indexOID, parentOID, parentKey, onUpdate, onDelete, match := 0, 0, types.Value{}, " ", " ", " "
		if k.index.table != nil {
			indexOID = k.index.oid()
		}
		if fk, parent := k.foreignKey, k.index.table; fk != nil && parent != nil {
			parentOID, parentKey = oidOf(parent.Name), columnNumbers(parent, parent.Referenced(fk))
			onUpdate, onDelete, match = actionCodes[fk.OnUpdate], actionCodes[fk.OnDelete], "s"
		}
		// contype is the first letter of the kind: p, u, c or f.
		add(k.oid(), k.name, schemaOID(k.table.Schema()), strings.ToLower(k.kind[:1]), oidOf(k.table.Name),
			columnNumbers(k.table, k.columns), indexOID, parentOID, parentKey, onUpdate, onDelete, match,
			k.deferral() != parse.NotDeferrable, k.deferral() == parse.InitiallyDeferred,
			valueIf(k.kind == "CHECK", k.condition()), k.kind != "CHECK")
	}
}

func (c *Catalog) sequenceRows(add func(...any)) {
	for _, s := range c.sequences() {
		lowest, highest := s.column.Bounds()
		o := s.column.Sequence
		add(s.oid(), schema.SequenceType(s.column).OID(), o.Start, o.Step, lowest, highest, o.Cycles)
	}
}

func (c *Catalog) sequenceStateRows(add func(...any)) {
	for _, s := range c.sequences() {
		lowest, highest := s.column.Bounds()
		count, _ := strconv.ParseInt(c.source.Newest(s.table.SequenceKey(s.column)), 10, 64) // "" is 0
		last, isValid := s.column.NthValue(count)
		o := s.column.Sequence
		add(s.table.Schema(), s.name(), c.role(), schema.SequenceType(s.column).String(), o.Start, lowest, highest,
			o.Step, o.Cycles, valueIf(isValid && count != 0, last))
	}
}

// dependencyRows lists only the dependency of each sequence on its column.
func (c *Catalog) dependencyRows(add func(...any)) {
	class := oidOf("pg_catalog", "pg_class")
	for _, s := range c.sequences() {
		kind := "a" // automatic
		if identityOf(s.column) != "" {
			kind = "i" // internal
		}
		if t, column := c.owner(s); t != nil {
			add(class, s.oid(), class, oidOf(t.Name), columnNumber(t, column), kind)
		}
	}
}

func (c *Catalog) typeRows(add func(...any)) {
	addType := func(t types.Type, name string, schemaOID int, kind, input string) {
		array := types.ArrayType(t).OID()
		add(t.OID(), name, schemaOID, kind, categoryOf(t.Kind), int(t.Size()), 0, array, input)
		add(array, "_"+name, schemaOID, "b", "A", -1, t.OID(), 0, "array_in")
	}
	for _, kind := range types.Scalars() {
		addType(types.Of(kind), kind.ShortName(), catalogOID, "b", kind.ShortName()+"in")
	}
	for _, t := range c.objects(parse.ClassType) {
		addType(t.EnumType(), t.LocalName(), schemaOID(t.Schema()), "e", "enum_in")
	}
}

// categoryOf returns pg_type.typcategory.
func categoryOf(k types.Kind) string {
	switch {
	case k.IsNumber():
		return "N"
	case k.IsString():
		return "S"
	case types.Date <= k && k <= types.TimestampTZ:
		return "D"
	}
	return cmp.Or(map[types.Kind]string{types.Bool: "B", types.Interval: "T", types.Inet: "I",
		types.Enum: "E"}[k], "U")
}

func (c *Catalog) enumRows(add func(...any)) {
	for _, t := range c.objects(parse.ClassType) {
		for n, label := range t.EnumType().Labels() {
			add(oidOf(t.Name, label, "label"), t.EnumType().OID(), types.OfFloat4(float32(n+1)), label)
		}
	}
}

func (c *Catalog) activityRows(add func(...any)) {
	for _, a := range c.source.Activity() {
		state := "idle"
		if a.IsActive {
			state = "active"
		} else if a.Txn != 0 {
			state = "idle in transaction"
		}
		add(a.Database, a.ID, a.User, a.Application, valueIf(a.IsBlocked, "Lock"), state, a.Query)
	}
}
