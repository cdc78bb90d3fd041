package session

import (
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/nodename"
	"conclave/engine/tooling"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/util/text/phrase"
)

// newSites starts the cluster of CLUSTER SITES. It has spare nodes if there are more replicas than
// sites, so that no replica is on n1.
func newSites(o engine.Options, sites lang.Sites) (*engine.Cluster, error) {
	if why := lang.CheckLimits(lang.Cluster{Sites: sites, Names: o.Names}); why != "" { // they may be from a Config
		return nil, errs.New(errcode.Limit, "%s.", why)
	}
	var items []tooling.SiteItem
	for i, site := range sites {
		for _, item := range site {
			items = append(items, tooling.SiteItem{
				Site: i, Key: item.Key, Value: item.Value, HasValue: item.HasValue,
			})
		}
	}
	o.Nodes, o.Splits = 1+max(len(sites), o.Replicas), nil
	return engine.NewSites(o, items)
}

// sitesInDirError refuses SITES with a data folder, which does not record the IDs that are in use.
func sitesInDirError() *Error {
	return errs.New(CodeUnsupported, "a cluster of SITES cannot be kept in a data folder.").
		Advise("It works without --data.")
}

// namesInDirError refuses named nodes with a data folder, which does not record their names.
func namesInDirError() *Error {
	return errs.New(CodeUnsupported, "a data folder cannot keep the names of nodes.").
		Advise("Write the number of nodes, or leave out --data.")
}

// describeSites returns text such as "n1 coordinates; n2 has A; n3 has B and C".
func describeSites(sites lang.Sites, names nodename.Table) string {
	parts := []string{names.Name(1) + " coordinates"}
	for i, site := range sites {
		var keys []string
		for _, item := range site {
			keys = append(keys, lang.Quote(item.Key))
		}
		parts = append(parts, names.Name(i+2)+" has "+phrase.And(keys))
	}
	return strings.Join(parts, "; ")
}

// beginNamed begins a transaction. In a cluster of sites, the first one of session T2 is T2.
func beginNamed(s *Sessions, session string, o engine.TxnOptions) (Txn, error) {
	if s.origin.Topology.Sites == nil || s.cluster == nil {
		return s.store.Begin(o)
	}
	id, _ := phrase.ParseTxn(session)
	t, err := s.cluster.Tooling().BeginAs(o, id)
	if err != nil {
		return nil, err
	}
	return clusterTxn{t}, nil
}
