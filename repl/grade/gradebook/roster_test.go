package gradebook_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"conclave/repl/grade/class"
	"conclave/repl/grade/gradebook"
	"conclave/util/testutil/coursetest"
	"conclave/util/testutil/testsize"
)

// fillRoster gives 2.5 of 10 points to each student who has one of the files.
func fillRoster(t *testing.T, roster string, o gradebook.Options, files string) (filled, report string, ok bool) {
	t.Helper()
	var pairs []string
	for file := range strings.SplitSeq(files, "|") {
		pairs = append(pairs, file, "")
	}
	reader := new(class.Reader)
	defer reader.Close()
	archive := coursetest.WriteFile(t, "c.zip", coursetest.Zip(t, pairs...))
	found, err := class.Find([]string{archive}, class.Options{Reader: reader, Scripts: coursetest.Scripts{}})
	if err != nil {
		t.Fatal(err)
	}
	var grades []gradebook.Grade
	for _, s := range found.Students {
		g := gradebook.Grade{Student: s.Identity, Path: filepath.Base(s.Path), Score: 2.5, Feedback: "=<b>;=1"}
		if filepath.Ext(s.Path) == ".pdf" {
			g.Ungraded = "there is no .kv file"
		}
		grades = append(grades, g)
	}
	o.Roster = coursetest.WriteFile(t, "r.csv", roster)
	r, err := o.OpenRoster()
	if err != nil {
		return roster, err.Error(), false
	}
	var out strings.Builder
	ok = r.Write(gradebook.Assignment{Name: "hw", MaxScore: 10}, grades, &out)
	src, _ := os.ReadFile("r.csv")
	return string(src), out.String(), ok
}

// In these rosters, {old→new} is a change, and FEEDBACK stands for that of fillRoster.
func TestRosters(t *testing.T) {
	t.Chdir(t.TempDir())
	const attempt, day = "_attempt_2026-10-01-10-00-00", " - Oct 1, 2026 1002 AM/a.kv"
	change := regexp.MustCompile(`\{(.*?)→(.*?)\}`)
	for n, c := range []struct{ files, column, roster, report string }{
		{"Jo Doe_17_assignsubmission_file/a.kv", "", `Identifier,"Full name",Grade,"Maximum Grade","Online text",Feedback comments
"Participant 7","Jo Doe",4.00,10.00,"a ""b"",
c",
"Participant 17","Jo Doe",{→2.5},10.00,=1,"Late.{ [conclave: 0/10]→ FEEDBACK}"
`, "entered 1 of 1"},
		{"Zoé_3_assignsubmission_file/a.kv", "", `Identifiant,Nom complet,Note,Note maximale,Dernière modification (note),Commentaires
Participant3,Zoé,{→"2,5"},"10,00",-,{→"FEEDBACK"}`, "1 of 1"},
		{"doejo_LATE_103_9003_a.kv", "hw 2", `Student,ID,SIS Login ID,HW 1 (51),HW 2 (52),Current Score
,,,,Manual Posting,
    Points Possible,,,5.00,10.00,(read only)
"Doe, Jo",103.0,007,1.00,{7.00→2.5},20
"Doe, Jo",104,103,,3.00,
`, "2.5 replaces 7.00 for Doe, Jo (line 4)"},
		{"HW_1_j_doe" + attempt + "_a.kv|HW_1_roe" + attempt + "_a.kv", "", strings.ReplaceAll(
			`"Username","Total [Total Pts: up to 10 Score] |1","HW [Total Pts: 10 Score] |2","Feedback to Learner"
"j_doe","","{Needs Grading→2.5}","{→FEEDBACK}"
"doe","","",""
"roe","","{→2.5}","{→FEEDBACK}"
`, ",", "\t"), "matched to doe (line 3)"},
		{"11-77 - Jo Müller-Doe" + day, "", `OrgDefinedId,Last Name,First Name,HW Points Grade <Numeric MaxPoints:10>,End-of-Line Indicator
#11,Roe,Al,,#
#12,Müller-Doe,Jo,{→2.5},#
`, "Al Roe"},
		{"hw-1-jo-doe/.git/HEAD|hw-1-jo-doe/a.kv|hw-1-al/.git/HEAD|hw-1-al/a.kv", "", "identifier,github_username{→,grade}\n1,jo-doe{→,2.5}\n2,doe{→,}\n3,AL{→,2.5}\n", "2 of 2"},
		{"jdoe.kv|Al Roe.txt", "", "jdoe@example.edu{→,2.5}\nMark{→,}\n\nRoe Al{→,2.5}", "Mark"},
		{"ann.kv", "", "Mark,Roe,mroe{→,}\nAnn,Lee,ann{→,2.5}", "matched to Mark"},
		{"hw-1-lee/.git/HEAD|hw-1-lee/a.kv", "", "username,Mark\nlee,{→2.5}", "1 of 1"},
		{"jo.kv", "HW2", "Username,HW1,Feedback HW1,HW2,Feedback HW2\njo,9,[conclave: 9/10],{→2.5},{→\"FEEDBACK\"}", "1 of 1"},
		{"jo.kv", "HW1", "Username,HW1,HW2,Feedback (HW2),HW1 feedback\njo1,,,,\njo,{1→2.5},9,good,{→\"FEEDBACK\"}", "1 of 1"},
		{"jo.kv", "HW2", "Username,grade,Feedback{→,HW2}\njo,9,[conclave: 9/10]{→,2.5}", "no feedback is entered"},
		{"jo.kv", "", "Username,Grade,Day,Feedback\njo,{-→2.5},Monday,{→\"FEEDBACK\"}", "1 of 1"},
		{"jo.kv", "", "Username,Grade,Feedback\njo,{→2.5},=A1", "because it is a formula"},
		{"jo.kv|al.kv", "", "Username,Grade\njo,2.50\nal,{→2.5}\ncy,7", "cy (line 4), who keeps 7"},
		{"jo.kv", "", "Identifier,Full name,Grade,Scale\nParticipant 1,Jo,{1→2.5},\"1\n2.5\"", "2.5 replaces 1"},
		{"HW_jo" + attempt + "_a.kv", "", "Username,HW [Total Pts: 10 Score] |2\njo,{1→2.5}", "2.5 replaces 1"},
		{"jdoe/answer.kv|jdoe/report.pdf", "", "sep=;\nStudents;;\nLogin; Score;Room\n jdoe ;{→2,5};\n;;\n", "1 of 1"},
	} {
		before := change.ReplaceAllString(c.roster, "$1")
		after := strings.ReplaceAll(change.ReplaceAllString(c.roster, "$2"), "FEEDBACK", "[conclave: =<'b>;'=1]")
		for i, e := range []encoding.Encoding{unicode.UTF8, unicode.UTF8BOM, charmap.Windows1252,
			unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)} {
			if !testsize.IsFull() && (n+i)%3 != 0 {
				continue
			}
			saved := func(text string) string {
				text, _ = e.NewEncoder().String(strings.ReplaceAll(text, "\n", []string{"\n", "\r\n", "\r"}[i%3]))
				return text
			}
			options := gradebook.Options{Column: c.column, Encoding: []string{"", "", "windows-1252", "", "utf-16be"}[i]}
			got, report, ok := fillRoster(t, saved(before), options, c.files)
			if got != saved(after) || !ok || !strings.Contains(report, c.report) {
				t.Errorf("%s in %v:\n%q\n%s", c.files, e, got, report)
				break
			}
		}
	}
}

