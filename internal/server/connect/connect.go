// Package connect is the network side of `conclave connect`. It opens the connection, and exchanges the
// messages of package remote. Package repl reads the lines and prints the replies.
package connect

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"conclave/repl/session/remote"
	"conclave/sql/sqlerr"
)

// The parts of a URL that are left out. They do not come from PGHOST or PGPORT, which usually name a real database.
const (
	defaultHost = "127.0.0.1"
	defaultPort = "5433"
	// defaultName names both the user and the database.
	defaultName = "conclave"
)

const (
	loginTimeout = 10 * time.Second
	scramMethod  = "scram-sha-256"
	adminUser    = "admin"
)

var errBadURL = errors.New("connect takes a URL such as postgres://conclave@127.0.0.1:5433, or HOST:PORT")

// Dial connects to a server. target is a URL, HOST:PORT, a port, or "" for the default. name may be "". The
// error is one sentence for the user, and never has the password.
func Dial(target, name string, lookupEnv func(string) (string, bool)) (*Conn, error) {
	config, err := configOf(target, name, lookupEnv)
	if err != nil {
		return nil, err
	}
	address := config.address()
	ctx, cancel := context.WithTimeout(context.Background(), cmp.Or(config.ConnectTimeout, loginTimeout))
	defer cancel()
	pg, err := pgconn.ConnectConfig(ctx, config.Config)
	if err != nil {
		return nil, explain(err, address, config)
	}
	if pg.ParameterStatus(remote.Parameter) != remote.Version {
		pg.Conn().Close()
		return nil, errNotConclave(address)
	}
	return newConn(pg, address), nil
}

// loginConfig is the configuration of a terminal's connection.
type loginConfig struct {
	*pgconn.Config
	passwordSource passwordSource
}

func (c *loginConfig) address() string { return net.JoinHostPort(c.Host, fmt.Sprint(c.Port)) }

// configOf returns the configuration for the arguments of Dial.
func configOf(target, name string, lookupEnv func(string) (string, bool)) (*loginConfig, error) {
	u, err := completeURL(target, lookupEnv)
	if err != nil {
		return nil, err
	}
	parsed, err := pgconn.ParseConfig(u.String())
	if err != nil {
		// The error itself quotes the URL.
		return nil, fmt.Errorf("the URL or a PG* variable is not valid: %w", cmp.Or(errors.Unwrap(err), errBadURL))
	}
	config := &loginConfig{Config: parsed, passwordSource: completePassword(parsed, u, lookupEnv)}
	// No other method keeps the password from whatever listens on the port.
	if config.RequireAuth != scramMethod {
		config.RequireAuth = "none," + scramMethod
	}
	config.ValidateConnect = nil // it would send SQL
	config.RuntimeParams = map[string]string{
		remote.Parameter: remote.Version, "application_name": name, remote.AddressParameter: config.address(),
	}
	if name != "" {
		config.RuntimeParams[remote.NameParameter] = name
	}
	return config, nil
}

// completeURL returns the URL of a target, with a user, a host, a port and a database.
func completeURL(target string, lookupEnv func(string) (string, bool)) (*url.URL, error) {
	if target != "" && strings.Trim(target, "0123456789") == "" {
		target = ":" + target
	}
	if !strings.Contains(target, "://") {
		target = "postgres://" + target
	}
	u, err := url.Parse(target)
	if err != nil || (u.Scheme != "postgres" && u.Scheme != "postgresql") {
		return nil, errBadURL
	}
	u.Host = net.JoinHostPort(cmp.Or(u.Hostname(), defaultHost), cmp.Or(u.Port(), defaultPort))
	u.Path = "/" + cmp.Or(strings.TrimPrefix(u.Path, "/"), defaultName)
	if u.User.Username() == "" {
		user, _ := lookupEnv("PGUSER")
		password, hasPassword := u.User.Password()
		u.User = url.User(cmp.Or(user, defaultName))
		if hasPassword {
			u.User = url.UserPassword(u.User.Username(), password)
		}
	}
	return u, nil
}

func errNotConclave(address string) error {
	return fmt.Errorf("%s is not conclave serve: give connect the URL that conclave serve prints", address)
}

// explain returns the sentence for a login that has failed.
func explain(err error, address string, config *loginConfig) error {
	var refusal *pgconn.PgError
	var dial *net.OpError
	var certificate *tls.CertificateVerificationError
	switch {
	case errors.As(err, &refusal):
		return explainRefusal(refusal, address, config)
	case errors.As(err, &dial) && dial.Op == "dial" && !dial.Timeout():
		return explainDial(dial, address)
	case errors.As(err, new(*net.DNSError)):
		return fmt.Errorf("cannot find the host %s: give connect the URL that conclave serve prints", config.Host)
	case errors.As(err, &certificate):
		return fmt.Errorf("the TLS certificate of %s is not trusted: %w", address, certificate.Err)
	case pgconn.Timeout(err), errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%s does not answer: check the URL, and that conclave serve is running there", address)
	// pgconn has no types for the next two errors.
	case strings.Contains(err.Error(), "require_auth") && config.RequireAuth != scramMethod:
		return fmt.Errorf("%s asks for a password without SCRAM, so it is not conclave serve, and got none", address)
	case strings.Contains(err.Error(), "server refused TLS") && len(config.Fallbacks) == 0:
		return fmt.Errorf("%s has no TLS: start it with --tls-cert and --tls-key, or change sslmode", address)
	}
	cause := cmp.Or(errors.Unwrap(err), err).Error()
	return fmt.Errorf("cannot connect to %s, which may not be conclave serve: %s", address,
		cause[strings.LastIndex(cause, "\n")+1:])
}

// explainDial returns the sentence for a connection that could not be opened. If the server is on another machine,
// the user must not be told to start one.
func explainDial(e *net.OpError, address string) error {
	if peer, isTCP := e.Addr.(*net.TCPAddr); isTCP && !peer.IP.IsLoopback() && !peer.IP.IsUnspecified() {
		return fmt.Errorf("cannot reach %s (%v): check your network and the address, and that conclave serve "+
			"runs there with --listen", address, cmp.Or(errors.Unwrap(e.Err), e.Err))
	}
	return fmt.Errorf("no server is listening at %s: start one with conclave serve, or give its URL", address)
}

// explainRefusal returns the sentence for a server's error.
func explainRefusal(e *pgconn.PgError, address string, config *loginConfig) error {
	switch {
	case e.File != "": // PostgreSQL names the source file of each error, and conclave never does
		return fmt.Errorf("%s is PostgreSQL, or a proxy for it: use psql there, and connect for "+
			"a conclave serve without --upstream", address)
	case e.Code == sqlerr.InvalidPassword && config.passwordSource == fromNowhere:
		return fmt.Errorf("%s needs a password: set %s, or put it into the URL", address, variableOf(config.User))
	case e.Code == sqlerr.InvalidPassword:
		return fmt.Errorf("%s has refused the password of the user %s, %s", address, config.User,
			config.passwordSource.describe(config.User))
	}
	return fmt.Errorf("%s has refused the connection: %s", address, e.Message)
}
