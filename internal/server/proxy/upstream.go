package proxy

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/child"
	"conclave/internal/server/frame"
	"conclave/sql/sqlerr"
)

// defaultConnectTimeout is in seconds. libpq has no limit by default.
const defaultConnectTimeout = "10"

// Upstream is a PostgreSQL server. After Check, it is safe for concurrent use.
type Upstream struct {
	hosts  []*host    // conclave's own connections go to the first; clients try them in order
	params url.Values // the settings of the server that the URL or its service names
}

// host is one of the hosts that a URL lists.
type host struct {
	config           *pgconn.Config
	network, address string
	routes           []*tls.Config // tried in order; nil is a connection without TLS
}

// Config returns a copy of the configuration, with which pgconn connects as the URL's user.
func (u *Upstream) Config() *pgconn.Config { return u.hosts[0].config.Copy() }

// Endpoint returns what a program needs to connect as the URL's user, except for the proxy's address.
func (u *Upstream) Endpoint() child.Endpoint {
	config := u.hosts[0].config
	return child.Endpoint{
		User: config.User, Password: config.Password, SSLMode: "disable",
		Database: cmp.Or(config.Database, config.User), Params: u.params, HasPasswordInURL: true,
	}
}

// Check chooses the host, and returns an error if no PostgreSQL server answers. It logs in only for
// target_session_attrs: otherwise the user or the database need not exist yet.
func (u *Upstream) Check(ctx context.Context) error {
	if u.hosts[0].config.ValidateConnect != nil {
		return u.chooseByAttrs(ctx)
	}
	config := u.hosts[0].config
	h, socket, first, err := u.connect(ctx, frame.Encode(&pgproto3.StartupMessage{
		ProtocolVersion: pgproto3.ProtocolVersion30,
		Parameters:      map[string]string{"user": config.User, "database": config.Database},
	}))
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	defer socket.Close()
	if hasState(first, stateCannotConnect) {
		return h.unreachable(errors.New(decodeError(first).Message))
	}
	i := slices.Index(u.hosts, h)
	u.hosts = slices.Concat(u.hosts[i:], u.hosts[:i]) // the host that answered comes first
	return nil
}

// chooseByAttrs keeps only the first host that has the target_session_attrs. The proxy cannot ask
// for each client, since that would have to log in to each host.
func (u *Upstream) chooseByAttrs(ctx context.Context) error {
	var chosen *host
	var failures []string
	for _, h := range u.hosts {
		isPreferred, err := h.checkAttrs(ctx)
		var refusal *pgconn.PgError
		refusesLogin := errors.As(err, &refusal) && refusal.Code != stateCannotConnect
		switch {
		case refusesLogin && len(u.hosts) == 1:
			return nil // there is no choice, and the clients may be other users
		case err != nil:
			failures = append(failures, "\n  "+h.address+": "+Explain(err).Error())
		case chosen == nil || isPreferred:
			chosen = h
		}
		if isPreferred {
			break
		}
	}
	if chosen == nil {
		return errors.New("no host of --upstream has the target_session_attrs:" +
			strings.Join(failures, ""))
	}
	u.hosts = []*host{chosen}
	return nil
}

// checkAttrs logs in, and keeps the address that has the target_session_attrs. isPreferred is false
// for a primary under prefer-standby.
func (h *host) checkAttrs(ctx context.Context) (isPreferred bool, err error) {
	config := h.config.Copy()
	var mismatch error
	config.ValidateConnect = func(ctx context.Context, conn *pgconn.PgConn) error {
		mismatch = h.config.ValidateConnect(ctx, conn)
		return mismatch
	}
	conn, err := pgconn.ConnectConfig(ctx, config)
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok && failure.Code == sqlerr.InvalidCatalogName {
		config.Database = "postgres"
		conn, err = pgconn.ConnectConfig(ctx, config)
	}
	if err != nil {
		return false, cmp.Or(mismatch, err)
	}
	defer conn.Close(ctx)
	if h.network == "tcp" {
		h.setAddress(conn.Conn().RemoteAddr().String())
	}
	h.config.ValidateConnect = nil // the choice is made, for conclave's connections as for clients
	return mismatch == nil, nil
}

func (h *host) unreachable(err error) error {
	if opErr, ok := errors.AsType[*net.OpError](err); ok {
		err = opErr.Err // without the address
	}
	return fmt.Errorf("cannot connect to the upstream server at %s: %w", h.address, err)
}

// stateCannotConnect is the SQLSTATE of a server that is starting or stopping.
const stateCannotConnect = "57P03"

// connect sends a startup packet, and returns the socket and the server's first message. As libpq
// does, it tries the next host only if one is unreachable or is not accepting connections yet.
func (u *Upstream) connect(ctx context.Context, startup []byte) (*host, net.Conn, frame.Message, error) {
	var failure error
	for i, h := range u.hosts {
		socket, first, err := h.connect(ctx, startup)
		isLast := i == len(u.hosts)-1
		if err == nil && !isLast && hasState(first, stateCannotConnect) {
			socket.Close()
			err = errors.New(decodeError(first).Message)
		}
		if err == nil {
			return h, socket, first, nil
		}
		failure = cmp.Or(failure, h.unreachable(err))
	}
	return nil, nil, nil, failure
}