func TestRosterIsNeverGuessed(t *testing.T) {
	t.Chdir(t.TempDir())
	const day, canvas = " - Oct 1, 2026 1002 AM/a.kv", "Student,ID,A (1),B (2)\n\"Doe, Jo\",1,,"
	for _, c := range []struct{ files, column, roster, report string }{
		{"doejo_2_900_a.kv", "A", canvas, "matches nobody"},
		{"a.kv", "", canvas, "several columns"},
		{"a.kv", "C", canvas, `no column "C"`},
		{"a.kv", "2", canvas, "identifies the students"},
		{"doe.kv", "", "First name,Last name\nJo,Doe", "matches nobody"},
		{"1-7 - Jo Doe" + day, "", "Name\nJo Doe\n\"Doe, Jo\"", "lines 2 and 3"},
		{"1-7 - Jo Doe" + day + "|2-7 - Jo Doe" + day, "", "Name\nJo Doe", "2 submissions match"},
		{"Red_5_assignsubmission_file/a.kv", "", "Identifier,Group,Grade\nParticipant 5,Blue\nParticipant 6,Red", "group's"},
		{"a.kv", "", "Name,Grade\nDoe, Jo,3", "more cells"},
		{"a.kv", "4", "Student,ID,A (1),Total\nPoints Possible,,10,(read only)\na,1,,", "read-only"},
		{"hw1-ann-lee/.git/HEAD", "", "username,Mark\nlee,", "matches nobody"},
		{"jo.pdf", "", "Name,Grade\njo,9", "who keeps 9: there is no .kv"},
		{"jo.pdf", "", "Name,Grade\njo,", "not graded for jo"},
		{"jo.kv|al.kv", "", "NetID,Name,Midterm (100)\nal,Al Roe,\njo,Jo Doe,88", "2.5 would replace 88"},
		{"HW_2_jo_attempt_2026-10-01-10-00-00_a.kv|HW_2_al_attempt_2026-10-01-10-00-00_a.kv", "",
			"Username,HW |1\njo,3", "add --column 2"},
		{"doejo_1_900_a.kv", "A", "Student,ID,A (1)\nJo Doe,1,EX", "has EX"},
		{"jo.kv", "Grade", "Name,Grade\njo,=1+2", "has =1+2"},
		{"jo.kv", "", "Identifier,Full name,Grade,Scale\nParticipant 1,Jo,,\"Fail\nPass\"", "scale"},
		{"jo.kv", "", "Identifiant,Nom,Note,Barème,Modification (note)\nParticipant1,Jo,,\"Non\nOui\"", "scale"},
		{"jo.kv", "", "Identifier,Full name,Grade,Maximum Grade\nParticipant 1,Jo,,2.00", "the maximum 2, but"},
		{"jo.kv", "", "Identifier,Full name,Grade,Maximum Grade\nParticipant 1,Jo,,100.00",
			"the maximum 100, but these grades are out of 10"},
		{"jo.kv", "", "Student,ID,A (1)\nPoints Possible,,100\njo,1,", "the maximum 100, but"},
		{"jo.kv", "", "Username,HW [Total Pts: 20 Score] |2\njo,", "the maximum 20, but"},
		{"jo.kv", "", "Identifier,Full name,Grade,Grade can be changed\nParticipant 1,Jo,,No", "locked"},
		{"jo.kv", "", "Username,A Points Grade <Numeric MaxPoints:2>,End-of-Line Indicator\n#jo,,#", "the maximum 2, but"},
		{"HW_j_doe_attempt_2026-10-01-10-00-00_a.kv", "", "Username,HW |1\ndoe,3", "matches nobody"},
		{"jo.kv", "3", "Name,Email,1,2\njo,,8,9", `column 3 has the header "1"`},
		{"jo.kv", "", "Name,Grade,2\njo,8,9", `add --column "Grade"`},
		{"a.kv", "", "", "no students"},
	} {
		got, report, ok := fillRoster(t, c.roster, gradebook.Options{Column: c.column}, c.files)
		if got != c.roster || ok || !strings.Contains(report, c.report) {
			t.Errorf("%s, %q:\n%s\n%s", c.files, c.report, got, report)
		}
	}
}

