package pgcatalog

// emptyTables has the columns of the tables of pg_catalog that have no rows, because they describe
// features that conclave lacks. tables.go explains the notation.
var emptyTables = map[string]string{
	"pg_auth_members":         "roleid:o member:o grantor:o admin_option:b",
	"pg_available_extensions": "name default_version installed_version comment",
	"pg_cast":                 "oid:o castsource:o casttarget:o castfunc:o castcontext castmethod",
	"pg_collation":            "oid:o collname collnamespace:o collowner:o collprovider collencoding:i collcollate collctype",
	"pg_default_acl":          "oid:o defaclrole:o defaclnamespace:o defaclobjtype defaclacl:S",
	"pg_event_trigger":        "oid:o evtname evtevent evtowner:o evtfoid:o evtenabled",
	"pg_extension":            "oid:o extname extowner:o extnamespace:o extrelocatable:b extversion",
	"pg_foreign_server":       "oid:o srvname srvowner:o srvfdw:o srvoptions:S",
	"pg_foreign_table":        "ftrelid:o ftserver:o ftoptions:S",
	"pg_inherits":             "inhrelid:o inhparent:o inhseqno:i inhdetachpending:b",
	"pg_language":             "oid:o lanname lanowner:o lanispl:b",
	"pg_matviews":             "schemaname matviewname matviewowner:n tablespace:n hasindexes:b ispopulated:b definition",
	"pg_operator":             "oid:o oprname oprnamespace:o oprleft:o oprright:o oprresult:o",
	"pg_partitioned_table":    "partrelid:o partstrat partnatts:h partdefid:o partattrs:v",
	"pg_policies":             "schemaname tablename policyname permissive roles:N cmd qual with_check",
	"pg_policy":               "oid:o polname polrelid:o polcmd polpermissive:b polroles:O polqual polwithcheck",
	"pg_proc": `oid:o proname pronamespace:o proowner:o prolang:o prokind prorettype:o proretset:b pronargs:h
proargtypes:V proallargtypes:O proargmodes:S proargnames:S proargdefaults prosrc provolatile prosecdef:b
proacl:S`,
	"pg_publication":           "oid:o pubname pubowner:o puballtables:b",
	"pg_publication_namespace": "oid:o pnpubid:o pnnspid:o",
	"pg_publication_rel":       "oid:o prpubid:o prrelid:o prqual prattrs:v",
	"pg_range":                 "rngtypid:o rngsubtype:o rngmultitypid:o rngcollation:o rngsubopc:o",
	"pg_rewrite":               "oid:o rulename ev_class:o ev_type ev_enabled is_instead:b",
	"pg_rules":                 "schemaname tablename rulename definition",
	"pg_shdescription":         "objoid:o classoid:o description",
	"pg_statistic_ext":         "oid:o stxrelid:o stxname stxnamespace:o stxstattarget:i stxkeys:v stxkind:S",
	"pg_tablespace":            "oid:o spcname spcowner:o spcacl:S spcoptions:S",
	"pg_trigger": `oid:o tgrelid:o tgparentid:o tgname tgfoid:o tgtype:h tgenabled tgisinternal:b
tgconstraint:o tgdeferrable:b tginitdeferred:b`,
	"pg_views": "schemaname viewname viewowner:n definition",
}
