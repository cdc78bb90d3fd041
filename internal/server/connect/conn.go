package connect

import (
	"context"
	"encoding/json"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/engineapi/errcode"
	"conclave/internal/sessionapi/remote"
	"conclave/internal/sql/sqlerr"
)

const (
	// cancelInterval is the time between two cancel requests. The server drops one that overtakes its line.
	cancelInterval = 200 * time.Millisecond
	// cancelTimeout is how long a server may take to react to Ctrl-C before the client hangs up.
	cancelTimeout = 5 * time.Second
)

// Conn implements remote.Conn. A goroutine reads all the time, so that a connection that ends while the user is
// typing is known to have ended before the line is sent.
type Conn struct {
	pg         *pgconn.PgConn
	address    string
	interrupts chan struct{}
	closing    chan struct{} // closed by Close

	// messages has the replies, and nil after the last of a request. It is closed when the connection has ended.
	// From then on, reason has the server's last error, or "".
	messages chan *remote.Reply
	reason   string
}

func newConn(pg *pgconn.PgConn, address string) *Conn {
	c := &Conn{
		pg: pg, address: address,
		interrupts: make(chan struct{}, 1), closing: make(chan struct{}), messages: make(chan *remote.Reply),
	}
	go c.read()
	return c
}

// Address implements remote.Conn.
func (c *Conn) Address() string { return c.address }

// Close ends the connection. The server then rolls back its transaction.
func (c *Conn) Close() {
	close(c.closing)
	c.pg.Conn().Close()
}

// Interrupt implements remote.Conn.
func (c *Conn) Interrupt() {
	select {
	case c.interrupts <- struct{}{}:
	default:
	}
}

// read passes the server's messages on, until the connection ends.
func (c *Conn) read() {
	defer close(c.messages)
	var status remote.Status
	for {
		received, err := c.pg.Frontend().Receive()
		if err != nil {
			return
		}
		var reply *remote.Reply
		switch m := received.(type) {
		case *pgproto3.NoticeResponse:
			reply = new(remote.Reply)
			if json.Unmarshal([]byte(m.Message), reply) != nil {
				c.reason = "the server's reply is not valid"
				return
			}
			status = reply.Status
		case *pgproto3.ErrorResponse:
			if m.Code != sqlerr.OutOfMemory {
				c.reason = m.Message
				return
			}
			const text = "the line was not run, because it exceeds the server's memory budget."
			reply = &remote.Reply{Note: text, Failure: &remote.Failure{Code: errcode.Limit, Message: text}, Status: status}
		case *pgproto3.ReadyForQuery:
		default:
			continue
		}
		select {
		case c.messages <- reply:
		case <-c.closing:
			return
		}
	}
}

// Exchange implements remote.Conn.
func (c *Conn) Exchange(request *remote.Request, receive func(*remote.Reply)) *remote.Loss {
	select {
	case _, isOpen := <-c.messages:
		if !isOpen {
			return &remote.Loss{Reason: c.reason}
		}
		return &remote.Loss{Reason: "the server has sent a reply without a request"}
	default:
	}
	if len(c.interrupts) > 0 { // it was meant for an earlier line
		<-c.interrupts
	}
	if c.write(request) != nil {
		return &remote.Loss{WasSent: true}
	}
	return c.await(request.Display.HasColour, receive)
}

func (c *Conn) write(request *remote.Request) error {
	text, _ := json.Marshal(request) // cannot fail for this type
	query, err := (&pgproto3.Query{String: string(text)}).Encode(nil)
	if err == nil {
		_, err = c.pg.Conn().Write(query)
	}
	return err
}

// await receives the replies to a request, and turns interrupts into cancel requests.
func (c *Conn) await(hasColour bool, receive func(*remote.Reply)) *remote.Loss {
	var repeat <-chan time.Time
	var deadline time.Time
	for {
		select {
		case reply, isOpen := <-c.messages:
			if !isOpen {
				return &remote.Loss{WasSent: true, Reason: c.reason}
			}
			if reply == nil {
				return nil
			}
			sanitize(reply, hasColour)
			receive(reply)
			deadline = time.Time{} // the server is alive
			continue
		case <-c.interrupts:
		case <-repeat:
		}
		if deadline.IsZero() {
			deadline = time.Now().Add(cancelTimeout)
		} else if time.Now().After(deadline) {
			return &remote.Loss{WasSent: true, Reason: "the server has not reacted to Ctrl-C"}
		}
		// CancelRequest returns when the server has taken the request, so that cannot hit the next line.
		ctx, stop := context.WithDeadline(context.Background(), deadline)
		_ = c.pg.CancelRequest(ctx) // the deadline covers a failure
		stop()
		repeat = time.After(cancelInterval)
	}
}
