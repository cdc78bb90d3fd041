package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// isDocumentedAsUnsupported reports whether the manual lets a store refuse a portable statement.
func isDocumentedAsUnsupported(st lang.Stmt, testdb testDB) bool {
	switch st.(type) {
	case lang.Enlist, lang.Unacknowledged: // they need --participant; enlist_test.go has one
		return true
	case lang.Lock, lang.LockTable:
		return testdb.scheme == "etcd://"
	}
	return false
}

// withoutSimulation removes the options of examples that need the simulated nodes or clock.
var withoutSimulation = strings.NewReplacer(" ON n2", "", " TIMEOUT 30s", "")

// A row's sample is its example in HELP. The other statements of the example need not be portable.
func TestPortableStatementsAreSupported(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("accounts.csv", []byte("name,coins\nbob,10\n"), 0o600))
	for _, row := range lang.Rows() {
		if !row.Does.Has(lang.Portable) {
			continue
		}
		t.Run(row.Word, func(t *testing.T) {
			forEachStore(t, func(t *testing.T, testdb testDB) {
				client := connect(t, testdb.url())
				for _, st := range parse(withoutSimulation.Replace(row.Example)) {
					for _, r := range client.Execute(st, session.Place{}) {
						isRefused := lang.RowOf(r.Stmt) == row && errorCode(r) == "UNSUPPORTED"
						if isRefused && !isDocumentedAsUnsupported(r.Stmt, testdb) {
							t.Errorf("%s: %s\n%s", r.Statement, r.Error.Message, howToPort)
						}
					}
				}
			})
		})
	}
}

const howToPort = "Implement it in repl/stores/remote, or remove Portable from its row."

func errorCode(r session.Result) string {
	if r.Error == nil {
		return ""
	}
	return r.Error.Code
}

// portableWrites returns the portable operations that write in the examples of their own rows.
func portableWrites() (writes []lang.Stmt) {
	for _, row := range lang.Rows() {
		_, isOp := session.OpOf(row.Stmt)
		if !isOp || !row.Does.Has(lang.Portable) || !row.Does.Has(lang.Alters) {
			continue
		}
		for _, st := range parse(row.Example) {
			if lang.RowOf(st.Node) == row {
				writes = append(writes, st.Node)
			}
		}
	}
	return writes
}

// outcomeOf runs a write on a key whose value is old, and describes its result and the new value.
func (client testClient) outcomeOf(write lang.Stmt, old string) string {
	op, _ := session.OpOf(write)
	key := lang.Quote(op.Key)
	client.try("DELETE %s", key)
	if old != "NIL" {
		client.try("PUT %s %q", key, old)
	}
	r := client.try("%s", lang.Canonical(write))
	return fmt.Sprintf("error %q, result %v, value %v", errorCode(r), r.Value, client.try("GET %s", key).Value)
}

func TestPortableWritesMatchTheEngine(t *testing.T) {
	oldValues := []string{"NIL", "", "10", "ten", "9223372036854775807", "-9223372036854775808",
		strings.Repeat("v", lang.MaxValue)}
	forEachStore(t, func(t *testing.T, testdb testDB) {
		sess, err := session.New(session.Config{})
		must(t, err)
		builtIn := testClient{sess, t}
		store := connect(t, testdb.url())
		for _, write := range portableWrites() {
			for _, old := range oldValues {
				if got, want := store.outcomeOf(write, old), builtIn.outcomeOf(write, old); got != want {
					t.Errorf("%s on %.20q: %.80s; the engine has %.80s\n%s", lang.Canonical(write), old, got, want, howToPort)
				}
			}
		}
	})
}
