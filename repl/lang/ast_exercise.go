package lang

// The forms of EXERCISE.
type (
	// ExerciseList is EXERCISE.
	ExerciseList struct{}
	// ExerciseOff is EXERCISE OFF.
	ExerciseOff struct{}
	// Exercise is EXERCISE name.
	Exercise struct {
		Name string `is:"exercise"`
	}
)

// OfferExercise is the Offer for the names of the exercises.
const OfferExercise = "exercise"

// OfferRange is the Offer for the names of the ranges.
const OfferRange = "range"

// BareName is an unquoted argument that is spelled like the name of a range, a node, a transaction
// or a message, where its statement takes a key or another kind of name.
type BareName struct {
	Word    string
	IsTyped bool // its line does not come from a script
}
