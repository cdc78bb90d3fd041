package session

import "conclave/engine/tooling"

// Tooling has the operations on sessions that only conclave's own packages need. It is no part of
// the supported API: its methods may change in any release. Each is in the file of its subject.
type Tooling struct{ sessions *Sessions }

// Tooling returns the operations that are outside the supported API.
func (s *Sessions) Tooling() Tooling { return Tooling{s} }

// WithTuning returns a configuration whose clusters all get t.
func (config Config) WithTuning(t tooling.Tuning) Config {
	config.tuning = t
	return config
}
