# shellcheck shell=sh
# The programs that the tests race. Each is a function.

# sql sends its argument as one query. script sends each statement of its input on one connection.
sql() { psql -XqAt -v ON_ERROR_STOP=1 -c "$1"; }
script() { psql -XqAt -v ON_ERROR_STOP=1; }

add() { sql "UPDATE accounts SET balance = balance + $2 WHERE id = $1"; }

implicit() {
    sql "UPDATE accounts SET balance = balance - 5 WHERE id = $1;
         UPDATE accounts SET balance = balance + 5 WHERE id = $2"
}

total() {
    echo $(($(sql 'SELECT balance FROM accounts WHERE id = 1') + $(sql 'SELECT balance FROM accounts WHERE id = 2')))
}

# decrement prints a read of the balance, with the clause $1, and a write of one less.
decrement() {
    printf '%s\n' "SELECT balance FROM accounts WHERE id = 1 $1 \\gset" \
        'UPDATE accounts SET balance = :balance - 1 WHERE id = 1 RETURNING balance;'
}

lost_update() { decrement | script; }
lock_row() { { echo 'BEGIN;'; decrement 'FOR UPDATE'; echo 'COMMIT;'; } | script; }
lock_table() { { echo 'BEGIN; LOCK TABLE accounts IN EXCLUSIVE MODE;'; decrement; echo 'COMMIT;'; } | script; }
advisory() { { echo 'BEGIN; SELECT pg_advisory_xact_lock(1);'; decrement; echo 'COMMIT;'; } | script; }
via_function() { sql "UPDATE accounts SET balance = $(sql 'SELECT get_funds()') - 1 WHERE id = 1"; }
via_computed_column() { sql "UPDATE accounts SET balance = $(sql 'SELECT l.funds FROM log l') - 1 WHERE id = 1"; }

try_lock() {
    printf '%s\n' "BEGIN; SELECT CASE WHEN pg_try_advisory_xact_lock(1) THEN 'yes' ELSE 'no' END AS ok \\gset" \
        '\if :ok' "$(decrement)" '\endif' 'COMMIT;' | script
}

raise_level() {
    echo "SELECT set_config('default_transaction_isolation', 'serializable', false); SHOW default_transaction_isolation;
        UPDATE accounts SET balance = balance + 1 WHERE id = 1;" | script
}

# early_snapshot reads before its transaction. \gdesc sends a Parse without an Execute.
early_snapshot() {
    printf '%s\n' 'SELECT balance FROM accounts WHERE id = 1 \gset' 'BEGIN ISOLATION LEVEL REPEATABLE READ;' \
        'DELETE FROM log \gdesc' 'SELECT 1; UPDATE accounts SET balance = :balance - 1 WHERE id = 1; COMMIT;' | script
}

with_mutex() {
    until [ -n "$(sql "INSERT INTO mutex VALUES ('m') ON CONFLICT DO NOTHING RETURNING name")" ]; do :; done
    { decrement; echo 'DELETE FROM mutex;'; } | script
}

with_directory_lock() {
    until mkdir "$SCRATCH/lock" 2>/dev/null; do sleep 0.1; done
    lost_update
    rmdir "$SCRATCH/lock"
}

optimistic() {
    version=$(sql 'SELECT version FROM accounts WHERE id = 1')
    changed=$(sql "UPDATE accounts SET version = version + 1 WHERE id = 1 AND version = $version RETURNING id")
    [ -n "$changed" ] && echo saved || echo 'edited by someone else'
}

order() {
    script <<SQL
BEGIN;
SELECT count(*) AS n FROM accounts WHERE id = $1 \gset
INSERT INTO orders (account) VALUES ($1) RETURNING id, token, created \gset
INSERT INTO lines (order_id) VALUES (:id) RETURNING id AS line \gset
INSERT INTO log VALUES ('order ' || :id || ' with line ' || :line);
COMMIT;
\echo {"id": :id, "line": :line, "token": :token, "at": :created, "pid": $$}
SQL
}

