package main

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// invariants must hold once no message is left. Each query returns a sentence for each violation.
var invariants = []struct{ name, violations string }{
	{"every order is confirmed or cancelled", `
		SELECT format('order %s is %s', id, status) FROM orders
		WHERE status NOT IN ('confirmed', 'cancelled')`},
	{"no order is charged twice", `
		SELECT format('order %s was charged %s times', order_id, count(*)) FROM charges
		WHERE amount > 0 GROUP BY order_id HAVING count(*) > 1`},
	{"a confirmed order is reserved, paid and shipped once", effects + `
		WHERE status = 'confirmed' AND (reserved, paid, shipped) <> (quantity, amount, 1)`},
	{"a cancelled order is fully compensated", effects + `
		WHERE status = 'cancelled' AND (reserved, paid, shipped) <> (0, 0, 0)`},
	{"the stock adds up", `
		SELECT format('item %s: %s left the stock, %s were sold', item, initial - available, sold)
		FROM (SELECT *, (SELECT coalesce(sum(quantity), 0) FROM orders
			WHERE item = stock.item AND status = 'confirmed') AS sold FROM stock) AS s
		WHERE initial - available <> sold`},
	{"the money adds up", `
		SELECT format('customer %s paid %s for orders worth %s', customer, initial - balance, owed)
		FROM (SELECT *, (SELECT coalesce(sum(amount), 0) FROM orders
			WHERE customer = accounts.customer AND status = 'confirmed') AS owed FROM accounts) AS a
		WHERE initial - balance <> owed`},
}

// effects describes each order by the net effect that it had in the other services.
const effects = `
	SELECT format('order %s: reserved %s of %s, paid %s of %s, shipped %s times',
		id, reserved, quantity, paid, amount, shipped)
	FROM (
		SELECT orders.*, coalesce(r.n, 0) AS reserved, coalesce(c.n, 0) AS paid,
			coalesce(s.n, 0) AS shipped
		FROM orders
		LEFT JOIN (SELECT order_id, sum(quantity) FROM reservations GROUP BY 1) AS r (id, n) USING (id)
		LEFT JOIN (SELECT order_id, sum(amount) FROM charges GROUP BY 1) AS c (id, n) USING (id)
		LEFT JOIN (SELECT order_id, count(*) FROM shipments GROUP BY 1) AS s (id, n) USING (id)
	) AS o`

// check prints the totals and the state of each invariant, and returns the exit code.
func check(ctx context.Context, db *pgx.Conn, placed int) (code int, err error) {
	var orders, confirmed, releases, refunds int
	if err := db.QueryRow(ctx, `
		SELECT count(*), count(*) FILTER (WHERE status = 'confirmed'),
			(SELECT count(*) FROM reservations WHERE quantity < 0),
			(SELECT count(*) FROM charges WHERE amount < 0)
		FROM orders`).Scan(&orders, &confirmed, &releases, &refunds); err != nil {
		return 0, err
	}
	faults, err := db.Exec(ctx, "FAULTS") // conclave's list of the injected faults
	if err != nil {
		return 0, err
	}
	fmt.Printf("\n%d orders: %d confirmed, %d cancelled, with %d releases and %d refunds\n",
		orders, confirmed, orders-confirmed, releases, refunds)
	fmt.Printf("%d kills, %d commits with an unknown outcome\n\n", rounds, faults.RowsAffected())
	if orders != placed {
		fmt.Printf("FAIL  %d orders were placed\n", placed)
		code = exitViolation
	}
	for _, invariant := range invariants {
		rows, _ := db.Query(ctx, invariant.violations) // CollectRows returns its error
		violations, err := pgx.CollectRows(rows, pgx.RowTo[string])
		switch {
		case err != nil:
			return 0, fmt.Errorf("%s: %w", invariant.name, err)
		case len(violations) == 0:
			fmt.Println("ok   ", invariant.name)
		default:
			fmt.Printf("FAIL  %s\n      %s", invariant.name, violations[0])
			if len(violations) > 1 {
				fmt.Printf(" (and %d more)", len(violations)-1)
			}
			fmt.Println()
			code = exitViolation
		}
	}
	return code, nil
}
