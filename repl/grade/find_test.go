package grade

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/repl/grade/class"
	"conclave/repl/session"
	"conclave/util/testutil/coursetest"
)

const smallRubric = "# submission\n# task (1 point): x\nGET a => 1\n"

var zipped = coursetest.Zip

func findOptions(t *testing.T) class.Options {
	reader := new(class.Reader)
	t.Cleanup(reader.Close)
	return class.Options{Reader: reader}
}

// rows describes the submissions, and then the skipped files, without the first part of their paths.
func rows(t *testing.T, args ...string) string {
	t.Helper()
	found, c, err := Find(args, parse(t, smallRubric), findOptions(t))
	if err != nil {
		return err.Error()
	}
	var lines []string
	for _, s := range found {
		if s.Problem != "" {
			lines = append(lines, s.Path+": "+s.Problem)
		} else {
			lines = append(lines, strings.Join(s.Scripts, " + "))
		}
	}
	for _, file := range c.Skipped {
		lines = append(lines, "skipped "+file.Path)
	}
	return strings.ReplaceAll(filepath.ToSlash(strings.Join(lines, "\n")), args[0]+"/", "")
}

// Each class must give the same rows as a folder and as an archive.
func TestEachStudentHasOneRow(t *testing.T) {
	const moodle = "_1_assignsubmission_"
	hw := zipped(t, "hw/a.kv", "", "__MACOSX/hw/._a.kv", "", "hw/.DS_Store", "")
	for name, c := range map[string]struct {
		files []string
		want  string
	}{
		"Moodle": {[]string{
			"Ann" + moodle + "file/answer.txt", "", "Ann" + moodle + "onlinetext/onlinetext.html", "",
			"Bob" + moodle + "file/hw.zip", hw,
			"Cy" + moodle + "file/a.kv", "", "Cy" + moodle + "file/b.kv", "", "Cy" + moodle + "file/c.txt", "",
			"Di" + moodle + "file/essay.docx", "", "Ed" + moodle + "file/hw.zip", "cut off",
			"Flo" + moodle + "file_flat.txt", "",
		}, `Ann…file/answer.txt
Bob…file/hw.zip/hw/a.kv
Cy…file/a.kv + Cy…file/b.kv
Di…file: there is no .kv or .txt file, only essay.docx
Ed…file: cannot read hw.zip: it is damaged, or is not a zip archive
Flo…file_flat.txt
skipped Ann…onlinetext/onlinetext.html
skipped Cy…file/c.txt
skipped Di…file/essay.docx
skipped Ed…file/hw.zip`},
		"folders": {[]string{
			"all/ann/a.kv", "", "all/bob/a.kv", "", "all/bob/old/a.kv", "", "all/cy/.DS_Store", "",
			"all/README.txt", "Read all of this first.",
		}, "all/ann/a.kv\nall/bob/a.kv + all/bob/old/a.kv\nall/cy: there is no file\nskipped all/README.txt"},
		"sections": {[]string{"sec1/a.kv", "", "sec1/b.kv", "", "Section B/c.kv", ""},
			"Section B/c.kv\nsec1/a.kv\nsec1/b.kv"},
		"groups": {[]string{"monday/a.kv", "", "monday/b.kv", "", "group-a/a.kv", "", "group-a/b.kv", "", "hw1.pdf", ""},
			"group-a/a.kv\ngroup-a/b.kv\nmonday/a.kv\nmonday/b.kv\nskipped hw1.pdf"},
		"a title and student numbers": {[]string{"hw_1_1234_a.kv", "", "hw_1_1235_b.kv", ""},
			"hw_1_1234_a.kv\nhw_1_1235_b.kv"},
		"files that resemble Canvas's": {[]string{"hw_1_2026_a.kv", "", "hw_1_2026_b.kv", ""},
			"hw_1_2026_a.kv\nhw_1_2026_b.kv"},
		"folders that resemble Canvas's": {[]string{"a/hw_1_2026_x.kv", "", "b/hw_1_2026_x.kv", ""},
			"a/hw_1_2026_x.kv\nb/hw_1_2026_x.kv"},
		"files": {[]string{
			"a.kv", "", "b.KV.txt", "", "c.txt", "PUT a 1", "d.docx", "", "data/e.csv", "", "f.zip", hw,
			".hidden", "", "._a.kv", "", ".git/g.kv", "",
		}, "a.kv\nb.KV.txt\nc.txt\nd.docx: there is no .kv or .txt file, only d.docx\nf.zip/hw/a.kv\n" +
			"skipped .hidden\nskipped data/e.csv\nskipped d.docx"},
		"in one more folder": {[]string{"hw/a.kv", "", "hw/b.txt", "PUT a 1", "hw/pictures/c.png", ""},
			"hw/a.kv\nhw/b.txt\nskipped hw/pictures/c.png"},
	} {
		t.Chdir(t.TempDir())
		for pair := range slices.Chunk(c.files, 2) {
			writeFile(t, filepath.Join("class", pair[0]), pair[1])
		}
		writeFile(t, "class.zip", zipped(t, c.files...))
		for _, arg := range []string{"class", "class.zip"} {
			if got := strings.ReplaceAll(rows(t, arg), moodle, "…"); got != c.want {
				t.Errorf("%s in %s:\n%s\nwant:\n%s", name, arg, got, c.want)
			}
		}
	}
}

