package main

import (
	"bufio"
	"flag"
	"io"
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
)

var conclave = flag.String("conclave", "", "the path of conclave (default: build it)")

// TestMain runs the example instead of the tests in the processes that the tests start.
func TestMain(m *testing.M) {
	if os.Getenv("RUN_ORDERS_EXAMPLE") != "" {
		main()
	}
	os.Exit(m.Run())
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestOrders(t *testing.T) {
	t.Setenv("RUN_ORDERS_EXAMPLE", "1")
	if *conclave == "" {
		path, err := findConclave(t.Context(), t.TempDir())
		must(t, err)
		*conclave = path
		defer func() { *conclave = "" }() // the directory is removed after the test
	}
	t.Run("inbox", func(t *testing.T) {
		expect(t, example("--orders", "100"), 0,
			`100 orders: [1-9]\d confirmed, [1-9]\d cancelled`,
			`[1-9]\d* releases and [1-9]\d* refunds`,
			`20 kills, [1-9]\d+ commits with an unknown outcome`, `(ok .*\n){6}`)
	})
	t.Run("no inbox", func(t *testing.T) {
		expect(t, example("--orders", "100", "--no-inbox", "--report"), exitViolation,
			`FAIL  no order is charged twice\n +order \d+ was charged \d+ times`,
			`FAIL  a confirmed order`, `FAIL  the stock`, `FAIL  the money`, `possible duplicate`)
	})
	t.Run("killed", testKilled)
}

func example(args ...string) *exec.Cmd {
	return exec.Command(os.Args[0], append(args, "--conclave", *conclave)...)
}

func expect(t *testing.T, cmd *exec.Cmd, code int, patterns ...string) {
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%v, want exit code %d:\n%s", err, code, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			t.Errorf("the output lacks %q:\n%s", pattern, out)
		}
	}
}

// If the program is killed, all its processes end, and it leaves no topic in the cluster.
func testKilled(t *testing.T) {
	cluster, err := kfake.NewCluster()
	must(t, err)
	defer cluster.Close()
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...))
	must(t, err)
	defer client.Close()
	expectTopics := func(want int) {
		t.Helper()
		topics, err := kadm.NewClient(client).ListTopics(kadm.WithAuthorizedOps(t.Context()))
		if err != nil || len(topics) != want {
			t.Errorf("topics %v (%v), want %d", topics.Names(), err, want)
		}
	}
	cmd := example("--brokers", cluster.ListenAddrs()[0])
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	_, err = bufio.NewReader(stdout).ReadString('\n') // the first round is in flight
	must(t, err)
	expectTopics(len(steps))
	must(t, cmd.Process.Kill())
	// All the processes share this pipe, so it ends only when the last of them has exited.
	if rest, _ := io.ReadAll(stdout); regexp.MustCompile(`1000 placed`).Match(rest) {
		t.Errorf("the run went on:\n%s", rest)
	}
	_ = cmd.Wait() // reports the signal
	expectTopics(0)
}
