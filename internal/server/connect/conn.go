package connect

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"net"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/engine/errcode"
	"conclave/repl/session/remote"
	"conclave/sql/sqlerr"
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
	socket     net.Conn // that of pg, below any TLS
	address    string
	interrupts chan struct{}
	closing    chan struct{} // closed by Close

	// The timeouts are fields, so that tests can shorten them.
	cancelTimeout, silenceTimeout time.Duration

	// messages has the replies, and nil after the last of a request. It is closed when the connection has ended.
	// From then on, reason has the server's last error, or "".
	messages chan *remote.Reply
	reason   string
}

func newConn(pg *pgconn.PgConn, address string) *Conn {
	c := &Conn{
		pg: pg, socket: pg.Conn(), address: address,
		cancelTimeout: cancelTimeout, silenceTimeout: remote.SilenceTimeout,
		interrupts: make(chan struct{}, 1), closing: make(chan struct{}), messages: make(chan *remote.Reply),
	}
	if encrypted, isTLS := c.socket.(*tls.Conn); isTLS {
		c.socket = encrypted.NetConn()
	}
	// By default, the kernel goes on sending after the socket is closed. A write that the user has given up on
	// would then run minutes later, when the link is back. Set now, the option also covers an exit by a signal.
	if tcp, isTCP := c.socket.(*net.TCPConn); isTCP {
		_ = tcp.SetLinger(0) // fails only on a closed socket
	}
	go c.read()
	return c
}

// Address implements remote.Conn.
func (c *Conn) Address() string { return c.address }

// Close ends the connection, and discards what has not been sent. The server then rolls back its transaction.
// Close sends no closing alert of TLS, which could block.
func (c *Conn) Close() {
	close(c.closing)
	c.socket.Close()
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
	// The write of a long line blocks if the server is silent. If it fails, so does read, which reports that.
	go func() { _ = c.write(request) }()
	return c.await(request, receive)
}

func (c *Conn) write(request *remote.Request) error {
	text, _ := json.Marshal(request) // cannot fail for this type
	query, err := (&pgproto3.Query{String: string(text)}).Encode(nil)
	if err != nil { // the line is longer than any message
		c.socket.Close()
		return err
	}
	_, err = c.pg.Conn().Write(query)
	return err
}

// await receives the replies to a request, and turns interrupts into cancel requests.
func (c *Conn) await(request *remote.Request, receive func(*remote.Reply)) *remote.Loss {
	var repeat <-chan time.Time
	var deadline time.Time
	silence := c.silenceTimer(request)
	for {
		select {
		case reply, isOpen := <-c.messages:
			if !isOpen {
				return &remote.Loss{WasSent: true, Reason: c.reason}
			}
			if reply == nil {
				return nil
			}
			sanitize(reply, request.Display.HasColour)
			receive(reply)
			deadline = time.Time{} // the server is alive
			silence = nil
			if isWaiting := reply.Text != "" && !reply.EndsStatement; !isWaiting {
				silence = c.silenceTimer(request)
			}
			continue
		case <-silence:
			if !request.Quits {
				request.OnSilence()
				continue
			}
		case <-c.interrupts:
		case <-repeat:
		}
		if request.Quits {
			return c.giveUp("the server has not answered")
		}
		if deadline.IsZero() {
			deadline = time.Now().Add(c.cancelTimeout)
		} else if time.Now().After(deadline) {
			return c.giveUp("the server has not reacted to Ctrl-C")
		}
		silence = nil // the user has pressed Ctrl-C already
		// CancelRequest returns when the server has taken the request, so that cannot hit the next line.
		ctx, stop := context.WithDeadline(context.Background(), deadline)
		_ = c.pg.CancelRequest(ctx) // the deadline covers a failure
		stop()
		repeat = time.After(cancelInterval)
	}
}

// silenceTimer starts the wait for a reply. It returns nil if request may wait for any time without a word.
func (c *Conn) silenceTimer(request *remote.Request) <-chan time.Time {
	if !request.Quits && request.OnSilence == nil {
		return nil
	}
	return time.After(c.silenceTimeout)
}

// giveUp hangs up at once, so that the request is not sent after its loss has been reported.
func (c *Conn) giveUp(reason string) *remote.Loss {
	c.socket.Close()
	return &remote.Loss{WasSent: true, Reason: reason, HasGivenUp: true}
}
