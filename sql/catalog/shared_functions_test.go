package catalog

import "testing"

func TestSharedFunctionsExpire(t *testing.T) {
	c := new(Catalog)
	commit := func() {
		writer := new(Txn)
		AddRowFunction(writer, "t", UnknownFunction{}, false)
		c.pending = append(c.pending, writer)
		c.End(writer, Committed)
	}
	for range 3 * sharingCommits {
		BeginRewrite(c)
		commit()
	}
	if n := len(c.functions); n < sharingCommits || n > sharingCommits+1 {
		t.Errorf("during a series of rewrites, the catalog has %d functions, want those of %d commits", n, sharingCommits)
	}
	for range sharingCommits {
		commit()
	}
	if n := len(c.functions); n != 0 {
		t.Errorf("without a recent rewrite, the catalog has %d functions", n)
	}
}
