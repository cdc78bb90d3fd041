package engine_test

import (
	"conclave/engine"
	"conclave/engine/enginetest"
)

// The white-box tests cannot import enginetest, because that imports package engine.
func init() { engine.CheckEnd = enginetest.CheckEnd }
