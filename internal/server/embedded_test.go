package server

import (
	"strings"
	"testing"

	"conclave/internal/server/peer"
	"conclave/repl"
)

func TestEqualPasswordsAreRefused(t *testing.T) {
	o := repl.Process(nil)
	o.LookupEnv = func(string) (string, bool) { return "sesame", true }
	if _, err := securityConfig(o, Options{}); err == nil || !strings.Contains(err.Error(), "change one") {
		t.Errorf("got %v", err)
	}
}

func TestDataFolderIsServedToItsOwner(t *testing.T) {
	for folder, want := range map[string]bool{"": false, "db": peer.IsSupported()} {
		o := repl.Process(nil)
		o.LookupEnv = func(string) (string, bool) { return "", false }
		o.Data = folder
		if config, err := securityConfig(o, Options{}); err != nil || config.IsOwnerOnly != want {
			t.Errorf("--data %q: %+v, %v", folder, config, err)
		}
	}
}
