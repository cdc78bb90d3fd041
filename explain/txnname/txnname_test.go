package txnname

import "testing"

func TestNamesOfT4(t *testing.T) {
	tests := []struct {
		name                  Name
		short, full, argument string
	}{
		{Name{}, "T4", "T4", "T4"},
		{Name{Session: "alice"}, "T4", "T4 of alice", "T4"},
		{Name{Session: "alice", HasNamesake: true}, "T4 of alice", "T4 of alice", "T4"},
		{Name{Session: "T2"}, "T2", "T2", "T2"},
		{Name{Session: "T2", IsEarlier: true}, "txn T4", "T4 of session T2", "T4"},
		{Name{Session: "T4", IsEarlier: true, HasNamesake: true}, "txn T4", "txn T4", "T4"},
	}
	for _, test := range tests {
		n := Namer(func(uint64) Name { return test.name })
		got := [3]string{n.Short(4), n.Full(4), n.Argument(4)}
		if want := [3]string{test.short, test.full, test.argument}; got != want {
			t.Errorf("%+v: got %q, want %q", test.name, got, want)
		}
	}
}
