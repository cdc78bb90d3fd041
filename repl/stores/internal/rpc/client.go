// Package rpc calls a participant's TransactionService over gRPC. The coordinator and certify share
// it.
package rpc

import (
	"context"
	"strings"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	pb "conclave-stores/internal/transactionpb"

	"conclave/util/text/phrase"
)

// Method is a method of TransactionService.
type Method string

// The methods.
const (
	Prepare  Method = "Prepare"
	Commit   Method = "Commit"
	Rollback Method = "Rollback"
)

// Request is a call of any method. Only Prepare sends Operation and Payload.
type Request struct {
	Method              Method
	TxID, ParticipantID string
	Operation, Payload  string
}

// Reply is the response of any method.
type Reply struct {
	Success bool
	Message string
}

// Client is a connection to one participant, which is made at the first call. It is safe for
// concurrent use.
type Client struct {
	hostPort    string
	credentials credentials.TransportCredentials

	mu   sync.Mutex
	conn *connection // for the next call, or nil
}

// connection counts the calls that use it, so that replacing it interrupts none.
type connection struct {
	*grpc.ClientConn
	calls int
}

// NewClient validates an address and loads its TLS files.
func NewClient(address string) (*Client, error) {
	hostPort, credentials, err := parseAddress(address)
	if err != nil {
		return nil, err
	}
	return &Client{hostPort: hostPort, credentials: credentials}, nil
}

// acquire returns the connection for a call, or a new one if it has failed. A failed connection
// rejects calls until its own backoff of up to two minutes has passed, even if the participant is up
// again.
func (c *Client) acquire() (*connection, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil && c.conn.GetState() == connectivity.TransientFailure {
		c.conn.Close()
		c.conn = nil
	}
	if c.conn == nil {
		// The passthrough scheme leaves name resolution to the dialer.
		conn, err := grpc.NewClient("passthrough:///"+c.hostPort,
			grpc.WithTransportCredentials(c.credentials), grpc.WithNoProxy())
		if err != nil {
			return nil, err
		}
		c.conn = &connection{ClientConn: conn}
	}
	c.conn.calls++
	return c.conn, nil
}

// release ends a call. After a timeout the next call gets a new connection, because this one may
// have gone silent, which TCP takes many minutes to notice. Keepalive pings would not do: by default
// a gRPC server disconnects a client that sends them more often than every five minutes.
func (c *Client) release(conn *connection, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	conn.calls--
	if c.conn == conn && status.Code(err) == codes.DeadlineExceeded {
		c.conn = nil
	}
	if c.conn != conn && conn.calls == 0 {
		conn.Close() // a second Close only returns an error
	}
}

// Call makes one attempt of a call. An error is a gRPC status.
func (c *Client) Call(ctx context.Context, r Request) (Reply, error) {
	conn, err := c.acquire()
	if err != nil {
		return Reply{}, err
	}
	var response interface {
		GetSuccess() bool
		GetErrorMessage() string
	}
	switch service := pb.NewTransactionServiceClient(conn); r.Method {
	case Prepare:
		response, err = service.Prepare(ctx, &pb.PrepareRequest{
			TxId: r.TxID, ParticipantId: r.ParticipantID, Operation: r.Operation,
			Payload: []byte(r.Payload),
		})
	case Commit:
		response, err = service.Commit(ctx,
			&pb.CommitRequest{TxId: r.TxID, ParticipantId: r.ParticipantID})
	case Rollback:
		response, err = service.Rollback(ctx,
			&pb.RollbackRequest{TxId: r.TxID, ParticipantId: r.ParticipantID})
	}
	c.release(conn, err)
	// The getters accept the nil response that comes with an error.
	return Reply{response.GetSuccess(), oneLine(response.GetErrorMessage())}, err
}

// Close closes the connection. A later call makes a new one.
func (c *Client) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		c.conn.Close()
		c.conn = nil
	}
}

// connectionErrors maps a part of gRPC's message for a failed connection to its description.
var connectionErrors = []struct{ part, description string }{
	{"connection refused", "connection refused"},
	{"unknown authority", "its certificate authority is unknown; name it with ?cacert=FILE"},
	{"does not look like a TLS handshake", "it does not use TLS; leave out " + tlsScheme},
	{"error reading server preface", "it closed the connection; it may require " + tlsScheme +
		", or a client certificate (?cert=FILE&key=FILE)"},
}

// Describe returns a short description of an error of Call.
func Describe(err error) string {
	s := status.Convert(err)
	if s.Code() == codes.DeadlineExceeded {
		return "timed out"
	}
	// A participant's own status can have the same words, about a service that it calls.
	if s.Code() == codes.Unavailable && strings.Contains(s.Message(), "connection error: desc") {
		for _, e := range connectionErrors {
			if strings.Contains(s.Message(), e.part) {
				return e.description
			}
		}
	}
	return oneLine(s.Code().String() + ": " + s.Message())
}

// oneLine makes a participant's message fit into a sentence.
func oneLine(message string) string {
	const maxWidth = 1000
	return phrase.Cut(strings.Join(strings.Fields(message), " "), maxWidth)
}
