package lang

import (
	"slices"
	"strings"
	"testing"
)

func TestDialectTranslation(t *testing.T) {
	for line := range strings.Lines(`begin work = BEGIN
start transaction isolation level repeatable read, read write = BEGIN ISOLATION SNAPSHOT
BEGIN TRANSACTION READ ONLY,ISOLATION LEVEL READ UNCOMMITTED = BEGIN READ ONLY ISOLATION READ COMMITTED
set transaction isolation level repeatable read = SET TRANSACTION ISOLATION LEVEL SNAPSHOT
set transaction read write = SET TRANSACTION READ WRITE
set session transaction isolation level read committed = SET default_transaction_isolation TO 'read committed'
end = COMMIT
rollback work to savepoint s = ROLLBACK TO SAVEPOINT s
prepare transaction 'a b' = PREPARE "a b"
prepare transaction = PREPARE transaction
xa commit 'x' = COMMIT PREPARED x
SET lock_timeout = '5s' = SET lock-timeout 5s
SET lock_timeout='1 min' = SET lock-timeout 1m
SET SESSION lock_timeout TO 500 = SET lock-timeout 500ms
SET lock_timeout TO DEFAULT = SET lock-timeout 0s
SET one_phase=false = SET one-phase off
SET GLOBAL TRANSACTION ISOLATION LEVEL REPEATABLE READ = SET isolation snapshot
SHOW lock_timeout = SHOW lock-timeout
show locks n1 = LOCKS n1
show trace = SHOW trace
decr a = INCR a -1
decrby a -5 = INCR a 5
decrby a -9223372036854775808 = INCR a 9223372036854775808
incrby a 5 = INCR a 5
keys * = SCAN
keys user:* = SCAN PREFIX user:
\q = QUIT
exit; = QUIT
? = HELP
GET a for share nowait = GET a FOR SHARE NOWAIT
scan for update skip locked limit 1 = SCAN LIMIT 1 FOR UPDATE SKIP LOCKED
scan for for update = SCAN for FOR UPDATE
scan for 'update' = SCAN "for" "update"
schedule R1[x]; W₂(y),r_3( z )->c1a2 to 'a b.svg' # why = SCHEDULE r1(x) w2(y) r3(z) c1 a2 TO "a b.svg"`) {
		typed, want, _ := strings.CutLast(line, " = ")
		if got := describeLine(typed); got != strings.TrimSpace(want) {
			t.Errorf("%s is %s, want %s", typed, got, want)
			continue
		}
		stmts, _ := ParseLine(typed, 1)
		checkRoundTrip(t, stmts[0])
	}
}

func TestUnsupportedSyntaxHints(t *testing.T) {
	for typed, want := range map[string]string{
		"SET bob 10": "PUT bob 10", "SET isolatoin x": "isolation", "SETNX a 1": "CPUT",
		"MULTI": "BEGIN", "EXEC": "COMMIT", "DISCARD": "ROLLBACK", "WATCH a": "SERIALIZABLE",
		"EXPIRE a 1": "AFTER", "TTL a": "AFTER", "SET autocommit=0": "BEGIN", "KEYS a*b": "SCAN",
		`\q`: "QUIT", "BEGIN READ ONLY, READ WRITE": "not both", "SCHEDULE": "expected steps",
		"SCHEDULE r1(A) q2(B)": "1:16: SYNTAX", "SCHEDULE c1 r1(A)": "column 13",
		"SCHEDULE r1(A]": "r1(A)", "SCHEDULE c1(A)": "no item",
	} {
		_, errs := ParseFile("f", []byte(typed))
		if len(errs) != 1 || !strings.Contains(errs[0].Error(), want) {
			t.Errorf("%s: %v, want %s", typed, errs, want)
		}
	}
}

func TestDialectCompletion(t *testing.T) {
	for typed, want := range map[string]Offer{
		"": "DECRBY", "start ": "TRANSACTION", "BEGIN ISOLATION ": "LEVEL", "SHOW ": "LOCKS",
		"SET TRANSACTION ISOLATION LEVEL REPEATABLE ": "READ", "SET ": "TRANSACTION",
	} {
		if got := NextElsewhere(typed); !slices.Contains(got, want) {
			t.Errorf("%q: %v, want %s", typed, got, want)
		}
	}
}

func TestCollectionCommandsGetNoFix(t *testing.T) {
	for _, command := range collectionCommands {
		for _, form := range []string{"%s", "%s m title", `%s m {"a":1}`, "AFTER 1s %s m t", "DO %s m t"} {
			typed := strings.Replace(form, "%s", strings.ToLower(command), 1)
			_, errs := ParseFile("f", []byte(typed))
			if len(errs) != 1 || errs[0].Meant != "" || !strings.Contains(errs[0].Message, "a value is plain text") {
				t.Errorf("%s: %v", typed, errs)
			}
		}
	}
}
