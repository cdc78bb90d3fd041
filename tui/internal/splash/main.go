// Splash prints a still image of the dashboard as SVG, in the given theme: the first screen of the
// money transfer that plays on the web site's first page. The site shows it while the program
// loads. internal/web/build runs this command, since it cannot import package screen, which is
// internal to tui.
//
//	go run ./tui/internal/splash light
package main

import (
	"fmt"
	"log"
	"os"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/picture"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/style"
)

const columns, rows = 80, 24

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: splash THEME")
	}
	// The session is configured as in the dashboard.
	sess, err := session.New(session.Config{Screen: true})
	if err != nil {
		log.Fatal(err)
	}
	// The text is a constant, and has no syntax error.
	stmts, _ := lang.ParseLine(webpage.WelcomeTransfer, 1)
	driver := drive.New(sess, nil)
	// The driver stops at the commit's first event.
	driver.Player().Enter(drive.Line{Text: webpage.WelcomeTransfer, Stmts: stmts})
	styles := style.New(os.Args[1], style.True)
	// A node's keys and log get at most half the screen.
	scene := driver.Scene(drive.Room{Rows: rows / 2})
	canvas := screen.Paint(scene, &screen.UI{}, columns, rows, styles)
	fmt.Print(picture.SVG(canvas, styles, "A transfer begins its commit"))
}
