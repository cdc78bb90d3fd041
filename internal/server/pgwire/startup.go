package pgwire

import (
	"cmp"
	"crypto/rand"
	"crypto/tls"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
	"github.com/xdg-go/scram"

	"conclave/internal/server/database"
	"conclave/internal/server/peer"
	"conclave/repl/session/remote"
	"conclave/sql/sqlerr"
)

const (
	adminUser       = "admin"
	scramMechanism  = "SCRAM-SHA-256"
	scramIterations = 4096
)

// newVerifier returns the SCRAM verifier of a password, or nil for "".
func newVerifier(password string) *scram.Server {
	if password == "" {
		return nil
	}
	client, err := scram.SHA256.NewClient("", password, "")
	if err != nil { // as in PostgreSQL, a password that SASLprep rejects is used as it is
		client, _ = scram.SHA256.NewClientUnprepped("", password, "")
	}
	stored, err := client.GetStoredCredentialsWithError(
		scram.KeyFactors{Salt: rand.Text(), Iters: scramIterations})
	server, _ := scram.SHA256.NewServer(func(string) (scram.StoredCredentials, error) {
		return stored, err
	})
	return server
}

// startup handles the messages up to the first ReadyForQuery. It returns errDisconnect if the
// connection ends without an error to report.
func (c *connection) startup() *sqlerr.Error {
	raw := c.Conn
	hello, err := c.negotiate()
	if err != nil {
		return err
	}
	user := hello.Parameters["user"]
	if user == "" {
		return sqlerr.New(sqlerr.InvalidAuthorization, "no user name in the startup message")
	}
	isAdmin, err := c.authenticate(user)
	if err != nil {
		return err
	}
	identity := database.Identity{User: user, Database: cmp.Or(hello.Parameters["database"], user), IsAdmin: isAdmin}
	if c.server.adminVerifier != nil {
		identity.AdminAddress = cmp.Or(hello.Parameters[remote.AddressParameter], raw.LocalAddr().String())
	}
	c.connect(identity)
	if err := c.db.SelectDatabase(); err != nil {
		return err
	}
	if err := c.applyStartup(hello.Parameters); err != nil {
		return err
	}
	_, _ = rand.Read(c.secret[:]) // never fails
	if !c.server.admit(c, raw) {
		return sqlerr.New(sqlerr.TooManyConnections, "sorry, too many clients already: the limit is %d",
			maxConnections)
	}
	_ = raw.SetDeadline(time.Time{})
	c.endLogin()
	c.send(&pgproto3.AuthenticationOk{})
	c.reportSettings()
	if _, isTerminal := hello.Parameters[remote.Parameter]; isTerminal {
		if err := c.startTerminal(hello.Parameters); err != nil {
			return err
		}
	}
	c.send(&pgproto3.BackendKeyData{ProcessID: c.db.ID, SecretKey: c.secret[:]})
	c.sendReady()
	return nil
}

// negotiate answers requests for encryption, and returns the startup message.
func (c *connection) negotiate() (*pgproto3.StartupMessage, *sqlerr.Error) {
	for range 3 { // GSSAPI, TLS, startup
		m, isNewer, err := c.receiveStartup()
		if err != nil {
			return nil, c.readError(err)
		}
		switch m := m.(type) {
		case *pgproto3.StartupMessage:
			// Parameters named _pq_.* request protocol extensions. The server supports none.
			extensions := slices.DeleteFunc(slices.Sorted(maps.Keys(m.Parameters)),
				func(name string) bool { return !strings.HasPrefix(name, "_pq_.") })
			if isNewer || len(extensions) > 0 {
				c.send(&pgproto3.NegotiateProtocolVersion{
					NewestMinorProtocol: pgproto3.ProtocolVersion30, UnrecognizedOptions: extensions,
				})
			}
			return m, nil
		case *pgproto3.CancelRequest:
			c.server.cancel(m.ProcessID, m.SecretKey)
			return nil, errDisconnect
		case *pgproto3.SSLRequest:
			if _, encrypted := c.Conn.(*tls.Conn); c.server.config.TLS != nil && !encrypted {
				c.out = append(c.out, 'S') // TLS is accepted
				c.flush()
				// The new socket has a new buffer, so no plain text is taken for encrypted input.
				c.socket = newSocket(tls.Server(c.Conn, c.server.config.TLS))
				continue
			}
		}
		c.out = append(c.out, 'N') // this kind of encryption is refused
		c.flush()
	}
	return nil, errProtocol("expected a startup message")
}

