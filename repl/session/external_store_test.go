package session

import (
	"slices"
	"testing"
)

// fakeServer makes sessions on a fakeStore follow the rules for an external store.
type fakeServer struct{ Server }

func (fakeServer) Name() string { return "the server" }
func (fakeServer) Use(string)   {}

func TestShowTransactionIsolationOnServer(t *testing.T) {
	s := newOnFake(newFake(), Config{})
	s.external = &externalStore{Server: fakeServer{}}
	s.external.waits = externalWaits{sessions: s, expected: map[*wait]bool{}}
	exec(t, s, "BEGIN SERIALIZABLE")
	r := exec(t, s, "SHOW transaction_isolation")[0]
	if r.Error != nil {
		t.Fatal(r.Error)
	}
	if got := r.Rows.Values(0); !slices.Equal(got, []string{"serializable"}) {
		t.Errorf("got %q, want serializable", got)
	}
}
