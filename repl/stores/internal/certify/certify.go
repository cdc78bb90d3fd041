// Package certify tests a participant of two-phase commit from outside. It starts the participant's
// process, plays the coordinator, and checks each answer against the rules in rules.go.
package certify

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"conclave-stores/internal/rpc"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// Config describes the participant to test.
type Config struct {
	Command []string
	// Operation and Payload are sent in each Prepare. A nil Payload names a new item each time, so
	// that the participant has no reason to vote no.
	Operation string
	Payload   *string

	CallTimeout, StartTimeout time.Duration
}

// Run tests all rules, writes a report to out, and reports whether they hold. It returns an error
// if the participant cannot be started.
func Run(ctx context.Context, config Config, out io.Writer) (passed bool, err error) {
	p, err := newProcess(config)
	if err != nil {
		return false, err
	}
	defer p.kill()
	t := tester{config: config, process: p, out: out}
	if err := p.start(ctx); err != nil {
		t.printOutput()
		return false, err
	}
	if !t.check(ctx, basicRule) {
		fmt.Fprintf(out, "\nnot certified: the other rules depend on this one. If the participant "+
			"does not accept\nthe operation %s, choose another with --operation and --payload.\n",
			lang.Quote(config.Operation))
		return false, nil
	}
	broken, total := 0, 1+len(rules)
	for _, r := range rules {
		if !t.check(ctx, r) {
			broken++
		}
	}
	if broken == 0 {
		fmt.Fprintf(out, "\ncertified: all %d rules hold\n", total)
	} else if ctx.Err() == nil {
		fmt.Fprintf(out, "\nnot certified: %d of %d rules %s broken\n", broken, total,
			phrase.Form(broken, "is", "are"))
	}
	return broken == 0, nil
}

type tester struct {
	config  Config
	process *process
	out     io.Writer
}

// check tests a rule, prints the verdict, and reports whether the rule holds.
func (t *tester) check(ctx context.Context, r rule) bool {
	for _, scenario := range r.scenarios {
		lines, holds := t.play(ctx, scenario)
		if ctx.Err() != nil {
			return false
		}
		if !holds {
			fmt.Fprintf(t.out, "FAIL  %s\n        %s\n", r.text, strings.Join(lines, "\n        "))
			t.printOutput()
			return false
		}
	}
	fmt.Fprintf(t.out, "ok    %s\n", r.text)
	return true
}

// play runs a scenario up to its first wrong answer. It returns a line for each step that it ran.
func (t *tester) play(ctx context.Context, scenario []step) (lines []string, holds bool) {
	if t.process.hasExited() { // an earlier failure must not break this rule too
		if err := t.process.start(ctx); err != nil {
			return []string{err.Error()}, false
		}
	}
	first, other := t.newRequest(), t.newRequest()
	for _, s := range scenario {
		if s == restart {
			lines = append(lines, "SIGKILL, and a restart in the same folder")
			if err := t.process.start(ctx); err != nil {
				return append(lines, err.Error()), false
			}
			continue
		}
		request := first
		if s.isOther {
			if t.config.Payload != nil {
				continue // it could rightly wait for the item that the first transaction holds
			}
			request = other
		}
		request.Method = s.method
		answer, isRight := t.call(ctx, request, s)
		sent := fmt.Sprintf("%s(%s)", s.method, request.TxID)
		lines = append(lines, fmt.Sprintf("%-22s -> %s", sent, answer))
		if !isRight {
			return append(lines, fmt.Sprintf("%22s    expected %s", "", s.expected())), false
		}
	}
	return lines, true
}

// newRequest returns the request of a new transaction, without a method.
func (t *tester) newRequest() rpc.Request {
	// The participant's files may remain from earlier runs, so the ID is random.
	id := strings.ToLower(rand.Text()[:12])
	request := rpc.Request{
		TxID: id, ParticipantID: "certify", Operation: t.config.Operation, Payload: "item-" + id,
	}
	if t.config.Payload != nil {
		request.Payload = *t.config.Payload
	}
	return request
}

// call makes one call, and returns the answer as text. An error status counts as success=false,
// as it does for the coordinator, unless it means that the participant gave no answer.
func (t *tester) call(ctx context.Context, r rpc.Request, s step) (string, bool) {
	ctx, cancel := context.WithTimeout(ctx, t.config.CallTimeout)
	defer cancel()
	reply, err := t.process.client.Call(ctx, r)
	switch status.Code(err) {
	case codes.OK:
		answer := fmt.Sprintf("success=%t", reply.Success)
		if reply.Message != "" {
			answer += fmt.Sprintf(" %q", reply.Message)
		}
		return answer, s.allows(reply.Success)
	case codes.Unimplemented:
		return lang.Escape(rpc.Describe(err)) + " (the .proto file must have no package name)", false
	case codes.Unavailable, codes.DeadlineExceeded, codes.Canceled:
		t.process.kill() // it has crashed or hangs; the next scenario starts it again
		return "no answer: " + lang.Escape(rpc.Describe(err)), false
	}
	return lang.Escape(rpc.Describe(err)), s.allows(false)
}

// printOutput shows the last lines that the participant has printed, if it is no longer running.
func (t *tester) printOutput() {
	if !t.process.hasExited() {
		return
	}
	for line := range strings.Lines(t.process.output.lastLines()) {
		fmt.Fprintf(t.out, "      | %s\n", lang.Escape(strings.TrimRight(line, "\r\n")))
	}
}
