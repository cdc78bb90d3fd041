package main

import (
	"fmt"
	"html"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// This file adds what tells a visitor about the site: its pictures, the manual, and the way to the program.

// manualFile has no hash in its name, so that links to the manual last.
const manualFile = "manual.html"

// addPictures adds the stills that the page shows while it loads, and the preview for links to the site.
// The preview is a screenshot, because services that show previews do not accept SVG.
func (s site) addPictures(root string) (err error) {
	for _, theme := range []string{"dark", "light"} {
		still, err := run(exec.Command("go", "run", "conclave/tui/internal/splash", theme))
		if err != nil {
			return err
		}
		s["still-"+theme+".svg"] = []byte(still)
	}
	s["preview.png"], err = os.ReadFile(filepath.Join(root, "docs", "charts", "website.png"))
	return err
}

// addManual adds the pages of docs/. addPage must have installed the npm packages in temp.
func (s site) addManual(root, temp string) error {
	manual, err := run(exec.Command("node", filepath.Join(temp, "manual.js"), filepath.Join(root, "docs")))
	s[manualFile] = []byte(manual)
	return err
}

// addresses holds the URLs that only the publisher of a site knows. Each may be "".
type addresses struct {
	site    string // some services show a preview only if its address is absolute
	program string // without it, the page does not offer the program
}

func (a addresses) check() error {
	for _, address := range []string{a.site, a.program} {
		parsed, err := url.Parse(address)
		hasHost := err == nil && parsed.Host != ""
		isWebAddress := hasHost && (parsed.Scheme == "https" || parsed.Scheme == "http")
		if address != "" && !isWebAddress {
			return fmt.Errorf("--url and --program take a URL that starts with https://, not %q", address)
		}
	}
	return nil
}

// programLines matches the lines of index.html that link to the program.
var programLines = regexp.MustCompile(`.*\{\{program\}\}.*\n`)

// insertInto returns index.html with the addresses.
func (a addresses) insertInto(page []byte) []byte {
	if a.program == "" {
		page = programLines.ReplaceAll(page, nil)
	}
	folder := ""
	if a.site != "" {
		folder = strings.TrimSuffix(a.site, "/") + "/"
	}
	return []byte(strings.NewReplacer(
		`content="preview.`, `content="`+html.EscapeString(folder)+"preview.",
		"{{program}}", html.EscapeString(a.program),
	).Replace(string(page)))
}
