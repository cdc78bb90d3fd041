package grade

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"conclave/repl/grade/class"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// uploadPaths formats the path of a file from a name, a student's number, an attempt and a file name.
var uploadPaths = []struct {
	layout class.Layout
	format string
}{
	{class.Moodle, ".%[1]s_%[2]d_assignsubmission_file/%[4]s"},
	{class.Moodle, "%[1]s_%[2]d_assignsubmission_file_%[4]s"},
	{class.Canvas, "%[1]s_%[2]d_900%[3]d_%[4]s"},
	{class.Canvas, "%[1]s_LATE_%[2]d_900%[3]d_%[4]s"},
	{class.Canvas, "anon_x%[2]d_900%[3]d_%[4]s"},
	{class.Blackboard, "HW_1_2026_%[1]s%[2]d_attempt_2026-10-0%[3]d-10-00-00_%[4]s"},
	{class.Brightspace, "%[2]d-77 - %[1]s - Oct %[3]d, 2026 1002 AM/%[4]s"},
	{class.Brightspace, "%[2]d-77 - %[1]s - Oct %[3]d, 2026 1002 AM - %[4]s"},
	{class.GitHub, "hw-1-submissions/hw-1-%[1]s%[2]d/%[4]s"},
	{class.Plain, "%[1]s%[2]d/%[4]s"},
}

// Each student has one row, which the files of the others do not change, and each file is graded
// or skipped, once.
func TestGeneratedClasses(t *testing.T) {
	t.Parallel()
	rubric, file := parse(t, smallRubric), filepath.Join(t.TempDir(), "class.zip")
	names := []string{"doe", "de_la_o", "müller", "李", "ann-lee"}
	files := []string{"a.kv", "b.KV.txt", "answer.txt", "essay.pdf", "rubric.kv", "data.csv", "cut.zip",
		"hw.zip", ".b.kv", "x_1_assignsubmission_file_a.pdf", "x_700_9001_a.kv", "README.txt"}
	contents := map[string]string{"rubric.kv": smallRubric, "hw.zip": zipped(t, "hw/a.kv", "")}
	for seed := range testsize.Pick(5, 15) * len(uploadPaths) {
		random, upload := rand.New(rand.NewPCG(uint64(seed), 0)), uploadPaths[seed%len(uploadPaths)]
		uploads := func(id int) (pairs []string) {
			name := names[random.IntN(len(names))]
			for i := range 1 + random.IntN(5) {
				base := files[random.IntN(len(files))]
				if i == 0 && upload.layout == class.Plain || id == 0 && i == 0 {
					base = files[random.IntN(3)] // without it, the names would fit another layout
				}
				pairs = append(pairs, fmt.Sprintf(upload.format, name, 700+id, 1+random.IntN(2), base), contents[base])
			}
			return pairs
		}
		fixed := uploads(0)
		var fixedRows []Submission
		for _, size := range []int{2, 5} {
			pairs := slices.Clone(fixed)
			for id := 1; id < size; id++ {
				pairs = append(pairs, uploads(id)...)
			}
			o := findOptions(t)
			if upload.layout == class.Plain { // without a roster, folders with several scripts are sections
				o.IsListed = func(name string) bool { return strings.HasSuffix(name[:max(len(name)-1, 0)], "70") }
			}
			found, c, err := Find([]string{writeFile(t, file, zipped(t, pairs...))}, rubric, o)
			if err != nil || len(found) != size {
				t.Fatalf("seed %d: %d students have the rows %+v, %v", seed, size, found, err)
			}
			var named []string
			for _, s := range found {
				named = append(named, s.Scripts...)
				if s.Student.Layout != upload.layout {
					t.Errorf("seed %d: %s has the layout %s", seed, s.Path, s.Student.Layout)
				}
				if strings.HasSuffix(s.Student.Names[0]+s.Student.ID, "700") {
					fixedRows = append(fixedRows, Submission{Path: s.Path, Scripts: s.Scripts, Problem: s.Problem})
				}
			}
			for _, s := range c.Skipped {
				named = append(named, s.Path)
			}
			slices.Sort(named)
			if len(named) != len(pairs)/2 || len(slices.Compact(named)) != len(named) {
				t.Errorf("seed %d: of %d files, these are named: %q", seed, len(pairs)/2, named)
			}
		}
		if len(fixedRows) != 2 || !reflect.DeepEqual(fixedRows[0], fixedRows[1]) {
			t.Errorf("seed %d: one student's rows in two classes: %+v", seed, fixedRows)
		}
	}
}

