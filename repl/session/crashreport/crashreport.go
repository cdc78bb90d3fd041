// Package crashreport saves the user's statements after a panic at the prompt or on the dashboard.
package crashreport

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"

	"conclave/repl/session"
	"conclave/util/osfile/userfile"
	"conclave/util/text/kvtext"
	"conclave/util/text/version"
)

// Panic is a recovered panic, with the stack on which it began.
type Panic struct {
	Value any
	Stack []byte
}

// Error returns the value of the panic, and its stack.
func (p *Panic) Error() string { return fmt.Sprintf("panic: %v\n\n%s", p.Value, p.Stack) }

// Capture returns the Panic for a result of recover. The deferred function must call it.
func Capture(recovered any) *Panic {
	if p, isCaptured := recovered.(*Panic); isCaptured {
		return p
	}
	return &Panic{recovered, debug.Stack()}
}

// KeepStack is deferred by an iterator. iter.Pull repeats its panic on the stack of the caller.
func KeepStack() {
	if recovered := recover(); recovered != nil {
		panic(Capture(recovered))
	}
}

// Save writes the statements of sess and the stack to a new script, and names that on stderr. If no
// file can be written, it prints the script. The sessions must not be used afterwards.
func (p *Panic) Save(sess *session.Sessions, stderr io.Writer) {
	fmt.Fprintln(stderr, kvtext.Escape(fmt.Sprint("conclave: panic: ", p.Value)))
	script, imports := sess.Tooling().CrashScript(version.Verbose() + "\n" + p.Error())
	for _, dir := range []string{".", os.TempDir()} {
		path, err := createScript(dir, script)
		if err != nil {
			continue
		}
		for name, data := range imports {
			_ = userfile.Create(filepath.Join(dir, name), []byte(data)) // the user has the original
		}
		fmt.Fprintf(stderr, "Your statements are saved in %s.\n"+
			"That file reproduces a bug in conclave: please send it with a bug report.\n", kvtext.Escape(path))
		return
	}
	fmt.Fprint(stderr, "No file can be written. This script reproduces a bug in conclave:\n", script)
}

func createScript(dir, script string) (path string, err error) {
	for number := 1; ; number++ {
		path = filepath.Join(dir, fmt.Sprintf("conclave-bug-%d.kv", number))
		if err := userfile.Create(path, []byte(script)); !errors.Is(err, fs.ErrExist) {
			return path, err
		}
	}
}
