package schema

// Midpoint returns a short key near the middle of a span, or its end if there is none in ASCII.
func Midpoint(s Span) string {
	const lowest, highest = '!', '~'
	key := make([]byte, 0, 64)
	for isBounded := true; len(key) <= len(s.From); {
		low, high := byte(lowest-1), byte(highest+1)
		if len(key) < len(s.From) {
			low = s.From[len(key)]
		}
		if isBounded && len(key) < len(s.To) {
			high = s.To[len(key)]
		}
		if '0' <= low && low <= '9' { // most keys are numbers
			high = min(high, '9'+1)
		}
		if middle := (int(max(low, lowest-1)) + int(min(high, highest+1))) / 2; middle > int(low) &&
			middle < int(high) {
			return string(append(key, byte(middle)))
		}
		key, isBounded = append(key, low), isBounded && low == high
	}
	return s.To
}
