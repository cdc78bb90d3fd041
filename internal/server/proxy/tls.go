package proxy

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// This file checks the server's certificate by libpq's rules; see "SSL Support" in PostgreSQL's
// manual. pgconn's own check reads no revocation list, and falls back to the system's roots.

// sslMode returns the sslmode in effect.
func (p params) sslMode() string {
	mode := p.get("sslmode")
	// requiressl is the old form of sslmode=require. Its variable yields to any sslmode.
	isRequired := strings.HasPrefix(p.get("requiressl"), "1") && (p.has("requiressl") || mode == "")
	switch {
	case isRequired && !strings.HasPrefix(mode, "verify-"):
		return "require"
	case mode == "" && p.get("sslrootcert") == "system":
		return "verify-full"
	}
	return cmp.Or(mode, "prefer")
}

// tlsFile returns the file that a parameter names, or else libpq's default file.
func (p params) tlsFile(name, defaultFile string) string {
	return cmp.Or(p.get(name), userFile(".postgresql/"+defaultFile, defaultFile))
}

// verifier checks the certificate of a server.
type verifier struct {
	host          string         // the name that the certificate must have, or "" for any
	roots         *x509.CertPool // nil for the system's
	intermediates *x509.CertPool
	needsCRLs     bool     // each certificate of the chain must be covered by one of crls
	crls          [][]byte // revocation lists, in DER
}

// newVerifier returns the verifier for a host, or nil if any certificate is accepted. If there is a
// root file, the certificate is checked in every sslmode.
func newVerifier(p params, host string) (*verifier, error) {
	v := &verifier{intermediates: x509.NewCertPool()}
	if p.sslMode() == "verify-full" {
		v.host = host
	}
	rootFile := p.tlsFile("sslrootcert", "root.crt")
	switch {
	case rootFile == "system":
		return v, nil
	case exists(rootFile):
		if err := v.readRoots(rootFile); err != nil {
			return nil, err
		}
		return v, v.readCRLs(p)
	case p.sslMode() == "verify-full" && p.get("sslrootcert") == "":
		// libpq refuses this. The system's roots are safe here, because the name is checked too.
		return v, v.readCRLs(p)
	case strings.HasPrefix(p.sslMode(), "verify-"):
		return nil, fmt.Errorf("sslmode=%s needs root certificates, but the file %q does not exist: name "+
			"one with sslrootcert, or use sslrootcert=system with sslmode=verify-full", p.sslMode(), rootFile)
	}
	return nil, nil
}

// readRoots reads a root file. As in OpenSSL, a chain must end in a self-signed certificate, so that
// a revoked intermediate one in the file is noticed.
func (v *verifier) readRoots(file string) error {
	blocks, err := readPEM(file, "CERTIFICATE")
	v.roots = x509.NewCertPool()
	for _, der := range blocks {
		switch cert, err := x509.ParseCertificate(der); {
		case err != nil: // a bundle can have a few that Go rejects
		case bytes.Equal(cert.RawIssuer, cert.RawSubject):
			v.roots.AddCert(cert)
		default:
			v.intermediates.AddCert(cert)
		}
	}
	return err
}

// readCRLs reads the revocation lists of sslcrl and sslcrldir, or else those of root.crl.
func (v *verifier) readCRLs(p params) error {
	var files []string
	file, folder := p.tlsFile("sslcrl", "root.crl"), p.get("sslcrldir")
	if (folder == "" || p.get("sslcrl") != "") && exists(file) {
		files = append(files, file)
	}
	entries, _ := os.ReadDir(folder) // without its lists, every certificate is refused
	for _, entry := range entries {
		if isHashed, _ := filepath.Match("*.r[0-9]*", entry.Name()); isHashed { // by openssl rehash
			files = append(files, filepath.Join(folder, entry.Name()))
		}
	}
	v.needsCRLs = len(files) > 0 || folder != ""
	for _, file := range files {
		lists, err := readPEM(file, "X509 CRL")
		if err != nil {
			return err
		}
		v.crls = append(v.crls, lists...)
	}
	return nil
}

// readPEM returns a file's blocks of one type. There must be at least one.
func readPEM(file, blockType string) (blocks [][]byte, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("--upstream names a file that cannot be read: %w", err)
	}
	text = bytes.TrimPrefix(text, []byte("\uFEFF"))
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == blockType {
			blocks = append(blocks, block.Bytes)
		}
	}
	if len(blocks) == 0 {
		return nil, fmt.Errorf("%s has no %s in PEM format", file, blockType)
	}
	return blocks, nil
}

// verify is a tls.Config's VerifyConnection.
func (v *verifier) verify(state tls.ConnectionState) error {
	leaf, intermediates := state.PeerCertificates[0], v.intermediates.Clone()
	for _, cert := range state.PeerCertificates[1:] {
		intermediates.AddCert(cert)
	}
	chains, err := leaf.Verify(x509.VerifyOptions{Roots: v.roots, Intermediates: intermediates})
	if err != nil {
		return err
	}
	if v.host != "" && !isIssuedFor(leaf, v.host) {
		return fmt.Errorf("its certificate for %q does not match the host name %s", leaf.Subject, v.host)
	}
	if !v.needsCRLs {
		return nil
	}
	chain := chains[0]
	for i, cert := range chain {
		issuer := chain[min(i+1, len(chain)-1)] // the root is its own issuer
		if err := v.checkRevocation(cert, issuer); err != nil {
			return err
		}
	}
	return nil
}

// checkRevocation requires a current list from the issuer, and that no list has the certificate.
func (v *verifier) checkRevocation(cert, issuer *x509.Certificate) error {
	hasCurrentList := false
	for _, der := range v.crls {
		//lint:ignore SA1019 Its successor rejects version 1, which `openssl ca` writes by default.
		list, err := x509.ParseDERCRL(der)
		//lint:ignore SA1019 It is the counterpart of ParseDERCRL.
		if err != nil || issuer.CheckCRLSignature(list) != nil {
			continue
		}
		contents, now := list.TBSCertList, time.Now()
		for _, revoked := range contents.RevokedCertificates {
			if revoked.SerialNumber.Cmp(cert.SerialNumber) == 0 {
				return fmt.Errorf("the certificate for %q is revoked", cert.Subject)
			}
		}
		hasExpired := !contents.NextUpdate.IsZero() && now.After(contents.NextUpdate)
		if !hasExpired && !now.Before(contents.ThisUpdate) {
			hasCurrentList = true
		}
	}
	if !hasCurrentList {
		return fmt.Errorf("root.crl, sslcrl or sslcrldir has no current revocation list from %q", issuer.Subject)
	}
	return nil
}

// isIssuedFor reports whether a certificate names a host. Unlike Go, libpq accepts the Common Name
// if there is no alternative name of the host's kind, and an address among the DNS names.
func isIssuedFor(cert *x509.Certificate, host string) bool {
	address := net.ParseIP(host)
	names := slices.Clone(cert.DNSNames)
	hasNameOfKind := len(names) > 0
	if address != nil {
		hasNameOfKind = len(cert.IPAddresses) > 0
	}
	if !hasNameOfKind {
		names = append(names, cert.Subject.CommonName)
	}
	_, domain, hasDomain := strings.Cut(host, ".")
	matches := func(name string) bool {
		return strings.EqualFold(name, host) || hasDomain && strings.EqualFold(name, "*."+domain)
	}
	return slices.ContainsFunc(names, matches) || slices.ContainsFunc(cert.IPAddresses, address.Equal)
}
