package engine

import (
	"bytes"
	"reflect"
	"runtime"
	"slices"
	"testing"
)

// takesMutex calls a method with zero values while c is locked, and reports whether it waits.
func takesMutex(c *Cluster, method reflect.Value) bool {
	var args []reflect.Value
	for i := range method.Type().NumIn() {
		args = append(args, reflect.Zero(method.Type().In(i)))
	}
	call := method.Call
	if method.Type().IsVariadic() {
		call = method.CallSlice
	}
	mu, done := lock(c), make(chan bool, 1)
	defer func() {
		mu.Unlock()
		<-done
	}()
	go func() {
		defer func() { done <- recover() == nil }() // an argument may be a nil function
		call(args)
	}()
	for stacks := make([]byte, 1<<20); len(done) == 0; {
		runtime.Gosched()
		for stack := range bytes.SplitSeq(stacks[:runtime.Stack(stacks, true)], []byte("\n\n")) {
			if bytes.Contains(stack, []byte("takesMutex.func")) && bytes.Contains(stack, []byte("mutex.(*Mutex)")) {
				return true
			}
		}
	}
	return false
}

// A Cluster is safe for concurrent use, so its methods wait for its mutex.
func TestMethodsTakeTheMutex(t *testing.T) {
	// These need no state that changes, or refuse a zero argument before they look at any.
	exempt := []string{
		"Chooser", "Crowd", "Dir", "Explorer", "InitialSplits", "Interrupt", "NewMultiplexer", "Replicas",
		"Backup", "BeginContext", "Recreate", "Split", "Update", "View",
	}
	for i := range reflect.TypeFor[*Cluster]().NumMethod() {
		c, name := newHarness(t, Options{}).Cluster, reflect.TypeFor[*Cluster]().Method(i).Name
		if !slices.Contains(exempt, name) && !takesMutex(c, reflect.ValueOf(c).Method(i)) {
			t.Errorf("%s does not wait", name)
		}
	}
	c := newHarness(t, Options{})
	if !takesMutex(c.Cluster, reflect.ValueOf(c.SubmitRebalance().Steps)) {
		t.Error("Ticket.Steps does not wait")
	}
}
