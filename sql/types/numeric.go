package types

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"github.com/cockroachdb/apd/v3"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
)

// A Numeric is kept as its text: an optional minus, digits without leading zeros, and as many
// fractional digits as its scale. It is printed, stored and compared without conversion.

// maxDigits limits the digits of a Numeric on each side of the point.
const maxDigits = 16383

// Decimal returns an Int or Numeric as an apd.Decimal.
func (v Value) Decimal() *apd.Decimal {
	if v.Type == Int {
		return apd.New(v.N, 0)
	}
	if coefficient, scale, ok := SplitShortDecimal(v); ok {
		return apd.New(coefficient, -scale)
	}
	d, _, _ := apd.NewFromString(v.S) // the text is valid by construction
	return d
}

// SplitShortDecimal returns the digits of a Numeric as an integer, and how many of them follow the
// point. It returns false for another type, and if there may be more than 18 digits.
func SplitShortDecimal(v Value) (coefficient int64, scale int32, ok bool) {
	digits, isNegative := strings.CutPrefix(v.S, "-")
	if v.Type != Numeric || len(digits) > 18 {
		return 0, 0, false
	}
	for i := range len(digits) {
		switch digit := digits[i] - '0'; {
		case digit <= 9:
			coefficient = 10*coefficient + int64(digit)
		case digits[i] == '.':
			scale = int32(len(digits) - i - 1)
		default:
			return 0, 0, false
		}
	}
	if isNegative {
		coefficient = -coefficient
	}
	return coefficient, scale, true
}

// OfDecimal returns a Numeric with the scale of d.
func OfDecimal(d *apd.Decimal) (Value, *sqlerr.Error) {
	if d.Form != apd.Finite {
		return Value{}, errNumericOverflow()
	}
	if err := checkDigits(d.NumDigits(), int64(d.Exponent)); err != nil {
		return Value{}, err
	}
	if d.IsZero() {
		d.Negative, d.Exponent = false, min(d.Exponent, 0)
	}
	return Value{Type: Numeric, S: d.Text('f')}, nil
}

// checkDigits fails unless a Numeric can hold a coefficient of numDigits digits with an exponent.
func checkDigits(numDigits, exponent int64) *sqlerr.Error {
	const postgresDigits = 131072
	numWhole := numDigits + exponent
	switch {
	case exponent < -maxDigits || numWhole > postgresDigits:
		return errNumericOverflow()
	case numWhole > maxDigits:
		return sqlerr.Unsupported("numbers of more than 16,383 digits").WithCode(errcode.Type)
	}
	return nil
}

func errNumericOverflow() *sqlerr.Error {
	return sqlerr.New(sqlerr.OutOfRange, "the value overflows the numeric format")
}

// Scale returns the number of fractional digits of a Numeric.
func (v Value) Scale() int32 {
	_, fraction, _ := strings.Cut(v.S, ".")
	return int32(len(fraction))
}

// Round returns d with the given scale, which may be negative.
func Round(d *apd.Decimal, scale int32, mode apd.Rounder) (Value, *sqlerr.Error) {
	if drop := int64(-scale - d.Exponent); drop <= 0 {
		d.Coeff.Mul(&d.Coeff, powerOfTen(-drop))
	} else {
		divideRounded(d, powerOfTen(drop), mode)
	}
	d.Exponent = -scale
	return OfDecimal(d)
}

func powerOfTen(n int64) *apd.BigInt {
	return new(apd.BigInt).Exp(apd.NewBigInt(10), apd.NewBigInt(n), nil)
}

// divideRounded divides the coefficient of d.
func divideRounded(d *apd.Decimal, by *apd.BigInt, mode apd.Rounder) {
	var rest apd.BigInt
	d.Coeff.QuoRem(&d.Coeff, by, &rest)
	if rest.Sign() != 0 && mode.ShouldAddOne(&d.Coeff, d.Negative, rest.Add(&rest, &rest).Cmp(by)) {
		d.Coeff.Add(&d.Coeff, apd.NewBigInt(1))
	}
}

// DecimalOp applies one of + - * / % to two numbers that are Int or Numeric.
func DecimalOp(op byte, a, b Value) (Value, *sqlerr.Error) {
	x, y, exact := a.Decimal(), b.Decimal(), &apd.BaseContext
	var err error
	switch {
	case op == '+':
		_, err = exact.Add(x, x, y)
	case op == '-':
		_, err = exact.Sub(x, x, y)
	case op == '*':
		_, err = exact.Mul(x, x, y)
	case y.IsZero():
		return Value{}, DivisionByZero()
	case op == '%':
		_, err = exact.WithPrecision(4*maxDigits).Rem(x, x, y)
	default:
		divide(x, y)
	}
	if err != nil {
		// OfDecimal reports an infinite decimal as an overflow.
		x.Form = apd.Infinite
	}
	return OfDecimal(x)
}

// DivisionByZero returns the error of that name.
func DivisionByZero() *sqlerr.Error { return sqlerr.New(sqlerr.DivisionByZero, "division by zero") }

