package exec

import (
	"fmt"
	"testing"

	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/parse"
)

func TestPreparedPlansAreBounded(t *testing.T) {
	cache := NewPlanCache()
	for i := range maxPreparedPlans + 1 {
		st, err := parse.Postgres(fmt.Sprint("SELECT ", i))
		if err != nil {
			t.Fatal(err)
		}
		job := Job{
			Statement: st, Call: &Call{Prepared: &Prepared{Statement: st}}, Plans: cache,
			Catalog: new(catalog.Catalog), Txn: new(catalog.Txn), Env: new(builtin.Env),
		}
		if err := Describe(job, nil); err != nil {
			t.Fatal(err)
		}
		if n := len(cache.plans().prepared); n == 0 || n > maxPreparedPlans {
			t.Fatalf("after %d statements the cache has %d plans", i+1, n)
		}
	}
}