// authenticate runs the SCRAM exchange, if the server has a password.
func (c *connection) authenticate(user string) (isAdmin bool, err *sqlerr.Error) {
	verifier := c.server.verifier
	if verifier == nil {
		if c.server.config.IsOwnerOnly && !peer.IsSameUser(c.Conn) {
			return false, sqlerr.New(sqlerr.InvalidAuthorization, "this server has a data folder and no password, "+
				"so it admits only the local user who runs it: start it with CONCLAVE_PASSWORD to admit others")
		}
		return true, nil // without a password, every user is an administrator
	}
	if isAdmin = user == adminUser && c.server.adminVerifier != nil; isAdmin {
		verifier = c.server.adminVerifier
	}
	failed := sqlerr.New(sqlerr.InvalidPassword, "password authentication failed for user %q", user)
	exchange := verifier.NewConversation()

	c.send(&pgproto3.AuthenticationSASL{AuthMechanisms: []string{scramMechanism}})
	first, ok := c.receiveAuth(pgproto3.AuthTypeSASL).(*pgproto3.SASLInitialResponse)
	if !ok || first.AuthMechanism != scramMechanism {
		return false, failed
	}
	challenge, stepErr := exchange.Step(string(first.Data))
	if stepErr != nil {
		return false, failed
	}
	c.send(&pgproto3.AuthenticationSASLContinue{Data: []byte(challenge)})
	proof, ok := c.receiveAuth(pgproto3.AuthTypeSASLContinue).(*pgproto3.SASLResponse)
	if !ok {
		return false, failed
	}
	signature, stepErr := exchange.Step(string(proof.Data))
	if stepErr != nil || !exchange.Valid() {
		return false, failed
	}
	c.send(&pgproto3.AuthenticationSASLFinal{Data: []byte(signature)})
	return isAdmin, nil
}

// receiveAuth returns the client's next message of the exchange, or nil.
func (c *connection) receiveAuth(authType uint32) pgproto3.FrontendMessage {
	c.flush()
	_ = c.backend.SetAuthType(authType) // the type is valid
	if _, _, err := c.nextMessage(); err != nil {
		return nil
	}
	m, _ := c.backend.Receive()
	return m
}

// applyStartup applies the settings of the startup message. RESET returns to them.
func (c *connection) applyStartup(parameters map[string]string) *sqlerr.Error {
	given := parseOptions(parameters["options"])
	for name, value := range parameters {
		switch name {
		case "user", "database", "options", remote.Parameter, remote.NameParameter, remote.AddressParameter:
		case "replication":
			return sqlerr.Unsupported("replication connections")
		default:
			if !strings.HasPrefix(name, "_pq_.") {
				given[name] = value
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		// A client that asks for another encoding learns from ParameterStatus that it gets UTF-8.
		if err := c.sql.Set(name, given[name], false); err != nil && name != "client_encoding" {
			return err
		}
	}
	c.sql.KeepAsInitial()
	return nil
}

// parseOptions parses "-c name=value --name=value", in which a backslash escapes a space.
func parseOptions(options string) map[string]string {
	given := map[string]string{}
	// A zero byte stands in for an escaped space while the words are split.
	options = strings.NewReplacer(`\\`, `\`, `\ `, "\x00").Replace(options)
	for word := range strings.FieldsSeq(options) {
		word = strings.TrimPrefix(strings.TrimPrefix(word, "-c"), "--")
		if name, value, ok := strings.Cut(word, "="); ok {
			given[strings.ReplaceAll(name, "-", "_")] = strings.ReplaceAll(value, "\x00", " ")
		}
	}
	return given
}
