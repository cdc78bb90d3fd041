package screen

// overlayState is the part of an Overlay that package panel does not export.
type overlayState struct{}