// connect is Upstream.connect for one host. If pg_hba.conf rejects a route, it tries the next.
func (h *host) connect(ctx context.Context, startup []byte) (socket net.Conn, first frame.Message, err error) {
	for _, route := range h.routes {
		next, answer, nextErr := h.start(ctx, route, startup)
		if nextErr != nil {
			if err == nil || errors.Is(err, errNoTLS) { // keep the first error, unless a later one says more
				err = nextErr
			}
			continue
		}
		if socket != nil {
			socket.Close()
		}
		socket, first = next, answer
		if !hasState(first, sqlerr.InvalidAuthorization) {
			break
		}
	}
	if socket == nil {
		return nil, nil, err
	}
	return socket, first, nil
}

var (
	errNoTLS       = errors.New("it does not accept TLS, which the sslmode requires")
	errNotPostgres = errors.New("it does not answer as PostgreSQL does")
)

// start sends a startup packet over one route, and reads exactly one message.
func (h *host) start(ctx context.Context, route *tls.Config, startup []byte) (net.Conn, frame.Message, error) {
	socket, err := h.dial(ctx, route)
	if err != nil {
		return nil, nil, err
	}
	defer interruptOnCancel(ctx, socket)()
	var first frame.Message
	if _, err = socket.Write(startup); err == nil {
		first, err = readFirstMessage(socket)
	}
	if err != nil {
		socket.Close()
		return nil, nil, err
	}
	return socket, first, nil
}

// readFirstMessage reads the answer to a startup packet. From PostgreSQL, that is a short request for
// authentication (R), an error (E), or the negotiation of the version (v).
func readFirstMessage(socket net.Conn) (frame.Message, error) {
	const lengthSize, maxLength = 4, 65535
	first := make(frame.Message, 1+lengthSize)
	if _, err := io.ReadFull(socket, first); errors.Is(err, io.EOF) {
		return nil, errNotPostgres
	} else if err != nil {
		return nil, err
	}
	length := binary.BigEndian.Uint32(first[1:]) // it counts itself
	if !strings.ContainsRune("REv", rune(first.Type())) || length < lengthSize || length > maxLength {
		return nil, errNotPostgres
	}
	first = append(first, make([]byte, length-lengthSize)...)
	_, err := io.ReadFull(socket, first.Body())
	return first, err
}

// interruptOnCancel interrupts a socket if ctx ends before stop is called.
func interruptOnCancel(ctx context.Context, socket net.Conn) (stop func() bool) {
	return context.AfterFunc(ctx, func() { interrupt(socket) })
}

// dial opens a socket, with TLS if the route has it. The socket has the deadline of connect_timeout.
func (h *host) dial(ctx context.Context, route *tls.Config) (net.Conn, error) {
	var deadline time.Time
	if h.config.ConnectTimeout > 0 {
		deadline = time.Now().Add(h.config.ConnectTimeout)
	}
	socket, err := h.config.DialFunc(ctx, h.network, h.address) // it has the timeout too
	if err != nil {
		return nil, err
	}
	_ = socket.SetDeadline(deadline) // the socket is open
	defer interruptOnCancel(ctx, socket)()
	if route == nil {
		return socket, nil
	}
	if h.config.SSLNegotiation != "direct" {
		err = requestTLS(socket)
	}
	secure := tls.Client(socket, route)
	if err == nil {
		err = secure.Handshake()
	}
	if err != nil {
		socket.Close()
		return nil, err
	}
	return secure, nil
}

func requestTLS(socket net.Conn) error {
	if _, err := socket.Write(frame.Encode(&pgproto3.SSLRequest{})); err != nil {
		return err
	}
	var answer [1]byte
	switch _, err := io.ReadFull(socket, answer[:]); {
	case err != nil && !errors.Is(err, io.EOF):
		return err
	case answer[0] == 'N':
		return errNoTLS
	case answer[0] != 'S':
		return errNotPostgres
	}
	return nil
}

// cancel forwards a cancel request. It returns when the server has acted on it, since a client may
// wait for that before it sends its next statement.
func (u *Upstream) cancel(ctx context.Context, request []byte) {
	for _, h := range u.hosts {
		for _, route := range h.routes {
			if socket, err := h.dial(ctx, route); err == nil {
				defer interruptOnCancel(ctx, socket)()
				if _, err := socket.Write(request); err == nil {
					_, _ = socket.Read(make([]byte, 1)) // the server answers by closing
				}
				socket.Close()
				return
			}
		}
	}
}

// hasState reports whether m is an error with the given SQLSTATE.
func hasState(m frame.Message, state string) bool {
	failure := decodeError(m)
	return failure != nil && failure.Code == state
}

// decodeError returns m as an ErrorResponse, or nil if it is none.
func decodeError(m frame.Message) *pgproto3.ErrorResponse {
	var failure pgproto3.ErrorResponse
	if m.Type() != 'E' || failure.Decode(m.Body()) != nil {
		return nil
	}
	return &failure
}
