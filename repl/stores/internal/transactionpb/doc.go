// Package transactionpb is the code generated from participant/transaction.proto. go generate needs
// protoc, protoc-gen-go and protoc-gen-go-grpc, and also rewrites the Python code.
package transactionpb

//go:generate protoc -I ../../participant --go_out=paths=source_relative:. --go-grpc_out=paths=source_relative:. transaction.proto
//go:generate protoc -I ../../participant --python_out=../../participant --pyi_out=../../participant transaction.proto
