# A tape of an earlier release, which uses the command line and the single keys. It must keep working.

Output tui/pictures/demo.gif
Require conclave

Set Shell "bash"
Set Width 1200
Set Height 700
Set Padding 15
Set FontSize 20
Set LetterSpacing 0
Set CursorBlink false
Set TypingSpeed 40ms
Set Framerate 8
Set Theme "Catppuccin Mocha"
Env CONCLAVE_HISTORY ""

# Scene 1: a first transaction at the prompt. It spans two nodes.
Type "conclave --seed 7"
Enter
Wait+Screen@10s /Try: +PUT bob 10/
Sleep 500ms
Type "PUT bob 10; PUT joe 2    # n1 has bob, n2 has joe"
Enter
Wait+Screen@10s /T2 committed @4/
Sleep 1s
Type "BEGIN; PUT bob 3; PUT joe 9; COMMIT    # atomic on two nodes"
Enter
Wait+Screen@10s /committed @6 in two phases: n1 yes, n2 yes/

# Scene 2: the dashboard, and a two-phase commit message by message. n3 coordinates.
Sleep 2s
Type "BEGIN ON n3; PUT bob 1; PUT joe 11; DASHBOARD"
Sleep 500ms
Hide
Sleep 300ms
Enter
Wait+Screen@10s /T4 main .*snapshot @7/
Type ":AUTO OFF"
Enter
Wait+Screen@10s /nothing happens without STEP/
Type ":SAY Two-phase commit, message by message: n3 sends PREPARE to n1 and n2."
Enter
Wait+Screen@10s /┃.*n1 and n2\./
Sleep 300ms
Show
Sleep 1500ms
Type ":COMMIT"
Enter
Wait+Screen@10s /PREPARE joe T4/
Sleep 1500ms
Type "n"
Wait+Screen@10s /1 by T4/
Sleep 1s
Type "n"
Wait+Screen@10s /11 by T4/
Sleep 1s
Type "n"
Wait+Screen@10s /votes 1.2/
Sleep 800ms
Hide
Sleep 300ms
Type ":SAY Both vote yes. n3 writes COMMIT to its log: that is the commit point."
Enter
Wait+Screen@10s /┃.*the commit point\./
Sleep 300ms
Show
Sleep 1s
Type "n"
Wait+Screen@10s /acks 0.2/
Sleep 2s
Type "nnnn"
Wait+Screen@10s /END +T4/

# Scene 3: a second transfer. The coordinator crashes between logging and sending its decision.
Sleep 1s
Hide
Sleep 300ms
Type ":AUTO ON"
Enter
Wait+Screen@10s /until it ends or waits/
Type ":BEGIN ON n3; PUT bob 5; PUT joe 7"
Enter
Wait+Screen@10s /buffered bob=5 joe=7/
Type ":SAY Joe pays 4 back. This time n3 will log its decision and crash before sending it."
Enter
Wait+Screen@10s /┃.*sending it\./
Sleep 300ms
Show
Sleep 1500ms
Type ":KILL n3 AT decision.logged"
Enter
Wait+Screen@10s /n3 will crash/
Sleep 1s
Type ":COMMIT"
Enter
Wait+Screen@10s /outcome unknown/

# Scene 4: the participants are in doubt. A read of bob blocks, and WHY explains it.
Sleep 2500ms
Hide
Sleep 300ms
Type ":SAY n1 and n2 are prepared and in doubt. They keep their locks, and wait."
Enter
Wait+Screen@10s /┃.*and wait\./
Sleep 300ms
Show
Sleep 3s
Type ":carol: GET bob"
Enter
Wait+Screen@10s /carol +T6 +GET bob +→ waits/
Sleep 1500ms
Type "e"
Wait+Screen@10s /WHY carol/
Wait+Screen@10s /esc close/

# Scene 5: recovery. n3 replays its log and resends the decision.
Sleep 6500ms
Hide
Sleep 300ms
Escape
Wait+Screen@10s /ASK T5/
Type ":SAY n3 restarts, replays its log and resends the decision."
Enter
Wait+Screen@10s /┃.*the decision\./
Sleep 300ms
Show
Sleep 1500ms
Type ":RECOVER n3"
Enter
Wait+Screen@10s /GET bob +→ 5/

# Scene 6: back at the prompt. CHECK looks for anomalies in the history.
Sleep 4500ms
Type "q"
Wait+Screen@10s /kv>\s*$/
Type "CHECK    # any anomalies?"
Enter
Wait+Screen@10s /no anomaly in 6 transactions/

# The end: leave time to read the result.
Sleep 3s
