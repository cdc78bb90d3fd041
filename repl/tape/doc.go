// Package tape parses the tape files of vhs (github.com/charmbracelet/vhs), which script a terminal
// recording, so that a test can replay a tape without vhs.
//
//	Type "PUT bob 10"                 type the text
//	Enter                             press a key; also Escape, Space, Tab, Up, Ctrl+C, ...
//	Wait+Screen@10s /committed @2/    wait until the screen matches, or fail
//	Sleep 1s                          pause for the viewer
//	Hide, Show                        stop and resume recording
//	Set Width 1200                    configure the recording
//	Env NAME "value"                  set a variable in the shell's environment
//
// It accepts only the subset of the language that our tapes use, so vhs accepts every tape that
// this package does. .ci/run checks demo.tape with vhs if vhs is installed.
package tape
