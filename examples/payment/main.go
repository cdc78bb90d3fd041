// Payment charges an account once, and retries after a transient error. If a commit succeeds but
// its outcome is unknown, the retry charges a second time:
//
//	go build && conclave race --only faults --init schema.sql ./payment
//
// With -idempotent, the transaction also records the request, and a retry changes nothing.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

func main() {
	idempotent := flag.Bool("idempotent", false, "charge each request at most once")
	flag.Parse()
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	defer conn.Close(ctx)

	err = retry(ctx, conn, func(tx pgx.Tx) error {
		if *idempotent {
			tag, err := tx.Exec(ctx, "INSERT INTO payments VALUES ($1) ON CONFLICT DO NOTHING", "order-17")
			if err != nil || tag.RowsAffected() == 0 { // an earlier attempt has committed
				return err
			}
		}
		_, err := tx.Exec(ctx, "UPDATE accounts SET balance = balance - $1 WHERE id = $2", 30, 1)
		return err
	})
	var balance string
	if err == nil {
		err = conn.QueryRow(ctx, "SELECT balance FROM accounts WHERE id = 1").Scan(&balance)
	}
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("charged 30 of 100; the balance is", balance)
}

// retry runs a transaction again after any error of class 40, "transaction rollback". That class
// includes 40003, after which the transaction may have committed.
func retry(ctx context.Context, conn *pgx.Conn, body func(pgx.Tx) error) (err error) {
	for range 5 {
		var failure *pgconn.PgError
		err = pgx.BeginFunc(ctx, conn, body)
		if !errors.As(err, &failure) || !strings.HasPrefix(failure.Code, "40") {
			break
		}
	}
	return err
}
