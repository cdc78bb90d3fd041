package proxy

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"conclave/internal/server/fault"
	"conclave/internal/server/frame"
)

// pipedProxy is a proxy between two pipes, whose other ends the test holds. It runs in a synctest
// bubble, so timeouts take no time, and a goroutine that is left behind fails the test.
type pipedProxy struct {
	*Server
	client, upstream net.Conn
	mu               sync.Mutex
	got              [2][]byte // by the client and the upstream, since the last call of take
	isClosed         [2]bool
}

func newPipedProxy(t *testing.T) *pipedProxy {
	u, err := ParseUpstream("host=127.0.0.1 sslmode=disable")
	if err != nil {
		t.Fatal(err)
	}
	client, accepted := net.Pipe()
	upstream, dialed := net.Pipe()
	u.hosts[0].config.DialFunc = func(context.Context, string, string) (net.Conn, error) { return dialed, nil }
	p := &pipedProxy{Server: New(u, newInjector(t)), client: client, upstream: upstream}
	for i, socket := range []net.Conn{client, upstream} {
		go func() {
			for b := make([]byte, 4096); !p.isClosed[i]; {
				n, err := socket.Read(b)
				p.mu.Lock()
				p.got[i], p.isClosed[i] = append(p.got[i], b[:n]...), err != nil
				p.mu.Unlock()
			}
		}()
		t.Cleanup(func() { socket.Close() })
	}
	p.Handle(accepted)
	return p
}

var cancelRequest = frame.Encode(&pgproto3.CancelRequest{SecretKey: []byte("1234")})

// play takes one step: > and a script of the client, < and the types of the upstream's answers or the
// words of a login, a duration to wait for, or an event.
func (p *pipedProxy) play(step string) {
	switch name, rest, _ := strings.Cut(step, " "); name {
	case "startup":
		_, _ = p.client.Write(startup)
	case "cancel":
		_, _ = p.client.Write(cancelRequest)
	case ">":
		_, _ = p.client.Write(encode(rest))
	case "<":
		_, _ = p.upstream.Write(encodeLogin(rest))
	case "leave":
		p.client.Close()
	case "crash":
		p.upstream.Close()
	case "stop":
		go p.Close()
	default:
		d, _ := time.ParseDuration(step)
		<-time.After(d)
	}
	synctest.Wait()
}

// take returns what the client has got, and after a slash the types that the upstream has got.
func (p *pipedProxy) take(t *testing.T) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	texts := [2]string{describeLogin(t, p.got[0])}
	if len(p.got[1]) > 0 && p.got[1][0] == 0 {
		texts[1] = "packet"
	} else {
		forEachMessage(t, p.got[1], func(m frame.Message) { texts[1] += string(m.Type()) })
	}
	for i := range texts {
		if p.got[i] = nil; p.isClosed[i] {
			texts[i] = strings.TrimSpace(texts[i] + " closed")
		}
	}
	return texts[0] + "/" + texts[1]
}

const (
	loggedIn = "startup, < ok ready, "
	copying  = loggedIn + "> COPY t FROM STDIN, < G, "
	holding  = loggedIn + "> FAULT conflict, > E INSERT a | S, "
)

