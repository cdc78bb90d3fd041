package session

import (
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/protocol/timestamp"
	"conclave/repl/session/internal/settings"
	"conclave/sql/conn"
	sqlexec "conclave/sql/exec"
	"conclave/sql/pgcatalog"
	"conclave/sql/placement"
	"conclave/sql/schema"
)

// openConn returns the session's SQL connection, in the current dialect.
func (c *client) openConn(s *Sessions) *conn.Conn {
	c.source = catalogSource{s, c}
	if !c.conn.IsOpen() {
		c.conn.Identity = conn.Identity{ID: s.clients.idOf(c), User: "conclave", Database: "conclave"}
		c.conn.Open(&c.source, nil, nil)
	}
	c.conn.Env.Postgres = s.isPostgres()
	c.conn.SharedIsolation = settings.EngineIsolation(s.settings.Isolation)
	return &c.conn
}

// txnOptions returns the default options of the session's BEGIN and autocommit statements.
func (c *client) txnOptions(s *Sessions) engine.TxnOptions {
	o := s.settings.TxnOptions()
	if level, isSet := c.conn.OwnIsolation(); isSet {
		o.Isolation = level
	}
	return o
}

// IsRemoving implements sqlexec.Removals.
func (q *query) IsRemoving(key string) bool {
	return slices.ContainsFunc(q.chain.sessions.clients.all, func(other *client) bool {
		return &other.conn != q.conn && other.Txn != nil && other.conn.Txn.HasRemoved(key)
	})
}

// idOf returns the process ID that pg_catalog shows for a session.
func (cs *clientSet) idOf(c *client) uint32 { return uint32(slices.Index(cs.all, c) + 1) }

// catalogSource implements pgcatalog.Source for one session.
type catalogSource struct {
	sessions *Sessions
	client   *client
}

func (src *catalogSource) Tables() []*schema.Table {
	return src.sessions.catalog.Objects(&src.client.conn.Txn)
}

func (src *catalogSource) Newest(key string) string { return src.sessions.catalog.Store.Newest(key) }

func (src *catalogSource) Cluster() *engine.Cluster { return src.sessions.cluster }

func (*catalogSource) PreparedBy(string) (user string, at time.Time) { return "conclave", at }

func (src *catalogSource) Activity() (all []pgcatalog.Activity) {
	s := src.sessions
	for i, c := range s.clients.all {
		a := pgcatalog.Activity{
			ID: uint32(i + 1), User: "conclave", Application: c.Name, Txn: s.TxnOf(c.Name),
			IsActive: c == src.client, Database: "conclave", Holders: c.conn.Advisory.Holders(),
		}
		if w := c.waiting(); w != nil {
			a.IsActive, a.IsBlocked, a.Query, a.Wait = true, true, w.result.Statement, *w.waitsFor()
		}
		all = append(all, a)
	}
	return all
}

// placer returns the simulated cluster as the session's next SQL statement sees it.
func (c *client) placer(s *Sessions) *placement.Placer {
	home, _, err := s.coordinatorFor(&c.Client)
	if c.Txn != nil {
		home = c.Txn.Node()
	} else if err != nil {
		home = "no node"
	}
	return &placement.Placer{
		Cluster: s.cluster, OneRange: s.origin.Topology.OneRange, Splits: s.origin.Topology.Splits,
		Planner: &sqlexec.Cluster{
			Ranges: s.cluster.RangeViews(), Live: s.store.LiveNodes(), Home: home,
			Protocol: s.Setting("protocol"), OnePhase: allowsOnePhase(s),
			Replicas: s.cluster.Replicas(),
		},
	}
}

// allowsOnePhase reports whether a transaction in one range commits in one phase. Its participant must
// be able to allocate the commit timestamp (rule K8).
func allowsOnePhase(s *Sessions) bool {
	source, _ := timestamp.Lookup(s.Setting("timestamps"))
	oracleNode, _ := s.cluster.Services()
	asksPlacedOracle := source == timestamp.Oracle && oracleNode != ""
	return s.Setting("one-phase") == "on" && source.AllowsOnePhase() && !asksPlacedOracle
}
