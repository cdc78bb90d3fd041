package e2e

import (
	"fmt"
	"strconv"
	"testing"
)

// BenchmarkShopBesidePostgres is BenchmarkApplicationBesidePostgres for joins and bulk writes on the four tables of a
// shop. A test suite has tables of about the smaller size.
func BenchmarkShopBesidePostgres(b *testing.B) {
	for _, numOrders := range []int{200, 20_000} {
		b.Run(strconv.Itoa(numOrders), func(b *testing.B) {
			s := shop{numOrders}
			compareQueries(b, s.tables(), append(shopReads, s.writes()...))
		})
	}
}

// BenchmarkOtherJoinsBesidePostgres does the same with further statements on the smaller tables.
func BenchmarkOtherJoinsBesidePostgres(b *testing.B) {
	s := shop{200}
	compareQueries(b, s.tables(), s.otherStatements())
}

// shop has the size of the tables. There are as many customers and items as orders, and a quarter as many products.
type shop struct{ numOrders int }

// tables returns the SQL that creates and fills the tables. Every fourth customer has no order, and every second
// order has two items.
func (s shop) tables() string {
	return fmt.Sprintf(`
	CREATE TABLE customers (id int PRIMARY KEY, name text NOT NULL, country text NOT NULL,
		referrer_id int REFERENCES customers);
	CREATE TABLE products (id int PRIMARY KEY, name text NOT NULL, category text NOT NULL, price int NOT NULL);
	CREATE TABLE orders (id int PRIMARY KEY, customer_id int NOT NULL REFERENCES customers, status text NOT NULL,
		total int NOT NULL);
	CREATE TABLE items (id int PRIMARY KEY, order_id int NOT NULL REFERENCES orders ON DELETE CASCADE,
		product_id int NOT NULL REFERENCES products, quantity int NOT NULL);
	CREATE INDEX ON customers (referrer_id); CREATE INDEX ON orders (customer_id);
	CREATE INDEX ON items (order_id); CREATE INDEX ON items (product_id);
	INSERT INTO customers SELECT g, 'Customer ' || g, 'country' || g %% 10, nullif(g / 3, 0) FROM generate_series(1, %d) g;
	INSERT INTO products SELECT g, 'Product ' || g, 'category' || g %% 5, g * 37 %% 100 FROM generate_series(1, %[1]d / 4) g;
	%s; %s`, s.numOrders, s.insertOrders(s.numOrders), s.insertItems(s.numOrders))
}

// insertOrders returns the INSERT of the first n orders.
func (s shop) insertOrders(n int) string {
	return fmt.Sprintf(`INSERT INTO orders SELECT g, g * 7919 %% %d / 4 * 4 + 1 + g %% 3,
		(ARRAY['new', 'paid', 'shipped'])[1 + g %% 7 %% 3], g * 6733 %% 1000 FROM generate_series(1, %d) g`, s.numOrders, n)
}

// insertItems returns the INSERT of the items of the first n orders.
func (s shop) insertItems(n int) string {
	return fmt.Sprintf(`INSERT INTO items SELECT g, (g + 1) / 2 * 2, 1 + g * 7907 %% %d, 1 + g %% 5
		FROM generate_series(1, %d) g`, s.numOrders/4, n)
}

const (
	itemsOfOrders    = "FROM items i JOIN orders o ON o.id = i.order_id "
	ordersOfCustomer = "SELECT 1 FROM orders o WHERE o.customer_id = c.id"
)

