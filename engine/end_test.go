package engine_test

import (
	"conclave/engine"
	"conclave/internal/engineapi/clustertest"
)

// The white-box tests cannot import clustertest, because that imports package engine.
func init() { engine.CheckEnd = clustertest.CheckEnd }
