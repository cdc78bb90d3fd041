package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// service is one process of the saga. It can be killed at any point, because it keeps no state
// outside its tables and its offsets in Kafka.
//
// No transaction spans the database and Kafka. A step therefore writes its outgoing message to the
// table called the outbox, in its own transaction, and relay publishes it afterwards. That loses no
// message, but can duplicate one. So a step also records its incoming message in the table called
// the inbox, and skips a message that is already there.
type service struct {
	options
	db    *pgx.Conn
	kafka *kgo.Client
}

// runService handles messages until ctx ends.
func runService(ctx context.Context, opts options) (err error) {
	s := &service{options: opts}
	s.db, err = pgx.Connect(ctx, os.Getenv("DATABASE_URL")+"&application_name="+s.role)
	if err != nil {
		return err
	}
	s.kafka, err = kgo.NewClient(
		kgo.SeedBrokers(strings.Split(s.brokers, ",")...),
		kgo.ConsumeTopics(topicsOf(s.role, s.prefix)...),
		kgo.ConsumerGroup(s.prefix+s.role),
		// A restarted process takes its predecessor's place in the group at once. Without a fixed
		// ID it would wait for that member's session to time out.
		kgo.InstanceID(s.role),
		kgo.DisableAutoCommit(),
		// A fetch that waits on idle topics delays the fetch of the others.
		kgo.FetchMaxWait(100*time.Millisecond),
	)
	for err == nil {
		if err = s.relay(ctx); err == nil {
			err = s.consume(ctx)
		}
	}
	return err
}

// consume waits for a batch of messages, and handles them. It commits their offsets last, so Kafka
// delivers them again if the process is killed before.
func (s *service) consume(ctx context.Context) error {
	records, err := s.poll(ctx)
	if err != nil {
		return err
	}
	for _, record := range records {
		topic := strings.TrimPrefix(record.Topic, s.prefix)
		err := s.transact(ctx, func(tx pgx.Tx) error { return s.handle(ctx, tx, topic, record.Value) })
		if err != nil {
			return fmt.Errorf("%s: %w", topic, err)
		}
	}
	return s.commitOffsets(ctx)
}

// poll waits for a batch of messages, which is empty if a rebalance comes first.
func (s *service) poll(ctx context.Context) ([]*kgo.Record, error) {
	fetches := s.kafka.PollRecords(ctx, 20)
	for _, failure := range fetches.Errors() {
		if !isRebalance(failure.Err) {
			return nil, failure.Err
		}
	}
	return fetches.Records(), nil
}

// commitOffsets commits the offsets of the polled messages. During a rebalance it tries again until
// the client has rejoined the group. The client forgets the offsets of the partitions that it
// loses; their messages are delivered again, and the inbox skips them.
func (s *service) commitOffsets(ctx context.Context) error {
	for {
		err := s.kafka.CommitUncommittedOffsets(ctx)
		if !isRebalance(err) {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// isRebalance reports whether err only means that the consumer group is changing, or has changed
// without this member. The client rejoins by itself.
func isRebalance(err error) bool {
	return errors.Is(err, kerr.RebalanceInProgress) || errors.Is(err, kerr.IllegalGeneration) ||
		errors.Is(err, kerr.UnknownMemberID)
}

// handle writes the inbox, the step's tables and the outbox, all in the transaction tx.
func (s *service) handle(ctx context.Context, tx pgx.Tx, topic string, payload []byte) error {
	var o order
	if err := json.Unmarshal(payload, &o); err != nil {
		return err
	}
	if !s.noInbox {
		// An order passes each topic at most once, so the two identify a message.
		tag, err := tx.Exec(ctx,
			"INSERT INTO "+s.role+"_inbox VALUES ($1, $2) ON CONFLICT DO NOTHING", o.ID, topic)
		if err != nil || tag.RowsAffected() == 0 { // no new row: the message is a duplicate
			return err
		}
	}
	next := steps[topic].next
	for _, statement := range steps[topic].statements {
		tag, err := tx.Exec(ctx, statement, pgx.NamedArgs{
			"id": o.ID, "customer": o.Customer, "item": o.Item,
			"quantity": o.Quantity, "amount": o.Amount, "zone": o.Zone,
		})
		if err != nil {
			return err
		}
		if tag.RowsAffected() == 0 {
			next = steps[topic].onFailure
			break
		}
	}
	if next == "" {
		return nil
	}
	_, err := tx.Exec(ctx,
		"INSERT INTO "+s.role+"_outbox (topic, payload) VALUES ($1, $2)", next, string(payload))
	return err
}

// relay publishes the messages in the outbox, and then deletes them. If the process is killed in
// between, its successor publishes them again.
func (s *service) relay(ctx context.Context) error {
	var (
		id             int
		topic, payload string
		ids            []int
		records        []*kgo.Record
	)
	// ForEachRow also returns the error of Query.
	rows, _ := s.db.Query(ctx, "SELECT id, topic, payload FROM "+s.role+"_outbox ORDER BY id")
	_, err := pgx.ForEachRow(rows, []any{&id, &topic, &payload}, func() error {
		ids = append(ids, id)
		records = append(records, &kgo.Record{Topic: s.prefix + topic, Value: []byte(payload)})
		return nil
	})
	if err != nil || len(ids) == 0 {
		return err
	}
	if err := s.kafka.ProduceSync(ctx, records...).FirstErr(); err != nil {
		return err
	}
	return s.transact(ctx, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, "DELETE FROM "+s.role+"_outbox WHERE id = ANY($1)", ids)
		return err
	})
}

// transact runs a transaction, and repeats it after an error of SQLSTATE class 40. That class
// includes 40003, after which the transaction may have committed, so body must be idempotent.
func (s *service) transact(ctx context.Context, body func(pgx.Tx) error) error {
	for {
		err := pgx.BeginFunc(ctx, s.db, body)
		if failure, ok := errors.AsType[*pgconn.PgError](err); !ok || !strings.HasPrefix(failure.Code, "40") {
			return err
		}
	}
}
