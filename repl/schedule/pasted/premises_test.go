package pasted

import "testing"

func TestPremises(t *testing.T) {
	const noteAges = "timestamps are left out: to make T2 older than T1, begin PLAY with b2 b1"
	const notePolicy = "the paste sets no deadlock policy: choose one for PLAY with SET deadlock"
	const steps = "w1(A) r2(A)"
	const classified = "SCHEDULE " + steps
	const locking = "SET mode locking; "
	const increment = "T1: READ(A,t); t := t+1; WRITE(A,t)"
	for _, c := range []struct{ paste, want, note string }{
		{steps + "\n(a) What if T1 aborts?", classified, ""},
		{"No transaction has committed yet.\n" + steps, classified + " ...",
			`the final "..." is added because the text says "No transaction has committed"`},
		{"PLAY Let A = 9.\n" + steps, "PUT A 9; PLAY " + steps, ""},
		{steps + "\nWhich is true?\n(A) T1 aborts\n(B) T2 is later", classified, ""},
		{steps + "\nDoes it avoid cascading aborts?", classified, ""},
		{"T1|T2\nW(A)|\n|R(A)\nCommit|\n|Abort\nIs it strict?", classified + " c1 a2", ""},
		{"Let TS(T1) = 20. Use wait-die.\n" + steps, locking + "SET deadlock wait-die; PLAY " + steps, noteAges},
		{steps + "\nUse Wound–Wait.", locking + "SET deadlock wound-wait; PLAY " + steps, ""},
		{steps + "\nUse wait-die, and deadlock detection.", locking + "PLAY " + steps, notePolicy},
		{"SCHEDULE Use wait-die.\n" + steps, classified, notePolicy},
		{"Initially A = 1.\nX1(A) r1(A)", locking + "PUT A 1; PLAY X1(A) r1(A)", ""},
		{"PLAY Initially X = 8, N = 5, NN = -4.\nr1(X) w1(X=X-N-NN)", "PUT X 8; PLAY r1(X) w1(X=X-5-(-4))", ""},
		{"PLAY Here C = 9. Suppose B = A = 2, and C = 1.5.\nr1(A) r2(B) r2(C)", "PUT B 2; PUT A 2; PUT C 1.5; PLAY r1(A) r2(B) r2(C)", ""},
		{"PLAY " + steps + "\nAssume A = 3.", "PLAY " + steps, ""},
		{"r1(B) X2(A)\nDoes the older one commit?", locking + "PLAY r1(B) X2(A)", noteAges},
		{"Use wait-die.\nX1(A) w1(A) U1(A)", "SCHEDULE X1(A) w1(A) U1(A)", notePolicy},
		{"S: " + steps + " c1 c2\nS': " + steps, "S " + classified + " c1 c2; S2 " + classified, ""},
		{"T1|T2\nW(A)|\n|R(A)\nR(B)|R(B)", classified + " r1(B) r2(B)", "steps in one row run from left to right"},
		{"TA: W(A)\nTB: R(A)\nTB: R(B)", classified + " r2(B)", "TA is T1; TB is T2; lines 1 to 3 are joined into one schedule"},
		{steps + "\nAnswer:", classified, ""},
		{"User B|User A\nW(A)|\n|R(A)", classified, "User B is T1; User A is T2"},
		{"PLAY Initially A = 1,000, and B = -12,345,678.\nr1(A) r2(B)", "PUT A 1000; PUT B -12345678; PLAY r1(A) r2(B)", ""},
		{"PLAY Initially t = 0.\n" + increment, outcome("PLAY ", "Given:\n"+increment), ""},
		{"PLAY Initially t = 0.\nr2(Y) r1(X,t) t := t+1 w1(X,t)", "PLAY r2(Y) r1(X,t) T1:t:=t+1 w1(X=t)", ""},
		{"PLAY Initially sum = 0.\nT1: read(A); sum := sum+A; sum := sum*2; T2: read(A); sum := sum+A",
			"PLAY r1(A) T1:sum:=0+A T1:sum:=sum*2 r2(A) T2:sum:=0+A", ""},
		{steps + "\nUse deadlock detection.", locking + "SET deadlock detect; PLAY " + steps, ""},
		{steps + "\nUse wait or die.", locking + "SET deadlock wait-die; PLAY " + steps, ""},
		{steps + "\nHere T2 is the youngest.", classified, noteAges},
		{steps + "\nCan it occur at READ COMMITTED?", classified, ""},
	} {
		_, note, _ := Schedules("", c.paste)
		if got := outcome("", c.paste); got != c.want || assumptionsIn(note) != c.note {
			t.Errorf("%q: got %q and note %q, want %q and note %q", c.paste, got, note, c.want, c.note)
		}
	}
}
