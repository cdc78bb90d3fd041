package server

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"conclave/internal/server/child"
	"conclave/internal/server/fault"
	"conclave/repl"
)

// With the argument `echo`, the test binary prints its connection variables and exits with
// code 7. With `true` it does nothing.
func TestMain(m *testing.M) {
	flag.Parse()
	switch flag.Arg(0) {
	case "true":
	case "echo":
		fmt.Println(os.Getenv("DATABASE_URL"), os.Getenv("PGHOST"), len(os.Getenv("PGPASSWORD")))
		os.Exit(7)
	default:
		m.Run()
	}
}

func TestListenAddress(t *testing.T) {
	for address, isLoopback := range map[string]bool{
		"127.0.0.1:5433": true, "[::1]:0": true, "5433": true,
		":5433": false, "0.0.0.0:0": false, "[::]:0": false, "192.0.2.1:5433": false,
	} {
		tcp, err := listenAddress(address)
		if err != nil {
			t.Fatal(err)
		}
		for _, password := range []string{"", "sesame"} {
			o := repl.Process(nil)
			o.LookupEnv = func(name string) (string, bool) {
				return map[string]string{passwordVariable: password}[name], name == passwordVariable
			}
			e, err := openEmbedded(o, Options{}, tcp)
			if (err == nil) != (isLoopback || password != "") {
				t.Errorf("%s with the password %q: %v", address, password, err)
			}
			if err == nil {
				e.close()
			}
		}
	}
}

func TestRun(t *testing.T) {
	dir := t.TempDir()
	file := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const url = `postgres://conclave@127.0.0.1:\d+/conclave\?sslmode=disable`
	crash, _ := fault.Parse("crash")
	upstream := "host='" + strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(dir) + "'" // it has no socket
	echo, succeed := []string{os.Args[0], "echo"}, []string{os.Args[0], "true"}
	echoHost := "echo $PGHOST"
	if runtime.GOOS == "windows" {
		echoHost = "echo %PGHOST%"
	}
	_, shellErr := exec.LookPath(child.Shell("")[0])
	for _, test := range []struct {
		opts           Options
		code           int
		stdout, stderr string
	}{
		{Options{Command: echo}, 7, "^" + url + " 127.0.0.1 6\n$",
			"^" + url + "\nconclave: 0 commits, 0 aborts, 0 faults\n$"},
		{Options{Command: echo, Check: "snapshot", Init: []string{file("a.kv", "PUT a 1")}}, 7, "",
			"NO VERDICT in 0 transactions"},
		{Options{Command: succeed, Check: "snapshot"}, 2, "", "nothing of the program was checked"},
		{Options{Command: succeed, Check: "own", Init: []string{file("off.kv", "SET history off; PUT a 1")}}, 2, "",
			"(?s)SET history has no effect.*NO VERDICT in 0 transactions"},
		{Options{Command: succeed, Check: "own", Init: []string{file("repaired.kv",
			"INVARIANT m SUM KEYS a = 0; AFTER 1s PUT a 1; AFTER 2s PUT a 0; ADVANCE 3s => OK | ERROR INVARIANT")}}, 1, "",
			"(?s)FAILED.*invariant violated: m does not hold"},
		{Options{Command: succeed, Init: []string{file("level.kv", "SET mode locking")}}, 0, "",
			"SET mode in --init does not apply"},
		{Options{Command: succeed, Init: []string{file("level.sql", "SET default_transaction_isolation = serializable")}},
			0, "", "level.sql:1 does not apply"},
		{Options{Command: []string{filepath.Join(dir, "missing")}}, child.ExitNotFound,
			"^$", "missing"},
		{Options{Command: echo, Init: []string{file("b.kv", "GET a => 2")}}, exitUsage, "^$", "b.kv:1"},
		{Options{Command: echo, Init: []string{file("c.sql", "\nTABLE t")}}, exitUsage,
			"^$", "c.sql:2"},
		{Options{Command: succeed, Setup: []string{echoHost}}, 0, "^$", "^127.0.0.1\r?\n"},
		{Options{Command: echo, Setup: []string{"exit 3"}}, exitUsage, "^$", "--setup.* 3"},
		{Options{Command: succeed, Faults: []fault.Fault{crash}}, 1, "", "(?s)never fired.*--strict=false"},
		{Options{Command: succeed, Faults: []fault.Fault{crash}, Strict: new(bool)}, 0, "", "never fired"},
		{Options{Upstream: &upstream, Faults: []fault.Fault{crash}}, exitUsage, "^$", "crash needs"},
		{Options{Upstream: &upstream, Check: "own"}, exitUsage, "^$", "--check does not work"},
		{Options{Upstream: &upstream, Listen: ":0"}, exitUsage, "^$", "only a loopback address"},
		{Options{Upstream: &upstream}, exitUsage, "^$", "cannot connect to the upstream server"},
		{Options{Command: echo, TLSKey: "key.pem"}, exitUsage, "^$", "--tls-cert"},
	} {
		if test.opts.Setup != nil && shellErr != nil {
			continue
		}
		o := repl.Process(nil)
		o.LookupEnv = func(name string) (string, bool) {
			return map[string]string{passwordVariable: "sesame"}[name], name == passwordVariable
		}
		o.Stdout, _ = os.Create(filepath.Join(dir, "stdout"))
		o.Stderr, _ = os.Create(filepath.Join(dir, "stderr"))
		code := Run(o, test.opts)
		for f, want := range map[*os.File]string{o.Stdout: test.stdout, o.Stderr: test.stderr} {
			f.Close()
			got, _ := os.ReadFile(f.Name())
			if code != test.code || !regexp.MustCompile(want).Match(got) {
				t.Errorf("%+v: exit code %d and %q, want %d and %q", test.opts, code, got, test.code, want)
			}
		}
	}
}

func TestParseSize(t *testing.T) {
	for text, want := range map[string]int64{
		"512MB": 512 << 20, "2g": 2 << 30, "1.5 GiB": 3 << 29, "1048576": 1 << 20,
		"1023kB": 0, "256": 256 << 20, "-1GB": 0, "1XB": 0, "GB": 0, "": 0, "1e30": 0,
	} {
		if got, err := ParseSize(text); got != want || (err == nil) != (want != 0) {
			t.Errorf("%q: got %d, %v, want %d", text, got, err, want)
		}
	}
}

// A program that reads only the PG* variables gets the URL's options too.
func TestOptionsInEnvironment(t *testing.T) {
	e := child.Endpoint{Params: map[string][]string{"options": {"-c search_path=shop"}}}
	if !slices.Contains(e.Environment(), "PGOPTIONS=-c search_path=shop") {
		t.Error("PGOPTIONS is not set")
	}
}
