package frame

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"
)

// connect returns both ends of a TCP connection, and a source for the second.
func connect(t *testing.T) (client *net.TCPConn, server net.Conn, source io.Reader) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if client, err = net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr)); err != nil {
		t.Fatal(err)
	}
	if server, err = l.Accept(); err != nil {
		t.Fatal(err)
	}
	_ = server.SetDeadline(time.Now().Add(time.Minute))
	s := NewSource(server)
	t.Cleanup(func() {
		s.Close()
		server.Close()
		client.Close()
	})
	return client, server, s
}

// The poller reports the data and the end of the stream as one event.
func TestSourceSeesEndThatFollowsData(t *testing.T) {
	client, _, source := connect(t)
	for _, text := range []string{"first", "last"} {
		read := make(chan string)
		go func() {
			b := make([]byte, 100)
			n, _ := source.Read(b)
			read <- string(b[:n])
		}()
		_, _ = client.Write([]byte(text))
		if text == "last" {
			_ = client.CloseWrite()
		}
		if got := <-read; got != text {
			t.Fatalf("read %q, want %q", got, text)
		}
	}
	if _, err := source.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("got %v, want the end", err)
	}
}

func TestSourceReadsOnAfterDeadline(t *testing.T) {
	client, server, source := connect(t)
	_ = server.SetReadDeadline(time.Unix(1, 0))
	if _, err := source.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("got %v, want an expired deadline", err)
	}
	_ = server.SetReadDeadline(time.Now().Add(time.Minute))
	sent := bytes.Repeat([]byte("0123456789"), 1<<20) // more than the sockets buffer
	go func() {
		_, _ = NewSink(client).Write(sent)
		client.Close()
	}()
	if got, err := io.ReadAll(source); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("read %d of %d bytes: %v", len(got), len(sent), err)
	}
}
