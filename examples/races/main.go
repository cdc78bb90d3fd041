// Races has six bugs that tests with one request at a time do not show, and `conclave race` does:
//
//	go build
//	conclave race --init schema.sql './races withdraw 60'                        # lost update
//	conclave race --init schema.sql './races signup ann@example.com'             # check, then insert
//	conclave race --init schema.sql './races leave alice' './races leave bob'    # write skew
//	conclave race --init schema.sql './races transfer 1 2' './races transfer 2 1' # deadlock
//	conclave race --init schema.sql './races charge order-17'                    # charged twice
//	conclave race --init schema.sql --app './races shop localhost:8080' \
//	    --ready 'curl -fs localhost:8080/up' 'curl -s -d item=7 localhost:8080/orders' # oversold
//
// With -fixed before its first argument, each passes. The fix of signup also needs --init unique.sql.
package main

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"

	"github.com/jackc/pgx/v5/pgconn"
	_ "github.com/jackc/pgx/v5/stdlib"
)

var fixed = flag.Bool("fixed", false, "run the corrected version")

var actions = map[string]func(db *sql.DB, args []string) (answer string, err error){
	"withdraw": withdraw, "signup": signUp, "leave": leave, "transfer": transfer, "charge": charge,
	"order": order, "shop": serveShop,
}

func main() {
	log.SetFlags(0)
	flag.Parse()
	action := actions[flag.Arg(0)]
	if action == nil || flag.NArg() < 2 {
		log.Fatal("usage: races [-fixed] withdraw|signup|leave|transfer|charge|order|shop ARGUMENT ...")
	}
	db, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	defer db.Close()
	answer, err := action(db, flag.Args()[1:])
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(answer)
}

// inTxn runs body in a transaction, and commits unless that fails.
func inTxn(db *sql.DB, level sql.IsolationLevel, body func(*sql.Tx) error) error {
	tx, err := db.BeginTx(context.Background(), &sql.TxOptions{Isolation: level})
	if err != nil {
		return err
	}
	if err := body(tx); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	return tx.Commit()
}

// retry calls f again, a few times, while it fails with a SQLSTATE that isTransient accepts.
func retry(isTransient func(state string) bool, f func() error) (err error) {
	for range 5 {
		err = f()
		if failure, ok := errors.AsType[*pgconn.PgError](err); !ok || !isTransient(failure.Code) {
			break
		}
	}
	return err
}

// hasChanged reports whether a statement has succeeded and changed a row.
func hasChanged(result sql.Result, err error) (bool, error) {
	if err != nil {
		return false, err
	}
	rows, err := result.RowsAffected()
	return rows > 0, err
}
