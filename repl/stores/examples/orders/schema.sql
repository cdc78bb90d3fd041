-- Each service reads and writes only its own tables, and has its own inbox and outbox.

-- order
CREATE TABLE orders (
    id       int PRIMARY KEY,
    customer int NOT NULL,
    item     int NOT NULL,
    quantity int NOT NULL,
    amount   int NOT NULL,
    status   text NOT NULL DEFAULT 'pending' -- then 'confirmed' or 'cancelled'
);
CREATE TABLE order_inbox (order_id int, topic text, PRIMARY KEY (order_id, topic));
CREATE TABLE order_outbox (id serial PRIMARY KEY, topic text NOT NULL, payload text NOT NULL);

-- inventory. A release is a reservation of a negative quantity.
CREATE TABLE stock (item int PRIMARY KEY, initial int NOT NULL, available int NOT NULL);
CREATE TABLE reservations (order_id int NOT NULL, quantity int NOT NULL);
CREATE TABLE inventory_inbox (order_id int, topic text, PRIMARY KEY (order_id, topic));
CREATE TABLE inventory_outbox (id serial PRIMARY KEY, topic text NOT NULL, payload text NOT NULL);

-- payment. A refund is a charge of a negative amount.
CREATE TABLE accounts (customer int PRIMARY KEY, initial int NOT NULL, balance int NOT NULL);
CREATE TABLE charges (order_id int NOT NULL, amount int NOT NULL);
CREATE TABLE payment_inbox (order_id int, topic text, PRIMARY KEY (order_id, topic));
CREATE TABLE payment_outbox (id serial PRIMARY KEY, topic text NOT NULL, payload text NOT NULL);

-- shipment
CREATE TABLE routes (zone int PRIMARY KEY);
CREATE TABLE shipments (order_id int NOT NULL, zone int NOT NULL);
CREATE TABLE shipment_inbox (order_id int, topic text, PRIMARY KEY (order_id, topic));
CREATE TABLE shipment_outbox (id serial PRIMARY KEY, topic text NOT NULL, payload text NOT NULL);

-- Items, customers and zones are numbered from 0 to 9. Each step fails for some orders: item 0
-- sells out, customer 0 runs out of money, and zone 0 has no route.
INSERT INTO stock VALUES (0, 5, 5);
INSERT INTO stock SELECT n, 1000000, 1000000 FROM generate_series(1, 9) AS n;
INSERT INTO accounts VALUES (0, 50, 50);
INSERT INTO accounts SELECT n, 1000000, 1000000 FROM generate_series(1, 9) AS n;
INSERT INTO routes SELECT generate_series FROM generate_series(1, 9);
