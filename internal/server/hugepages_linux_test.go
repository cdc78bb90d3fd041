package server

import "testing"

func TestDisablesHugePages(t *testing.T) {
	for godebug, want := range map[string]bool{
		"": false, "disablethp=1": true, "gctrace=1,disablethp=1": true, "disablethp=1,disablethp=0": false,
	} {
		if disablesHugePages(godebug) != want {
			t.Errorf("GODEBUG=%s: want %t", godebug, want)
		}
	}
}