// Jo's cell was changed by hand after the first run, and Al hands in late.
func TestKeepGrades(t *testing.T) {
	t.Chdir(t.TempDir())
	const header, filled = "Username,Grade,Feedback\njo,", `2.5,"[conclave: =<'b>;'=1]"`
	keeps := gradebook.Options{KeepsGrades: true}
	for _, c := range []struct {
		options                     gradebook.Options
		file, before, after, report string
	}{
		{keeps, "jo.kv", "7,appeal", "7,appeal", "jo (line 2) keeps 7, although jo.kv scores 2.5"},
		{gradebook.Options{KeepsGrades: true, Column: "Grade"}, "jo.kv", "7,", "7,", "keeps 7"},
		{keeps, "jo.kv", "0,", "0,", "keeps 0"},
		{keeps, "jo.kv", "EX,", "EX,", "keeps EX"},
		{keeps, "jo.kv", "2.50,[conclave: old]", "2.50,[conclave: old]", "entered 2 of 2"},
		{keeps, "jo.pdf", "7,", "7,", "keeps 7, and jo.pdf is not graded"},
		{keeps, "jo.kv", "Needs Grading,", filled, "entered 2 of 2"},
		{gradebook.Options{Column: "Grade"}, "jo.kv", "7,", filled, "replaced 1 grade; --keep-grades"},
	} {
		got, report, ok := fillRoster(t, header+c.before+"\nal,,", c.options, c.file+"|al.kv")
		if got != header+c.after+"\nal,"+filled || !ok || !strings.Contains(report, c.report) {
			t.Errorf("%+v:\n%s\n%s", c, got, report)
		}
	}
}

func TestKeepGradesAddsNoSecondColumn(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ column, before, after, report string }{
		{"", "jo,7", "jo,7", "may be in column 2"},
		{"HW1", "jo,7", "jo,7", "a new one with --column 3"},
		{"", "Username,HW1\njo,7", "Username,HW1\njo,7", "a new one with --column grade"},
		{"2", "jo,7", "jo,7", "keeps 7"},
		{"3", "jo,7", "jo,7,2.5", "1 of 1"},
		{"", "jo,20260017", "jo,20260017,2.5", "1 of 1"},
		{"HW2", "Username,HW1\njo,7", "Username,HW1,HW2\njo,7,2.5", "1 of 1"},
	} {
		got, report, _ := fillRoster(t, c.before, gradebook.Options{KeepsGrades: true, Column: c.column}, "jo.kv")
		if got != c.after || !strings.Contains(report, c.report) {
			t.Errorf("%+v:\n%s\n%s", c, got, report)
		}
	}
}

func TestNoCellIsAFormula(t *testing.T) {
	got := gradebook.CSVHeader([]string{"=1", " +1", "-1", "@a", "\t=1", "a;=1", "a,=1", "a-1", "3"})
	if want := `file,score,max_score,'=1,' +1,'-1,'@a,\t=1,a;'=1,"a,=1",a-1,3,note` + "\n"; got != want {
		t.Errorf("got  %swant %s", got, want)
	}
}
