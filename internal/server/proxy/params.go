package proxy

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/jackc/pgpassfile"
	"github.com/jackc/pgservicefile"
	"github.com/jackc/pgx/v5/pgconn"

	"conclave/util/text/kvtext"
)

// params holds the parameters that a connection string or its service names. pgconn reads them too,
// but does not reveal those that it treats differently from libpq.
type params map[string]string

// variables maps parameters to the environment variables that supply their defaults.
var variables = map[string]string{
	"service": "PGSERVICE", "servicefile": "PGSERVICEFILE", "passfile": "PGPASSFILE",
	"connect_timeout": "PGCONNECT_TIMEOUT", "hostaddr": "PGHOSTADDR", "requirepeer": "PGREQUIREPEER",
	"gssencmode": "PGGSSENCMODE", "sslmode": "PGSSLMODE", "requiressl": "PGREQUIRESSL",
	"sslnegotiation": "PGSSLNEGOTIATION", "sslrootcert": "PGSSLROOTCERT", "sslcert": "PGSSLCERT",
	"sslkey": "PGSSLKEY", "sslcrl": "PGSSLCRL", "sslcrldir": "PGSSLCRLDIR",
	"ssl_min_protocol_version": "PGSSLMINPROTOCOLVERSION",
	"ssl_max_protocol_version": "PGSSLMAXPROTOCOLVERSION",
}

func (p params) has(name string) bool {
	_, isSet := p[name]
	return isSet
}

// get returns the value of a parameter, or else that of its environment variable.
func (p params) get(name string) string {
	if p.has(name) {
		return p[name]
	}
	return os.Getenv(variables[name])
}

var (
	// keyword matches name=value, where the value may be in quotes and may have backslash escapes.
	keyword = regexp.MustCompile(`(?s)([^\s=]+)\s*=\s*('(?:\\.|[^'\\])*'|(?:\\.|\S)*)`)
	escape  = regexp.MustCompile(`(?s)\\(.?)`)
	// urlStart matches a URL up to its query. The user and the password can have a question mark.
	urlStart = regexp.MustCompile(`^postgres(?:ql)?://(?:[^@/]*@)?[^?]*`)
)

// readParams returns the parameters of a URL's query or of a list of keywords, and of their service.
// It leaves syntax errors to pgconn.
func readParams(text string) (params, error) {
	p := params{}
	if start := urlStart.FindString(text); start != "" {
		for pair := range strings.SplitSeq(strings.TrimPrefix(text[len(start):], "?"), "&") {
			if pair == "ssl=true" { // JDBC's spelling
				pair = "sslmode=require"
			}
			name, value, _ := strings.Cut(pair, "=")
			name, _ = url.PathUnescape(strings.Trim(name, " "))
			p[name], _ = url.PathUnescape(strings.Trim(value, " "))
		}
	} else {
		for _, match := range keyword.FindAllStringSubmatch(text, -1) {
			name, value := match[1], match[2]
			if len(value) >= 2 && value[0] == '\'' {
				value = value[1 : len(value)-1]
			}
			p[name] = escape.ReplaceAllString(value, "$1")
		}
	}
	if p.get("service") == "" {
		return p, nil
	}
	service, err := p.readService()
	maps.Copy(service, p)
	return service, err
}

// readService returns the service's parameters, from the user's file or else from the system's. It
// sets servicefile to that file.
func (p params) readService() (params, error) {
	files := []string{p.get("servicefile")}
	if home, _ := os.UserHomeDir(); files[0] == "" {
		files = []string{userFile(".pg_service.conf", ".pg_service.conf"), filepath.Join(home, ".pg_service.conf")}
	}
	if folder := os.Getenv("PGSYSCONFDIR"); folder != "" {
		files = append(files, filepath.Join(folder, "pg_service.conf"))
	}
	for _, file := range files {
		if !exists(file) && file != p.get("servicefile") {
			continue
		}
		services, err := pgservicefile.ReadServicefile(file)
		if err != nil { // it can quote a line with a password
			return params{}, fmt.Errorf("the service file %s cannot be read, or has a syntax error", file)
		}
		if service, err := services.GetService(p.get("service")); err == nil {
			p["servicefile"] = file
			return service.Settings, nil
		}
	}
	return params{}, errors.New("--upstream, or PGSERVICE, has an invalid service: it is not in " +
		strings.Join(slices.Compact(files), " or "))
}

// userFile returns the path of one of libpq's default files, or "" if there is no home directory.
func userFile(onUnix, onWindows string) string {
	folder, name := os.Getenv("HOME"), onUnix
	if runtime.GOOS == "windows" {
		folder, name = os.Getenv("APPDATA"), filepath.Join("postgresql", onWindows)
	}
	if folder == "" {
		return ""
	}
	return filepath.Join(folder, name)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// readPassfile returns the password file, which is empty if it is missing or others can read it.
func (p params) readPassfile() *pgpassfile.Passfile {
	file := cmp.Or(p.get("passfile"), userFile(".pgpass", "pgpass.conf"))
	info, err := os.Stat(file)
	if err != nil {
		return &pgpassfile.Passfile{}
	}
	isShared := runtime.GOOS != "windows" && info.Mode().Perm()&0o077 != 0
	if isShared || !info.Mode().IsRegular() {
		fmt.Fprintf(os.Stderr, "conclave: the password file %s is ignored: it must be a plain file "+
			"with mode 0600 or less\n", kvtext.Escape(file))
	} else if passwords, err := pgpassfile.ReadPassfile(file); err == nil {
		return passwords
	}
	return &pgpassfile.Passfile{}
}

// defaultSocketFolders lists the folders that builds of libpq have as their default. In the password
// file, localhost also stands for these.
var defaultSocketFolders = []string{"/var/run/postgresql", "/run/postgresql", "/tmp", "/private/tmp"}

func findPassword(passwords *pgpassfile.Passfile, config *pgconn.Config) string {
	port, database := fmt.Sprint(config.Port), cmp.Or(config.Database, config.User)
	if slices.Contains(defaultSocketFolders, config.Host) {
		if password := passwords.FindPassword("localhost", port, database, config.User); password != "" {
			return password
		}
	}
	return passwords.FindPassword(config.Host, port, database, config.User)
}