cancel_first() { sql 'DELETE FROM orders WHERE id = 1'; }

max_id() {
    script <<'SQL'
INSERT INTO orders (account) VALUES (1);
INSERT INTO lines (order_id) SELECT max(id) FROM orders;
SQL
}

slow_clock() {
    script <<SQL
UPDATE accounts SET balance = balance + 1 WHERE id = 1;
UPDATE accounts SET version = $(date +%s) WHERE id = 1;
SQL
    sleep 0.1
    date
}

create_and_log() {
    sql 'CREATE TABLE IF NOT EXISTS visits (id serial PRIMARY KEY, n int)' 2>/dev/null
    sql 'INSERT INTO visits (n) VALUES (1)'
}

copy_in() { printf 'one\ntwo\n' | sql 'COPY log FROM STDIN'; }

# The failed query must leave no trace. If it does, the search is interrupted.
fails_midway() {
    sql "INSERT INTO log VALUES ('undone'); INSERT INTO accounts VALUES (1, 0); DELETE FROM log" && exit 9
    [ "$(sql 'SELECT entry FROM log')" = start ] || kill -INT $PPID
    add 1 1
}

more_each_time() {
    echo 'SELECT count(*) FROM log;' >>"$SCRATCH/statements"
    script <"$SCRATCH/statements"
}

every_other_time() {
    add 1 1
    mkdir "$SCRATCH/odd" 2>/dev/null || { rmdir "$SCRATCH/odd"; sql "INSERT INTO log VALUES ('even')"; }
}

partitioned() { sql 'UPDATE visits SET n = n + 1; UPDATE accounts SET balance = balance + 1 RETURNING balance'; }

