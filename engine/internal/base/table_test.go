package base

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// The table behaves like a map. The IDs are both random and consecutive, so that they collide and
// probe sequences wrap around.
func TestTableMatchesMap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var table Table[int]
		model := map[TxnID]*int{}
		ids := rapid.OneOf(rapid.Uint64Range(0, 60), rapid.Uint64())
		t.Repeat(map[string]func(*rapid.T){
			"put": func(t *rapid.T) {
				id := TxnID(ids.Draw(t, "id"))
				model[id] = new(int)
				table.Put(id, model[id])
			},
			"put many": func(t *rapid.T) {
				for id := range TxnID(200) {
					model[id] = new(int)
					table.Put(id, model[id])
				}
			},
			"delete": func(t *rapid.T) {
				id := TxnID(ids.Draw(t, "id"))
				delete(model, id)
				table.Delete(id)
			},
			"delete nearly all": func(t *rapid.T) {
				for id := range TxnID(197) {
					delete(model, id)
					table.Delete(id)
				}
			},
			"": func(t *rapid.T) { // rapid runs this after every action
				if table.Len() != len(model) {
					t.Fatalf("Len() = %d, want %d", table.Len(), len(model))
				}
				var want []TxnID
				for id, v := range model {
					if want = append(want, id); table.Get(id) != v {
						t.Fatalf("%v is lost", id)
					}
				}
				slices.Sort(want)
				for i, v := range Values(&table) {
					if model[want[i]] != v {
						t.Fatalf("Values[%d] is not the value of %v", i, want[i])
					}
				}
				if id := TxnID(ids.Draw(t, "another")); model[id] == nil && table.Get(id) != nil {
					t.Fatalf("Get(%v) found a deleted value", id)
				}
			},
		})
	})
}

func TestTableShrinksWithoutLoss(t *testing.T) {
	var table Table[TxnID]
	for id := range TxnID(2 * shrinkAbove) {
		table.Put(id, &id)
	}
	for id := range TxnID(2 * shrinkAbove) {
		if got := table.Get(id); got == nil || *got != id {
			t.Fatalf("%v is lost", id)
		}
		table.Delete(id)
	}
	if table.Len() != 0 || len(table.slots) > shrinkAbove {
		t.Errorf("%d values are left in %d slots", table.Len(), len(table.slots))
	}
}
