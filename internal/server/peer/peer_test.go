package peer

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestOwnerOfASocket(t *testing.T) {
	own, other := fmt.Sprint(os.Geteuid()), fmt.Sprint(os.Geteuid()+1)
	for table, want := range map[string]bool{
		"0: a b 01 - - - " + own: true, "0: a b 01 - - - " + other: false, "0: a b 01 - - -": false,
		"0: x b 01 - - - " + own: false, "0: a x 01 - - - " + own: false, "0: a b 06 - - - " + own: false,
	} {
		file := filepath.Join(t.TempDir(), "tcp")
		if err := os.WriteFile(file, []byte("heading\n"+table), 0o600); err != nil {
			t.Fatal(err)
		}
		if ownsSocket(file, "a", "b") != want {
			t.Errorf("%s: want %t", table, want)
		}
	}
	if pipe, _ := net.Pipe(); IsSameUser(pipe) {
		t.Error("a pipe has no user")
	}
	for _, address := range []string{"127.0.0.1:0", "[::1]:0"} {
		listener, err := net.Listen("tcp", address)
		if err != nil {
			continue // there is no IPv6
		}
		defer listener.Close()
		socket, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer socket.Close()
		accepted, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer accepted.Close()
		if IsSameUser(accepted) != (runtime.GOOS == "linux") {
			t.Errorf("%s: the client is not recognized", address)
		}
	}
}
