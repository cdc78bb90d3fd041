package types

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"conclave/engine/errcode"
	"conclave/sql/sqlerr"
	"conclave/util/text/lazy"
)

// timeUnit is a unit of an interval. Exactly one of its sizes is set.
type timeUnit struct {
	names                []string // the first is the standard one
	months, days, micros int64
}

var timeUnits = []timeUnit{
	{strings.Fields("microsecond us usec usecs usecond useconds microseconds"), 0, 0, 1},
	{strings.Fields("millisecond ms msec msecs msecond mseconds milliseconds"), 0, 0, 1000},
	{strings.Fields("second s sec secs seconds"), 0, 0, Second},
	{strings.Fields("minute m min mins minutes"), 0, 0, Minute},
	{strings.Fields("hour h hr hrs hours"), 0, 0, Hour},
	{strings.Fields("day d days"), 0, 1, 0},
	{strings.Fields("week w weeks"), 0, 7, 0},
	{strings.Fields("month mon mons months"), 1, 0, 0},
	{strings.Fields("year y yr yrs years"), 12, 0, 0},
	{strings.Fields("decade dec decs decades"), 120, 0, 0},
	{strings.Fields("century c cent centuries"), 1200, 0, 0},
	{strings.Fields("millennium mil mils millennia millenniums"), 12000, 0, 0},
}

func findUnit(name string) int {
	return slices.IndexFunc(timeUnits, func(u timeUnit) bool { return slices.Contains(u.names, name) })
}

// UnitName returns the standard name of a unit of time, such as minute for MINS. It returns any
// other word in lower case.
func UnitName(word string) string {
	word = strings.ToLower(word)
	if i := findUnit(word); i >= 0 {
		return timeUnits[i].names[0]
	}
	return word
}

var (
	// intervalField matches one field of an interval. The submatches are a sign (1), and either hours,
	// minutes and seconds (2-4) or a number and its unit (5-6).
	intervalField = lazy.Regexp(
		`^[ ,@]*([-+]?) *(?:(\d+):(\d+(?:\.\d*)?)(?::(\d+(?:\.\d*)?))?|(\d+\.?\d*|\.\d+) *([a-z]*))`)
	yearsAndMonths = lazy.Regexp(`^([-+]?)(\d+)-(\d|0\d|1[01])( |$)`)
	// isoInterval matches the parts of ISO 8601 before and after the T.
	isoInterval = lazy.Regexp(`^p((?:-?[\d.]+[ymwd])*)(?:t((?:-?[\d.]+[hms])*))?$`)
	// isoAlternative matches its other forms, such as P0001-02-03T04:05:06.
	isoAlternative = lazy.Regexp(`^p[-+\d.:etymwdhs]*\d[ymwdhs]?$`)
)

// intervalSum is the sum of the fields of an interval that have been read.
type intervalSum struct {
	months, days, micros int64
	seen                 uint // a bit for each element of timeUnits
	isRepeated           bool // a unit has occurred twice
	overflows            bool
}

// parseInterval parses quantities with units, a time such as 04:05:06, or the format of ISO 8601.
func parseInterval(text string) (Value, *sqlerr.Error) {
	s, ok := shortened(text)
	if !ok {
		return Value{}, invalid(text, Of(Interval))
	}
	s, ago := strings.CutSuffix(strings.ToLower(s), " ago")
	// In ISO 8601, as in P1M2DT3M, an M means months before the T and minutes after it.
	if strings.HasPrefix(text, "p") { // the designator of ISO 8601 is a capital
		return Value{}, invalid(text, Of(Interval))
	} else if m := isoInterval().FindStringSubmatch(s); m != nil {
		if s == "pt" {
			m[2] = "0s"
		}
		s = strings.ReplaceAll(m[1], "m", "mon") + m[2]
	} else if isoAlternative().MatchString(s) {
		return Value{}, sqlerr.Unsupported("this form of an interval").WithCode(errcode.Type)
	}
	// The SQL standard writes years and months as 1-2, with one sign for both.
	s = yearsAndMonths().ReplaceAllString(s, "$1$2 year $1$3 mon$4")
	var sum intervalSum
	for first := true; first || s != ""; first = false {
		m := intervalField().FindStringSubmatch(s)
		if m != nil {
			s = s[len(m[0]):]
		}
		if m == nil || !sum.addField(m, s, (m[1] == "-") != ago) || sum.isRepeated {
			return Value{}, invalid(text, Of(Interval))
		}
	}
	if sum.overflows || sum.months != int64(int32(sum.months)) || sum.days != int64(int32(sum.days)) {
		return Value{}, sqlerr.New(sqlerr.IntervalOverflow, "a field of the interval is out of range")
	}
	// MakeInterval only checks the range here: its floats would lose microseconds.
	_, err := MakeInterval(float64(sum.months), float64(sum.days), float64(sum.micros))
	return OfInterval(int32(sum.months), int32(sum.days), sum.micros), err
}

