package proxy

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/fault"
	"conclave/internal/server/frame"
	"conclave/internal/server/peer"
	"conclave/sql/sqlerr"
)

// The proxy knows no credentials of its own: it relays the exchange by which the upstream
// authenticates the client.

const (
	// loginTimeout and maxLoginSize are PostgreSQL's limits.
	loginTimeout = time.Minute
	maxLoginSize = 65535 + 5
)

// handle serves one client.
func (s *Server) handle(client net.Conn) {
	defer s.release(client)
	c := newConn(s, client)
	defer c.fromClient.Close()
	deadline := time.Now().Add(loginTimeout)
	s.setDeadline(deadline, client)
	startup := c.readStartup()
	if startup == nil {
		return
	}
	h, upstream, first, err := s.upstream.connect(s.ctx, startup)
	if err != nil {
		c.refuse(fault.StateDisconnect, "conclave "+err.Error())
		return
	}
	if !s.track(upstream) {
		return
	}
	defer s.release(upstream)
	c.attach(upstream)
	defer c.fromUpstream.Close()
	s.setDeadline(deadline, upstream)
	if c.logIn(first, authPolicy(h.config.RequireAuth)) {
		s.setDeadline(time.Time{}, client, upstream)
		c.relay()
	}
}

// readStartup returns the client's StartupMessage, or nil if the connection is over.
func (c *conn) readStartup() []byte {
	c.fromClient.Limit = maxLoginSize
	packet := c.fromClient.Startup(c.client)
	switch {
	case packet == nil:
		c.refuse(sqlerr.ProtocolViolation, "invalid startup packet")
		return nil
	case frame.IsCancelRequest(packet):
		c.server.upstream.cancel(c.server.ctx, packet)
		return nil
	}
	params := map[string]string{}
	const headerSize = 8 // the length and the protocol version
	for rest := packet[headerSize:]; len(rest) > 0; {
		var name, value []byte
		name, rest = cutString(rest)
		value, rest = cutString(rest)
		params[string(name)] = string(value)
	}
	c.database = cmp.Or(params["database"], params["user"])
	c.isReplication = !slices.Contains([]string{"", "0", "false", "off", "no"},
		strings.ToLower(params["replication"]))
	return packet
}

// refuse ends the connection with an error.
func (c *conn) refuse(state, message string) {
	c.out.writer.Send(frame.Encode(&pgproto3.ErrorResponse{
		Severity: "FATAL", SeverityUnlocalized: "FATAL", Code: state, Message: message,
	}))
	_ = c.out.writer.Flush() // the connection ends anyway
}

// logIn relays messages, starting with the upstream's first, until the upstream is ready for a
// query. It reports whether that has happened. A challenge that policy forbids does not reach the
// client, so its password is not sent.
func (c *conn) logIn(m frame.Message, policy authPolicy) bool {
	var err error
	// method is how the upstream has authenticated the client. SCRAM counts only once the upstream has
	// proved that it knows the password too.
	method, isChallenged := "none", false
	for ; err == nil; m, err = c.fromUpstream.Next() {
		code := authCode(m)
		var refusal error
		switch {
		case code == pgproto3.AuthTypeOk && !isChallenged && !c.mayUsePeerIdentity():
			refusal = errPeerIdentity
		case code == pgproto3.AuthTypeOk:
			refusal = policy.check(method)
		case code == pgproto3.AuthTypeSASL:
			m, refusal = policy.filterMechanisms(m)
			if bytes.Equal(m.Body()[4:], []byte("OAUTHBEARER\x00\x00")) { // it has no final message
				method = "oauth"
			}
		case code == pgproto3.AuthTypeSASLFinal:
			method = "scram-sha-256"
		case code > pgproto3.AuthTypeOk && code != pgproto3.AuthTypeSASLContinue:
			method = cmp.Or(authMethods[code], "unknown")
			refusal = policy.check(method)
		case m.Type() == 'S':
			c.noteParameter(m)
		}
		if refusal != nil {
			c.refuse(sqlerr.InvalidAuthorization, refusal.Error())
			return false
		}
		c.out.writer.Send(m)
		isReady, isError := m.Type() == 'Z', m.Type() == 'E'
		needsAnswer := code > pgproto3.AuthTypeOk && code != pgproto3.AuthTypeSASLFinal
		switch {
		case isReady, isError:
			return c.out.writer.Flush() == nil && isReady
		case needsAnswer:
			isChallenged = true
			if !c.relayAnswer() {
				return false
			}
		}
	}
	c.refuse(fault.StateDisconnect, "conclave lost its connection to the upstream server")
	return false
}

// authCode returns the kind of an authentication request, or -1 for any other message.
func authCode(m frame.Message) int {
	if m.Type() != 'R' || len(m.Body()) < 4 {
		return -1
	}
	return int(binary.BigEndian.Uint32(m.Body()))
}

// relayAnswer sends a challenge to the client, and its answer to the upstream.
func (c *conn) relayAnswer() bool {
	if c.out.writer.Flush() != nil {
		return false
	}
	answer, err := c.fromClient.Next()
	if err != nil {
		return false
	}
	c.toUpstream.Send(answer)
	return c.toUpstream.Flush() == nil
}

// authPolicy is a valid require_auth: a list of the methods that are allowed or, each after !, of
// those that are not. The empty list allows all.
type authPolicy string

// authMethods names the challenges other than SASL as require_auth does.
var authMethods = map[int]string{
	pgproto3.AuthTypeCleartextPassword: "password", pgproto3.AuthTypeMD5Password: "md5",
	pgproto3.AuthTypeGSS: "gss", pgproto3.AuthTypeGSSCont: "gss", pgproto3.AuthTypeSSPI: "sspi",
}

func (p authPolicy) check(method string) error {
	list := strings.FieldsFunc(string(p), func(r rune) bool { return strings.ContainsRune(", !", r) })
	isListed, listsForbidden := slices.Contains(list, method), strings.Contains(string(p), "!")
	isAllowed := isListed
	if listsForbidden {
		isAllowed = !isListed
	}
	if p == "" || isAllowed {
		return nil
	}
	return fmt.Errorf("the upstream server's authentication method is %q, "+
		"which require_auth=%s does not allow", method, p)
}

// filterMechanisms removes from an AuthenticationSASL what the policy forbids, and
// SCRAM-SHA-256-PLUS. The upstream offers that over TLS, and a client without TLS takes it for an
// attack.
func (p authPolicy) filterMechanisms(m frame.Message) (frame.Message, error) {
	var offer pgproto3.AuthenticationSASL
	refusal := offer.Decode(m.Body())
	offer.AuthMechanisms = slices.DeleteFunc(offer.AuthMechanisms, func(name string) bool {
		method := strings.TrimSuffix(strings.ToLower(name), "-plus")
		if method == "oauthbearer" {
			method = "oauth"
		}
		err := p.check(method)
		refusal = cmp.Or(refusal, err)
		return err != nil || name == "SCRAM-SHA-256-PLUS"
	})
	if len(offer.AuthMechanisms) > 0 {
		refusal = nil
	}
	return frame.Encode(&offer), refusal
}

var errPeerIdentity = errors.New("the upstream server asked for no password on its Unix socket, " +
	"and conclave cannot tell that this client runs as the same user: give --upstream a TCP host")

// mayUsePeerIdentity reports whether the client may log in without a challenge. Over a Unix socket
// the upstream may have trusted the proxy's user of the operating system, so the client must run as
// that user too.
func (c *conn) mayUsePeerIdentity() bool {
	_, isUnix := c.upstream.(*net.UnixConn)
	return !isUnix || peer.IsSameUser(c.client)
}
