//go:build !linux

package frame

import (
	"io"
	"net"
)

// NewSource returns the receiving half of conn.
func NewSource(conn net.Conn) io.ReadCloser { return io.NopCloser(conn) }

// NewSink returns the sending half of conn.
func NewSink(conn net.Conn) io.Writer { return conn }
