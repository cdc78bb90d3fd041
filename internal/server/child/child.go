// Package child runs a program as a client of the server.
package child

import (
	"errors"
	"maps"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

// The exit codes of a program that did not start, as in a shell.
const (
	ExitCannotRun = 126
	ExitNotFound  = 127
)

// Endpoint is what a client needs to connect.
type Endpoint struct {
	Host, Port, User, Password, Database, SSLMode string
	// Params holds further parameters of the URL.
	Params url.Values
	// HasPasswordInURL puts the password in DATABASE_URL too, and not only in PGPASSWORD.
	HasPasswordInURL bool
}

// At returns the endpoint with the given address.
func (e Endpoint) At(host, port string) Endpoint {
	e.Host, e.Port = host, port
	return e
}

// URL returns the connection URL without the password.
func (e Endpoint) URL() string { return e.url(url.User(e.User)) }

func (e Endpoint) url(user *url.Userinfo) string {
	query := url.Values{"sslmode": {e.SSLMode}}
	maps.Copy(query, e.Params)
	u := url.URL{
		Scheme: "postgres", User: user, Host: net.JoinHostPort(e.Host, e.Port), Path: "/" + e.Database,
		RawQuery: strings.ReplaceAll(query.Encode(), "+", "%20"), // libpq does not decode +
	}
	return u.String()
}

// overriding lists the variables that could send a program to another database, since libpq prefers
// them to PGHOST, or that describe the TLS or the login of another server.
var overriding = []string{
	"PGHOSTADDR", "PGSERVICE", "PGSSLROOTCERT", "PGSSLNEGOTIATION", "PGCHANNELBINDING",
	"PGREQUIRESSL", "PGREQUIREAUTH", "PGGSSENCMODE", "PGSSLCERTMODE", "PGTARGETSESSIONATTRS",
}

// Environment returns the environment of this process, changed to point at the endpoint.
func (e Endpoint) Environment() []string {
	env := slices.DeleteFunc(os.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		if runtime.GOOS == "windows" { // it ignores the case of names
			name = strings.ToUpper(name)
		}
		return slices.Contains(overriding, name)
	})
	address := e.URL()
	if e.Password != "" {
		env = append(env, "PGPASSWORD="+e.Password)
		if e.HasPasswordInURL {
			address = e.url(url.UserPassword(e.User, e.Password))
		}
	}
	if e.Params.Has("options") { // such as the search_path
		env = append(env, "PGOPTIONS="+e.Params.Get("options"))
	}
	return append(env, "DATABASE_URL="+address, "PGHOST="+e.Host, "PGPORT="+e.Port, "PGUSER="+e.User,
		"PGDATABASE="+e.Database, "PGSSLMODE="+e.SSLMode)
}

// Command is the function Command with the endpoint's environment.
func (e Endpoint) Command(words []string) *exec.Cmd { return Command(words, e.Environment()) }

// Command returns the command that a shell would run for words, a program and its arguments. Each
// argument reaches the program as data, also if that is a batch file. env is its whole environment.
func Command(words, env []string) *exec.Cmd {
	cmd := exec.Command(words[0], words[1:]...)
	if errors.Is(cmd.Err, exec.ErrDot) { // the user's shell would find it in this directory too
		cmd.Path, cmd.Err = filepath.Abs(cmd.Path)
	}
	cmd.Env = env
	setCommandLine(cmd)
	return cmd
}

// Run runs cmd, passes signals on to it, and returns its exit code. If it cannot be started, Run
// also returns the error.
func Run(cmd *exec.Cmd, signals <-chan os.Signal) (int, error) {
	if err := cmd.Start(); err != nil {
		if errors.Is(err, exec.ErrNotFound) || errors.Is(err, os.ErrNotExist) {
			return ExitNotFound, err
		}
		return ExitCannotRun, err
	}
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait() // ProcessState has the outcome
		close(ended)
	}()
	for {
		select {
		case s := <-signals:
			// A terminal sends Ctrl-C to the command as well, which must not get it twice.
			if s != os.Interrupt || !isForeground() {
				_ = cmd.Process.Signal(s) // fails only if the command has just ended
			}
		case <-ended:
			return ExitCode(cmd.ProcessState), nil
		}
	}
}

// ExitCode returns the exit code of a process as a shell reports it.
func ExitCode(state *os.ProcessState) int {
	if status, ok := state.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return 128 + int(status.Signal())
	}
	return state.ExitCode()
}
