package quiz

// ShowChoices is called with the choices of the question that waits for an answer, and with nil when
// none does. The web page replaces it, to offer the choices on a touch screen.
var ShowChoices = func(choices []string) {}
