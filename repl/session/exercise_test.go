package session_test

import (
	"conclave/repl/grade"
	"conclave/repl/session"
)

func init() { session.BuiltInExercises = grade.BuiltIn{} }
