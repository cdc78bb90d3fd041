module conclave/engine/internal/raft/etcd

go 1.27.0

require (
	conclave v0.0.0
	go.etcd.io/raft/v3 v3.7.0
)

require (
	github.com/tidwall/btree/v2 v2.0.0 // indirect
	golang.org/x/sys v0.51.0 // indirect
	google.golang.org/protobuf v1.36.12 // indirect
)

replace conclave => ../../../..