func TestDocumentInStudentsFolderIsNoStudent(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"ann/a.kv", "ann/why.pdf", "bob/a.kv"} {
		writeFile(t, name, "")
	}
	if got := rows(t, "ann", "bob"); got != "a.kv\nbob/a.kv\nskipped why.pdf" {
		t.Error(got)
	}
}

// After the listing, the bytes of an inner archive are wiped. A reader that opened it again would fail.
func TestEachArchiveIsOpenedOnce(t *testing.T) {
	section := zipped(t, "a/a.kv", "IMPORT a.csv", "b.kv", "PUT a 1", "c.kv", "", "a/a.csv", "a,1")
	src := zipped(t, "1.zip", section, "2.zip", section)
	file := writeFile(t, filepath.Join(t.TempDir(), "c.zip"), src)
	g := newGrader(t, smallRubric)
	found, _, err := Find([]string{file}, g.Rubric, class.Options{Reader: g.Files})
	if err := errors.Join(err, os.WriteFile(file, make([]byte, len(src)), 0o666)); err != nil {
		t.Fatal(err)
	}
	total := 0.0
	err = g.Run(found, func(res Result) bool {
		total += res.Score
		return true
	})
	if err != nil || total != 4 {
		t.Errorf("%v points, %v", total, err)
	}
}

func TestArgumentsThatOverlap(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"class/a.kv", "class/b.kv", "class/named", "other/essay.pdf"} {
		writeFile(t, name, "")
	}
	got := rows(t, "class", "class/a.kv", "class/named", "other", "other")
	if got != "a.kv\nb.kv\nnamed\nother: there is no .kv or .txt file, only essay.pdf\nskipped other/essay.pdf" {
		t.Error(got)
	}
}

func TestLimitsOfArchives(t *testing.T) {
	t.Chdir(t.TempDir())
	var many, scripts []string
	for i := range 10_001 {
		many = append(many, fmt.Sprint(i, "/"), "")
	}
	for i := range maxScripts + 1 {
		scripts = append(scripts, fmt.Sprint(i, ".kv"), "")
	}
	var large bytes.Buffer
	w := zip.NewWriter(&large)
	_, _ = w.CreateRaw(&zip.FileHeader{Name: "large.zip", UncompressedSize64: 64<<20 + 1})
	_ = w.Close()
	inner := zipped(t, "3.zip", zipped(t, "a.kv", ""))
	writeFile(t, "c.zip", zipped(t, "a/2.zip", inner, "b/2.zip", zipped(t, "3.zip", inner),
		"c/many.zip", zipped(t, many...), "d/2.zip", large.String(), "e/2.zip", zipped(t, scripts...),
		`..\f\M`+"\x81ller.kv", ""))
	const want = `a/2.zip/3.zip/a.kv
b: cannot read 3.zip: zip archives nest at most 3 deep
c: cannot read many.zip: it has too many files
d: cannot read large.zip: it is too large when unpacked
e: there are 21 scripts, and the limit is 20
f/Müller.kv`
	if got, _, _ := strings.Cut(rows(t, "c.zip"), "\nskipped"); got != want {
		t.Error(got)
	}
}

func TestSubmissionInArchiveReadsOnlyItsOwnFiles(t *testing.T) {
	t.Parallel()
	r := parse(t, "# submission\n# task (1 point): x\nGET a => 1")
	for line, want := range map[string]string{
		"IMPORT data/own.csv":    "",
		"IMPORT ../bob/data.csv": errNotAllowed.Error(),
		"SOURCE other.kv":        errNotAllowed.Error(),
		"SOURCE other.txt":       errNotAllowed.Error(),
		"IMPORT cy/data.csv":     errNotAllowed.Error(),
		"IMPORT di.zip/data.csv": errNotAllowed.Error(),
		"IMPORT none.csv":        errNotAllowed.Error(),
	} {
		file := writeFile(t, filepath.Join(t.TempDir(), "class.zip"), zipped(t, "hw.zip", zipped(t,
			"ann/me.kv", line, "ann/data/own.csv", "a,1", "bob/data.csv", "a,1", "ann/other.kv", "PUT a 1",
			"ann/other.txt", "PUT a 1", "ann/cy/cy.kv", "", "ann/cy/data.csv", "a,1",
			"ann/di.zip", zipped(t, "data.csv", "a,1"))))
		got := r.gradeFile(session.Config{}, newPolicy(t, filepath.Join(file, "hw.zip/ann/me.kv"), "data/own.csv"))
		if (got.Score == 1) != (want == "") || !strings.Contains(strings.Join(got.Errors, ""), want) {
			t.Errorf("%s: %+v", line, got)
		}
	}
}
