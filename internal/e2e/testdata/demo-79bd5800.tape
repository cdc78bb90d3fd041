# A one-minute demo. `vhs demo.tape` records it, and TestReplayDemo replays the same keys and
# waits for the same screens. Steps between Hide and Show are not recorded: they type the captions
# with SAY, and their sleeps let the screen finish drawing.

Output tui/pictures/demo.gif
Require conclave

Set Shell "bash"
Set Width 1200
Set Height 700
Set Padding 10
Set FontSize 16
Set LetterSpacing 0
Set CursorBlink false
Set TypingSpeed 45ms
Set Framerate 8
Set Theme "Catppuccin Mocha"
Env CONCLAVE_HISTORY ""

# Scene 1: the participants in doubt. It comes first because a preview shows only the first frame.
Hide
Type "conclave dash --seed 7; conclave dash --seed 7"
Enter
Wait+Screen@10s /enter plays it/
Type "BEGIN; PUT bob 1; PUT joe 2; PUT zoe 3; COMMIT"
Enter
Wait+Screen@10s /is at the commit point/
Type "KILL n1"
Enter
Wait+Screen@10s /time has stopped/
Sleep 300ms
Type "SAY The coordinator n1 has logged COMMIT, and has crashed. n2 and n3 are in doubt: they must wait."
Enter
Wait+Screen@10s /┃.*must wait\./
Sleep 300ms
Show
Sleep 3s
Hide
Type "QUIT"
Enter
Wait+Screen@10s /enter plays it/

# Scene 2: how they got there. A transaction over three nodes is typed at the prompt of the dashboard.
Type "SAY Three nodes, and a prompt. Type a transaction, and watch its two-phase commit."
Enter
Wait+Screen@10s /┃.*commit\./
Sleep 300ms
Show
Sleep 1s
Type "BEGIN; PUT bob 7; PUT joe 2; PUT zoe 5; COMMIT"
Sleep 400ms
Enter
Wait+Screen@10s /12 messages, 8 log records/

# Scene 3: the left arrow goes back to the commit point, and the coordinator crashes there.
Hide
Sleep 300ms
Type "SAY It has committed. What if a node had crashed halfway? The left arrow goes back."
Enter
Wait+Screen@10s /┃.*goes back\./
Sleep 300ms
Show
Sleep 3s
Left
Hide
Wait+Screen@10s /is at the commit point/
Sleep 300ms
Type "SAY n1 has logged COMMIT, and has told no other node. Crash it now."
Enter
Wait+Screen@10s /┃.*it now\./
Sleep 300ms
Show
Sleep 3s
Type "KILL n1"
Sleep 400ms
Enter
Wait+Screen@10s /time has stopped/

# Scene 4: the participants are in doubt, so a read of joe waits.
Hide
Sleep 300ms
Type "SAY n2 and n3 have voted yes, so they may neither commit nor abort. They keep their locks."
Enter
Wait+Screen@10s /┃.*their locks\./
Sleep 300ms
Show
Sleep 3s
Type "carol: GET joe"
Enter
Wait+Screen@10s /carol +T2 +GET joe +→ waits/

# Scene 5: recovery. n1 finds its decision in its log, so the transaction commits. CHECK finds no anomaly.
Sleep 2s
Hide
Sleep 300ms
Type "SAY n1 restarts, and finds COMMIT in its log. T1 commits, and Carol reads its value."
Enter
Wait+Screen@10s /┃.*its value\./
Sleep 300ms
Show
Sleep 1s
Type "RECOVER n1"
Sleep 400ms
Enter
Wait+Screen@10s /GET joe +→ 2/
Wait+Screen@10s /interactive/
Sleep 2s
Type "CHECK"
Enter
Wait+Screen@10s /no anomaly/

# Scene 6: the same commit again. A crash one step earlier gives the opposite outcome.
Sleep 1500ms
Hide
Left
Wait+Screen@10s /is at the commit point/
Left
Wait+Screen@10s /has not decided yet/
Sleep 300ms
Type "SAY Back again, and one step earlier: n1 has every vote, but has not logged its decision."
Enter
Wait+Screen@10s /┃.*its decision\./
Sleep 300ms
Show
Sleep 3s
Type "KILL n1; RECOVER n1"
Sleep 400ms
Enter
Wait+Screen@10s /T1 aborted/
Wait+Screen@10s /interactive/

# The end: the whole aborted commit is on the screen, with the reason.
Hide
Sleep 300ms
Type "SAY This time n1 finds no COMMIT in its log, so T1 aborts on every node. That one record decides."
Enter
Wait+Screen@10s /┃.*record decides\./
Sleep 300ms
Show
Sleep 5s