// divide sets x to x / y. As in PostgreSQL, the scale gives at least 16 significant digits,
// estimated in base 10,000, and is not less than that of either operand.
func divide(x, y *apd.Decimal) {
	weightX, firstX := Weight(x)
	weightY, firstY := Weight(y)
	weight := weightX - weightY
	if firstX <= firstY {
		weight--
	}
	scale := min(max(16-4*weight, -x.Exponent, -y.Exponent, 0), 1000)
	if shift := int64(scale + x.Exponent - y.Exponent); shift >= 0 {
		x.Coeff.Mul(&x.Coeff, powerOfTen(shift))
	} else {
		y.Coeff.Mul(&y.Coeff, powerOfTen(-shift))
	}
	x.Negative, x.Exponent = x.Negative != y.Negative, -scale
	divideRounded(x, &y.Coeff, apd.RoundHalfUp)
}

// Weight returns the exponent and the value of the first digit of d in base 10,000.
func Weight(d *apd.Decimal) (weight int32, first int) {
	if d.IsZero() {
		return 0, 0
	}
	digits := d.Coeff.String()
	power := int32(len(digits)) + d.Exponent - 1
	// Four decimal digits make one in base 10,000. Unlike / and %, >>2 and &3 round down for a
	// negative power.
	first, _ = strconv.Atoi((digits + "000")[:power&3+1])
	return power >> 2, first
}

// trimZeros removes the trailing zeros of a fraction.
func trimZeros(s string) string {
	if strings.Contains(s, ".") {
		return strings.TrimSuffix(strings.TrimRight(s, "0"), ".")
	}
	return s
}

// compareDecimals compares the texts of two Numerics.
func compareDecimals(a, b string) int {
	switch negativeA, negativeB := a[0] == '-', b[0] == '-'; {
	case negativeA && negativeB:
		a, b = b[1:], a[1:]
	case negativeA:
		return -1
	case negativeB:
		return 1
	}
	if order := cmp.Compare(wholeDigits(a), wholeDigits(b)); order != 0 {
		return order
	}
	if len(a) != len(b) {
		a, b = trimZeros(a), trimZeros(b)
	}
	return strings.Compare(a, b)
}

// wholeDigits returns the number of digits before the point.
func wholeDigits(s string) (n int) {
	for n < len(s) && s[n] != '.' {
		n++
	}
	return n
}

// IntOp applies one of + - * / % to two integers. The result must fit in kind.
func IntOp(op byte, a, b int64, kind Kind) (Value, *sqlerr.Error) {
	var n int64
	// MinInt64 times or divided by -1 overflows, and the other checks would miss it.
	fits := a != math.MinInt64 || b != -1
	switch {
	case op == '+':
		n, fits = a+b, (a+b > a) == (b > 0)
	case op == '-':
		n, fits = a-b, (a-b < a) == (b > 0)
	case op == '*':
		n, fits = a*b, b == 0 || a*b/b == a && fits
	case b == 0:
		return Value{}, DivisionByZero()
	case op == '/':
		n = a / b
	default:
		n, fits = a%b, true
	}
	if !fits {
		return Value{}, outOfRange(kind)
	}
	return fitInt(n, kind)
}

func fitInt(n int64, kind Kind) (Value, *sqlerr.Error) {
	if kind == Int4 && n != int64(int32(n)) || kind == Int2 && n != int64(int16(n)) {
		return Value{}, outOfRange(kind)
	}
	if kind == OID { // it has no sign, and a negative integer wraps around
		if n < math.MinInt32 || n > math.MaxUint32 {
			return Value{}, outOfRange(kind)
		}
		n = int64(uint32(n))
	}
	return OfInt(n), nil
}

func outOfRange(kind Kind) *sqlerr.Error {
	return sqlerr.New(sqlerr.OutOfRange, "overflow: the value is out of range for %s", Of(kind))
}

// FloatOp applies one of + - * / % to two floating-point numbers.
func FloatOp(op byte, a, b Value, kind Kind) (Value, *sqlerr.Error) {
	x, y := a.Float(), b.Float()
	switch {
	case op == '+':
		x += y
	case op == '-':
		x -= y
	case op == '*':
		x *= y
	case y == 0 && !math.IsNaN(x):
		return Value{}, DivisionByZero()
	case op == '/':
		x /= y
	default:
		x = math.Mod(x, y)
	}
	v, err := fitFloat(x, kind, a.IsFinite() && b.IsFinite())
	canBeExactlyZero := a.Float() == 0 || y == 0 || !b.IsFinite()
	isProductOrQuotient := op == '*' || op == '/'
	if isProductOrQuotient && v.Float() == 0 && !canBeExactlyZero {
		return Value{}, outOfRange(kind) // an underflow
	}
	return v, err
}

// fitFloat returns f as a value of kind. If wasFinite is set, an infinity is an overflow.
func fitFloat(f float64, kind Kind, wasFinite bool) (Value, *sqlerr.Error) {
	v := OfReal(f)
	if kind == Float4 {
		v = OfFloat4(float32(f))
	}
	if wasFinite && math.IsInf(v.Float(), 0) {
		return Value{}, outOfRange(kind)
	}
	return v, nil
}
