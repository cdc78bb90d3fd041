package main

import (
	"context"
	"log"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"conclave-stores/internal/certify"
	pb "conclave-stores/internal/transactionpb"
)

// TestMain makes the test binary a participant when certify starts it: the reference, or the
// reference with the named bug.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "participant" {
		if os.Args[2] == "reference" {
			main()
		}
		serveWithBug(os.Args[2])
	}
	os.Exit(m.Run())
}

func serveWithBug(bug string) {
	p, err := open("participant.log")
	if err != nil {
		log.Fatal(err)
	}
	for b, state := range p.states {
		if bug == "forgets votes" && state == prepared || bug == "forgets aborts" && state == aborted {
			delete(p.states, b)
		} else if bug == "commits at a restart" && state == prepared {
			p.states[b] = committed
		}
	}
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	if err != nil {
		log.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnaryInterceptor(func(ctx context.Context, request any,
		_ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
		if reply, err := p.wrongAnswer(bug, request); reply != nil || err != nil {
			return reply, err
		}
		return handle(ctx, request)
	}))
	pb.RegisterTransactionServiceServer(server, p)
	log.Fatal(server.Serve(listener))
}

// wrongAnswer returns what a bug answers, or nil and nil if the bug does not affect the request.
func (p *participant) wrongAnswer(bug string, request any) (any, error) {
	r := request.(interface {
		GetTxId() string
		GetParticipantId() string
	})
	b := branch{r.GetTxId(), r.GetParticipantId()}
	state := p.states[b]
	switch request.(type) {
	case *pb.PrepareRequest:
		if bug == "always votes no" || bug == "refuses a second Prepare" && state == prepared {
			return &pb.PrepareResponse{ErrorMessage: "no"}, nil
		}
		if bug == "prepares again after "+state {
			delete(p.states, b)
		}
		if bug == "stores only the last vote" {
			_ = p.log.Truncate(0)
		}
	case *pb.CommitRequest:
		switch {
		case bug == "commits anything" && state == unknown, bug == "commits aborted" && state == aborted:
			return &pb.CommitResponse{Success: true}, nil
		case bug == "fails with a status" && state == unknown:
			return nil, status.Error(codes.NotFound, "unknown")
		case bug == "crashes" && state == unknown:
			log.Fatal("no such transaction")
		}
	case *pb.RollbackRequest:
		switch {
		case bug == "ignores early Rollback" && state == unknown,
			bug == "rolls back committed" && state == committed:
			return &pb.RollbackResponse{Success: true}, nil
		case bug == "refuses early Rollback" && state == unknown:
			return &pb.RollbackResponse{ErrorMessage: "unknown"}, nil
		}
	}
	return nil, nil
}

func runCertify(t *testing.T, command ...string) (report string, passed bool, err error) {
	t.Chdir(t.TempDir())
	var out strings.Builder
	passed, err = certify.Run(t.Context(), certify.Config{
		Command: command, Operation: "reserve", CallTimeout: time.Minute, StartTimeout: time.Minute,
	}, &out)
	return out.String(), passed, err
}

func TestCertify(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	const unknownID, durable = "Rollback of an unknown id", "an acknowledged Commit"
	for _, c := range []struct {
		bug    string
		broken []string // the beginnings of exactly the rules that must fail
		shown  string   // a pattern for the calls in the report
	}{
		{"reference", nil, `certified: all 8`},
		{"fails with a status", nil, `certified: all 8`},
		{"always votes no", []string{"a prepared transaction"}, `--operation`},
		{"refuses a second Prepare", []string{"a repeated call"},
			`Prepare\S+ +-> success=true\s+Prepare\S+ +-> success=false "no"\s+expected success=true`},
		{"refuses early Rollback", []string{unknownID, durable}, `Rollback\S+ +-> success=false`},
		{"ignores early Rollback", []string{unknownID, durable},
			`Rollback\S+ +-> success=true\s+Prepare\S+ +-> success=true\s+expected success=false`},
		{"commits anything", []string{"Commit without Prepare"}, `Commit\S+ +-> success=true`},
		{"rolls back committed", []string{"Rollback after Commit", durable},
			`Commit\S+ +-> success=true\s+Rollback\S+ +-> success=true`},
		{"commits aborted", []string{"Commit after Rollback"}, `expected success=false`},
		{"forgets votes", []string{"a yes vote survives"}, `SIGKILL.*\s+Commit\S+ +-> success=false`},
		{"forgets aborts", []string{durable}, `SIGKILL.*\s+Prepare\S+ +-> success=true`},
		{"commits at a restart", []string{"a yes vote survives"},
			`SIGKILL.*\s+Rollback\S+ +-> success=false`},
		{"stores only the last vote", []string{"a yes vote survives"},
			`SIGKILL.*\s+Commit\S+ +-> success=false`},
		{"prepares again after committed", []string{"Rollback after Commit"},
			`Prepare\S+ +-> success=true\s+Rollback\S+ +-> success=true\s+expected`},
		{"prepares again after aborted", []string{unknownID, "Commit after Rollback", durable},
			`Prepare\S+ +-> success=true\s+Commit\S+ +-> success=true\s+expected`},
		{"crashes", []string{"Commit without Prepare"}, `(?s)no answer.*no such transaction`},
	} {
		t.Run(c.bug, func(t *testing.T) {
			// The shell stays as the participant's parent, so SIGKILL must reach a child.
			report, passed, err := runCertify(t, "sh", "-c", `"$0" participant "$1"; exit`, self, c.bug)
			failures := regexp.MustCompile(`(?m)^FAIL  .*`).FindAllString(report, -1)
			isRule := func(line, rule string) bool { return strings.HasPrefix(line, "FAIL  "+rule) }
			if err != nil || passed != (c.broken == nil) || !slices.EqualFunc(failures, c.broken, isRule) ||
				!regexp.MustCompile(c.shown).MatchString(report) {
				t.Errorf("passed: %v, error: %v; want %q to fail:\n%s", passed, err, c.broken, report)
			}
		})
	}
}

func TestCertifyShowsWhyNothingListens(t *testing.T) {
	report, passed, err := runCertify(t, "sh", "-c", "echo no module grpc >&2; exit 3")
	if passed || err == nil || !strings.Contains(err.Error(), "exit status 3") ||
		!strings.Contains(report, "no module grpc") {
		t.Errorf("passed: %v, error: %v\n%s", passed, err, report)
	}
}

func TestTornLastLineIsCutOff(t *testing.T) {
	t.Chdir(t.TempDir())
	const whole = `{"TxID":"a","ParticipantID":"p","State":"prepared"}` + "\n"
	if err := os.WriteFile("log", []byte(whole+`{"TxID":"b","Par`), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{prepared, committed} {
		p, err := open("log")
		if err != nil || len(p.states) != 1 || p.states[branch{"a", "p"}] != want {
			t.Fatalf("got %+v and %v, want a to be %s", p, err, want)
		}
		p.append(record{branch: branch{"a", "p"}, State: committed})
		p.log.Close()
	}
}
