package tui

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// keyTable returns the keys that ? lists for a stack of modes, as a Markdown table.
func keyTable(modes modeStack) string {
	rows := []string{"| group | key | action |", "|---|---|---|"}
	for _, group := range modes.help() {
		title := group.Title
		for _, h := range group.Keys {
			rows = append(rows, fmt.Sprintf("| %s | `%s` | %s |", title, h.Key, h.Words))
			title = ""
		}
	}
	return strings.Join(rows, "\n")
}

func TestKeysInReference(t *testing.T) {
	const path = "../docs/reference/dashboard.md"
	m := newHarness(t, "", 80, 24).m
	for marker, want := range map[string]string{
		"<!-- prompt keys -->\n": keyTable(m.prompt.modes()),
		"<!-- single keys -->\n": keyTable(m.singleKeys.modes()),
	} {
		page, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		before, rest, hasMarker := strings.Cut(string(page), marker)
		got, after, _ := strings.Cut(rest, "\n\n")
		switch {
		case !hasMarker:
			t.Errorf("%s lacks %s", path, marker)
		case update():
			page = []byte(before + marker + want + "\n\n" + after)
			if err := os.WriteFile(path, page, 0o644); err != nil {
				t.Fatal(err)
			}
		case got != want:
			t.Errorf("a table of keys in %s is stale (-update rewrites it):\n%s", path, want)
		}
	}
}

func TestCommandHelpListsPlaybackKeys(t *testing.T) {
	help := strings.Join(strings.Fields(Command().Help), " ")
	playback := modeStack{newHarness(t, "", 80, 24).m.singleKeys.playbackMode()}
	for _, h := range playback.help()[0].Keys {
		if !strings.Contains(help, " "+h.Key+" "+h.Words) {
			t.Errorf("dash --help lacks the key %s", h.Key)
		}
	}
}
