package panel

import (
	"strings"
	"testing"

	"conclave/tui/canvas"
	"conclave/tui/scene"
)

func TestDetailOfARecordIsNotCutInsideAPhrase(t *testing.T) {
	for detail, end := range map[string]string{
		"the replica is removed": "replica removed", "30 bytes": "30 bytes",
	} {
		records := []scene.Record{{LSN: 8, Type: "SNAPSHOT", Detail: detail, Synced: true}}
		for w := 20; w < 45; w++ {
			c := canvas.New(w, 1)
			measureLog(records).draw(c.All(), 0, &records[0])
			got := strings.TrimSpace(c.Text())
			if !strings.HasSuffix(got, end) && (w == 44 || !strings.HasSuffix(got, "SNAPSHOT")) {
				t.Errorf("width %d: %q", w, got)
			}
		}
	}
}
