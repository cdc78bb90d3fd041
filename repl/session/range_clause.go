package session

import (
	"cmp"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
	"conclave/util/text/phrase"
)

// resolveRange returns st with a key of the range that its clause RANGE names, because the engine
// selects a range by a key. It returns other statements unchanged.
func resolveRange(cluster *engine.Cluster, st lang.Stmt) (_ lang.Stmt, err *Error) {
	switch st := st.(type) {
	case lang.Replicas:
		st.Key, err = keyInRange(cluster, st.Range, st.Key)
		return st, err
	case lang.Raft:
		st.Key, err = keyInRange(cluster, st.Range, st.Key)
		return st, err
	case lang.Lead:
		if st.Key == "" && st.Range == "" {
			st.Range, err = onlyRange(cluster, "LEAD %s ON "+st.Node.Name(cluster.Tooling().Names()))
		}
		if err != nil {
			return st, err
		}
		st.Key, err = keyInRange(cluster, st.Range, st.Key)
		return st, err
	case lang.Move:
		st.Key, err = keyInRange(cluster, st.Range, st.Key)
		return st, err
	case lang.KillLeader:
		if st.Key == "" && st.Range == "" {
			st.Range, err = onlyRange(cluster, "KILL LEADER %s")
			st.HasRange = true
		}
		if err != nil {
			return st, err
		}
		st.Key, err = keyInRange(cluster, st.Range, st.Key)
		return st, err
	}
	return st, nil
}

// onlyRange returns the name of the cluster's range, if it has only one. form is the statement that has named none,
// with %s in the place of its key.
func onlyRange(cluster *engine.Cluster, form string) (string, *Error) {
	ranges := cluster.RangeViews()
	if len(ranges) > 1 {
		return "", errs.New(errcode.Limit, "the cluster has %d ranges, so name one, or one of its keys.", len(ranges)).
			Advise("For example: "+form+".", "RANGE "+ranges[0].Range)
	}
	return ranges[0].Range, nil
}

// keyInRange returns the smallest key of the named range, or key if name is "".
func keyInRange(cluster *engine.Cluster, name, key string) (string, *Error) {
	const smallestKey = "\x00"
	if name == "" {
		return key, nil
	}
	r, exists := findRange(cluster, name)
	if !exists {
		return "", errs.New(errcode.Limit, "there is no range %s.", phrase.Clip(name)).Advise("RANGES lists them.")
	}
	return cmp.Or(r.From, smallestKey), nil
}

func findRange(cluster *engine.Cluster, name string) (engine.RangeView, bool) {
	for _, r := range cluster.RangeViews() {
		if strings.EqualFold(r.Range, name) {
			return r, true
		}
	}
	return engine.RangeView{}, false
}