func TestNamesInArchives(t *testing.T) {
	t.Chdir(t.TempDir())
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, m := range [][3]string{ // the header's name, the name of the checksum, and the Unicode Path
		{"?.kv", "?.kv", "李.kv"}, {"?.kv", "?.kv", "王.kv"}, {"new.kv", "old.kv", "old.kv"},
		{"a.kv"}, {"a.kv"}, {"b"}, {"b/c.kv"}, {"Jos\xe9.kv"}, {"S\x9bren.kv"}, {"\x94\\1.kv"}, {"\x94\\2.kv"},
	} {
		extra := []byte{'u', 'p', byte(5 + len(m[2])), 0, 1}
		extra = binary.LittleEndian.AppendUint32(extra, crc32.ChecksumIEEE([]byte(m[1])))
		_, _ = w.CreateHeader(&zip.FileHeader{Name: m[0], Extra: append(extra, m[2]...)})
	}
	_ = w.Close()
	const want = "José.kv\nSøren.kv\na (2).kv + a.kv\nb/c.kv\nnew.kv\nö%5C1.kv\nö%5C2.kv\n李.kv\n王.kv\nskipped b (2)"
	if got := rows(t, writeFile(t, "c.zip", b.String())); got != want {
		t.Error(got)
	}
	o := findOptions(t)
	o.Reader.Encoding = "shift_jis"
	if found, _, _ := Find([]string{"c.zip"}, &Rubric{}, o); found[len(found)-1].Student.Names[0] != "能2" {
		t.Errorf("%+v", found)
	}
}

func TestSubmissionCannotReadClassmatesUpload(t *testing.T) {
	dir := t.TempDir()
	for file, want := range map[string]float64{"doe_1_901_a.csv": 1, "roe_2_902_a.csv": 0, "grades.csv": 0} {
		writeFile(t, filepath.Join(dir, file), "a,1")
		script := writeFile(t, filepath.Join(dir, "doe_1_900_a.kv"), "IMPORT "+file)
		if got := parse(t, smallRubric).gradeFile(session.Config{}, newPolicy(t, script)); got.Score != want {
			t.Errorf("%s: %+v", file, got)
		}
	}
}

func TestSubmissionReadsItsRenamedFile(t *testing.T) {
	const attempt = "HW_doe_attempt_2026-10-01-10-00-0"
	for _, c := range []struct {
		script, data string
		want         float64
	}{
		{"doe_1_900_a.kv", "doe_1_901_data.csv", 1}, {"doe_1_900_a.kv", "doe_1_901_data-2.csv", 1},
		{"doe_1_900_a.kv", "doe_2_901_data.csv", 0},
		{attempt + "0_a.kv", attempt + "0_data.csv", 1}, {attempt + "0_a.kv", attempt + "1_data.csv", 0},
	} {
		dir := t.TempDir()
		writeFile(t, filepath.Join(dir, c.script), "IMPORT data.csv")
		writeFile(t, filepath.Join(dir, c.data), "a,1")
		archive := writeFile(t, filepath.Join(dir, "c.zip"), zipped(t, c.script, "IMPORT data.csv", c.data, "a,1"))
		for _, folder := range []string{dir, archive} {
			if got := parse(t, smallRubric).gradeFile(session.Config{}, newPolicy(t, filepath.Join(folder, c.script))); got.Score != c.want {
				t.Errorf("%s: %+v", c.data, got)
			}
		}
	}
}
