package keyguard

import (
	"testing"

	"conclave/engine"
	"conclave/sql/parse"
	"conclave/sql/schema"
)

// Another transaction changes qty between the GET and the CPUT that must protect the CHECK.
func TestRowCheckReadsAgainAfterAFailedCondition(t *testing.T) {
	st, err := parse.Postgres("CREATE TABLE stock (id int PRIMARY KEY, qty int, held int, CHECK (held <= qty)) LAYOUT COLUMNS")
	if err != nil {
		t.Fatal(err)
	}
	table, err := schema.New(st, false)
	if err != nil {
		t.Fatal(err)
	}
	table.Seal("")
	check := RowCheck{keys: []columnKey{newColumnKey(table, "stock/1/held")}}
	guard := Guard{Cluster: new(engine.Cluster)}
	var last engine.Result
	for i, step := range []struct {
		kind   engine.OpKind
		old    string
		result engine.Result
	}{
		{engine.OpGet, "", engine.Result{Value: "5", Found: true}},
		{engine.OpCPut, "5", engine.Result{Err: engine.ErrConditionFailed}},
		{engine.OpGet, "", engine.Result{Value: "2", Found: true}},
		{engine.OpCPut, "2", engine.Result{}},
	} {
		op, err := check.Next(guard, &last)
		if err != nil || op == nil || op.Kind != step.kind || op.Key != "stock/1/qty" {
			t.Fatalf("step %d: got %+v and %v", i, op, err)
		}
		if op.Kind == engine.OpCPut && (*op.Old != step.old || *op.New != step.old) {
			t.Errorf("step %d replaces %s with %s, want %s for both", i, *op.Old, *op.New, step.old)
		}
		last = step.result
	}
	if op, err := check.Next(guard, &last); op != nil || err != nil {
		t.Errorf("at the end: got %+v and %v", op, err)
	}
}