# drain takes jobs as the worker $1 until none is left, and runs the statements $2 for each. The
# transaction of a job starts with $3.
drain() {
    for _ in 1 2; do
        printf '%s\n' "${3-BEGIN;}" \
            'SELECT max(id) AS job FROM (SELECT id FROM jobs WHERE worker IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) j \gset' \
            '\if :{?job}' "UPDATE jobs SET worker = '$1' WHERE id = :job;" "$2" '\echo done :job' '\endif' 'COMMIT;'
    done | script 2>/dev/null
}
drain_and_rank() { drain "$1" "UPDATE accounts SET balance = balance * 10 + :job WHERE id = 1;"; }
drain_and_read() { drain "$1" 'SELECT balance AS b FROM accounts WHERE id = :job \gset
    UPDATE accounts SET balance = :b + 1 WHERE id = :job;'; }
drain_and_miscount() { drain "$1" "$(decrement | sed 's/ RETURNING balance//')"; }
drain_without_txn() { drain "$1" "INSERT INTO log VALUES ('job ' || :job);" ''; }

# like reads first, as an ORM does, adds atomically, and shows the count.
like() {
    script <<SQL
SELECT version FROM accounts WHERE id = 1 \gset
${1-}
UPDATE accounts SET version = version + 1 WHERE id = 1;
${2-}
SELECT version FROM accounts WHERE id = 1;
SQL
}

withdraw_and_show() {
    script <<'SQL'
SELECT balance, balance >= 60 AS has_enough FROM accounts WHERE id = 1 \gset
\if :has_enough
UPDATE accounts SET balance = :balance - 60 WHERE id = 1;
\echo withdrew 60
\endif
SELECT balance FROM accounts WHERE id = 1;
SQL
}

# edit reads the expression $2 of profile $1 with the clause $4, and writes the assignment $3.
edit() {
    printf '%s\n' 'BEGIN;' "SELECT $2 FROM profiles WHERE id = $1 ${4-} \\gset" \
        "UPDATE profiles SET $3, updated_at = now() WHERE id = $1;" 'COMMIT;' | script
}
renew() { edit 1 'coalesce(paid_until, now()) AS until' "paid_until = :'until'::timestamptz + interval '1 day'" "$1"; }
add_to_cart() {
    old=$(sql "SELECT cart->'items' FROM profiles WHERE id = 1" | tr -d '][')
    sql "UPDATE profiles SET cart = '{\"items\": [${old:+$old, }$1], \"at\": $(date +%s%N), \"pid\": $$}' WHERE id = 1"
}
save_session() { edit "$1" session "session = 'signed:$$'" "$2"; }
touch_profile() { edit 1 updated_at 'id = id'; }

# Every second token has no digit, but not among the first ones.
invite() {
    echo >>"$SCRATCH/count"
    n=$(wc -l <"$SCRATCH/count")
    add 1 1 && add 2 1 || exit
    if [ "$n" -gt 8 ] && [ $((n % 2)) = 0 ]; then echo "kQzXwT"; else printf 'aB%03dx\n' "$n"; fi
}

with_ddl() { sql "CREATE TABLE IF NOT EXISTS scratch (n int); UPDATE accounts SET balance = balance - 1" 2>/dev/null; }

# in_function writes as Sequelize's findOrCreate does.
in_function() {
    script <<'SQL'
BEGIN;
CREATE FUNCTION pg_temp.charge() RETURNS int LANGUAGE sql AS 'UPDATE accounts SET balance = balance - 1 RETURNING 1';
SELECT * FROM pg_temp.charge() \gset
DROP FUNCTION pg_temp.charge();
COMMIT;
SQL
}

in_procedure() { sql 'DO $$ BEGIN UPDATE accounts SET balance = 1; COMMIT; END $$'; }

poll() { while :; do sql "$1" >/dev/null; sleep 0.05; done; }

# heartbeat is a poll that writes. Its errors go to the file $1.
heartbeat() {
    while :; do
        rm -f "$SCRATCH/awaited"
        sql 'UPDATE profiles SET updated_at = now()' 2>>"$1"
        sleep 0.05
    done
}

# await_heartbeat returns once a whole heartbeat has run.
await_heartbeat() {
    for _ in 1 2; do
        : >"$SCRATCH/awaited"
        while [ -e "$SCRATCH/awaited" ]; do sleep 0.05; done
    done
}

# slow_poll sends the query $1 once in each run of during_one_poll, and after each 15 ticks without a run.
slow_poll() {
    idle=0
    while sleep 0.1; do
        if [ -e "$SCRATCH/running" ]; then idle=0; else idle=$((idle + 1)); fi
        if [ -e "$SCRATCH/due" ] || { [ -e "$SCRATCH/has_run" ] && [ "$idle" -ge 15 ]; }; then
            sql "$1" >/dev/null
            rm -f "$SCRATCH/due"
            idle=0
        fi
    done
}

# during_one_poll runs a command after a poll. Its first run is longer than the period of the poll.
during_one_poll() {
    touch "$SCRATCH/running" "$SCRATCH/due"
    while [ -e "$SCRATCH/due" ]; do sleep 0.1; done
    [ -e "$SCRATCH/has_run" ] || for _ in $(seq 25); do sleep 0.1; done
    "$@"
    mv "$SCRATCH/running" "$SCRATCH/has_run"
}

# reorganize changes the tables of large.sql in every way, and prints a checksum of their initial rows.
reorganize() {
    script <<SQL
SELECT count(*), sum(id * team), sum(score::numeric), min(joined), (SELECT count(*) FROM badges),
    (SELECT count(*) FROM events), (SELECT max(name || id) FROM teams) FROM members;
SET TimeZone = 'Asia/Tokyo';
BEGIN;
INSERT INTO teams (name) VALUES ('green');
UPDATE members SET team = (SELECT max(id) FROM teams), score = 0, joined = '2021-01-01' WHERE id IN (1, 3);
UPDATE members SET score = 1 WHERE id = 3;
DELETE FROM members WHERE id = 2;
DELETE FROM teams WHERE name = 'blue';
INSERT INTO members (team) VALUES (1);
DELETE FROM events WHERE note = 'event 7';
INSERT INTO events VALUES ('event 8'), ('event 8');
$1
COMMIT;
SQL
}

app() {
    echo $$ >"$SCRATCH/pid"
    exec sleep 600
}
crash_app() {
    pid=$(cat "$SCRATCH/pid") && rm "$SCRATCH/pid" && kill -9 "$pid"
    while kill -0 "$pid"; do :; done 2>/dev/null
    exit 1
}
log_in() { [ -s "$SCRATCH/pid" ] && sql "INSERT INTO mutex VALUES ('$$')" && echo $$ >"$SCRATCH/cookie"; }
as_user() { sql "UPDATE accounts SET version = 1 WHERE '$(cat "$SCRATCH/cookie")' IN (SELECT name FROM mutex)"; }

# The writes below are single statements, whose commit the gate holds.
spend_if_funded() {
    sql "UPDATE accounts SET balance = 0 WHERE id = $1 AND (SELECT sum(balance) FROM accounts) > 100 RETURNING id"
}
log_once() { sql "INSERT INTO log SELECT 'once' WHERE NOT EXISTS (SELECT FROM log WHERE entry = 'once' $1)"; }
recolour() { sql "UPDATE marbles SET colour = '$2' WHERE colour = '$1'"; }

# run_one starts a job unless one is running. $2 comes first in its transaction.
run_one() {
    sql "$2 UPDATE jobs SET worker = '$1' WHERE id IN (SELECT id FROM jobs WHERE worker IS NULL ORDER BY id
        LIMIT greatest(0, 1 - (SELECT count(worker) FROM jobs)) FOR UPDATE SKIP LOCKED)"
}

