package rpc

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

const tlsScheme = "grpcs://"

// parseAddress parses HOST:PORT, which means plain text and must be a loopback address, or
// grpcs://HOST:PORT?cacert=FILE&cert=FILE&key=FILE, where each parameter is optional.
func parseAddress(address string) (hostPort string, _ credentials.TransportCredentials, _ error) {
	rest, usesTLS := strings.CutPrefix(address, tlsScheme)
	hostPort, query, hasQuery := strings.Cut(rest, "?")
	host, port, _ := net.SplitHostPort(hostPort) // both are empty after an error
	number, err := strconv.ParseUint(port, 10, 16)
	switch {
	case err != nil, number == 0, host == "", strings.ContainsAny(host, "/@ "), hasQuery && !usesTLS:
		return "", nil, errors.New("the address must be HOST:PORT, or " + tlsScheme +
			"HOST:PORT for TLS")
	case usesTLS:
		config, err := tlsConfig(query)
		if err != nil {
			return "", nil, err
		}
		return hostPort, credentials.NewTLS(config), nil
	case host != "localhost" && !net.ParseIP(host).IsLoopback():
		return "", nil, fmt.Errorf("plain text is for loopback only: write %s%s to use TLS",
			tlsScheme, hostPort)
	}
	return hostPort, insecure.NewCredentials(), nil
}

// tlsConfig loads the files that the parameters of an address name. Without cacert, the system's
// certificate authorities are trusted.
func tlsConfig(query string) (*tls.Config, error) {
	// ParseQuery would turn a + in a file name into a space.
	params, err := url.ParseQuery(strings.ReplaceAll(query, "+", "%2B"))
	for name := range params {
		if name != "cacert" && name != "cert" && name != "key" {
			err = errors.New("unknown parameter")
		}
	}
	if err != nil || params.Has("cert") != params.Has("key") {
		return nil, errors.New("the parameters are cacert=FILE, and cert=FILE together with key=FILE")
	}
	config := new(tls.Config)
	if file := params.Get("cacert"); params.Has("cacert") {
		pem, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s holds no certificate in PEM format", file)
		}
	}
	if params.Has("cert") {
		pair, err := tls.LoadX509KeyPair(params.Get("cert"), params.Get("key"))
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
