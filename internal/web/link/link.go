// Package link implements `conclave link`, which puts a script into a link to the web site.
//
// Everything is in the fragment, which a browser does not send to the host:
//
//	#run=dash+talk.kv&format=8&file=talk.kv:eJwLCA1RSFQw5AIACNQB1g
//
// run is the command line, with + between its percent-encoded arguments. format names the rules
// under which the files are run and imported; see package saveformat. Each file is a
// percent-encoded name, a colon, and the contents: compressed with zlib, whose checksum reveals a
// damaged link, and encoded as base64url without padding. ../page/link.js reads this format.
package link

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"conclave/repl"
	"conclave/repl/command"
	"conclave/repl/grade"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/session"
	"conclave/util/osfile/paths"
	"conclave/util/text/lazy"
	"conclave/util/text/textfile"
)

// maxBytes limits the total size of a link's files. The page has the same limit.
const maxBytes = 1_000_000

var (
	rubricMarker = lazy.Regexp(`(?im)^[\s\pZ]*#[\s\pZ]*submission[\s\pZ]*(#.*)?$`)
	// The page refuses these, so that a link cannot control the terminal. U+FFFD also matches
	// bytes that are not UTF-8.
	notText = lazy.Regexp(`[\x00-\x08\x0b-\x1f\x7f-\x9f\x{fffd}]`)
)

// Command returns the command `conclave link`.
func Command() *command.Command {
	var base string
	return &command.Command{
		Name:    "link",
		Summary: "print a link that opens a script or a rubric in a browser",
		Usage:   []string{"link FILE [PATH ...] --base URL"},
		Help: `Prints a link to your copy of conclave's web site. The link contains the files,
so nothing has to be uploaded. A script opens on the dashboard, and a rubric as
an exercise. After the first file, list those that it reads, as with SOURCE,
IMPORT or EXPLORE. Together they may have 1 MB.`,
		Flags: func(_ *repl.Options, f *flag.FlagSet) {
			f.StringVar(&base, "base", "", "the `URL` of the site")
		},
		Run: func(o *repl.Options, args []string) int {
			site, err := url.Parse(base)
			switch {
			case len(args) == 0:
				return command.Usage(o, "link", "link takes a script or a rubric")
			case err != nil || site.Host == "" || site.Scheme != "http" && site.Scheme != "https":
				return command.Usage(o, "link", "--base takes the URL of the site, starting with https://")
			}
			site.Fragment = ""
			return run(o, site.String(), args)
		},
	}
}

// file is a file in a link. Its name is relative to the folder of the first one.
type file struct {
	name string
	text []byte // in UTF-8, without a byte order mark
	// hasMark means that the file on disk has a byte order mark.
	hasMark bool
}

// contents returns the bytes of the file in the link. A byte order mark overrides the ENCODING of an IMPORT, so the
// converted file needs one too.
func (f file) contents() []byte {
	if f.hasMark {
		return append([]byte("\ufeff"), f.text...)
	}
	return f.text
}

func run(o *repl.Options, site string, paths []string) int {
	files, err := readFiles(paths)
	if err != nil {
		return fail(o, err)
	}
	// With "./", a name is not taken for a flag or for a built-in exercise.
	name := files[0].name
	if strings.HasPrefix(name, "-") || filepath.Ext(name) == "" {
		name = "./" + name
	}
	line := "dash+" + escape(name)
	if rubricMarker().Match(files[0].text) {
		line = "exercise+" + escape(name) + "+--start"
		if err := checkRubric(o, paths[0], files); err != nil {
			return fail(o, err)
		}
	} else {
		stmts, errs := lang.ParseFile(paths[0], files[0].text)
		for _, e := range errs {
			fmt.Fprintln(o.Stderr, e.Error())
		}
		if len(errs) > 0 {
			return 2
		}
		if err := checkInputs(files, stmts, o.Lessons); err != nil {
			return fail(o, err)
		}
	}
	link := fmt.Sprintf("%s#run=%s&format=%d", site, line, saveformat.Latest)
	for _, f := range files {
		link += "&file=" + escape(f.name) + ":" + pack(f.contents())
	}
	return o.Print(link + "\n")
}

func readFiles(names []string) (files []file, err error) {
	first, _ := filepath.Abs(names[0])
	size := 0
	for _, path := range names {
		src, err := session.ReadScript(path)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, paths.Cause(err))
		}
		text := bytes.ReplaceAll(textfile.Decode(src), []byte("\r\n"), []byte("\n"))
		absolute, _ := filepath.Abs(path)
		name, _ := filepath.Rel(filepath.Dir(first), absolute)
		f := file{name: filepath.ToSlash(name), text: text, hasMark: hasByteOrderMark(src)}
		size += len(f.contents())
		switch {
		case size > maxBytes:
			return nil, fmt.Errorf("%s: a link can contain at most 1 MB", path)
		case !filepath.IsLocal(name):
			return nil, fmt.Errorf("%s: move it into the folder of %s", path, names[0])
		}
		if bad := textfile.Check(text); bad != nil {
			return nil, fmt.Errorf("%s:%d: %s", path, bad.Line, bad.Message())
		}
		if at := notText().FindIndex(text); at != nil {
			return nil, fmt.Errorf("%s:%d: a link can contain only UTF-8 text without control characters",
				path, 1+bytes.Count(text[:at[0]], []byte("\n")))
		}
		files = append(files, f)
	}
	return files, nil
}

func hasByteOrderMark(src []byte) bool {
	startsWith := func(mark string) bool { return bytes.HasPrefix(src, []byte(mark)) }
	return slices.ContainsFunc([]string{"\ufeff", "\xff\xfe", "\xfe\xff"}, startsWith)
}

// checkRubric returns an error unless the first of files, which was read from path, opens as an exercise.
func checkRubric(o *repl.Options, path string, files []file) error {
	rubric, err := grade.ParseRubric(path, files[0].text)
	if err != nil {
		return err
	}
	if err := checkInputs(files, rubric.Statements(), o.Lessons); err != nil {
		return err
	}
	if err := rubric.CheckSavable(); err != nil {
		return err
	}
	config := o.Config()
	config.WriteFile = func(string, []byte) error { return errors.New("no file is written during grading") }
	_, err = rubric.Open(config)
	return err
}

// fail prints each line of an error, and returns the exit code.
func fail(o *repl.Options, err error) int {
	for line := range strings.SplitSeq(err.Error(), "\n") {
		fmt.Fprintln(o.Stderr, "conclave: "+lang.Escape(line))
	}
	return 2
}

func escape(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

func pack(text []byte) string {
	var packed bytes.Buffer // writing to memory cannot fail
	w, _ := zlib.NewWriterLevel(&packed, zlib.BestCompression)
	_, _ = w.Write(text)
	_ = w.Close()
	return base64.RawURLEncoding.EncodeToString(packed.Bytes())
}
