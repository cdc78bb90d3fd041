package exec

// Poller is called now and then during a long statement, which an error ends. A server also lets
// its other connections run during the call.
type Poller interface{ Poll() error }

// opsPerPoll is the number of key operations between two polls.
const opsPerPoll = 128

// minPolledPage is the smallest page of a scan that is worth a poll of its own, which reads the
// clock. A walk of strings has dozens of shorter pages.
const minPolledPage = 32

// pollBeforeOp polls before the next queued operation, if that is due: every opsPerPoll operations,
// and before each further batch or page of a scan, unless it is short. It reports whether the statement has
// failed.
func (r *Executor) pollBeforeOp() (hasFailed bool) {
	done := int(r.Became.n)
	op := &r.ops[r.next]
	isDue := done > 0 && (done%opsPerPoll == 0 || op.Limit >= minPolledPage || op.Keys != nil)
	if !isDue || r.err != nil {
		return false
	}
	err := r.Poller.Poll()
	if err != nil {
		r.abort(err)
	}
	return err != nil
}

// One row can take as long as thousands of others, because of a long value or a long list, and a sort
// reads no rows. Besides its rows (see tick), a statement therefore counts work: the bytes of the long
// values that it uses, and its comparisons.
const (
	workPerPoll       = 1 << 20
	workPerComparison = 16
	// maxShortValue is the length of the longest value that counts only as a part of its row.
	maxShortValue = 256
)

// spend counts work, and polls if that is due. It reports whether the run may continue. A rerun does
// not poll here, because its polls count rows.
func (r *Executor) spend(work int) bool {
	r.work += work
	if r.work >= workPerPoll && !r.halted {
		r.work = 0
		if r.Poller != nil && r.rerun == nil {
			r.failWith(r.Poller.Poll())
		}
	}
	return !r.halted
}