# drain_and_total writes a total that is based on a read from before its first claim.
drain_and_total() {
    total=$(sql 'SELECT balance FROM accounts WHERE id = 1')
    n=$(drain "$1" '' | wc -l)
    sql "UPDATE accounts SET balance = $total + $n WHERE id = 1"
}

# drain_and_number takes the next number from the last row, whose lock does not cover a newer one.
drain_and_number() {
    drain "$1" 'SELECT entry AS last FROM log ORDER BY entry DESC LIMIT 1 FOR UPDATE \gset
        INSERT INTO log VALUES (:'"'last'"' || 1);'
}

# drain_in_autocommit is correct. It stores with each job how many have ended.
drain_in_autocommit() {
    while job=$(sql "WITH j AS (SELECT id FROM jobs WHERE worker IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
        UPDATE jobs SET worker = '$1' FROM j WHERE jobs.id = j.id RETURNING jobs.id") && [ -n "$job" ]; do
        n=$(sql 'UPDATE accounts SET version = version + 1 WHERE id = 1 RETURNING version')
        sql "UPDATE jobs SET worker = worker || $n WHERE id = $job"
    done
}

# add_unless_locked drops a deposit if the account is locked.
add_unless_locked() {
    printf '%s\n' 'BEGIN;' \
        'SELECT max(id) AS id FROM (SELECT id FROM accounts WHERE id = 1 FOR UPDATE SKIP LOCKED) a \gset' \
        '\if :{?id}' 'UPDATE accounts SET balance = balance + 1 WHERE id = 1;' '\endif' 'COMMIT;' | script
}

# The balance and the JSON field vary from run to run, as with interest.
deposit() {
    printf '%s\n' 'BEGIN;' "SELECT balance AS old FROM accounts WHERE id = 1 $1 \\gset" \
        "UPDATE accounts SET balance = :old + 50 + $$ WHERE id = 1;" 'COMMIT;' | script
}
deposit_in_json() { edit 1 "coalesce(cart->>'sum', '0') AS old" "cart = jsonb_build_object('sum', :old + $$)"; }
throttle() { edit 1 'greatest(paid_until, now()) AS until' "paid_until = :'until'::timestamptz + interval '0.2 s'"; }
rotate_session() { sql "UPDATE profiles SET session = 'signed:$$:token' WHERE id = 1"; }
save_profile() { edit 1 session "session = :'session', paid_until = '2030-01-01'"; }

# These take the largest ID for that of their own order.
remember_order() {
    sql "INSERT INTO orders (account) VALUES ($1)"
    sql "UPDATE accounts SET version = ${2-(SELECT max(id) FROM orders)} WHERE id = $1"
}
remember_own_order() { remember_order "$1" "(SELECT max(id) FROM orders WHERE account = $1)"; }
show_order() { sql 'INSERT INTO orders (account) VALUES (1)' && sql "SELECT 'order #' || max(id) FROM orders"; }

# count_fields loses updates of the fields that $LOSES names.
count_fields() {
    for field in $LOSES; do
        n=$(sql "SELECT coalesce(cart->>'$field', '0') FROM profiles WHERE id = 1")
        sql "UPDATE profiles SET cart = cart || '{\"$field\": $((n + 1))}' WHERE id = 1"
    done
}

# save_whole writes as an ORM does that inserts a row if it cannot update it.
save_whole() {
    [ -n "$(sql 'SELECT id FROM jobs WHERE id = 1')" ] || exit
    [ -n "$(sql "UPDATE jobs SET worker = 'w' WHERE id = 1 RETURNING id")" ] || sql "INSERT INTO jobs VALUES (1, 'w')"
}

# set_and_show sets the column $1, and prints the row as it believes it to be.
set_and_show() {
    old=$(sql 'SELECT balance + version FROM accounts WHERE id = 1')
    sql "UPDATE accounts SET $1 = 7 WHERE id = 1" && echo "$old"
}

# refresh_total is correct, and prints a value that would vary if the view were not restored.
refresh_total() {
    sql 'SELECT pg_advisory_xact_lock(1); SELECT * FROM totals; UPDATE accounts SET balance = balance + 1;
        REFRESH MATERIALIZED VIEW totals; REFRESH MATERIALIZED VIEW later'
}
without_triggers() { sql "ALTER TABLE members DISABLE TRIGGER USER; $1; ALTER TABLE members ENABLE TRIGGER USER"; }
lose_without_triggers() {
    without_triggers "UPDATE members SET score = $(sql 'SELECT score FROM members WHERE id = 3') + 1 WHERE id = 3"
}

choose_marble() {
    sql "UPDATE marbles SET colour = CASE WHEN id = $1 THEN 'red' END WHERE colour = 'red' OR id = $1"
}

# append reads the last digest with the clause $3, and inserts a row with the expression $1. $2 comes first in
# its transaction.
append() {
    printf '%s\n' "BEGIN; $2" "SELECT * FROM ledger ORDER BY id DESC LIMIT 1 $3 \\gset" \
        "INSERT INTO ledger (previous, digest) VALUES ($1, md5('$$'));" 'COMMIT;' | script
}
extend_chain() { append ":'digest'" "$1" "$2"; }
extend_in_one_statement() {
    sql "INSERT INTO ledger (previous, digest) SELECT digest, md5('$$') FROM ledger ORDER BY id DESC LIMIT 1 FOR UPDATE"
}

deposit_with_subquery() {
    sql "UPDATE accounts SET balance = (SELECT balance FROM accounts WHERE id = 1 $1) + $$ WHERE id = 1"
}

# export_orders counts the orders after the one at which it has stopped before.
place_order() { sql "$1 INSERT INTO orders (account) VALUES (NULL)"; }
export_orders() {
    sql "UPDATE accounts SET version = (SELECT coalesce(max(id), 0) FROM orders),
        balance = (SELECT count(*) FROM ${1-orders WHERE id > version}) WHERE id = 1"
}

work_in_function() { while [ "$(sql "SELECT do_job('$1')")" = t ]; do :; done; }

# count_rows loses updates of the accounts that $LOSES names.
count_rows() {
    for id in $LOSES; do
        sql "UPDATE accounts SET version = $(sql "SELECT version + 1 FROM accounts WHERE id = $id") WHERE id = $id"
    done
}

# set_field reads a document, and gives the field $1 a varying value, after the expression $2.
set_field() { edit 1 cart "cart = cart || jsonb_build_object('$1', $2 $$)"; }

merge_session() {
    old=$(sql 'SELECT session FROM profiles WHERE id = 1')
    sql "MERGE INTO profiles p USING (SELECT md5('$old $$') AS session) new ON p.id = 1
        WHEN MATCHED THEN UPDATE SET session = new.session"
}

extend_unreferenced() {
    last=$(sql 'SELECT digest FROM ledger a WHERE NOT EXISTS (SELECT FROM ledger b WHERE b.previous = a.digest)')
    sql "INSERT INTO ledger (previous, digest) VALUES ('$last', md5('$$'))"
}

# drain_and_count reads a counter under the lock that its own UPDATE has taken.
drain_and_count() {
    drain "$1" 'UPDATE accounts SET version = version + 1 WHERE id = 1;
        SELECT version FROM accounts WHERE id = 1 \gset
        INSERT INTO log VALUES (:job * 10 + :version);'
}

try_lock_in_where() {
    printf '%s\n' 'BEGIN;' "SELECT 'locked' AS ok WHERE pg_try_advisory_xact_lock(1);" \
        '\if :ROW_COUNT' "$(decrement)" '\endif' 'COMMIT;' | script
}

issue_token() {
    [ "$(sql 'SELECT count(*) FROM jobs WHERE id = 1 AND worker IS NULL')" = 0 ] ||
        sql "UPDATE jobs SET worker = 'token:$$:new' WHERE id = 1"
}

# create_and_save writes all columns of a row that it may have just created, as Django does.
create_and_save() {
    sql "INSERT INTO jobs VALUES (3, 'token:$$:new') ON CONFLICT DO NOTHING" &&
        sql "UPDATE jobs SET worker = '$(sql 'SELECT worker FROM jobs WHERE id = 3')' WHERE id = 3"
}

# save_unless_stale reads the version again under a lock. If that has changed, it runs the statements $2, and
# exits with the code $1.
save_unless_stale() {
    answer=$(script <<SQL
SELECT version AS seen FROM accounts WHERE id = 1 \gset
BEGIN;
SELECT version = :seen AS is_current FROM accounts WHERE id = 1 FOR UPDATE \gset
\if :is_current
UPDATE accounts SET version = :seen + 1 WHERE id = 1;
COMMIT;
\echo saved
\else
${2-ROLLBACK;}
\echo stale
\endif
SQL
    ) || exit 2
    echo "$answer"
    [ "$answer" = saved ] || exit "$1"
}

# insert_and_verify inserts first, and takes its row back if there is another.
insert_and_verify() {
    sql "INSERT INTO log VALUES ('$1')"
    [ "$(sql "SELECT count(*) FROM log WHERE entry <> 'start'")" = 1 ] && return
    sql "DELETE FROM log WHERE entry = '$1'"
    exit 1
}

show_unless_locked() {
    sql "SELECT CASE WHEN pg_try_advisory_xact_lock(1) THEN 'free' ELSE 'busy' END"
}

# order_once places an order unless the account has one. $1 comes first in its transaction.
order_once() {
    printf '%s\n' "BEGIN; $1" 'SELECT count(*) = 0 AS is_first FROM orders WHERE account = 1 \gset' \
        '\if :is_first' 'INSERT INTO orders (account) VALUES (1);' '\endif' 'COMMIT;' | script >/dev/null
}

# take_job_if_any checks with an aggregate, which cannot have FOR UPDATE.
take_job_if_any() {
    printf '%s\n' 'BEGIN;' 'SELECT count(*) AS free FROM jobs WHERE id = 1 AND worker IS NULL \gset' '\if :free' \
        "UPDATE jobs SET worker = 'a' WHERE id = 1 RETURNING id;" "INSERT INTO log VALUES ('done');" \
        '\endif' 'COMMIT;' | script
}

# number_in_one_statement counts with the snapshot from before its wait for the lock.
number_in_one_statement() {
    sql "WITH l AS (SELECT pg_advisory_xact_lock(1)), n AS (SELECT count(*) + 1 AS number FROM log)
        INSERT INTO log SELECT number FROM l, n"
}

# log_and_audit logs its request, and crashes if it then sees a half of a transfer.
log_and_audit() { sql "INSERT INTO log VALUES ('audit')" && [ "$(total)" = 200 ]; }

# swap_session sets a session to $1 unless it has changed, and claims success in either case.
swap_session() {
    old=$(sql 'SELECT session FROM profiles WHERE id = 1')
    sql "UPDATE profiles SET session = '$1' WHERE id = 1 AND session = '$old'"
    echo "saved, session is $(sql "SELECT session FROM profiles WHERE id = 1")"
}

# add_or_none prints a missing row as Python does.
add_or_none() {
    version=$(sql 'SELECT version FROM accounts WHERE id = 1')
    balance=$(sql "UPDATE accounts SET balance = balance + 10, version = version + 1
        WHERE id = 1 AND version = $version RETURNING balance")
    echo "ok, balance ${balance:-None}"
}

# save_with_status is careful, and has the database word its answer.
save_with_status() {
    version=$(sql 'SELECT version FROM accounts WHERE id = 1')
    sql "WITH u AS (UPDATE accounts SET version = version + 1 WHERE id = 1 AND version = $version RETURNING id)
        SELECT CASE WHEN EXISTS (SELECT FROM u) THEN 'saved' ELSE 'stale' END"
}

lock_name() { { echo "BEGIN; SELECT pg_advisory_xact_lock($1);"; decrement; echo 'COMMIT;'; } | script; }

# retrying runs its arguments again after an error.
retrying() { "$@" 2>/dev/null || "$@"; }

# toggle adds or removes a like, and prints their number.
toggle() {
    script <<'SQL'
BEGIN;
SELECT count(*) = 0 AS is_new FROM mutex WHERE name = 'like' \gset
\if :is_new
INSERT INTO mutex VALUES ('like');
\else
DELETE FROM mutex WHERE name = 'like';
\endif
SELECT count(*) AS likes FROM mutex \gset
COMMIT;
\echo :likes likes
SQL
}

# register takes the duplicate key of its own first attempt for a failure, and logs that.
register() { retrying sql "INSERT INTO mutex VALUES ('ann')" 2>/dev/null || sql "INSERT INTO log VALUES ('failed')"; }

# take_turns makes two idempotent writes, $1 and $2, in an order that changes once its serial runs are over.
take_turns() {
    echo >>"$SCRATCH/runs"
    runs=$(wc -l <"$SCRATCH/runs")
    if [ "$runs" -gt 2 ] && [ $((runs % 2)) = 1 ]; then set -- "$2" "$1"; fi
    retrying sql "$1" && retrying sql "$2"
}

# pay_once commits its key before its work, so a retry skips the work. $1 is a query that finds the key, or nothing.
pay_once() {
    [ -z "$(sql "${1-}")" ] || return 0
    key=$(sql "INSERT INTO mutex VALUES ('key') ON CONFLICT DO NOTHING RETURNING name") || return
    [ -z "$key" ] || add 1 5
}

# logging is like retrying, but says on standard output that it retries.
logging() { "$@" 2>/dev/null || { echo 'retrying (attempt 2)'; "$@" 2>/dev/null; }; }

# debit takes 30 from the balance that it reads, or from the balance $1. It fails if another debit overtakes it.
debit() {
    printf '%s\n' 'BEGIN ISOLATION LEVEL REPEATABLE READ;' 'SELECT balance FROM accounts WHERE id = 1 \gset' \
        "UPDATE accounts SET balance = ${1-:balance} - 30 WHERE id = 1;" 'COMMIT;' | script
}
pay_with_log() { logging debit && echo paid; }
pay_and_show() { pay_with_log && sql 'SELECT balance FROM accounts WHERE id = 1'; }
pay_from_stale_balance() { logging debit "$(sql 'SELECT balance FROM accounts WHERE id = 1')" && echo paid; }
charge_and_debit() { echo 'card charged' && debit; }
pay_by_card() { logging charge_and_debit && echo paid; }

# pay_or_refund books a payment first, and takes it back if the debit fails.
pay_or_refund() { add 2 30 && { debit 2>/dev/null || { add 2 -30; echo refunded; }; } && echo 'done'; }

# withdraw_if_funded prints the answer $1 if it has taken 60, and otherwise $2.
withdraw_if_funded() {
    left=$(sql 'UPDATE accounts SET balance = balance - 60 WHERE id = 1 AND balance >= 60 RETURNING balance') || return
    if [ -n "$left" ]; then echo "$1"; else echo "$2"; fi
}

# withdraw_or_doubt knows that a retry which finds too little money may have met its own commit.
withdraw_or_doubt() { withdraw_if_funded paid declined 2>/dev/null || withdraw_if_funded paid unknown; }

# switch turns a flag on or off, and says which.
switch() {
    state=$(sql 'UPDATE accounts SET version = 1 - version WHERE id = 1 RETURNING version') || return
    if [ "$state" = 1 ]; then echo on; else echo off; fi
}

# set_code stores the next of the numbers 1 to $1 and 0, as if it were random. The initial value is 0.
set_code() {
    echo >>"$SCRATCH/codes"
    sql "UPDATE accounts SET version = $(($(wc -l <"$SCRATCH/codes") % ($1 + 1))) WHERE id = 1"
}

random_key() { od -An -N8 -tx8 /dev/urandom | tr -d ' '; }

# pay_with_new_key makes its idempotency key anew in each attempt.
pay_with_new_key() {
    key=$(random_key)
    sql "INSERT INTO mutex VALUES ('$key'); UPDATE accounts SET balance = balance - 30 WHERE id = 1"
}

insert_name() { sql "INSERT INTO mutex VALUES ('ann'); UPDATE jobs SET worker = '$(random_key)' WHERE id = 1" 2>&1; }

# sign_up inserts a name. If the name exists, it prints $1, or $2 after a retry.
sign_up() {
    error=$(insert_name) && echo welcome && return
    case $error in
    *duplicate*) echo "$1" ;;
    *) if insert_name >/dev/null; then echo welcome; else echo "$2"; fi ;;
    esac
}

# claim_job takes a job if that is free. Its token is new in each attempt.
claim_job() {
    id=$(sql "UPDATE jobs SET worker = '$(random_key)' WHERE id = 1 AND worker IS NULL RETURNING id") || return
    if [ -n "$id" ]; then echo yours; else echo taken; fi
}

# insert_unless_found fails for a name that exists. If its retry gets an error, it says that it does not know.
insert_unless_found() {
    [ -z "$(sql 'SELECT name FROM mutex')" ] || return 1
    retrying sql "INSERT INTO mutex VALUES ('ann')" 2>/dev/null || { echo unknown; return 1; }
}

# pay_with_key charges once for its key. In each attempt, it also runs the statement $1.
pay_with_key() {
    printf '%s\n' "BEGIN; $1;" \
        "WITH k AS (INSERT INTO mutex VALUES ('key') ON CONFLICT DO NOTHING RETURNING 1) SELECT count(*) AS is_new FROM k \\gset" \
        '\if :is_new' 'UPDATE accounts SET balance = balance - 30 WHERE id = 1;' '\endif' 'COMMIT;' | script
}
