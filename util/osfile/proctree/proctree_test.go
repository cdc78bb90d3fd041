package proctree

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The test program also plays the processes of a tree. This variable lists their roles, from the
// root to the leaf. The leaf connects to the test, and sends its process ID.
const rolesVariable = "PROCTREE_TEST_ROLES"

// newSession is set on Linux.
var newSession *syscall.SysProcAttr

func command(roles, address string) *exec.Cmd {
	program, _ := os.Executable()
	cmd := exec.Command(program, address)
	cmd.Env = append(os.Environ(), rolesVariable+"="+roles)
	return cmd
}

func TestMain(m *testing.M) {
	switch role, rest, _ := strings.Cut(os.Getenv(rolesVariable), " "); role {
	case "":
		m.Run()
	case "waits":
		_ = command(rest, os.Args[1]).Run()
	case "leaves":
		_ = command(rest, os.Args[1]).Start()
	case "detaches":
		cmd := command(rest, os.Args[1])
		cmd.SysProcAttr = newSession
		_ = cmd.Run()
	case "owns":
		cmd := command(rest, os.Args[1])
		input, _ := cmd.StdinPipe()
		if tree, err := Start(cmd); err == nil {
			input.Close()
			_ = tree.Wait()
		}
	case "reads":
		_, _ = io.Copy(io.Discard, os.Stdin)
		_ = command(rest, os.Args[1]).Run()
	case "echoes":
		if conn, err := net.Dial("tcp", os.Args[1]); err == nil {
			_, _ = fmt.Fprintln(conn, os.Getpid())
			_, _ = io.Copy(conn, conn)
		}
	}
}

// timeout is reached only by a failing test.
const timeout = time.Minute

// leafProcess is the last process of a tree, with the test's connection to it.
type leafProcess struct {
	net.Conn
	process *os.Process
}

// start starts a tree, and returns it with its leaf.
func start(t *testing.T, roles string) (*Tree, leafProcess) {
	t.Parallel()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	tree, err := Start(command(roles, listener.Addr().String()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(tree.Kill)
	leaf, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { leaf.Close() })
	_ = leaf.SetDeadline(time.Now().Add(timeout))
	var pid int
	if _, err := fmt.Fscanln(leaf, &pid); err != nil {
		t.Fatal(err)
	}
	process, err := os.FindProcess(pid)
	if err != nil {
		t.Fatal(err)
	}
	return tree, leafProcess{leaf, process}
}

func mustAnswer(t *testing.T, leaf leafProcess) {
	t.Helper()
	_, _ = io.WriteString(leaf, "ping\n")
	if _, err := bufio.NewReader(leaf).ReadString('\n'); err != nil {
		t.Fatalf("the leaf has ended: %v", err)
	}
}

// awaitEnd waits for the end of the leaf. On Unix only a parent can wait for a process, so the end
// of the connection shows it. That does not work under Wine, which may keep the socket of a
// process that was killed while it began to read.
func (leaf leafProcess) awaitEnd() error {
	if runtime.GOOS == "windows" {
		_, err := leaf.process.Wait()
		return err
	}
	if _, err := leaf.Read(make([]byte, 1)); os.IsTimeout(err) {
		return err
	}
	return nil
}

func mustEnd(t *testing.T, leaf leafProcess) {
	t.Helper()
	ended := make(chan error, 1)
	go func() { ended <- leaf.awaitEnd() }()
	select {
	case err := <-ended:
		if err != nil {
			t.Fatalf("waiting for the end of the leaf: %v", err)
		}
	case <-time.After(timeout):
		t.Fatal("the leaf still runs")
	}
}

func TestKillEndsDescendants(t *testing.T) {
	tree, leaf := start(t, "waits waits echoes")
	tree.Kill()
	mustEnd(t, leaf)
	if err := tree.Wait(); err == nil {
		t.Error("the killed command succeeded")
	}
}

func TestBackgroundProcessRunsUntilTerminate(t *testing.T) {
	tree, leaf := start(t, "leaves echoes")
	if err := tree.Wait(); err != nil {
		t.Fatal(err)
	}
	mustAnswer(t, leaf)
	tree.Terminate()
	mustEnd(t, leaf)
}

func TestTreeEndsWithItsOwner(t *testing.T) {
	// The leaf starts at the end of its parent's input, which the owner closes when Start has returned.
	owner, leaf := start(t, "owns reads echoes")
	mustAnswer(t, leaf)
	if err := owner.cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	mustEnd(t, leaf)
	_ = owner.Wait()
}

func TestStartFails(t *testing.T) {
	if tree, err := Start(exec.Command("./missing")); tree != nil || err == nil {
		t.Errorf("got %v, %v", tree, err)
	}
}
