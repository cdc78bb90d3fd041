# Records a script or a lesson as record.gif. Change the name after SCRIPT, and run
#
#     vhs examples/record.tape
#
# The name is that of a lesson, such as in-doubt, or the path of a .kv file from where you run vhs.

Output record.gif
Require conclave

# A busy vhs drops frames, and the GIF then plays too fast. Few and small frames prevent that.
Set Framerate 5
Set Width 880
Set Height 520
Set Padding 10
Set FontSize 15
Set LetterSpacing 0
Set Shell "bash"
Set CursorBlink false

Env SCRIPT "examples/crash.kv"
Env CONCLAVE_HISTORY ""

Hide
Type 'conclave dash --no-pause "$SCRIPT"; echo "conclave has exited with $?"'
Enter
Wait+Screen@60s /step \d+ of \d+/
Show

# The header shows the end of the script. A script that ends with QUIT closes the dashboard instead.
Wait+Screen@3600s /■ finished|✗ failed|conclave has exited with \d/
Sleep 3s
