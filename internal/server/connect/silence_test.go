package connect

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"conclave/internal/server/pgwire"
	"conclave/repl"
	"conclave/repl/session/remote"
	"conclave/util/testutil/silentproxy"
)

// behindProxy returns the terminal ann, whose link can go silent. Its timeouts expire at once.
func (s *testServer) behindProxy(sslmode string) (*terminal, *silentproxy.Proxy) {
	proxy := silentproxy.Start(s.t, s.address)
	ann := s.terminalAt(proxy.Address+"?sslmode="+sslmode, "ann")
	ann.cancelTimeout = time.Millisecond
	ann.silenceTimeout = time.Millisecond
	return ann, proxy
}

// Only a reset makes the kernel discard what it has not sent.
func TestGivingUpResetsConnection(t *testing.T) {
	for _, sslmode := range []string{"disable", "require"} {
		ann, proxy := startServer(t, serverOptions{wire: pgwire.Config{TLS: selfSigned(t)}}).behindProxy(sslmode)
		proxy.GoSilent()
		// The user presses Ctrl-C when told of the silence.
		request := &remote.Request{Kind: remote.Run, Line: []byte("INCR n"), OnSilence: ann.Interrupt}
		loss := ann.Exchange(request, func(r *remote.Reply) { t.Errorf("a reply: %+v", r) })
		if loss == nil || !loss.WasSent || !loss.HasGivenUp {
			t.Fatalf("sslmode=%s: %+v", sslmode, loss)
		}
		if errors.Is(proxy.EndOfFirstClient(), io.EOF) {
			t.Errorf("sslmode=%s: the connection has had an orderly close", sslmode)
		}
	}
}

func TestLongLineToSilentServerCanBeInterrupted(t *testing.T) {
	ann, proxy := startServer(t, serverOptions{}).behindProxy("disable")
	proxy.GoSilent()
	line := "PUT k " + strings.Repeat("x", 10<<20) // more than the sockets' buffers take
	if loss := ann.Exchange(&remote.Request{Kind: remote.Run, Line: []byte(line), OnSilence: ann.Interrupt}, nil); loss == nil {
		t.Error("the connection is not lost")
	}
}

func TestSilenceAloneEndsNoStatement(t *testing.T) {
	ann, proxy := startServer(t, serverOptions{}).behindProxy("disable")
	proxy.GoSilent()
	printed := ""
	request := &remote.Request{Kind: remote.Run, Line: []byte("INCR n"), OnSilence: proxy.Restore}
	if loss := ann.Exchange(request, func(r *remote.Reply) { printed += r.Text }); loss != nil {
		t.Fatalf("%+v", loss)
	}
	checkMatch(t, "the result", printed, "committed")
}

// silentFrom is a connection whose link is lost just before a line is sent. The request that ends a terminal has
// the line "".
type silentFrom struct {
	*terminal
	proxy *silentproxy.Proxy
	line  string
}

func (c silentFrom) Exchange(request *remote.Request, receive func(*remote.Reply)) *remote.Loss {
	if request.Kind != remote.Greet && string(request.Line) == c.line {
		c.proxy.GoSilent()
		if !request.Quits {
			request.OnSilence = c.Interrupt
		}
	}
	return c.terminal.Exchange(request, receive)
}

func TestPromptWithSilentServer(t *testing.T) {
	for _, c := range []struct {
		script, silentLine, want string
		code                     int
	}{
		{"PUT a 1\n", "", "in one phase on n1$", 0},
		{"BEGIN\n", "", "has not answered: it rolls T1 back when it notices", 0},
		{"BEGIN\nQUIT\n", "QUIT", "has not answered: it rolls T1 back when it notices", 0},
		{"INCR n\n", "INCR n", "OUTCOME_UNKNOWN.* until then a read proves nothing. Connect again with --as ann", 1},
		{"BEGIN\nINCR n\n", "INCR n", "UNAVAILABLE.* T1 is rolled back when the server notices", 1},
	} {
		ann, proxy := startServer(t, serverOptions{}).behindProxy("disable")
		stdout, _, code := pipe(t, silentFrom{ann, proxy, c.silentLine}, c.script, repl.ColourNever)
		checkMatch(t, c.script, strings.Join(strings.Fields(stdout), " "), c.want)
		if code != c.code {
			t.Errorf("%q: exit code %d", c.script, code)
		}
	}
}
