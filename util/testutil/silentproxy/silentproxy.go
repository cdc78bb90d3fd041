// Package silentproxy relays TCP connections on loopback, and can go silent, as a lost link does.
package silentproxy

import (
	"net"
	"sync"
	"sync/atomic"
	"testing"
)

// Proxy relays its connections to one server.
type Proxy struct {
	Address string

	isSilent atomic.Bool
	// restored is closed when the link is back, or the test has ended.
	restored chan struct{}
	restore  func()
	// ends gets the error that has ended the connection of the first client.
	ends chan error
}

// Start starts a proxy, which ends with the test.
func Start(t testing.TB, server string) *Proxy {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &Proxy{Address: listener.Addr().String(), restored: make(chan struct{}), ends: make(chan error, 1)}
	p.restore = sync.OnceFunc(func() { close(p.restored) })
	t.Cleanup(func() {
		listener.Close()
		p.restore()
	})
	go func() {
		for isFirst := true; ; isFirst = false {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go p.relay(client, server, isFirst)
		}
	}()
	return p
}

// GoSilent holds back all data, and the end of each connection, until Restore. It works once.
func (p *Proxy) GoSilent() { p.isSilent.Store(true) }

// Restore delivers what has been held back.
func (p *Proxy) Restore() { p.restore() }

// EndOfFirstClient waits until the first client has closed its connection, even while the proxy is silent. It
// returns io.EOF if that was orderly, and another error if the client has reset the connection.
func (p *Proxy) EndOfFirstClient() error { return <-p.ends }

func (p *Proxy) relay(client net.Conn, address string, isFirst bool) {
	defer client.Close()
	server, err := net.Dial("tcp", address)
	if err != nil {
		return
	}
	defer server.Close()
	var directions sync.WaitGroup
	directions.Go(func() { p.forward(client, server, func(error) {}) })
	p.forward(server, client, func(err error) {
		if isFirst {
			p.ends <- err
		}
	})
	directions.Wait()
}

// forward relays one direction of a connection. It calls onEnd as soon as the sender has ended.
func (p *Proxy) forward(to, from net.Conn, onEnd func(error)) {
	// The buffer is small, so that a long message blocks its sender, as on a lost link.
	chunks := make(chan []byte, 16)
	go func() {
		defer close(chunks)
		for {
			chunk := make([]byte, 4<<10)
			n, err := from.Read(chunk)
			if err != nil {
				onEnd(err)
				return
			}
			chunks <- chunk[:n]
		}
	}()
	// The writes fail only if the receiver has ended, which the other direction reports.
	for chunk := range chunks {
		p.awaitLink()
		_, _ = to.Write(chunk)
	}
	p.awaitLink()
	_ = to.(*net.TCPConn).CloseWrite()
}

func (p *Proxy) awaitLink() {
	if p.isSilent.Load() {
		<-p.restored
	}
}
