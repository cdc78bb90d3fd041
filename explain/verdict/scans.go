package verdict

import "conclave/util/text/phrase"

// TruncatedSearch means that a check has found an anomaly, and has then stopped at its budget for the
// dependencies of scans.
type TruncatedSearch struct{ gap }

// Message implements Limit.
func (TruncatedSearch) Message() string {
	return "there may be other anomalies, because only a part of the scans' dependencies was searched"
}

// UntestedVersions means that a check has spent its budget for testing the conditions of SQL reads on other
// versions of their rows.
type UntestedVersions struct{ gap }

// Message implements Limit.
func (UntestedVersions) Message() string {
	return "some SQL reads were not checked against all versions of their rows, because those rows changed too often"
}

// UnknownDependency means that the history has a cycle if a locking statement depends on a write, and that
// the check could not evaluate whether it does.
type UnknownDependency struct {
	gap
	Statement string
}

// Message implements Limit.
func (l UnknownDependency) Message() string {
	return "a possible anomaly was not checked, because it is unknown whether a concurrent write changes the result of " +
		phrase.Clip(l.Statement)
}
