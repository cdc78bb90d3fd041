package types

import (
	"strconv"
	"strings"

	"github.com/cockroachdb/apd/v3"

	"conclave/sql/sqlerr"
)

// This file reads a Numeric by moving its digits. A conversion to binary would take quadratic time.

// parseNumeric parses an optional sign, digits with an optional point, and an optional exponent.
func parseNumeric(s string) (Value, *sqlerr.Error) {
	unsigned, isNegative := strings.CutPrefix(s, "-")
	if !isNegative {
		unsigned = strings.TrimPrefix(s, "+")
	}
	mantissa, exponentText, hasExponent := strings.Cut(strings.ToLower(unsigned), "e")
	isSpecial := mantissa == "nan" || mantissa == "inf" || mantissa == "infinity"
	if isSpecial && !hasExponent {
		return Value{}, sqlerr.Unsupported("NaN and infinity as numeric values")
	}
	whole, fraction, _ := strings.Cut(mantissa, ".")
	isEmpty := whole == "" && fraction == ""
	if isEmpty || !isDigits(whole) || !isDigits(fraction) {
		return Value{}, invalid(s, Of(Numeric))
	}
	exponent := 0
	if hasExponent {
		n, err := strconv.ParseInt(exponentText, 10, 32)
		if err != nil {
			return Value{}, invalid(s, Of(Numeric))
		}
		exponent = int(n)
	}
	digits := strings.TrimLeft(whole+fraction, "0")
	if err := checkDigits(int64(max(len(digits), 1)), int64(exponent)-int64(len(fraction))); err != nil {
		return Value{}, err
	}
	text := withPoint(digits, exponent-len(fraction))
	if isNegative && digits != "" {
		text = "-" + text
	}
	return Value{Type: Numeric, S: text}, nil
}

func isDigits(s string) bool {
	for i := range len(s) {
		if s[i]-'0' > 9 {
			return false
		}
	}
	return true
}

// withPoint returns the text of digits times ten to the power of exponent. digits has no leading zero,
// and is empty for 0.
func withPoint(digits string, exponent int) string {
	numWhole := len(digits) + exponent
	switch {
	case exponent >= 0 && digits == "":
		return "0"
	case exponent >= 0:
		return digits + strings.Repeat("0", exponent)
	case numWhole > 0:
		return digits[:numWhole] + "." + digits[numWhole:]
	}
	return "0." + strings.Repeat("0", -numWhole) + digits
}

// roundHalfUp rounds a Numeric to a scale. Only the first digit that it drops matters, so it does not
// convert the others.
func roundHalfUp(v Value, scale int32) (Value, *sqlerr.Error) {
	if excess := v.Scale() - max(scale, 0) - 1; excess > 0 {
		v.S = v.S[:len(v.S)-int(excess)]
	}
	return Round(v.Decimal(), scale, apd.RoundHalfUp)
}
