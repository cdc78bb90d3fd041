// Orders runs an order saga over Kafka while its services are killed and their database loses the
// outcome of commits. It then checks that every order is confirmed or fully compensated:
//
//	go run -C repl/stores ./examples/orders
//	go run -C repl/stores ./examples/orders --no-inbox    # charges some orders twice
//
// Read saga.go and service.go first: they are the application. The other files test it. The program
// starts copies of itself in other roles:
//
//	orders                     main.go
//	└ conclave serve           the database
//	  └ orders --role driver   driver.go, check.go: Kafka, the customers, the kills, the check
//	    └ orders --role NAME   service.go: one process for each of the four services
package main

import (
	"bytes"
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
)

// The exit codes besides 0.
const (
	exitViolation   = 1 // the check has failed
	exitError       = 2 // the run could not finish
	exitInterrupted = 130
)

// options holds the command line.
type options struct {
	orders            int
	noInbox, report   bool
	brokers, conclave string
	role              string
	prefix            string // of the topics and consumer groups; unique to the run
}

func main() {
	var opts options
	flags := flag.NewFlagSet("orders", flag.ExitOnError)
	flags.IntVar(&opts.orders, "orders", 1000, "the `number` of orders")
	flags.BoolVar(&opts.noInbox, "no-inbox", false, "do not detect duplicate messages")
	flags.BoolVar(&opts.report, "report", false, "print the database's report at the end")
	flags.StringVar(&opts.brokers, "brokers", "", "Kafka's `HOST:PORT,...` (default: start kfake)")
	flags.StringVar(&opts.conclave, "conclave", "", "the `path` of conclave (default: build it)")
	flags.StringVar(&opts.role, "role", "", "set by the program for its child processes")
	flags.StringVar(&opts.prefix, "prefix", "", "set by the program for its child processes")
	_ = flags.Parse(os.Args[1:]) // exits on an error
	if opts.orders < 1 || flags.NArg() > 0 {
		flags.Usage()
		os.Exit(exitError)
	}

	// SIGPIPE is caught so that the program also cleans up if its output is closed.
	ctx, cancel := signal.NotifyContext(context.Background(),
		os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	if opts.role != "" {
		go func() { // see start
			_, _ = io.Copy(io.Discard, os.Stdin)
			cancel()
		}()
	}
	var code int
	var err error
	switch opts.role {
	case "":
		code, err = runServer(ctx, opts)
	case "driver":
		code, err = runDriver(ctx, opts)
	default:
		err = runService(ctx, opts)
	}
	if ctx.Err() != nil {
		code = exitInterrupted
	} else if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", cmp.Or(opts.role, "orders"), err)
		code = exitError
	}
	cancel()
	os.Exit(code)
}

// start starts a child process with a pipe as its standard input. The child exits when the pipe is
// closed: when ctx ends, or when this process ends, even by SIGKILL.
func start(ctx context.Context, stderr io.Writer, path string, args ...string) (*exec.Cmd, error) {
	cmd := exec.CommandContext(ctx, path, args...)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	cmd.Stdout, cmd.Stderr, cmd.Cancel = os.Stdout, stderr, stdin.Close
	return cmd, cmd.Start()
}

// runServer runs the driver under `conclave serve`, which ends with it and returns its exit code.
func runServer(ctx context.Context, opts options) (code int, err error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	if opts.conclave == "" {
		dir, err := os.MkdirTemp("", "orders")
		if err != nil {
			return 0, err
		}
		defer os.RemoveAll(dir)
		opts.conclave, err = findConclave(ctx, dir)
		if err != nil {
			return 0, err
		}
	}
	var stderr bytes.Buffer
	// The driver checks its own invariants, and a short run may see no fault.
	server, err := start(ctx, &stderr, opts.conclave, append([]string{
		"serve", "--strict=false", "--fault", "unknown-committed 10%", "--", self, "--role", "driver",
	}, os.Args[1:]...)...)
	if err != nil {
		return 0, err
	}
	_ = server.Wait() // ProcessState has the outcome
	// If the driver was interrupted, conclave ends by SIGINT and has no exit code.
	if code = server.ProcessState.ExitCode(); code < 0 {
		return exitInterrupted, nil
	}
	if opts.report || code > exitViolation {
		fmt.Fprint(os.Stderr, stderr.String())
	}
	return code, nil
}

// findConclave builds conclave into dir if the working directory is in its repository. Otherwise it
// looks in PATH.
func findConclave(ctx context.Context, dir string) (string, error) {
	source, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "conclave").Output()
	if err != nil {
		path, err := exec.LookPath("conclave")
		if err != nil {
			return "", fmt.Errorf("%w; run this in conclave's repository, or pass --conclave", err)
		}
		return path, nil
	}
	fmt.Println("building conclave")
	// Given a directory, go build names the program as the operating system requires.
	build := exec.CommandContext(ctx, "go", "build", "-o", dir)
	build.Dir = strings.TrimSpace(string(source))
	build.Env = append(os.Environ(), "GOTMPDIR="+dir) // an interrupted build leaves its files there
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, out)
	}
	return exec.LookPath(filepath.Join(dir, "conclave"))
}