// addField adds a match of intervalField, and reports whether it is valid. A number without a unit
// counts seconds at the end, and days before a time or a number of hours.
func (sum *intervalSum) addField(m []string, rest string, isNegative bool) bool {
	if m[2] != "" {
		hours, minutes, seconds := m[2], m[3], m[4]
		if strings.Contains(minutes, ".") { // 1:02.5 has minutes and seconds
			hours, minutes, seconds = "", hours, minutes
		}
		sum.add(hours, findUnit("hour"), isNegative)
		sum.overflows = sum.add(minutes, findUnit("minute"), isNegative) >= 60 || sum.overflows
		sum.overflows = sum.add(seconds, findUnit("second"), isNegative) > 60 || sum.overflows
		sum.see(1<<findUnit("ms")|1<<findUnit("us"), !strings.Contains(seconds, "."))
		return m[4] == "" || !strings.Contains(m[3], ".")
	}
	unit := m[6]
	switch next := intervalField().FindStringSubmatch(rest); {
	case unit != "":
	case rest == "":
		unit = "second"
	case next != nil && (next[2] != "" || UnitName(next[6]) == "hour"):
		unit = "day"
	}
	i := findUnit(unit)
	if i >= 0 {
		sum.add(m[5], i, isNegative)
	}
	return i >= 0
}

// see records some units, if isNew is set.
func (sum *intervalSum) see(units uint, isNew bool) {
	if isNew {
		sum.isRepeated, sum.seen = sum.isRepeated || sum.seen&units != 0, sum.seen|units
	}
}

// add adds a number of the ith unit, and returns its whole part. As in PostgreSQL, a fraction of a
// year is rounded to months, and one of a smaller unit passes to the next field.
func (sum *intervalSum) add(number string, i int, isNegative bool) int64 {
	digits, decimals, _ := strings.Cut(number, ".")
	magnitude, err := strconv.ParseUint("0"+digits, 10, 64)
	whole := int64(magnitude) // only the least integer is its own negation
	sum.overflows = sum.overflows || whole < 0 && (whole != math.MinInt64 || !isNegative)
	fraction, _ := strconv.ParseFloat("0."+decimals, 64)
	u, sign := timeUnits[i], int64(1)
	if isNegative {
		sign = -1
	}
	sum.see(1<<i, true)
	sum.see(1<<findUnit("ms")|1<<findUnit("us"), u.micros == Second && strings.Contains(number, "."))
	addTo := func(field *int64, n, size int64) {
		v, overflow := IntOp('*', sign*n, size, Int)
		if overflow == nil {
			v, overflow = IntOp('+', *field, v.N, Int)
		}
		*field, sum.overflows = v.N, sum.overflows || overflow != nil || err != nil
	}
	addTo(&sum.months, whole, u.months)
	addTo(&sum.days, whole, u.days)
	addTo(&sum.micros, whole, u.micros)
	if u.months > 1 {
		addTo(&sum.months, int64(math.RoundToEven(fraction*float64(u.months))), 1)
		return whole
	}
	days, partOfDay := math.Modf(fraction * float64(u.days+30*u.months))
	addTo(&sum.days, int64(days), 1)
	addTo(&sum.micros, int64(math.RoundToEven(partOfDay*float64(Day)+fraction*float64(u.micros))), 1)
	return whole
}
