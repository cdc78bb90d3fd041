// Package conformance has only tests. They run a sample of every statement that writes a key through
// each feature that must know of it, and crash a node at every crash point. A failure names the
// feature and the file to change.
package conformance
