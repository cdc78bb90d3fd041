// Package extension holds the syntax tree nodes of statements that are not part of the public API of
// package lang.
package extension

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

// OfferExercise is the lang.Offer for the names of the exercises.
const OfferExercise = "exercise"
