// Package tooling defines the arguments and results of the methods of engine.Tooling, and some of
// session.Tooling. It is no part of the supported API. The engine's internal packages use these
// types too, and so this package imports nothing of the engine.
package tooling
