// Package grade grades .kv submissions against a rubric, and holds the built-in exercises.
//
// A rubric is a script with marker comments:
//
//	PUT alice on; PUT bob on                  the set-up
//	# submission                              the submission runs here
//	# task (3 points): both are off call      a task: all of its expectations must hold
//	SCAN => alice=off bob=off
//
// A task names a transaction with a variable (variables.go). It checks what happened, and in which
// order, with patterns (patterns.go) over a log of events (events.go, causes.go). A line that nothing can match is
// refused (vocabulary.go, possible.go, rows.go). Each line judges all that the
// student has caused up to that line (consequences.go), under the rubric's declarations alone
// (invariants.go). A student can solve the exercise at the prompt (practice.go), and hand in what SAVE
// writes (saved.go, changed.go). The author of a rubric tests it against right and wrong answers (verify.go).
//
// Package class divides the files among the students, and find.go selects each student's scripts.
// A browser only lets a student practise, so its build omits the files that grade a class.
//
// # Isolation
//
// A submission is untrusted. Three layers confine it:
//
//	statements  the sandbox refuses those that would discard the cluster or its history
//	files       a readPolicy decides what it may read, and it can write nothing (files.go)
//	resources   it runs in a worker process, which is killed at a limit (pool.go, worker.go)
//
// A goroutine can be neither killed nor held to a memory limit, so the workers are processes: the
// program itself, started with workerVariable set. A worker grades one submission after another,
// and is replaced only when it has died. Requests and results are gob values on its standard input
// and output. The parent reads the students' files, so a worker gets only those of its submission.
package grade
