package extension

// StepSaga is STEP SAGA name.
type StepSaga struct {
	Name string `is:"saga"`
}
