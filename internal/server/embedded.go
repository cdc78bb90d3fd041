package server

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"conclave/internal/server/console"
	"conclave/internal/server/database"
	"conclave/internal/server/peer"
	"conclave/internal/server/pgwire"
	"conclave/repl"
	"conclave/repl/lang"
	"conclave/repl/session"
)

// The environment variables that hold the passwords.
const (
	passwordVariable      = "CONCLAVE_PASSWORD"
	adminPasswordVariable = "CONCLAVE_ADMIN_PASSWORD"
)

// openEmbedded starts the cluster, and runs the --init files on it.
func openEmbedded(o *repl.Options, opts Options, address *net.TCPAddr) (*instance, error) {
	config, err := securityConfig(o, opts)
	if err != nil {
		return nil, err
	}
	if !address.IP.IsLoopback() && config.Password == "" {
		return nil, fmt.Errorf("%s is not a loopback address: set %s to accept other machines",
			opts.Listen, passwordVariable)
	}
	scripts, err := readScripts(opts.Init, o.Stderr, false)
	if err != nil {
		return nil, err
	}
	db, err := database.Open(database.Config{
		Language: console.New(o.Config()), Faults: opts.Faults, Ignore: opts.Ignore, Init: scripts.RunEmbedded,
		Level: cmp.Or(opts.Check, database.DefaultLevel), Check: opts.Check != "",
		Memory: newBudget(opts.Memory), Backups: session.AtHome(opts.Backups),
		AllowsKeyWrites: opts.AllowKeyWrites, Folder: o.Data,
	})
	if err != nil {
		return nil, err
	}
	if found := db.Recovered(); found != "" {
		if len(opts.Init) > 0 {
			found += "; --init is skipped"
		}
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(found))
	} else {
		printLimits(o, append(scripts.Limits(), db.InitLimits()...))
	}
	if !opts.Dash { // the dashboard owns the screen
		db.OnDiskError(func(message string) { printError(o, errors.New(message)) })
	}
	server := pgwire.New(db, config)
	endpoint := server.Endpoint()
	endpoint.Database = cmp.Or(scripts.Database(), endpoint.Database)
	return &instance{server: server, db: db, faults: db.Faults(), endpoint: endpoint}, nil
}

// securityConfig returns the passwords and the TLS configuration.
func securityConfig(o *repl.Options, opts Options) (config pgwire.Config, err error) {
	config.Password, _ = o.LookupEnv(passwordVariable)
	config.AdminPassword, _ = o.LookupEnv(adminPasswordVariable)
	// Only its owner can read a data folder, and the server must not open it to other users.
	config.IsOwnerOnly = o.Data != "" && peer.IsSupported()
	switch {
	case config.AdminPassword != "" && config.Password == "":
		return config, fmt.Errorf("%s needs %s too", adminPasswordVariable, passwordVariable)
	case config.AdminPassword != "" && config.AdminPassword == config.Password:
		return config, fmt.Errorf("%s equals %s, so every user could log in as admin: change one of them",
			adminPasswordVariable, passwordVariable)
	case (opts.TLSCert == "") != (opts.TLSKey == ""):
		return config, errors.New("TLS needs both --tls-cert and --tls-key")
	case opts.TLSCert == "":
		return config, nil
	}
	certificate, err := tls.LoadX509KeyPair(opts.TLSCert, opts.TLSKey)
	if err != nil {
		return config, fmt.Errorf("cannot load the TLS certificate: %w", err)
	}
	config.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
	return config, nil
}
