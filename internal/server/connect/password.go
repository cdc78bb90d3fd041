package connect

import (
	"net/url"
	"os"

	"github.com/jackc/pgx/v5/pgconn"
)

// The variables from which a server takes its passwords.
const (
	passwordVariable      = "CONCLAVE_PASSWORD"
	adminPasswordVariable = "CONCLAVE_ADMIN_PASSWORD"
)

// passwordSource is where the password of a login comes from, in the order of precedence.
type passwordSource int

const (
	fromURL passwordSource = iota
	fromPGPassword
	fromServiceOrPasswordFile
	fromPasswordFile
	fromAdminVariable
	fromVariable
	fromNowhere
)

var sourceNames = [...]string{
	fromURL:                   "the URL",
	fromPGPassword:            "PGPASSWORD",
	fromServiceOrPasswordFile: "libpq's service file or password file",
	fromPasswordFile:          "libpq's password file (.pgpass or PGPASSFILE)",
	fromAdminVariable:         adminPasswordVariable,
	fromVariable:              passwordVariable,
}

// completePassword gives config the password of the server's own variables, unless pgconn has found one. u is the
// URL from which config was parsed.
func completePassword(config *pgconn.Config, u *url.URL, lookupEnv func(string) (string, bool)) passwordSource {
	if config.Password != "" {
		return libpqSource(config.Password, u)
	}
	if config.User == adminUser {
		if config.Password, _ = lookupEnv(adminPasswordVariable); config.Password != "" {
			return fromAdminVariable
		}
	}
	if config.Password, _ = lookupEnv(passwordVariable); config.Password != "" {
		return fromVariable
	}
	return fromNowhere
}

// libpqSource returns where pgconn, which reads the process's own environment, has found a password.
func libpqSource(password string, u *url.URL) passwordSource {
	inURL, _ := u.User.Password()
	switch {
	case password == inURL, u.Query().Get("password") != "":
		return fromURL
	case password == os.Getenv("PGPASSWORD"):
		return fromPGPassword
	case u.Query().Has("service"), os.Getenv("PGSERVICE") != "":
		return fromServiceOrPasswordFile
	}
	return fromPasswordFile
}

// variableOf returns the variable for the password of a user.
func variableOf(user string) string {
	if user == adminUser {
		return adminPasswordVariable
	}
	return passwordVariable
}

// describe says where the refused password of a user has come from, and what to do about it.
func (s passwordSource) describe(user string) string {
	variable := variableOf(user)
	text := "which came from " + sourceNames[s]
	switch {
	case s == fromPGPassword:
		return text + ": unset that, because it takes precedence over " + variable
	case s == fromServiceOrPasswordFile, s == fromPasswordFile:
		return text + ": that takes precedence over " + variable + ", so set PGPASSWORD instead"
	case s == fromVariable && user == adminUser:
		return text + ": set " + variable
	}
	return text
}
