// Package view defines the plain data that package engine returns: the results and errors of
// operations, and views of a cluster's state. Package engine has an alias for each type.
//
// Every value is a snapshot that shares no mutable state with the cluster. Times are virtual
// nanoseconds since the cluster started. A field named Txn, Holders or Intent holds transaction
// numbers: 4 for T4. The values of the string fields are named in states.go and kinds.go.
//
// The few functions only read such data, as [RangeOf] does to find the range of a key.
package view
