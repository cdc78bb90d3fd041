package extension

import "conclave/engine"

// SourceField is embedded in result.Anomaly, which it gives the engine's anomaly without an exported name.
type SourceField struct{ anomaly engine.Anomaly }

func (f *SourceField) source() *engine.Anomaly { return &f.anomaly }

// SourceOf returns the engine's form of a result.Anomaly, to read or to set.
func SourceOf(a interface{ source() *engine.Anomaly }) *engine.Anomaly { return a.source() }
