package main

import "strings"

// The saga has no orchestrator. Each step is a Kafka topic, and sends the order on to the topic of
// the next step. If a step fails, the order goes through the compensations of the earlier ones:
//
//	order.create → inventory.reserve → payment.process → shipment.create → order.confirm
//	                       ↓ fails            ↓ fails           ↓ fails
//	                 order.cancel  ←  inventory.release  ←  payment.refund

// order is the payload of every message.
type order struct{ ID, Customer, Item, Quantity, Amount, Zone int }

// step is the local transaction that handles the messages of one topic.
type step struct {
	// statements take the fields of the order as parameters. The step fails, and runs no further
	// statement, if the first one changes no row.
	statements []string
	// next and onFailure are the topics that get the order afterwards; "" ends the saga.
	next, onFailure string
}

// services are the first words of the topics.
var services = []string{"order", "inventory", "payment", "shipment"}

var steps = map[string]step{
	"order.create": {next: "inventory.reserve", statements: []string{
		"INSERT INTO orders VALUES (@id, @customer, @item, @quantity, @amount) ON CONFLICT DO NOTHING",
	}},
	"inventory.reserve": {next: "payment.process", onFailure: "order.cancel", statements: []string{
		`UPDATE stock SET available = available - @quantity
			WHERE item = @item AND available >= @quantity`,
		"INSERT INTO reservations VALUES (@id, @quantity)",
	}},
	"payment.process": {next: "shipment.create", onFailure: "inventory.release", statements: []string{
		`UPDATE accounts SET balance = balance - @amount
			WHERE customer = @customer AND balance >= @amount`,
		"INSERT INTO charges VALUES (@id, @amount)",
	}},
	"shipment.create": {next: "order.confirm", onFailure: "payment.refund", statements: []string{
		"INSERT INTO shipments SELECT @id::int, zone FROM routes WHERE zone = @zone",
	}},
	"order.confirm": {statements: []string{"UPDATE orders SET status = 'confirmed' WHERE id = @id"}},

	// The compensations. They cannot fail.
	"payment.refund": {next: "inventory.release", statements: []string{
		"UPDATE accounts SET balance = balance + @amount WHERE customer = @customer",
		"INSERT INTO charges VALUES (@id, -@amount::int)",
	}},
	"inventory.release": {next: "order.cancel", statements: []string{
		"UPDATE stock SET available = available + @quantity WHERE item = @item",
		"INSERT INTO reservations VALUES (@id, -@quantity::int)",
	}},
	"order.cancel": {statements: []string{"UPDATE orders SET status = 'cancelled' WHERE id = @id"}},
}

// topicsOf returns the topics that a service consumes, each with the given prefix.
func topicsOf(service, prefix string) (topics []string) {
	for topic := range steps {
		if strings.HasPrefix(topic, service+".") {
			topics = append(topics, prefix+topic)
		}
	}
	return topics
}