// socketCases has the steps of connections, and what both sides get in the last step.
var socketCases = [][2]string{
	// A login has a minute, and the upstream's first answer ten seconds. A session has no limit.
	{"59s", "/"}, {"60s", "closed/"},
	{"startup", "/packet"}, {"startup, 9s", "/"}, {"startup, 10s", "08006 closed/closed"},
	{"startup, < md5, 59s", "/"}, {"startup, < md5, 60s", "closed/closed"},
	{"startup, < ok, 59s, < ready", "ok ready/"}, {"startup, < ok, 60s", "closed/closed"},
	{loggedIn + "9h, > SELECT, < C ready", "ready/"},

	// The sender of a cancel request waits until the upstream has acted on it.
	{"cancel", "/packet"}, {"cancel, crash", "closed/closed"}, {"cancel, 10s", "closed/closed"},

	// The end of either side, or of the proxy, ends the other in every state.
	{"stop", "closed/"}, {"startup, stop, < ok", "closed/closed"},
	{"startup, leave, < md5", "closed/closed"}, {"startup, leave, < ok ready", "closed/closed"},
	{"startup, < md5, crash, > answer", "closed/closed"},
	{loggedIn + "leave", "closed/closed"}, {loggedIn + "crash", "closed/closed"},
	{loggedIn + "stop", "closed/closed"}, {loggedIn + "< rejected", "rejected/"},
	{copying + "leave", "closed/closed"}, {copying + "crash", "closed/closed"},
	{copying + "stop", "closed/closed"}, {copying + "< rejected, crash", "closed/closed"},
	{holding + "< 1 2", "/"}, {holding + "< 1 2, crash", "<1> <2> closed/closed"},
	{holding + "stop", "closed/closed"},

	// The proxy adds a Flush only to a request that needs one.
	{loggedIn + "> COPY t FROM STDIN", "/Q"}, {loggedIn + "> E COPY t FROM STDIN", "/PBDEH"},
	{loggedIn + "> S | FAULTS", "/S"}, {loggedIn + "> E SELECT | H", "/PBDEH"},

	// The session goes on after a COPY.
	{copying + "> d 1 | H | S | c | SELECT", "/dHSc"},
	{copying + "> S | c | SELECT, < C ready", "ready/Q"},
	{copying + "< rejected ready, 9h, > SELECT", "/Q"},
	{copying + "> S, < rejected ready", "rejected ready/SCH"},
	{copying + "> S, < rejected ready, < ready 3", "/"},
	{copying + "> S, < rejected ready, < ready ready 3", "/S"},

	// The answers to a Flush are not held back for a later request.
	{loggedIn + "> FAULT conflict, > E INSERT a | H | S, < 1 2", "<1> <2>/"},
	{loggedIn + "> FAULT conflict, > P a SELECT | H, < 1, > E INSERT a | S, < 1 2", "/"},
	{loggedIn + "> FAULT conflict, > E INSERT a | H | S | E INSERT a | S, < rejected, < ready, < 1 2", "/"},

	// A commit waits for the earlier answers only if a fault could hit it.
	{loggedIn + "> E COMMIT | S", "/PBDES"}, {loggedIn + "> FAULT conflict, > E COMMIT | S", "/PBDH"},
	{loggedIn + "> FAULT conflict, > E SHOW a | S", "/PBDES"},
	{loggedIn + "> FAULT deadlock, > E SHOW a | S", "/PBDES"},
	{loggedIn + "> FAULT conflict, > BEGIN, < C open, > E INSERT a | S", "/PBDES"},
	{loggedIn + "> FAULT conflict, > BEGIN, < C open, > E ROLLBACK | E INSERT a | S", "/PBDEPBDEH"},
	{loggedIn + "> INSERT a | E INSERT a | S | COMMIT", "/QPBDESQ"},

	// While the proxy skips messages in the upstream's place, it still relays Terminate.
	{loggedIn + "> E COPY t FROM STDIN | S, < 1 2 n G, < rejected, < ready 3, > SELECT | R X", "/X"},

	// Malformed and unexpected messages are relayed.
	{loggedIn + "> R D | R C | R E | R B | R P | R Q", "/DCEBPQ"},
	{loggedIn + "> R QFAULTS | R QFAULTS;\x00\x00 | R Q\x00;FAULTS\x00", "/QQQ"},
	{loggedIn + "> R DPmissing\x00, < n", "<n>/"},
	{loggedIn + "> BEGIN, < C D", "[]/"},
	{loggedIn + "> S, < Z, > S", "/S"}, {loggedIn + "< 1 ready", "<1> ready/"},
}

func TestSockets(t *testing.T) {
	for i, c := range socketCases {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, got := newPipedProxy(t), ""
				for step := range strings.SplitSeq(c[0], ", ") {
					p.play(step)
					got = strings.TrimSpace(p.take(t))
				}
				// A pipe's two deadlines do not pass at once, so an error may still get through.
				hasExpired := strings.HasSuffix(c[0], "60s") || strings.HasSuffix(c[0], "stop")
				if got != c[1] && !(hasExpired && strings.HasSuffix(got, c[1])) {
					t.Errorf("%q: got %s, want %s", c[0], got, c[1])
				}
			})
		})
	}
}

// The upstream could have skipped a command that it has not answered, so that must have no effect.
func TestCommandOfALostConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPipedProxy(t)
		for step := range strings.SplitSeq(loggedIn+"> E FAULT conflict, crash", ", ") {
			p.play(step)
		}
		var exposure fault.Exposure
		if p.faults.Expose(&exposure, "INSERT a"); exposure.AtCommit {
			t.Error("the fault is armed")
		}
	})
}
