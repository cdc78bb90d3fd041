// Package enginehook gives conclave's own packages the operations of the engine that are not part
// of its public API:
//
//	err := enginehook.Engine.Establish(cluster)
//
// To add one, give type hooks in package engine an exported method.
package enginehook

import (
	"conclave/engine"
	"conclave/internal/engineapi/hooktype"
)

// Engine has the operations as its methods. `go doc -u ./engine hooks` lists them.
var Engine = engine.Internal(hooktype.Key{})

// SiteItem is a key of a cluster of sites.
type SiteItem = hooktype.SiteItem

// Search is the result of a check of a history.
type Search = hooktype.Search[engine.Anomaly]

// Tuning holds the options of a cluster that users cannot set.
type Tuning = hooktype.Tuning

// Reductions is what the model checker guarantees about the rest of a run.
type Reductions = engine.Reductions
