package postgres

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"

	"github.com/jackc/pgx/v5/pgconn"
)

// checkTLS refuses the configurations in which pgx would accept a certificate that libpq rejects.
func checkTLS(config *pgconn.Config) error {
	first := &pgconn.FallbackConfig{TLSConfig: config.TLSConfig}
	for _, target := range append([]*pgconn.FallbackConfig{first}, config.Fallbacks...) {
		switch c := target.TLSConfig; {
		case c == nil:
		case c.VerifyPeerCertificate != nil && c.RootCAs == nil: // it would trust the system's, for any name
			return errors.New("sslmode=verify-ca needs root certificates: name their file with sslrootcert")
		case (c.RootCAs != nil || !c.InsecureSkipVerify) && hasRevocationList(config):
			return errors.New("conclave-stores cannot check the revocation list of sslcrl, sslcrldir or " +
				"root.crl: connect through `conclave serve --upstream`, which can")
		}
	}
	return nil
}

func hasRevocationList(config *pgconn.Config) bool {
	folder := filepath.Join(os.Getenv("HOME"), ".postgresql")
	if runtime.GOOS == "windows" {
		folder = filepath.Join(os.Getenv("APPDATA"), "postgresql")
	}
	_, err := os.Stat(filepath.Join(folder, "root.crl"))
	return err == nil || os.Getenv("PGSSLCRL")+os.Getenv("PGSSLCRLDIR") != "" ||
		config.RuntimeParams["sslcrl"]+config.RuntimeParams["sslcrldir"] != ""
}
