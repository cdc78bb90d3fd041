package hooktype

// Key is the argument of each function Internal, such as engine.Internal. Another module cannot import
// this package, and the unexported field keeps it from writing a literal of an identical type.
// Type inference can still supply a Key, but such a call is outside the promise of compatibility.
type Key struct{ _ struct{} }
