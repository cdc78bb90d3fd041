package tty

// UsesColour decides whether to write colours, given the value of --color. A non-empty NO_COLOR
// (no-color.org) turns them off, but "always" and "never" override the environment.
func UsesColour(when string, isTerminal bool, lookupEnv func(string) (string, bool)) bool {
	if when == "always" || when == "never" {
		return when == "always"
	}
	term, _ := lookupEnv("TERM")
	noColour, _ := lookupEnv("NO_COLOR")
	return isTerminal && noColour == "" && term != "dumb" && term != ""
}
