package params

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"conclave/sql/types"
)

// checkZone returns the canonical value of the parameter TimeZone. A number is in hours east of
// Greenwich, and becomes a POSIX zone: -7 is <-07>+07.
func checkZone(s string) (string, bool) {
	if strings.EqualFold(s, "UTC") {
		return "UTC", true
	}
	if hours, err := strconv.ParseFloat(s, 64); err == nil {
		seconds := int(math.Round(math.Abs(hours) * 3600))
		minutes := seconds / 60
		offset := strings.TrimSuffix(fmt.Sprintf("%02d:%02d", minutes/60, minutes%60), ":00")
		if seconds%60 != 0 {
			offset = fmt.Sprintf("%02d:%02d:%02d", minutes/60, minutes%60, seconds%60)
		}
		if s = "<+" + offset + ">-" + offset; hours < 0 {
			s = "<-" + offset + ">+" + offset
		}
	}
	zone := types.LoadZone(s)
	if zone == nil {
		return "", false
	}
	return zone.String(), true
}