var shopReads = []applicationQuery{
	{name: "count-two", text: "SELECT count(*) " + joinedOrders + "WHERE o.total > 100"},
	{name: "count-three", text: "SELECT count(*) " + itemsOfOrders + "JOIN customers c ON c.id = o.customer_id"},
	{name: "group-two", text: "SELECT c.country, count(*), sum(o.total) " + joinedOrders + "GROUP BY c.country"},
	{name: "group-three", text: "SELECT p.category, o.status, sum(i.quantity * p.price) " + itemsOfOrders +
		"JOIN products p ON p.id = i.product_id GROUP BY 1, 2"},
	{name: "group-left", text: "SELECT c.id, count(o.id) FROM customers c LEFT JOIN orders o ON o.customer_id = c.id " +
		"GROUP BY c.id ORDER BY 2 DESC, 1 LIMIT 10"},
	{name: "top", text: "SELECT o.id, c.name " + joinedOrders + "ORDER BY o.total DESC, o.id LIMIT 10"},
	{name: "self-join",
		text: "SELECT count(*) FROM customers c JOIN customers r ON r.id = c.referrer_id WHERE r.country <> c.country"},
	{name: "having", text: "SELECT c.name " + joinedOrders + "GROUP BY c.name HAVING sum(o.total) > 1500"},
	{name: "anti-join",
		text: "SELECT count(*) FROM customers c LEFT JOIN orders o ON o.customer_id = c.id WHERE o.id IS NULL"},
	{name: "exists", text: "SELECT count(*) FROM customers c WHERE EXISTS (" + ordersOfCustomer + " AND o.total > 500)"},
	{name: "not-exists", text: "SELECT count(*) FROM customers c WHERE NOT EXISTS (" + ordersOfCustomer + ")"},
	{name: "in", text: "SELECT count(*) FROM customers WHERE id IN (SELECT customer_id FROM orders WHERE total > 500)"},
}

func (s shop) writes() []applicationQuery {
	return []applicationQuery{
		{name: "update-range", text: "UPDATE orders SET total = 999 - total WHERE id BETWEEN 1 AND 100"},
		{name: "update-join", text: "UPDATE orders o SET total = length(c.name) + o.id FROM customers c " +
			"WHERE c.id = o.customer_id AND o.id <= 100"},
		{name: "delete-subquery", text: "DELETE FROM items WHERE order_id IN (SELECT id FROM orders WHERE id <= 100)",
			undo: s.insertItems(100)},
		{name: "delete-cascade", text: "DELETE FROM orders WHERE id <= 50",
			undo: s.insertOrders(50) + "; " + s.insertItems(50)},
	}
}

func (s shop) otherStatements() []applicationQuery {
	return []applicationQuery{
		{name: "four-tables", text: "SELECT c.country, sum(p.price) " + itemsOfOrders +
			"JOIN products p ON p.id = i.product_id JOIN customers c ON c.id = o.customer_id GROUP BY 1"},
		{name: "all-rows", text: "SELECT * " + joinedOrders + "ORDER BY o.id"},
		{name: "page", text: "SELECT * " + joinedOrders + "ORDER BY o.id LIMIT 25"},
		{name: "page-having", text: "SELECT c.id, count(o.id) FROM customers c LEFT JOIN orders o ON o.customer_id = c.id " +
			"GROUP BY c.id HAVING count(o.id) > 1 ORDER BY 1 LIMIT 20"},
		{name: "filtered", text: "SELECT o.id " + joinedOrders + "WHERE c.country = 'country3' AND o.status = 'new'"},
		{name: "distinct", text: "SELECT DISTINCT c.country FROM customers c JOIN orders o ON o.customer_id = c.id"},
		{name: "two-left", text: "SELECT c.country, count(i.id) FROM customers c " +
			"LEFT JOIN orders o ON o.customer_id = c.id LEFT JOIN items i ON i.order_id = o.id GROUP BY 1"},
		{name: "exists-join", text: "SELECT count(*) FROM products p " +
			"WHERE EXISTS (SELECT 1 " + itemsOfOrders + "WHERE i.product_id = p.id AND o.status = 'new')"},
		{name: "scalar", text: "SELECT id, (SELECT sum(total) FROM orders o WHERE o.customer_id = c.id) FROM customers c"},
		{name: "derived", text: "SELECT c.name, t.n FROM customers c " +
			"JOIN (SELECT customer_id, count(*) AS n FROM orders GROUP BY 1) t ON t.customer_id = c.id"},
		{name: "for-update", text: "SELECT id FROM orders WHERE id <= 100 FOR UPDATE"},
		{name: "update-all", text: "UPDATE items SET quantity = 6 - quantity"},
		{name: "update-exists", text: "UPDATE customers c SET name = upper(name) WHERE EXISTS (" + ordersOfCustomer + ")"},
		{name: "delete-using", text: "DELETE FROM items i USING orders o WHERE o.id = i.order_id AND o.id <= 100",
			undo: s.insertItems(100)},
		{name: "delete-all", text: "DELETE FROM items", undo: s.insertItems(s.numOrders)},
	}
}
