package lab

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"conclave/internal/lab/check"
	"conclave/internal/lab/starter"
	"conclave/repl/grade/gradebook"
	"conclave/util/osfile/userfile"
	"conclave/util/text/bytesize"
	"conclave/util/text/flagvalue"
	"conclave/util/text/phrase"
)

// defaultTimeout is well within Gradescope's default of ten minutes.
const defaultTimeout = 4 * time.Minute

// options has the flags. A flag that is not given has its zero value.
type options struct {
	language   string
	stageSet   uint // has bit n for stage n
	timeout    time.Duration
	memory     int64
	svg, junit string
	isJSON     bool
	class      string
	book       gradebook.Options
}

func (opts *options) declare(f *flag.FlagSet) {
	*opts = options{}
	languages := phrase.Or(starter.Languages())
	f.Func("start", "write a starter in `LANGUAGE`: "+languages, func(v string) error {
		opts.language = v
		if !slices.Contains(starter.Languages(), v) {
			return errors.New("takes " + languages)
		}
		return nil
	})
	f.Func("stage", "run only the stages `N`, such as 3, 1-3 or 1-3,8", opts.setStages)
	f.Func("timeout", "`TIME` limit of all stages of a program (default 4m)", flagvalue.Duration(&opts.timeout))
	f.Func("memory", "`SIZE` limit of a program on Linux (default 450MB)", opts.setMemory)
	f.StringVar(&opts.svg, "svg", "", "draw the failing run into `FILE`")
	f.BoolVar(&opts.isJSON, "json", false, "run all stages, and print Gradescope's results.json")
	f.StringVar(&opts.junit, "junit", "", "run all stages, and write a JUnit XML report to `FILE`")
	f.StringVar(&opts.class, "class", "", "grade each student in `FOLDER`, or in a zip archive")
	opts.book.AddFlags(f)
}

func (opts *options) setStages(list string) error {
	opts.stageSet = 0
	for part := range strings.SplitSeq(list, ",") {
		ends := strings.SplitN(strings.TrimSpace(part), "-", 2)
		first, _ := strconv.Atoi(ends[0])
		last, _ := strconv.Atoi(ends[len(ends)-1])
		if first < 1 || last < first || last > len(check.Stages) {
			return fmt.Errorf("takes numbers from 1 to %d, such as 3, 1-3 or 1-3,8", len(check.Stages))
		}
		for n := first; n <= last; n++ {
			opts.stageSet |= 1 << n
		}
	}
	return nil
}

func (opts *options) setMemory(v string) error {
	size, ok := bytesize.Parse(v)
	if !ok {
		return errors.New("takes a size, such as 800MB or 2GB")
	}
	opts.memory = size
	return nil
}

func (opts *options) chosenStages() []check.Stage {
	return slices.DeleteFunc(slices.Clone(check.Stages), func(s check.Stage) bool {
		return opts.stageSet != 0 && opts.stageSet&(1<<s.Number) == 0
	})
}

// isGrading reports whether the stages after a failure run too.
func (opts *options) isGrading() bool { return opts.isJSON || opts.junit != "" || opts.class != "" }

// checkOutputs returns an error if a flag would overwrite a script, or a file of the program.
func (opts *options) checkOutputs(program []string) error {
	inputs := append(userfile.NamedIn("", program...), program...)
	return cmp.Or(userfile.CheckReport("--junit", opts.junit, inputs...),
		userfile.CheckReport("--svg", opts.svg, inputs...))
}
