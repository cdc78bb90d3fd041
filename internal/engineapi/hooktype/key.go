package hooktype

// Key is the argument of each function Internal, such as engine.Internal. Another module cannot import
// this package, and the unexported field keeps it from writing a literal of an identical type.
type Key struct{ _ struct{} }
