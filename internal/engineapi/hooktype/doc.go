// Package hooktype defines the arguments and results of the operations in package enginehook, and some
// of package sessionhook. The engine's own packages use these types, and cannot import enginehook, which
// imports the engine.
package hooktype
