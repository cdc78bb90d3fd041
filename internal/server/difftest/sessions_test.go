//go:build unix

package difftest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

// sessions is the concurrent sessions on one server.
type sessions struct {
	t       *testing.T
	monitor *pgconn.PgConn
	conns   []*pgconn.PgConn
	results []chan string
	status  []string
}

func connectSessions(t *testing.T, url string, n int) *sessions {
	s := &sessions{t: t, monitor: connect(t, url), status: make([]string, n)}
	for range n {
		s.conns, s.results = append(s.conns, connect(t, url)), append(s.results, make(chan string, 1))
	}
	return s
}

// noRows is the status after a statement that has neither returned nor changed a row.
const noRows = "[] 0"

// statusOf formats an answer as the status of its session.
func statusOf(a answer) string {
	if a.state != "" {
		return "error " + a.state
	} else if a.tag.String() == "ROLLBACK" { // also the answer to the COMMIT of a failed transaction
		return "rolled back"
	}
	return fmt.Sprintf("%q %d", a.rows, a.tag.RowsAffected())
}

// run starts a statement, and returns when each session has its result or waits for another.
func (s *sessions) run(i int, text string) []string {
	s.status[i] = waits
	go func() { s.results[i] <- statusOf(query(s.conns[i], text)) }()
	return s.settle()
}

// settle returns the status of each session once it has its result, or is blocked.
func (s *sessions) settle() []string {
	for {
		var pids []string // of the sessions without a result
		for k, c := range s.conns {
			select {
			case s.status[k] = <-s.results[k]:
			default:
			}
			if s.status[k] == waits {
				pids = append(pids, fmt.Sprint(c.PID()))
			}
		}
		if len(pids) == 0 {
			return s.status
		}
		running := query(s.monitor, "SELECT pid FROM unnest('{"+strings.Join(pids, ",")+
			"}'::int[]) pid WHERE pg_blocking_pids(pid) = '{}'")
		if running.state != "" {
			s.t.Fatal(running.state)
		} else if len(running.rows) == 0 {
			return s.status
		}
	}
}

// describeStep returns the status of the session that has run last, and of those whose wait has ended.
func describeStep(i int, before, after []string) string {
	line := fmt.Sprintf("%c: %s", 'a'+i, after[i])
	for k := range before {
		if before[k] == waits && after[k] != waits {
			line += fmt.Sprintf(", %c: %s", 'a'+k, after[k])
		}
	}
	return line
}

// hasCycle reports whether some sessions wait for each other.
func (s *sessions) hasCycle() bool {
	blockers := map[string][]string{}
	for i, c := range s.conns {
		if pid := fmt.Sprint(c.PID()); s.status[i] == waits {
			blockers[pid] = query(s.monitor, "SELECT unnest(pg_blocking_pids("+pid+"))").rows
		}
	}
	for range s.conns { // drop those that wait for none of the others
		for pid, list := range blockers {
			if !slices.ContainsFunc(list, func(other string) bool { return blockers[other] != nil }) {
				delete(blockers, pid)
			}
		}
	}
	return len(blockers) > 0
}

// rollBackAll cancels the statements that wait, and ends all transactions.
func (s *sessions) rollBackAll() {
	for i, c := range s.conns {
		for s.status[i] == waits {
			query(s.monitor, fmt.Sprintf("SELECT pg_cancel_backend(%d)", c.PID()))
			select {
			case s.status[i] = <-s.results[i]:
			default:
			}
		}
		for query(c, "ROLLBACK").state == canceled { // PostgreSQL can get the signal late
		}
	}
	clear(s.status)
}
