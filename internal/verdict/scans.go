package verdict

// TruncatedSearch means that a check has found an anomaly, and has then stopped at its budget for the
// dependencies of scans.
type TruncatedSearch struct{ notChecked }

// Message implements Limit.
func (TruncatedSearch) Message() string {
	return "there may be other anomalies, because only a part of the scans' dependencies was searched"
}
