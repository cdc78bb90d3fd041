package exec_test

import (
	"fmt"
	"runtime"
	"testing"
	"weak"

	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/exec"
	"conclave/sql/parse"
)

// The cache refers to the statement of each plan that it keeps, so the statements that survive a
// garbage collection are those with a cached plan.
func TestPreparedPlansAreBounded(t *testing.T) {
	const limit = 256
	cache := exec.NewPlanCache()
	var statements []weak.Pointer[parse.Statement]
	for i := range limit + 1 {
		st, err := parse.Postgres(fmt.Sprint("SELECT ", i))
		if err != nil {
			t.Fatal(err)
		}
		job := exec.Job{
			Statement: st, Call: &exec.Call{Prepared: &exec.Prepared{Statement: st}}, Plans: cache,
			Catalog: new(catalog.Catalog), Txn: new(catalog.Txn), Env: new(builtin.Env),
		}
		if err := exec.Describe(job, nil); err != nil {
			t.Fatal(err)
		}
		statements = append(statements, weak.Make(st))
	}
	runtime.GC()
	cached := 0
	for _, st := range statements {
		if st.Value() != nil {
			cached++
		}
	}
	runtime.KeepAlive(cache)
	if cached == 0 || cached > limit {
		t.Errorf("after %d statements the cache has %d plans", len(statements), cached)
	}
}
