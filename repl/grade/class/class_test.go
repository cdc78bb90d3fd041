package class

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/coursetest"
)

func findOptions(t *testing.T) Options {
	reader := new(Reader)
	t.Cleanup(reader.Close)
	return Options{Reader: reader}
}

func TestSectionsAndStudents(t *testing.T) {
	t.Chdir(t.TempDir())
	const sections = "L001/jdoe.kv L001/aroe.kv L002/bpoe.kv L002/cmoe.kv"
	for _, c := range []struct {
		files, roster, students, report string
		areProjects                     bool
	}{
		{files: sections, students: "aroe jdoe bpoe cmoe", report: "L002: read as sections"},
		{files: sections, roster: "L001 L002", students: "L001 L002"},
		{files: "red/ann/a.kv red/bob/a.kv blue/cy/a.kv", students: "blue ann bob", report: "red: read as a section"},
		{files: "red/ann/a.kv red/bob/a.kv blue/cy/a.kv", roster: "ann bob cy", students: "cy ann bob"},
		{files: "ann/old.kv ann/new.kv bob/a.kv cy/a.kv", students: "ann bob cy", report: "ann: read as one student's"},
		{files: "x/ann.kv x/bob.kv cy/a.kv di/a.kv", roster: "ann bob cy", students: "cy di ann bob"},
		{files: "hw-ann/ann.kv hw-ann/b.kv hw-bob/a.kv hw-bob/b.kv", roster: "ann bob", students: "hw-ann hw-bob"},
		{files: "ann/a.kv ann/why.txt bob/a.kv bob/why.txt", students: "ann bob"},
		{files: "sec42/a.pdf late/a.kv late/why.pdf data/a.pdf", students: "data late sec42"},
		{files: "ann/a.kv data/a.csv notes.pdf hw1.pdf", roster: "ann notes", students: "ann notes"},
		{files: "sec42/mine.py ann/src/a.py ann/doc/a.pdf", areProjects: true, students: "ann sec42"},
		{files: "L001/ann/a.py L001/bob/a.py L002/cy/a.py L002/di/a.py L002/README.md", areProjects: true, students: "ann bob cy di",
			report: "read as sections"},
		{files: "L001/ann/a.py L001/bob/a.js L002/cy/a.py", areProjects: true, roster: "ann bob cy", students: "ann bob cy"},
	} {
		var pairs []string
		for file := range strings.FieldsSeq(c.files) {
			pairs = append(pairs, file, "")
		}
		args, o := []string{coursetest.WriteFile(t, "c.zip", coursetest.Zip(t, pairs...))}, findOptions(t)
		if c.roster != "" {
			o.IsListed = func(name string) bool { return slices.Contains(strings.Fields(c.roster), name) }
		}
		if !c.areProjects {
			o.Scripts = coursetest.Scripts{}
		}
		found, err := Find(args, o)
		if err != nil {
			t.Fatal(err)
		}
		var names []string
		for _, s := range found.Students {
			names = append(names, s.Names[0])
		}
		var report strings.Builder
		found.Report(&report)
		isReported := strings.Contains(report.String(), cmp.Or(c.report, "read as"))
		if strings.Join(names, " ") != c.students || isReported != (c.report != "") {
			t.Errorf("%s with the roster %q has %v:\n%s", c.files, c.roster, names, &report)
		}
	}
}

func TestCanvasRenamesAreUndone(t *testing.T) {
	file := coursetest.WriteFile(t, filepath.Join(t.TempDir(), "c.zip"), coursetest.Zip(t, "doe_1_900_Mine-1.java", "",
		"doe_1_901_Node-12.java", "", "doe_1_902_lab-2.py", "", "doe_1_903_part-1.txt", "", "doe_1_904_part-2.txt", "",
		"doe_1_905_more.zip", coursetest.Zip(t, "own-1.txt", ""), "roe_2_906_a.py", ""))
	c, err := Find([]string{file}, findOptions(t))
	if err != nil {
		t.Fatal(err)
	}
	attempt := c.Students[0].Attempts[0]
	attempt.UndoRenames([]string{"lab-2.py"})
	var names []string
	for _, f := range attempt.Files {
		names = append(names, f.Name)
	}
	if got := strings.Join(names, " "); got != "Mine.java Node.java lab-2.py part-1.txt part-2.txt own-1.txt" {
		t.Error(got)
	}
}

func TestExtractRestoresNames(t *testing.T) {
	file := coursetest.WriteFile(t, filepath.Join(t.TempDir(), "c.zip"), coursetest.Zip(t, "doe_1_900_mine.py", "doe",
		"roe_2_901_hw.zip", coursetest.Zip(t, "../hw/mine.py", "roe")))
	o := findOptions(t)
	c, err := Find([]string{file}, o)
	if err != nil || len(c.Students) != 2 {
		t.Fatal(c, err)
	}
	for _, s := range c.Students {
		dir, err := s.Attempts[0].Extract(t.TempDir(), o.Reader)
		if got, _ := os.ReadFile(filepath.Join(dir, "mine.py")); string(got) != s.Names[0] {
			t.Errorf("%s: %q, %v", s.Path, got, err)
		}
	}
}

func TestOnlyASectionMayBeLarge(t *testing.T) {
	t.Chdir(t.TempDir())
	defer func(limit uint64) { maxMemberBytes = limit }(maxMemberBytes)
	maxMemberBytes = 1000
	padding := strings.Repeat("\x00", 1000) // a zip archive is read from its end
	one := coursetest.Zip(t, "a.kv", "2")
	two := coursetest.Zip(t, "ann/a.kv", "1", "bob.zip", one)
	for _, c := range []struct{ file, member, inner, want string }{
		{"class.zip", "mon.zip", two, "ann=1 bob=2"},
		{"class/all.zip", "late/mon.zip", two, "ann=1 bob=2"},
		{"class.zip", "cy.zip", one, "cy=it is too large when unpacked"},
		{"class.zip", "cy_1_900_hw.zip", two, "cy=it is too large when unpacked"},
	} {
		coursetest.WriteFile(t, c.file, coursetest.Zip(t, c.member, padding+c.inner))
		o := findOptions(t)
		o.Scripts = coursetest.Scripts{}
		found, err := Find(strings.Split(c.file, "/")[:1], o)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, s := range found.Students {
			file := s.Attempts[0].Files[0]
			text, err := o.Reader.Read(file.Path, 10)
			if err := cmp.Or(file.Err, err); err != nil {
				text = []byte(err.Error())
			}
			got = append(got, s.Names[0]+"="+string(text))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s in %s has %q", c.member, c.file, got)
		}
	}
}
